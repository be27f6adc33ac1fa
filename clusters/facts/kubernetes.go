package facts

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
)

// metadata has the fields of an object's metadata that facts depend on.
type metadata struct {
	Name, Namespace   string
	Labels            map[string]string
	DeletionTimestamp string
	Annotations       struct {
		Redirection string `json:"ambient.istio.io/redirection"`
	}
}

type node struct {
	Metadata metadata
	Status   struct {
		Addresses []struct{ Type, Address string }
	}
}

// readFacts returns the facts of the istiods' pods, the nodes and some workloads.
func (s *apiServer) readFacts(ctx context.Context, workloads []intent.Workload) (*intent.KubernetesFacts, error) {
	out := &intent.KubernetesFacts{}
	err := list(ctx, s, "pods", "app=istiod", func(p *pod) {
		if p.isActive() {
			out.Istiods = append(out.Istiods, p.istiodFacts())
		}
	})
	if err != nil {
		return nil, err
	}
	var nodeAddresses []string
	err = list(ctx, s, "nodes", "", func(n *node) {
		labels := n.Metadata.Labels
		out.Localities = append(out.Localities, intent.Locality{Region: labels["topology.kubernetes.io/region"], Zone: labels["topology.kubernetes.io/zone"]})
		for _, a := range n.Status.Addresses {
			if a.Type != "Hostname" {
				nodeAddresses = append(nodeAddresses, a.Address)
			}
		}
	})
	if err != nil {
		return nil, err
	}
	out.Istiods, out.Localities, nodeAddresses = distinct(out.Istiods), distinct(out.Localities), distinct(nodeAddresses)
	byNamespace := map[string][]intent.Workload{}
	for _, w := range workloads {
		if field.CheckDNSLabel(w.Namespace) == "" { // the name becomes a part of a URL
			byNamespace[w.Namespace] = append(byNamespace[w.Namespace], w)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(byNamespace)) {
		if err := s.readNamespace(ctx, name, byNamespace[name], nodeAddresses, out); err != nil {
			return nil, err
		}
	}
	return out, nil
}

// readNamespace adds the facts of a namespace and its workloads.
func (s *apiServer) readNamespace(ctx context.Context, name string, workloads []intent.Workload, nodeAddresses []string, out *intent.KubernetesFacts) error {
	var namespace struct{ Metadata metadata }
	switch err := s.get(ctx, "namespaces/"+name, &namespace); {
	case err == nil:
		labels := namespace.Metadata.Labels
		out.Namespaces = append(out.Namespaces, intent.NamespaceFacts{Name: name, Injection: labels["istio-injection"], Revision: labels[revisionLabel]})
	case !errors.Is(err, errNotFound):
		return err
	}
	tallies := make([]*workloadTally, len(workloads))
	for i, w := range workloads {
		tallies[i] = newWorkloadTally(w)
	}
	err := list(ctx, s, "namespaces/"+name+"/services", "", func(found *service) {
		for _, t := range tallies {
			if t.workload.Service == found.Metadata.Name {
				t.service = found
			}
		}
	})
	if err != nil {
		return err
	}
	err = list(ctx, s, "namespaces/"+name+"/pods", "", func(p *pod) {
		if p.isActive() {
			for _, t := range tallies {
				t.add(p)
			}
		}
	})
	for _, t := range tallies {
		out.Workloads = append(out.Workloads, t.facts(nodeAddresses))
	}
	return err
}

// readIstioNamespace adds the mesh's network and root certificates. istiod publishes these in a
// ConfigMap, so the agent reads no Secret.
func (s *apiServer) readIstioNamespace(ctx context.Context, name string, out *intent.KubernetesFacts) error {
	var namespace struct{ Metadata metadata }
	if err := s.get(ctx, "namespaces/"+name, &namespace); err != nil {
		return err
	}
	out.Network = namespace.Metadata.Labels["topology.istio.io/network"]
	var configMap struct{ Data map[string]string }
	if err := s.get(ctx, "namespaces/"+name+"/configmaps/istio-ca-root-cert", &configMap); err != nil {
		return err
	}
	if out.Roots = fingerprints(configMap.Data["root-cert.pem"]); len(out.Roots) == 0 {
		return errors.New("the ConfigMap istio-ca-root-cert has no certificate")
	}
	return nil
}
