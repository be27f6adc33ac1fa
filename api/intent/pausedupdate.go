package intent

import "time"

// PausedUpdate describes an update that an agent has paused until an admin accepts it.
type PausedUpdate struct {
	Timeline string         `json:"timeline"` // timeline of the store that sent the update
	Created  int            `json:"created"`  // the number of objects that the update would create
	Replaced int            `json:"replaced"`
	Deleted  int            `json:"deleted"`
	Objects  []PausedObject `json:"objects"` // the first MaxFailures affected objects
}

// PausedObject is an object that a paused update would create, replace or delete.
type PausedObject struct {
	Effect    Effect `json:"effect"`
	Kind      string `json:"kind"`
	Namespace string `json:"namespace,omitempty"`
	Name      string `json:"name"`
}

// sanitized returns a copy of h with sanitized names, truncated to the store's limits. h may be nil.
func (h *PausedUpdate) sanitized() *PausedUpdate {
	if h == nil {
		return nil
	}
	out := *h
	out.Objects = append([]PausedObject{}, h.Objects[:min(len(h.Objects), MaxFailures)]...)
	for i := range out.Objects {
		sanitizeNames(&out.Objects[i].Kind, &out.Objects[i].Namespace, &out.Objects[i].Name)
	}
	sanitizeNames(&out.Timeline)
	return &out
}

// Acceptance records an admin's decision that a cluster should apply this store's configuration, even if the
// cluster loses objects as a result. It does not cover a later restore, or configuration that the cluster later
// receives from another store.
type Acceptance struct {
	Timeline string    `json:"timeline"`
	At       time.Time `json:"at"`
}
