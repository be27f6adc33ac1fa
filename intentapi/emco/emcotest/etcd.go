package emcotest

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"os"
	"os/exec"
	"slices"
	"sync"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"

	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/internal/testing/grpctest"
	"github.com/meshwright/meshwright/internal/testing/process"
)

// StartEtcd starts an etcd that stops when the test ends, and returns its URL and a client. It runs the binary
// that the TEST_ETCD environment variable names or, if that is not set, an in-process fake.
func StartEtcd(t testing.TB) (string, *clientv3.Client) {
	t.Helper()
	if os.Getenv("TEST_ETCD") == "" {
		address := startStandIn(t)
		return address, connect(t, address, nil)
	}
	address := "http://" + process.FreeAddr(t)
	startBinary(t, address)
	return address, connect(t, address, nil)
}

// StartTLSEtcd is like StartEtcd, but requires client certificates from the given CA, which also issues etcd's
// certificate. It skips the test if no real etcd is available.
func StartTLSEtcd(t testing.TB, authority *accesstest.CA) (string, *clientv3.Client) {
	t.Helper()
	SkipWithoutBinary(t)
	cert, key := authority.ServerFiles()
	address := "https://" + process.FreeAddr(t)
	startBinary(t, address, "--cert-file="+cert, "--key-file="+key, "--client-cert-auth", "--enable-grpc-gateway=false",
		"--trusted-ca-file="+authority.CAFile)
	return address, connect(t, address, &tls.Config{
		RootCAs:      authority.Pool,
		Certificates: []tls.Certificate{authority.ClientCertificate(&x509.Certificate{})},
	})
}

// SkipWithoutBinary skips the test unless a real etcd is available.
func SkipWithoutBinary(t testing.TB) {
	t.Helper()
	if os.Getenv("TEST_ETCD") == "" {
		t.Skip("TEST_ETCD is not set; run make test-emco")
	}
}

// connect returns a client once the etcd at address responds.
func connect(t testing.TB, address string, config *tls.Config) *clientv3.Client {
	t.Helper()
	client, err := clientv3.New(clientv3.Config{Endpoints: []string{address}, TLS: config, Logger: zap.NewNop()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { client.Close() })
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	if _, err := client.Get(ctx, "/", clientv3.WithSerializable()); err != nil {
		t.Fatalf("etcd is not responding: %v", err)
	}
	return client
}

// startBinary starts a real etcd.
func startBinary(t testing.TB, address string, flags ...string) {
	t.Helper()
	const peer = "unix://localhost:2380" // a Unix socket in etcd's working directory
	cmd := exec.Command(os.Getenv("TEST_ETCD"), append(flags, "--data-dir=data", "--log-level=error", "--unsafe-no-fsync",
		"--listen-client-urls="+address, "--advertise-client-urls="+address,
		"--listen-peer-urls="+peer, "--initial-advertise-peer-urls="+peer, "--initial-cluster=default="+peer)...)
	cmd.Dir = t.TempDir()
	process.Start(t, cmd)
}

// keyValues is a fake of etcd's key-value API. It keeps no history.
type keyValues struct {
	etcdserverpb.UnimplementedKVServer

	mu       sync.Mutex // guards the rest
	revision int64
	pairs    []*mvccpb.KeyValue // in the order of their keys
}

func startStandIn(t testing.TB) string {
	t.Helper()
	server := grpc.NewServer()
	etcdserverpb.RegisterKVServer(server, &keyValues{})
	return "http://" + grpctest.Serve(t, server)
}

// selectPairs returns the half-open range of indexes in k.pairs for an etcd key range.
func (k *keyValues) selectPairs(from, end []byte) (int, int) {
	byKey := func(kv *mvccpb.KeyValue, key []byte) int { return bytes.Compare(kv.Key, key) }
	first, found := slices.BinarySearchFunc(k.pairs, from, byKey)
	if len(end) == 0 {
		if found {
			return first, first + 1
		}
		return first, first
	}
	last, _ := slices.BinarySearchFunc(k.pairs, end, byKey)
	return first, max(first, last)
}

func (k *keyValues) Range(_ context.Context, r *etcdserverpb.RangeRequest) (*etcdserverpb.RangeResponse, error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	first, last := k.selectPairs(r.Key, r.RangeEnd)
	out := &etcdserverpb.RangeResponse{Header: &etcdserverpb.ResponseHeader{Revision: k.revision}, Count: int64(last - first)}
	if r.Limit > 0 && out.Count > r.Limit {
		last = first + int(r.Limit)
		out.More = true
	}
	for _, kv := range k.pairs[first:last] {
		if r.KeysOnly {
			kv = &mvccpb.KeyValue{Key: kv.Key}
		}
		out.Kvs = append(out.Kvs, kv)
	}
	return out, nil
}

func (k *keyValues) Put(_ context.Context, r *etcdserverpb.PutRequest) (*etcdserverpb.PutResponse, error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	first, last := k.selectPairs(r.Key, nil)
	k.pairs = slices.Replace(k.pairs, first, last, &mvccpb.KeyValue{Key: r.Key, Value: r.Value})
	k.revision++
	return &etcdserverpb.PutResponse{Header: &etcdserverpb.ResponseHeader{Revision: k.revision}}, nil
}

func (k *keyValues) DeleteRange(_ context.Context, r *etcdserverpb.DeleteRangeRequest) (*etcdserverpb.DeleteRangeResponse, error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	first, last := k.selectPairs(r.Key, r.RangeEnd)
	k.pairs = slices.Delete(k.pairs, first, last)
	k.revision++
	return &etcdserverpb.DeleteRangeResponse{Header: &etcdserverpb.ResponseHeader{Revision: k.revision}, Deleted: int64(last - first)}, nil
}
