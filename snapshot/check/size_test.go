package check

import (
	"strings"
	"testing"

	networking "istio.io/api/networking/v1alpha3"

	"github.com/meshwright/meshwright/snapshot/resource"
)

func TestExcludedPathsAreLimited(t *testing.T) {
	for size, isLegal := range map[int]bool{maxExcludedPaths: true, maxExcludedPaths + 1: false} {
		paths := &networking.StringMatch{MatchType: &networking.StringMatch_Regex{Regex: strings.Repeat("a", size)}}
		route := &networking.HTTPRoute{Match: []*networking.HTTPMatchRequest{{WithoutHeaders: map[string]*networking.StringMatch{":path": paths}}}}
		if err := ValidateSize(&resource.Config{Spec: &networking.VirtualService{Http: []*networking.HTTPRoute{route}}}); (err == nil) != isLegal {
			t.Errorf("%d bytes: %v, want it to be legal: %v", size, err, isLegal)
		}
	}
}
