package istiod

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/labels"
)

// An Observation describes the istiods' settings, their proxies, and the objects that Meshwright does not
// manage.
type Observation struct {
	// Version changes whenever the objects that the istiods received from Meshwright change. Proxies is read
	// after istiod has had time to push those objects.
	Version         string
	Proxies         map[string]ProxyStatus // by POD.NAMESPACE
	Meshes          []MeshConfig
	ForeignPolicies []Policy // may contain duplicates
	// ReadAt is when the objects of all istiods were last read, which may be up to a minute ago. It is zero if none has responded.
	ReadAt time.Time
	// ManagedAllows are the namespaces, selectors and targets of Meshwright's own ALLOW policies, in no particular
	// order. They are listed only if there is a foreign ALLOW policy, whose effect depends on them.
	ManagedAllows []Policy
	// Routing lists the objects that affect routing, from all sources, in no particular order. It may contain
	// duplicates, and is empty if all of the objects are from Meshwright.
	Routing         []RoutingObject
	WorkloadEntries []WorkloadEntry // from all sources; may contain duplicates
	// Err says why some istiods are missing from the observation.
	Err error
	// IsUnreachable is true if no istiod has responded, although the Reader expected one to.
	IsUnreachable bool
	// IsBlind is true if a working istiod would leave no trace, because the Reader queries none and the istiods
	// read their objects from the API server.
	IsBlind bool
	// IsConnected is true if an istiod is connected to the agent.
	IsConnected bool
}

// A WorkloadEntry is a workload outside Kubernetes, such as a virtual machine, that a Service can select.
type WorkloadEntry struct {
	Namespace string
	Labels    map[string]string
}

// parseWorkloadEntry merges the labels of the spec and of the metadata, as istiod does.
func parseWorkloadEntry(o *Object) WorkloadEntry {
	var spec struct{ Labels map[string]string }
	_ = json.Unmarshal(o.Spec, &spec) // istiod prints only specs that it has decoded itself
	return WorkloadEntry{Namespace: o.Metadata.Namespace, Labels: labels.Merge(spec.Labels, o.Metadata.Labels)}
}

// ProxyStatus describes a proxy that is connected to an istiod.
type ProxyStatus struct {
	IsSynced  bool   // the proxy has acknowledged everything that istiod has sent
	Rejection string // the proxy's error, if it rejected the last update of any type
	Release   string // the Istio version of a sidecar or a gateway
}

// merge combines the statuses of two connections of one proxy. istiod takes a while to notice that the older one is dead.
func (s ProxyStatus) merge(other ProxyStatus) ProxyStatus {
	rejection := max(s.Rejection, other.Rejection)
	return ProxyStatus{
		IsSynced:  (s.IsSynced || other.IsSynced) && rejection == "",
		Rejection: rejection,
		Release:   max(s.Release, other.Release),
	}
}

// observe builds the Observation for the istiods that responded, and reads their mesh configurations.
func (r *Reader) observe(ctx context.Context, asked []*istiod, proxies map[string]ProxyStatus, err error) Observation {
	out := Observation{Version: r.version, Proxies: proxies, Err: err}
	if !r.config.HasIstiods() {
		out.Err = errors.New("the agent was started without --istiod")
	}
	for _, i := range asked {
		c, err := i.readMeshConfig(ctx)
		if err != nil {
			out.Err = errors.Join(out.Err, fmt.Errorf("istiod at %s: %w", i.address, err))
		} else {
			out.Meshes = append(out.Meshes, c)
		}

		if out.ReadAt.IsZero() || i.readAt.Before(out.ReadAt) {
			out.ReadAt = i.readAt
		}
		for _, p := range i.policies {
			out.ForeignPolicies = append(out.ForeignPolicies, i.modes.inherit(p, c.RootNamespace))
		}
		for _, o := range i.routing {
			if o.Kind == "ServiceEntry" && len(o.ExportTo) == 0 {
				o.ExportTo = c.DefaultServiceExportTo
			}
			out.Routing = append(out.Routing, o)
		}
		out.WorkloadEntries = append(out.WorkloadEntries, i.workloadEntries...)
		out.ManagedAllows = slices.AppendSeq(out.ManagedAllows, maps.Values(i.managed))
	}
	return out
}
