package stores

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"path/filepath"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/embed"
)

// etcd is an embedded etcd with default settings. etcd's own client writes to the leader over gRPC, with one
// connection shared by all writers.
type etcd struct {
	nodes  []*embed.Etcd
	url    string // the leader's URL
	client *clientv3.Client
}

func startEtcd(dir string, nodes int) (store, error) { return newEtcd(dir, nodes) }

func newEtcd(dir string, nodes int) (*etcd, error) {
	var configs []*embed.Config
	var members []string
	for i := range nodes {
		peer, err1 := freeURL()
		client, err2 := freeURL()
		if err := errors.Join(err1, err2); err != nil {
			return nil, err
		}
		c := embed.NewConfig()
		c.Name, c.Dir, c.LogLevel = fmt.Sprint("node", i), filepath.Join(dir, fmt.Sprint(i)), "fatal"
		c.ListenPeerUrls, c.AdvertisePeerUrls = []url.URL{peer}, []url.URL{peer}
		c.ListenClientUrls, c.AdvertiseClientUrls = []url.URL{client}, []url.URL{client}
		configs, members = append(configs, c), append(members, c.Name+"="+peer.String())
	}
	e := &etcd{}
	for _, c := range configs {
		c.InitialCluster = strings.Join(members, ",")
		node, err := embed.StartEtcd(c)
		if err != nil {
			return nil, err
		}
		e.nodes = append(e.nodes, node)
	}
	for _, node := range e.nodes {
		select {
		case <-node.Server.ReadyNotify():
		case <-time.After(time.Minute):
			return nil, errors.New("not ready after a minute")
		}
	}
	for i, node := range e.nodes {
		if node.Server.Leader() == node.Server.MemberID() {
			var err error
			e.url = configs[i].AdvertiseClientUrls[0].String()
			e.client, err = clientv3.New(clientv3.Config{Endpoints: []string{e.url}})
			return e, err
		}
	}
	return nil, errors.New("none of the nodes leads")
}

// freeURL returns a URL with a free port.
func freeURL() (url.URL, error) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return url.URL{}, err
	}
	return url.URL{Scheme: "http", Host: l.Addr().String()}, l.Close()
}

func (e *etcd) write(ctx context.Context, number int64) error {
	path, body := object(number)
	_, err := e.client.Put(ctx, path, body)
	return err
}

func (e *etcd) stop() error {
	err := e.client.Close()
	for _, node := range e.nodes {
		node.Close()
	}
	return err
}

// etcdHTTP is etcd behind its JSON gateway. It receives JSON over HTTP/1.1 from the same client that is used
// for Meshwright's REST API.
type etcdHTTP struct {
	*etcd
	http *http.Client
}

func startEtcdHTTP(dir string, nodes int) (store, error) {
	e, err := newEtcd(dir, nodes)
	return etcdHTTP{e, newClient()}, err
}

func (e etcdHTTP) write(ctx context.Context, number int64) error {
	path, body := object(number)
	put := fmt.Sprintf(`{"key":%q,"value":%q}`, base64.StdEncoding.EncodeToString([]byte(path)), base64.StdEncoding.EncodeToString([]byte(body)))
	return post(ctx, e.http, e.url+"/v3/kv/put", put, http.StatusOK)
}

func (e etcdHTTP) stop() error {
	e.http.CloseIdleConnections()
	return e.etcd.stop()
}
