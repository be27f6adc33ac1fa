package stores

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"strings"
	"time"

	"github.com/meshwright/meshwright/cmd/meshwright/node"
)

// meshwright is a store of Meshwright nodes with default settings, and an HTTP client for the leader.
type meshwright struct {
	nodes  []*node.Node
	client *http.Client
	url    string
}

const collection = "/v2/cluster-providers/acme/clusters"

// object returns the path and body of the object with the given number. All stores that have a client write the
// same objects.
func object(number int64) (path, body string) {
	return fmt.Sprintf("%s/edge-%d", collection, number),
		fmt.Sprintf(`{"metadata":{"name":"edge-%d"},"spec":{"network":"n%d"}}`, number, number)
}

func startMeshwright(dir string, nodes int) (store, error) { return newMeshwright(dir, nodes) }

func newMeshwright(dir string, nodes int) (*meshwright, error) {
	m := &meshwright{client: newClient()}
	join := ""
	for i := range nodes {
		c := node.DefaultConfig()
		c.DataDir, c.LogOutput, c.Join = filepath.Join(dir, fmt.Sprint(i)), io.Discard, join
		c.RESTAddr, c.XDSAddr, c.XDSTLSAddr, c.RaftAddr = "127.0.0.1:0", "127.0.0.1:0", "127.0.0.1:0", "127.0.0.1:0"
		if i == 0 && nodes > 1 { // the others need the address to join
			free, err := freeURL()
			if err != nil {
				return nil, err
			}
			c.RaftAddr, join = free.Host, free.Host
		}
		n, err := node.Start(context.Background(), c)
		if err != nil {
			return nil, err
		}
		m.nodes = append(m.nodes, n)
		m.url = "http://" + n.RESTAddr()
		if err := m.waitFor("/readyz", func([]byte) bool { return true }); err != nil {
			return nil, err
		}
	}
	m.url = "http://" + m.nodes[0].RESTAddr()
	return m, m.waitFor("/v2/members", func(members []byte) bool {
		return bytes.Count(members, []byte(`"role":"voter"`)) == nodes
	})
}

// waitFor waits until path returns 200 with a body for which accepts returns true.
func (m *meshwright) waitFor(path string, accepts func([]byte) bool) error {
	for deadline := time.Now().Add(time.Minute); time.Now().Before(deadline); time.Sleep(10 * time.Millisecond) {
		answer, err := m.client.Get(m.url + path)
		if err != nil {
			return err
		}
		body, err := io.ReadAll(answer.Body)
		if err = errors.Join(err, answer.Body.Close()); err != nil {
			return err
		}
		if answer.StatusCode == http.StatusOK && accepts(body) {
			return nil
		}
	}
	return fmt.Errorf("%s has no such answer after a minute", path)
}

func (m *meshwright) write(ctx context.Context, number int64) error {
	_, body := object(number)
	return post(ctx, m.client, m.url+collection, body, http.StatusCreated)
}

func (m *meshwright) stop() error {
	m.client.CloseIdleConnections()
	var errs []error
	for _, n := range m.nodes {
		errs = append(errs, n.Stop())
	}
	return errors.Join(errs...)
}

// objectsPerTransaction is the number of objects in one transaction.
const objectsPerTransaction = 16

// transactions writes several objects in one request, as clients with many writes
// should.
type transactions struct{ *meshwright }

func startTransactions(dir string, nodes int) (store, error) {
	m, err := newMeshwright(dir, nodes)
	return transactions{m}, err
}

func (t transactions) write(ctx context.Context, number int64) error {
	operations := make([]string, objectsPerTransaction)
	for i := range operations {
		path, body := object(number*objectsPerTransaction + int64(i))
		operations[i] = fmt.Sprintf(`{"method":"POST","path":%q,"body":%s}`, path, body)
	}
	return post(ctx, t.client, t.url+"/v2/transactions", `{"operations":[`+strings.Join(operations, ",")+`]}`, http.StatusOK)
}
