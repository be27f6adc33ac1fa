package generate_test

import (
	"slices"
	"strings"
	"testing"

	networking "istio.io/api/networking/v1alpha3"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// checkSidecar checks that a generated Sidecar is the only one in its namespace, and lists every host that the
// namespace's clients may call.
func checkSidecar(t testing.TB, namespace string, spec *networking.Sidecar, resources []resource.Config) {
	t.Helper()
	for _, r := range resources {
		var hosts, exportTo []string
		switch other := r.Spec.(type) {
		case *networking.Sidecar:
			if r.Namespace == namespace && other != spec && other.WorkloadSelector == nil {
				t.Errorf("namespace %s has another Sidecar: %s", namespace, r.Name)
			}
		case *networking.ServiceEntry:
			hosts, exportTo = other.Hosts, other.ExportTo
		case *networking.VirtualService:
			hosts, exportTo = other.Hosts, other.ExportTo
		}
		if !slices.Contains(resource.VisibleNamespaces(r.Namespace, exportTo), namespace) {
			continue
		}
		at := "*/"
		if r.Namespace == namespace {
			at = "./"
		}
		origins := r.Origins
		for _, other := range resources { // clients may share an entry with an ingress gateway, but each namespace has its own rule
			rule, isRule := other.Spec.(*networking.DestinationRule)
			if isRule && other.Namespace == namespace && strings.HasSuffix(rule.Host, ".pods.meshwright") && slices.Contains(hosts, rule.Host) {
				origins = other.Origins
			}
		}
		forClients := slices.ContainsFunc(origins, func(p intent.Path) bool {
			return slices.Contains([]intent.Kind{intent.KindClient, intent.KindExternalService, intent.KindIstioResource}, p.Kind())
		})
		for _, host := range hosts {
			isListed := slices.ContainsFunc(spec.Egress[0].Hosts, func(h string) bool {
				suffix, isWildcard := strings.CutPrefix(h, "*/*")
				return h == at+host || h == "*/"+host || h == r.Namespace+"/*" || isWildcard && strings.HasSuffix(host, suffix)
			})
			if forClients && !isListed && !strings.HasSuffix(host, ".egress.meshwright") {
				t.Errorf("the Sidecar of namespace %s hides %s of %s %s", namespace, host, r.Type.Kind, r.Name)
			}
		}
	}
}
