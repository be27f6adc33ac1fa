package intent

import (
	"maps"
	"time"
)

// Metadata holds the fields that are common to all objects. Users write Name through Annotations, and the store sets
// the other fields.
type Metadata struct {
	Name        string            `json:"name"`
	Description string            `json:"description,omitempty"`
	Labels      map[string]string `json:"labels,omitempty"`
	Annotations map[string]string `json:"annotations,omitempty"`

	ResourceVersion string    `json:"resourceVersion,omitempty"` // revision that last changed the object
	Generation      int64     `json:"generation,omitempty"`      // incremented on each spec change
	CreatedAt       time.Time `json:"createdAt,omitzero"`
	UpdatedAt       time.Time `json:"updatedAt,omitzero"`
	QuarantinedAt   time.Time `json:"quarantinedAt,omitzero"` // clusters only; not affected by writes to the cluster record
	RetiredAt       time.Time `json:"retiredAt,omitzero"`     // clusters only; never cleared by a write to the cluster record
}

// HasSameText reports whether the fields that users write are equal.
func (m *Metadata) HasSameText(other *Metadata) bool {
	return m.Name == other.Name &&
		m.Description == other.Description &&
		maps.Equal(m.Labels, other.Labels) &&
		maps.Equal(m.Annotations, other.Annotations)
}

// AddLabel sets a label. m must not belong to a stored object.
func (m *Metadata) AddLabel(key, value string) {
	if m.Labels == nil {
		m.Labels = map[string]string{}
	}
	m.Labels[key] = value
}

// SetLabel is the label that names an object's apply set, such as the objects described by one directory of
// files.
const SetLabel = "meshwright.io/set"
