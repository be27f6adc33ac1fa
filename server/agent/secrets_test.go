package agent

import (
	"bytes"
	"crypto/tls"
	"encoding/base64"
	"encoding/json"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"testing"

	discovery "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/metadata"
	"google.golang.org/protobuf/proto"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/access"
	"github.com/meshwright/meshwright/internal/credential"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/testing/process"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/internal/testing/xdstest"
	"github.com/meshwright/meshwright/snapshot/checkpoint"
)

// externalServiceWithKey returns the operation that stores an external service, which generates a Secret with a
// private key for cluster 1.
func externalServiceWithKey(t *testing.T, name string) intent.Op {
	t.Helper()
	pair := fleettest.KeyPair()
	return fleettest.PutOp(t, fleettest.GroupPath(0)+"/external-services/"+intent.Path(name), &v1.ExternalServiceSpec{
		App: "client", Labels: map[string]string{"app": "client"}, Host: name + ".example", Port: 80, Protocol: "HTTP",
		TLS: &v1.ExternalServiceTLS{
			Mode: v1.OriginateMutual, ClientCertificate: pair.ServerCertificate, ClientPrivateKey: pair.ServerPrivateKey, CACertificate: pair.ServerCertificate,
		},
	})
}

// hasKey reports whether data contains the private key from externalServiceWithKey, encoded either as in a
// Secret or as in a PEM file.
func hasKey(t *testing.T, data []byte) bool {
	t.Helper()
	encoded := fleettest.KeyPair().ServerPrivateKey
	plain, err := base64.StdEncoding.DecodeString(encoded)
	if err != nil {
		t.Fatal(err)
	}
	return bytes.Contains(data, []byte(encoded)) || bytes.Contains(data, bytes.Split(plain, []byte("\n"))[1])
}

// storesKey reports whether the agent's data directory contains the private key from externalServiceWithKey. It
// also checks that every file there is readable only by its owner.
func storesKey(t *testing.T, c Config) (found bool) {
	t.Helper()
	err := filepath.WalkDir(c.DataDir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || strings.HasPrefix(entry.Name(), ".") { // skip temporary files, which are about to be renamed
			return err
		}
		if info, err := os.Stat(path); err != nil || info.Mode().Perm() != 0o600 && runtime.GOOS != "windows" {
			t.Errorf("%s: %v, %v", path, info, err)
		}
		data := []byte(testfile.Read(t, path))
		if file, err := decodeLastKnownGood(data); err == nil {
			if data, err = proto.Marshal(file); err != nil {
				return err
			}
		}
		found = found || hasKey(t, data)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return found
}

// TestWhoGetsSecrets requests cluster 1's Secrets from the hub and from an agent, using every credential that can
// read the cluster's other objects.
func TestWhoGetsSecrets(t *testing.T) {
	f := newFleet(t, fleettest.Fleet(t, 2))
	f.store.MustApply(t, externalServiceWithKey(t, "first"), fleettest.PutOp(t, "/v2/role-bindings/other", &v1.RoleBindingSpec{
		Role: v1.ClusterRole, Cluster: "edge/c1", Subjects: []v1.Subject{{User: access.AgentName(fleettest.ClusterPath(0))}},
	}))
	h := f.startHub("")
	c := withKubernetes(t, f.config(fleettest.ClusterPath(1), h))
	c.XDSTLSAddr = "127.0.0.1:0"
	c.XDSCert, c.XDSKey = f.servers.ServerFiles()
	own := f.startInSync(c, h)
	dial := func(addr string, certificate tls.Certificate) discovery.AggregatedDiscoveryServiceClient {
		roots, err := credential.ReadCAFile(f.servers.CAFile)
		if err != nil {
			t.Fatal(err)
		}
		return xdstest.Dial(t, addr, grpc.WithTransportCredentials(credentials.NewTLS(&tls.Config{RootCAs: roots, Certificates: []tls.Certificate{certificate}})))
	}
	agentOf := func(cluster int) tls.Certificate {
		identity := &identityFile{storage: directory(f.config(fleettest.ClusterPath(cluster)).DataDir)}
		if err := identity.load(); err != nil {
			t.Fatal(err)
		}
		id := identity.current.Load()
		return tls.Certificate{Certificate: [][]byte{id.certificate.Raw}, PrivateKey: id.key}
	}
	const namespaces, secrets, gateways = "v1/Namespace", "v1/Secret", "networking.istio.io/v1/Gateway"
	for name, test := range map[string]struct {
		client discovery.AggregatedDiscoveryServiceClient
		want   []string
	}{
		"the cluster's agent":                 {dial(h.addr, agentOf(1)), []string{namespaces, secrets}},
		"another agent with the cluster role": {dial(h.addr, agentOf(0)), []string{namespaces}},
		"a certificate of another authority":  {dial(h.addr, f.servers.ClusterCertificate("edge/c1")), []string{namespaces}},
	} {
		t.Run(name, func(t *testing.T) {
			ctx := metadata.AppendToOutgoingContext(t.Context(), checkpoint.VersionKey, checkpoint.Version)
			stream := xdstest.NewDelta(ctx, t, test.client)
			stream.Ask(checkpoint.TypeURL, map[string]string{namespaces: "", secrets: ""})
			var got []string
			for r := stream.Next(); r.TypeUrl != checkpoint.TypeURL; r = stream.Next() {
				got = append(got, r.TypeUrl)
			}
			if !slices.Equal(got, test.want) {
				t.Errorf("it gets %q, want %q", got, test.want)
			}
		})
	}
	for name, client := range map[string]discovery.AggregatedDiscoveryServiceClient{
		"a plain xDS client of the hub": dial(h.addr, agentOf(1)), "an istiod of the agent": xdstest.Dial(t, own.XDSAddr().String()),
		"a TLS client of the agent": dial(own.downstream.server.TLSAddr().String(), agentOf(1)),
	} {
		t.Run(name, func(t *testing.T) {
			istiod := xdstest.NewIstiod(t.Context(), t, client)
			istiod.Ask(secrets, "/v1/Secret", "core/v1/Secret", gateways)
			for {
				r := istiod.Next()
				if r.TypeUrl == gateways {
					break
				}
				if len(r.Resources) > 0 {
					t.Errorf("it gets %d resources of type %s", len(r.Resources), r.TypeUrl)
				}
			}
		})
	}
}

// TestSecretsAreAudited checks that the hub logs a key if and only if it sends that key.
func TestSecretsAreAudited(t *testing.T) {
	f, log := newFleet(t, fleettest.Fleet(t, 2)), &process.Log{}
	f.hubLogger = slog.New(slog.NewJSONHandler(log, nil))
	type event struct {
		Msg, By, Cluster string
		Keys             []intent.KeyRef
	}
	var want []event
	addKey := func(name string) {
		op := externalServiceWithKey(t, name)
		f.store.MustApply(t, op)
		key := intent.KeyRef{Path: op.Path, Fingerprint: intent.KeyFingerprint(fleettest.KeyPair().ServerPrivateKey)}
		want = append(want, event{"audit", access.AgentName(fleettest.ClusterPath(1)), "edge/c1", []intent.KeyRef{key}})
	}
	addKey("first")
	h := f.startHub("")
	c := withKubernetes(t, f.config(fleettest.ClusterPath(1), h))
	a := f.startInSync(c, h)
	addKey("second")
	f.waitForBundle(a, h)
	mustStop(t, a)
	// Until the hub notices the disconnect, it also sends new keys on the old stream, and correctly logs them.
	wait.True(t, "the hub has ended the stream", func() bool { return len(h.tracker.Status(fleettest.ClusterPath(1)).Connections) == 0 })
	addKey("third")
	f.waitForBundle(startAgent(t, c), h)
	var got []event
	for line := range strings.Lines(log.String()) {
		var e event
		if err := json.Unmarshal([]byte(line), &e); err != nil || hasKey(t, []byte(line)) {
			t.Fatalf("%v: %s", err, line)
		}
		if e.Keys != nil {
			got = append(got, e)
		}
	}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("the audit has %+v, want %+v", got, want)
	}
}

// TestSecretsNeedRights checks that an agent holds Secrets only while it has Kubernetes access, and never
// exposes them.
func TestSecretsNeedRights(t *testing.T) {
	f := newFleet(t, fleettest.Fleet(t, 2))
	f.store.MustApply(t, externalServiceWithKey(t, "first"))
	h := f.startHub("")
	relaying := f.config(fleettest.ClusterPath(1), h)
	mustStop(t, f.startInSync(relaying, h))
	if storesKey(t, relaying) {
		t.Error("an agent without rights stores a private key")
	}

	var shown bytes.Buffer
	applying := withKubernetes(t, relaying)
	applying.Logger = slog.New(slog.NewJSONHandler(&shown, &slog.HandlerOptions{Level: slog.LevelDebug}))
	h.stop()
	a := startAgent(t, applying)
	waitForStatus(t, a, "the agent says that it lacks Secrets", `"missingSecrets":"`+errSecretsWithheld.Error())
	h = f.startHub(h.addr)
	wait.True(t, "the agent has the Secret", func() bool { return ownVersion(a).missingSecrets() == nil })
	checkBundle(t, a, f.waitForBundle(a, h), "Namespace Secret")
	metrics, err := process.Get("http://" + a.HTTPAddr().String() + "/metrics")
	if err != nil {
		t.Fatal(err)
	}
	status := statusOf(t, a)
	mustStop(t, a)
	if !storesKey(t, applying) {
		t.Error("an agent with rights does not store the private key")
	}
	if hasKey(t, []byte(shown.String()+metrics+status)) {
		t.Error("the log, the metrics or the status have the private key")
	}

	h.stop()
	other := withKubernetes(t, f.config(fleettest.ClusterPath(0), h))
	stored := filepath.Join("edge", "c1", lastKnownGoodName)
	testfile.Write(t, filepath.Join(other.DataDir, stored), testfile.Read(t, filepath.Join(applying.DataDir, stored)))
	mustStop(t, startAgent(t, other))
	if storesKey(t, other) {
		t.Error("the agent of another cluster keeps the key that it has found on its disk")
	}
	a = startAgent(t, relaying)
	if !a.mirror.IsReady() || storesKey(t, relaying) {
		t.Errorf("without rights and without a hub, the agent is ready: %t, and stores the key: %t", a.mirror.IsReady(), storesKey(t, relaying))
	}
}
