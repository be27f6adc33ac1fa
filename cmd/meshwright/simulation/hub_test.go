package simulation

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/meshwright/meshwright/cmd/meshwright/node"
	"github.com/meshwright/meshwright/internal/testing/memorynetwork"
)

// hub is the only node of a store.
type hub struct {
	store // the model

	world   *world
	name    string
	config  node.Config
	machine *memorynetwork.Network // carries REST and Raft without a delay
	client  *http.Client
	node    *node.Node // nil while it is down
}

// newHub returns a stopped hub that uses the data directory dir.
func (w *world) newHub(dir string) *hub {
	number := len(w.hubs) + 1
	h := &hub{world: w, name: fmt.Sprint("hub ", number), config: node.DefaultConfig(), machine: memorynetwork.New(0, 1)}
	h.branch()
	c, local := &h.config, h.machine.Of("localhost")
	c.DataDir, c.XDSAddr, c.XDSTLSAddr = dir, "", fmt.Sprintf("127.0.1.%d:15012", number)
	c.XDSCert, c.XDSKey = w.certFile, w.keyFile
	if c.LogOutput = w.logOutput; w.logOutput == io.Discard {
		c.LogLevel = "error"
	}
	c.Network = new(local)
	c.Network.Listen = func(addr string) (net.Listener, error) {
		if addr == c.XDSTLSAddr {
			return w.links.Of(addr).Listen(addr)
		}
		return local.Listen(addr)
	}
	h.client = &http.Client{Transport: &http.Transport{
		DialContext: func(ctx context.Context, _, addr string) (net.Conn, error) { return local.Dial(ctx, addr) },
	}}
	w.hubs = append(w.hubs, h)
	return h
}

// reserveFile is the file in which the store reserves disk space. The simulation creates it as a sparse file,
// which takes no time to write.
const reserveFile, reserveSize = "reserve", 4 << 20

func (h *hub) start() {
	reserve := filepath.Join(h.config.DataDir, reserveFile)
	must(os.WriteFile(reserve, nil, 0o600))
	must(os.Truncate(reserve, reserveSize))
	var err error
	h.node, err = node.Start(context.Background(), h.config)
	must(err)
	// Nobody sends requests to a lost hub.
	for start := time.Now(); h == h.world.hub() && !h.isReady(); time.Sleep(60 * time.Millisecond) {
		if time.Since(start) > patience {
			failf("%s does not become ready", h.name)
		}
	}
}

// isReady reports whether the hub is ready, treating an error as not ready. A node that is not ready closes the
// connection after responding, and the network may then drop the response.
func (h *hub) isReady() (isReady bool) {
	catch(func() { isReady = h.send("GET", "/readyz", nil).status == http.StatusOK })
	return isReady
}

func (h *hub) stop() {
	if n := h.node; n != nil {
		h.node = nil
		h.client.CloseIdleConnections()
		err := n.Stop()
		h.machine.HangUp("localhost")
		h.world.links.HangUp(h.config.XDSTLSAddr)
		must(err)
	}
}

// crash stops the hub, and discards everything that it writes during shutdown.
func (h *hub) crash() {
	dir := h.copyDisk()
	h.world.links.HangUp(h.config.XDSTLSAddr)
	h.stop()
	h.config.DataDir = dir
}

// copyDisk returns a copy of the data directory. All goroutines must be idle.
func (h *hub) copyDisk() string {
	from, to := h.config.DataDir, h.world.newDir()
	must(fs.WalkDir(os.DirFS(from), ".", func(path string, entry fs.DirEntry, err error) error {
		if err != nil || path == reserveFile {
			return err
		}
		if entry.IsDir() {
			return os.MkdirAll(filepath.Join(to, path), 0o700)
		}
		data, err := os.ReadFile(filepath.Join(from, path))
		if err != nil {
			return err
		}
		return os.WriteFile(filepath.Join(to, path), data, 0o600)
	}))
	return to
}

// answer is a REST API response.
type answer struct {
	request string
	status  int
	header  http.Header
	body    []byte
}

// send sends a request. A body of type []byte is a backup and is sent as is. Any other body is encoded as JSON.
// headers contains alternating names and values.
func (h *hub) send(method, path string, body any, headers ...string) answer {
	data, isBackup := body.([]byte)
	if !isBackup && body != nil {
		var err error
		data, err = json.Marshal(body)
		must(err)
		headers = append(headers, "Content-Type", "application/json")
	}
	request, err := http.NewRequestWithContext(context.Background(), method, "http://"+h.config.RESTAddr+path, bytes.NewReader(data))
	must(err)
	for i := 0; i < len(headers); i += 2 {
		request.Header.Set(headers[i], headers[i+1])
	}
	response, err := h.client.Do(request)
	must(err)
	defer response.Body.Close()
	data, err = io.ReadAll(response.Body)
	must(err)
	return answer{method + " " + path, response.StatusCode, response.Header, data}
}

// require fails unless the request has succeeded.
func (a answer) require() answer {
	if a.status/100 != 2 {
		failf("the hub refuses a request: %s: %d %s", a.request, a.status, a.body)
	}
	return a
}

func (a answer) decode(into any) { must(json.Unmarshal(a.require().body, into)) }

const servicesPath = "/v2/projects/shop/groups/prod/services/"

type object = map[string]any

func newDocument(kind string, metadata, spec object) object {
	return object{"apiVersion": "meshwright.io/v1", "kind": kind, "metadata": metadata, "spec": spec}
}

// register registers the given clusters.
func (h *hub) register(clusters ...*cluster) {
	var documents []object
	for _, e := range clusters {
		documents = append(documents, newDocument("Cluster", object{"name": e.name}, object{
			"network":  e.name,
			"gateways": []object{{"name": "eastwestgateway", "role": "eastwest", "addresses": []string{fmt.Sprint("192.0.2.", e.index+1)}}},
		}))
	}
	h.send("POST", "/v2/apply", documents).require()
	h.registeredAt = time.Now()
}

func (h *hub) newToken(e *cluster) string {
	var created struct{ Token string }
	h.send("POST", e.path()+"/join-tokens", object{"spec": object{"replace": true}}).decode(&created)
	if h.authorities == 0 {
		h.authorities = 1 << len(h.world.hubs)
	}
	return created.Token
}

// commit sends the request for w. A write either deletes objects, or applies documents.
func (h *hub) commit(w write, query url.Values) answer {
	if w.removesService() {
		var names []string
		for _, r := range w.remove.sorted() {
			kind := "client"
			if r.client == "" {
				kind = "service"
			}
			names = append(names, kind+"/shop/prod/"+r.String())
		}
		return h.send("POST", "/v2/delete?"+query.Encode(), object{"names": names})
	}

	var documents []object
	if w.placement != nil || !h.hasGroup {
		documents = append(documents, newDocument("Group", object{"name": "prod", "project": "shop"}, groupSpec(h.intents.with(w).placement)))
	}
	edited := rules{}
	for _, r := range slices.Concat(w.put.sorted(), w.remove.sorted()) {
		edited[rule{service: r.service}] = true
	}
	for _, service := range edited.sorted() {
		documents = append(documents, h.editService(service, w))
	}
	return h.send("POST", "/v2/apply?"+query.Encode(), documents)
}

// editService returns the document of a service with the clients that it has after w. It reads the stored clients,
// because they depend on the phase of a rollout.
func (h *hub) editService(service rule, w write) object {
	var stored struct{ Spec struct{ Clients []string } }
	if a := h.send("GET", servicesPath+service.String(), nil); a.status != http.StatusNotFound {
		a.decode(&stored)
	}
	names := []string{}
	for _, client := range clients {
		r := rule{service.service, client}
		isKept := slices.Contains(stored.Spec.Clients, client) && !w.remove[r]
		if isKept || w.put[r] {
			names = append(names, client)
		}
	}
	return newDocument("Service", object{"name": service.String(), "project": "shop", "group": "prod"}, object{
		"app": apps[service.service%len(apps)], "labels": object{"app": service.String()}, "clients": names,
		"port": 8080, "targetPort": 8080, "protocol": "HTTP",
		"scope":                "fleet", // so that every instance allows every client
		"callsBetweenReplicas": "deny",  // so that only declared clients have access
	})
}

func groupSpec(p placement) object {
	var placements []object
	place := func(app string, clusters ...string) {
		placements = append(placements, object{"apps": []string{app}, "clusters": clusters})
	}
	for i, app := range apps {
		place(app, namesOf(p[i])...)
	}
	for i, client := range clients {
		place(client, clusterNames[i])
	}
	return object{"placements": placements}
}
