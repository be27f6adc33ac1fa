package test

import (
	"encoding/json"
	"testing"

	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/test/grpcecho"
	"github.com/meshwright/meshwright/test/istiod"
	"github.com/meshwright/meshwright/test/meshwright"
)

const echoHost = "echo.mesh"

// TestExample checks the whole path: intents are written over REST, a real istiod receives the configuration,
// and calls are routed accordingly. Deleted resources must disappear from istiod.
func TestExample(t *testing.T) {
	t.Parallel()
	h := startExample(t)
	i := istiod.Start(t, istiod.Config{ConfigSource: h.XDSAddr(2)}) // edge/shop-1
	waitForBundle(t, h, i, "edge/shop-1")

	a, b := grpcecho.StartServer(t, "a"), grpcecho.StartServer(t, "b")
	paths := map[string]string{}
	for _, manifest := range []string{echoEntryManifest(a, b), echoRuleManifest, echoSplit(75, 25)} {
		name, body := meshwright.Raw(t, "edge/shop-1", manifest)
		paths[name] = group + "/istio-resources/" + name
		h.Put(t, paths[name], body)
	}
	waitForBundle(t, h, i, "edge/shop-1")
	client := grpcecho.Dial(t, i.XDSAddr(), echoHost+":7070")
	wait.Until(t, "calls to follow the weights", func() error { return checkShare(client, "a", "b", 0.75) })

	name, body := meshwright.Raw(t, "edge/shop-1", echoSplit(10, 90))
	h.Put(t, paths[name], body)
	wait.Until(t, "calls to follow the new weights", func() error { return checkShare(client, "a", "b", 0.10) })

	for _, path := range paths {
		h.Delete(t, path)
	}
	waitForBundle(t, h, i, "edge/shop-1")
	h.Delete(t, catalog)
	if left := h.Bundle(t, "edge/shop-1"); len(left) != 0 {
		t.Errorf("the bundle still holds %d objects", len(left))
	}
	waitForBundle(t, h, i, "edge/shop-1")
}

func echoEntryManifest(a, b *grpcecho.Server) string {
	endpoint := func(s *grpcecho.Server, version string) map[string]any {
		return map[string]any{"address": s.Host(), "ports": map[string]any{"grpc": s.Port()}, "labels": map[string]any{"version": version}}
	}
	return manifest("ServiceEntry", map[string]any{
		"hosts": []string{echoHost}, "location": "MESH_INTERNAL", "resolution": "STATIC",
		"ports":     []any{map[string]any{"number": 7070, "name": "grpc", "protocol": "GRPC"}},
		"endpoints": []any{endpoint(a, "a"), endpoint(b, "b")},
	})
}

var echoRuleManifest = manifest("DestinationRule", map[string]any{
	"host": echoHost,
	"subsets": []any{
		map[string]any{"name": "a", "labels": map[string]any{"version": "a"}},
		map[string]any{"name": "b", "labels": map[string]any{"version": "b"}},
	},
})

func echoSplit(a, b int) string {
	route := func(subset string, weight int) map[string]any {
		return map[string]any{"destination": map[string]any{"host": echoHost, "subset": subset}, "weight": weight}
	}
	return manifest("VirtualService", map[string]any{
		"hosts": []string{echoHost}, "http": []any{map[string]any{"route": []any{route("a", a), route("b", b)}}},
	})
}

func manifest(kind string, spec map[string]any) string {
	text, err := json.Marshal(map[string]any{
		"apiVersion": "networking.istio.io/v1", "kind": kind,
		"metadata": map[string]any{"name": "echo", "namespace": "default"}, "spec": spec,
	})
	if err != nil {
		panic(err) // only values from this file are marshaled
	}
	return string(text)
}
