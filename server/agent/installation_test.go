package agent

import (
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// TestOrderOfChannels checks that xDS updates wait for new Secrets to be applied, that Secret deletions wait
// for the istiods, and that neither waits for a component that is down. The tests that use an API server are in
// test/kubernetes.
func TestOrderOfChannels(t *testing.T) {
	f := newFleet(t, fleettest.Fleet(t, 2))
	h := f.startHub("")
	a := startAgent(t, withKubernetes(t, f.config(fleettest.ClusterPath(1), h)))
	f.waitForBundle(a, h)
	plain := ownVersion(a)
	f.store.MustApply(t, externalServiceWithKey(t, "first"))
	f.waitForBundle(a, h)
	withSecret := ownVersion(a)

	applySecrets := func(t *testing.T, in *installation) {
		b, err := in.Fetch(t.Context(), plain.checkpoint.BundleVersion)
		if err != nil {
			t.Fatal(err)
		}
		in.SecretsApplied(b)
	}
	serve := func(in *installation, _ *testing.T) { in.publish(withSecret) }
	deleteSecrets := func(in *installation, t *testing.T) { in.AwaitIstiods(t.Context()) }
	acknowledged := func(v *version) func() response.XDSStatus {
		rules := response.TypeStatus{
			Type:         resource.Types[resource.DestinationRule].GroupKind(),
			Acknowledged: &response.VersionAt{Version: v.snap.XDSResources(resource.DestinationRule).Version()},
		}
		return func() response.XDSStatus {
			return response.XDSStatus{Connections: []response.ConnectionStatus{{Types: []response.TypeStatus{rules}}}}
		}
	}
	for name, test := range map[string]struct {
		desired, istiod *version
		step            func(*installation, *testing.T)
		release         func(*testing.T, *installation) // nil if the step must not wait
	}{
		"the Secrets stay the same": {withSecret, plain, serve, nil},
		"a new Secret is applied":   {plain, plain, serve, applySecrets},
		"the API server is down":    {plain, plain, serve, func(_ *testing.T, in *installation) { in.RoundFailed(errors.New("no answer")) }},
		"the API server is silent":  {plain, plain, serve, func(*testing.T, *installation) { <-time.After(secretTimeout) }},
		"istiod has the deletion":   {plain, plain, deleteSecrets, nil},
		"istiod is silent":          {plain, withSecret, deleteSecrets, func(*testing.T, *installation) { <-time.After(istiodTimeout) }},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				in := &installation{changed: make(chan struct{}), desired: test.desired, istiods: acknowledged(test.istiod)}
				var isDone atomic.Bool
				go func() {
					test.step(in, t)
					isDone.Store(true)
				}()
				synctest.Wait()
				if test.release != nil {
					if isDone.Load() {
						t.Fatal("the step has not waited")
					}
					test.release(t, in)
					synctest.Wait()
				}
				if !isDone.Load() {
					t.Error("the step still waits")
				}
			})
		})
	}
}
