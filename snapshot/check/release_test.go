package check

import (
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// TestFirstReleases checks that the release that introduced each field in the pinned Istio API is known. After
// istio.io/api is updated, it prints the lines that must be added to firstRelease.
func TestFirstReleases(t *testing.T) {
	text := testfile.Read(t, "testdata/istio-fields.txt")
	known := map[protoreflect.FullName]bool{}
	for line := range strings.Lines(text) {
		if message, fields, ok := strings.Cut(line, ":"); ok {
			for name := range strings.FieldsSeq(fields) {
				known[protoreflect.FullName("istio."+message+"."+name)] = true
			}
		}
	}
	version, err := exec.CommandContext(t.Context(), "go", "list", "-m", "-f", "{{.Version}}", "istio.io/api").Output()
	if err != nil {
		t.Fatal(err)
	}
	var minor int
	if _, err := fmt.Sscanf(string(version), "v1.%d", &minor); err != nil {
		t.Fatalf("version %s of istio.io/api: %v", version, err)
	}
	var missing []string
	inAPI := map[protoreflect.FullName]bool{}
	for _, name := range apiNames() {
		inAPI[name] = true
		if !known[name] && firstRelease[name] == 0 {
			missing = append(missing, fmt.Sprintf("\t%q: %d,", name, minor))
		}
	}
	if len(missing) > 0 {
		t.Errorf("istio.io/api has names whose first release is unknown; add these lines to firstRelease:\n%s", strings.Join(missing, "\n"))
	}
	for name := range firstRelease {
		if !inAPI[name] && inAPI[name.Parent()] {
			t.Errorf("istio.io/api has no %s: take it out of firstRelease", name)
		}
	}
}

// apiNames lists the fields and enum values that the specs of Istio's types can
// hold, in order.
func apiNames() []protoreflect.FullName {
	seen := map[protoreflect.FullName]bool{} // false: a message, or part of a map
	var visit func(m protoreflect.MessageDescriptor)
	visit = func(m protoreflect.MessageDescriptor) {
		if _, ok := seen[m.FullName()]; ok || !strings.HasPrefix(string(m.FullName()), "istio.") {
			return
		}
		seen[m.FullName()] = false
		for i := range m.Fields().Len() {
			f := m.Fields().Get(i)
			seen[f.FullName()] = !m.IsMapEntry()
			if f.Message() != nil {
				visit(f.Message())
			} else if f.Enum() != nil {
				for i := range f.Enum().Values().Len() {
					seen[f.Enum().Values().Get(i).FullName()] = true
				}
			}
		}
	}
	for _, typ := range resource.XDSTypes {
		visit(typ.NewSpec().ProtoReflect().Descriptor())
	}
	var names []protoreflect.FullName
	for name, wanted := range seen {
		if wanted {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}
