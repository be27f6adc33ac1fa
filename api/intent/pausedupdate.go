package intent

import (
	"fmt"
	"slices"
	"time"
)

// PausedUpdate describes an update that an agent has paused until an admin accepts it.
type PausedUpdate struct {
	Timeline string `json:"timeline"` // timeline of the store that sent the update
	Created  int    `json:"created"`  // the number of objects that the update would create
	Replaced int    `json:"replaced"`
	Deleted  int    `json:"deleted"`
	// The first twenty affected objects, if the caller may read the whole bundle. Authorization policies are listed
	// first.
	Objects []PausedObject `json:"objects"`

	// The first twenty trust domains whose quarantine the agent knows of, but the store has lost. The agent stays
	// paused until the quarantines are repeated, or an acceptance names these trust domains. Omitted unless the caller
	// may read the whole bundle.
	QuarantinedDomains []string `json:"quarantinedDomains,omitempty"`

	// The number of identities that the update would admit, and that the cluster now refuses.
	Admitted int `json:"admitted,omitempty"`
	// The first twenty of those identities: principals, CIDRs, or * for any caller. Omitted unless the caller may read
	// the whole bundle.
	Identities []string `json:"identities,omitempty"`
}

// DescribeIdentities returns the admitted identities for use in a message, followed by the number of omitted ones.
func (h *PausedUpdate) DescribeIdentities() []string {
	out := slices.Clone(h.Identities)
	if i := slices.Index(out, "*"); i >= 0 {
		out[i] = "any caller to some workloads"
	}
	if more := h.Admitted - len(h.Identities); more > 0 {
		out = append(out, fmt.Sprintf("%d unlisted identities", more))
	}
	return out
}

// Counts returns a copy of h that names no objects or identities.
func (h *PausedUpdate) Counts() *PausedUpdate {
	return &PausedUpdate{
		Timeline: h.Timeline,
		Created:  h.Created,
		Replaced: h.Replaced,
		Deleted:  h.Deleted,
		Objects:  []PausedObject{},
		Admitted: h.Admitted,
	}
}

// PausedObject is an object that a paused update would create, replace or delete.
type PausedObject struct {
	Effect    Effect `json:"effect" jsonschema:"enum=created,enum=updated,enum=deleted"`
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
	for _, list := range []*[]string{&out.QuarantinedDomains, &out.Identities} {
		*list = slices.Clone((*list)[:min(len(*list), MaxFailures)])
		for i := range *list {
			sanitizeTexts(&(*list)[i])
		}
	}
	return &out
}

// Acceptance records an admin's decision that a cluster should apply this store's configuration, even if the
// cluster loses objects as a result. It does not cover a later restore, or configuration that the cluster later
// receives from another store.
type Acceptance struct {
	Timeline string    `json:"timeline"`
	At       time.Time `json:"at"`

	// ReadmittedDomains lists the [PausedUpdate.QuarantinedDomains] that the admin has named, sorted.
	ReadmittedDomains []string `json:"readmittedDomains,omitempty"`
}
