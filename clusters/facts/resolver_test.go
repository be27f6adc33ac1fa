package facts

import (
	"slices"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
)

func TestAddHosts(t *testing.T) {
	r := resolver{"lb..invalid": {addresses: []string{"127.0.0.1"}}} // its next lookup fails
	for address, want := range map[string][]string{
		"127.0.0.1":   {"127.0.0.1", "localhost"},
		"192.0.2.1":   {"192.0.2.1"},
		"lb..invalid": {"lb..invalid", "localhost"},
	} {
		s := &intent.ServiceFacts{Addresses: []string{address}}
		r.addHosts(t.Context(), s, "localhost,other..invalid", epoch)
		if !slices.Equal(s.Addresses, want) {
			t.Errorf("got %v, want %v", s.Addresses, want)
		}
	}
}
