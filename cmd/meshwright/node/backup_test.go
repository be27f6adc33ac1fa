package node

import (
	"bufio"
	"bytes"
	"context"
	"crypto/rand"
	"encoding/base64"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	discovery "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	mcp "istio.io/api/mcp/v1alpha1"

	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/internal/testing/process"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/internal/testing/wait"
)

const (
	groupURL = "/v2/projects/p/composite-apps/a/v1/deployment-intent-groups/g"
	tgURL    = groupURL + "/traffic-group-intents/t"
)

// putGroup stores a group with a traffic group.
func putGroup(t *testing.T, n *Node) {
	t.Helper()
	mustCall(t, n, 201, "PUT", groupURL, `{"metadata":{"name":"g"},"spec":{"namespace":"shop"}}`)
	mustCall(t, n, 201, "PUT", tgURL, `{"metadata":{"name":"t"}}`)
}

// putEntry stores a ServiceEntry for the cluster.
func putEntry(t *testing.T, n *Node, name string) {
	t.Helper()
	mustCall(t, n, 201, "PUT", tgURL+"/istio-resources/"+name, entryBody(name))
}

func entryBody(name string) string {
	return `{"metadata":{"name":"` + name + `"},"spec":{"clusters":{"clusters":[{"clusterProvider":"edge","cluster":"a"}]},
		"resource":{"apiVersion":"networking.istio.io/v1","kind":"ServiceEntry","metadata":{"name":"` + name + `"},
		"spec":{"hosts":["` + name + `.example"],"ports":[{"number":80,"name":"http","protocol":"HTTP"}],"resolution":"DNS"}}}}`
}

// entryStream is a stream on which an istiod gets ServiceEntries.
type entryStream struct {
	t      *testing.T
	stream grpc.BidiStreamingClient[discovery.DiscoveryRequest, discovery.DiscoveryResponse]
}

const entryType = "networking.istio.io/v1/ServiceEntry"

func watchEntries(t *testing.T, n *Node) *entryStream {
	t.Helper()
	conn, err := grpc.NewClient(n.XDSAddr(), grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	t.Cleanup(func() { cancel(); conn.Close() })
	stream, err := discovery.NewAggregatedDiscoveryServiceClient(conn).StreamAggregatedResources(ctx)
	if err != nil {
		t.Fatal(err)
	}
	if err := stream.Send(&discovery.DiscoveryRequest{TypeUrl: entryType}); err != nil {
		t.Fatal(err)
	}
	return &entryStream{t, stream}
}

// waitFor reads responses until one has exactly the wanted entries. Each response must
// have the entry in always.
func (e *entryStream) waitFor(always string, want ...string) {
	e.t.Helper()
	for {
		names := e.next()
		if !slices.Contains(names, always) {
			e.t.Errorf("a response has %v, but not %s", names, always)
		}
		if slices.Equal(names, want) {
			return
		}
	}
}

// next reads one response, acknowledges it, and returns the names in it.
func (e *entryStream) next() []string {
	e.t.Helper()
	answer, err := e.stream.Recv()
	if err != nil {
		e.t.Fatal(err)
	}
	var names []string
	for _, r := range answer.Resources {
		var resource mcp.Resource
		if err := r.UnmarshalTo(&resource); err != nil {
			e.t.Fatal(err)
		}
		_, name, _ := strings.Cut(resource.Metadata.Name, "/")
		names = append(names, name)
	}
	slices.Sort(names)
	if err := e.stream.Send(&discovery.DiscoveryRequest{TypeUrl: entryType, VersionInfo: answer.VersionInfo, ResponseNonce: answer.Nonce}); err != nil {
		e.t.Fatal(err)
	}
	return names
}

// TestRestoreWithClients restores a backup while an istiod and a watcher are
// connected. Both stay connected and get the differences.
func TestRestoreWithClients(t *testing.T) {
	n := start(t, testConfig(t))
	putCluster(t, n)
	putGroup(t, n)
	putEntry(t, n, "one")
	edge := watchEntries(t, n)
	edge.waitFor("one", "one")
	backup := mustCall(t, n, 200, "GET", "/v2/backup", "")
	putEntry(t, n, "two")
	edge.waitFor("one", "one", "two")

	resp := sendRequest(t, n, "GET", "/v2/watch", "")
	defer resp.Body.Close()
	mustCall(t, n, 200, "POST", "/v2/backup?store="+n.store.Set().StoreID(), backup)
	edge.waitFor("one", "one")
	putEntry(t, n, "three")
	edge.waitFor("one", "one", "three")

	want := []string{`"path":"` + tgURL + `/istio-resources/two","type":"DELETE"`, `"path":"` + tgURL + `/istio-resources/three","type":"PUT"`}
	for lines := bufio.NewScanner(resp.Body); len(want) > 0 && lines.Scan(); {
		if data, ok := strings.CutPrefix(lines.Text(), "data: "); ok {
			if !strings.Contains(data, want[0]) {
				t.Errorf("event %s, want %s", data, want[0])
			}
			want = want[1:]
		}
	}
	if len(want) > 0 {
		t.Errorf("the watch ended before %v", want)
	}
}

// findText lists the files below a directory that contain one of the texts.
func findText(t *testing.T, dir string, texts ...string) []string {
	t.Helper()
	var out []string
	err := filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		data, err := os.ReadFile(path)
		if slices.ContainsFunc(texts, func(text string) bool { return bytes.Contains(data, []byte(text)) }) {
			out = append(out, filepath.Base(path))
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return out
}

// TestPrivateKeyIsEncrypted writes a private key by REST, and looks for it in the data
// directory, backups and log. Without an EncryptionKeyFile it must be there: this shows
// that the search finds keys.
func TestPrivateKeyIsEncrypted(t *testing.T) {
	certFile, privateKeyFile := accesstest.NewAuthority(t).ServerFiles() // a random key, which compression does not hide
	text := testfile.Read(t, privateKeyFile)
	certificate, key := inBase64(t, certFile), inBase64(t, privateKeyFile)
	secrets := []string{key[100:140], strings.Split(text, "\n")[1]} // as it is sent, and as it is in the file
	secret := make([]byte, 32)
	rand.Read(secret)
	keyFile := filepath.Join(t.TempDir(), "encryption-keys")
	encryptionKey := base64.StdEncoding.EncodeToString(secret)
	testfile.Write(t, keyFile, encryptionKey)
	for _, isEncrypted := range []bool{false, true} {
		c := testConfig(t)
		log := &process.Log{}
		c.LogOutput, c.LogLevel = log, "debug"
		c.BackupDir = filepath.Join(c.DataDir, "backups")
		c.BackupInterval = time.Second
		if isEncrypted {
			c.EncryptionKeyFile = keyFile
		}
		n := start(t, c)
		putGroup(t, n)
		mustCall(t, n, 201, "PUT", tgURL+"/inbound-intents/web", `{"metadata":{"name":"web"},"spec":{"app":"web","appLabel":"app=web","serviceName":"web","port":80,"protocol":"HTTP",
			"externalSupport":true,"externalName":"web.example","external":{"externalCerts":{"serviceCertificate":"`+certificate+`","servicePrivateKey":"`+key+`"}}}}`)
		testfile.Write(t, filepath.Join(c.DataDir, "downloaded"), mustCall(t, n, 200, "GET", "/v2/backup", ""))
		waitForBackup(t, c.BackupDir)
		mustStop(t, n)
		found := findText(t, c.DataDir, secrets...)
		if isEncrypted && len(found) > 0 || !isEncrypted && (!slices.Contains(found, "raft.db") || !slices.Contains(found, "downloaded")) {
			t.Errorf("encrypted %t: the private key can be read in %v", isEncrypted, found)
		}
		for _, secret := range append(secrets, encryptionKey) {
			if strings.Contains(log.String(), secret) {
				t.Errorf("encrypted %t: the log shows a key", isEncrypted)
			}
		}
	}
}

// waitForBackup waits for the next scheduled backup.
func waitForBackup(t *testing.T, dir string) {
	t.Helper()
	started := time.Now()
	wait.True(t, "a backup is made", func() bool {
		files, _ := filepath.Glob(filepath.Join(dir, "*.backup")) // the pattern is valid
		return slices.ContainsFunc(files, func(file string) bool {
			info, err := os.Stat(file)
			return err == nil && info.ModTime().After(started)
		})
	})
}
