package intent

import (
	"encoding/json"
	"time"
)

// Metadata has the fields that all objects have besides their spec. Users write the fields up to
// Labels. The REST API sets ManagedFields, and the store the others.
type Metadata struct {
	Name        string            `json:"name"`
	Description string            `json:"description,omitempty"`
	UserData1   string            `json:"userData1,omitempty"`
	UserData2   string            `json:"userData2,omitempty"`
	Labels      map[string]string `json:"labels,omitempty"`

	// ManagedFields says who has set which fields. It is empty as long as nobody has used
	// server-side apply on the object.
	ManagedFields []FieldManager `json:"managedFields,omitempty"`

	ResourceVersion string    `json:"resourceVersion,omitempty"` // revision that last changed the object
	Generation      int64     `json:"generation,omitempty"`      // counts changes of spec
	CreatedAt       time.Time `json:"createdAt,omitzero"`
	UpdatedAt       time.Time `json:"updatedAt,omitzero"`
	QuarantinedAt   time.Time `json:"quarantinedAt,omitzero"` // of a cluster; no write of the object changes it
}

// FieldManager is a client that has set fields of an object.
type FieldManager struct {
	Manager   string          `json:"manager"`
	Operation string          `json:"operation"` // Apply, or Update for any other write
	Fields    json.RawMessage `json:"fieldsV1"`  // in the format of Kubernetes
}
