// Package istiodtest provides fixtures for the tests with recorded and live istiods.
package istiodtest

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/encoding/protojson"
	"sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// ReadSnapshot returns a snapshot with the objects in a file of manifests.
func ReadSnapshot(t testing.TB, file string) *snapshot.Snapshot {
	t.Helper()
	text := testfile.Read(t, file)
	updates := map[resource.TypeID]snapshot.TypeUpdate{}
	for _, manifest := range strings.Split(text, "\n---\n") {
		o := readResource(t, manifest)
		update := updates[o.Type.ID]
		update.Changed = append(update.Changed, o)
		updates[o.Type.ID] = update
	}
	return snapshot.NewMirror().Next(nil, intent.ClusterPath("edge", "shop-1"), 7, updates)
}

func readResource(t testing.TB, manifest string) *resource.Resource {
	t.Helper()
	var object struct {
		APIVersion, Kind string
		Metadata         struct {
			Namespace, Name string
			Labels          map[string]string
		}
		Spec json.RawMessage
	}
	if err := yaml.Unmarshal([]byte(manifest), &object); err != nil {
		t.Fatal(err)
	}
	group, _, _ := strings.Cut(object.APIVersion, "/")
	typ, ok := resource.TypeByGroupKind(group, object.Kind)
	if !ok {
		t.Fatalf("%s of %s is unknown", object.Kind, group)
	}
	spec := typ.NewSpec()
	if err := protojson.Unmarshal(object.Spec, spec); err != nil {
		t.Fatal(err)
	}
	o, err := resource.NewResource(&resource.Config{
		Type: typ, Namespace: object.Metadata.Namespace, Name: object.Metadata.Name, Labels: object.Metadata.Labels,
		CreatedAt: time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC), Spec: spec,
	})
	if err != nil {
		t.Fatal(err)
	}
	return o
}
