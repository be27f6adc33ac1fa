package intent

import "time"

// Hold describes an update that an agent holds back until an admin accepts it.
type Hold struct {
	Timeline string       `json:"timeline"` // of the store that has sent the update
	Created  int          `json:"created"`  // the number of objects that the update would create
	Replaced int          `json:"replaced"`
	Deleted  int          `json:"deleted"`
	Objects  []HeldObject `json:"objects"` // the first of them, at most MaxFailures
}

// HeldObject is an object that a held update would create, replace or delete.
type HeldObject struct {
	Effect    Effect `json:"effect"`
	Kind      string `json:"kind"`
	Namespace string `json:"namespace,omitempty"`
	Name      string `json:"name"`
}

// sanitized returns a copy with valid names, within the limits of the store. The hold may be nil.
func (h *Hold) sanitized() *Hold {
	if h == nil {
		return nil
	}
	out := *h
	out.Objects = append([]HeldObject{}, h.Objects[:min(len(h.Objects), MaxFailures)]...)
	for i := range out.Objects {
		sanitizeNames(&out.Objects[i].Kind, &out.Objects[i].Namespace, &out.Objects[i].Name)
	}
	sanitizeNames(&out.Timeline)
	return &out
}

// Acceptance is an admin's decision that a cluster takes the configuration of this store, whatever
// it loses. It covers neither a later restore, nor what the cluster gets from another store afterwards.
type Acceptance struct {
	Timeline string    `json:"timeline"`
	At       time.Time `json:"at"`
}
