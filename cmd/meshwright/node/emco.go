package node

import (
	"net/http"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/intentapi/emco/contextupdate"
)

// serveEMCO makes srv also serve the gRPC calls of EMCO's orchestrator, if --emco-etcd is set.
func (n *Node) serveEMCO(srv *http.Server) {
	c := n.config
	if c.EMCOEtcd == "" {
		return
	}
	isPlaintext := func(address string) bool { return strings.HasPrefix(address, "http:") }
	if c.EMCOEtcdUser != "" && slices.ContainsFunc(splitList(c.EMCOEtcd), isPlaintext) && !c.isLocal() {
		n.log.Warn("the password for --emco-etcd-user is sent to the orchestrator's etcd without TLS; protect the connection with a mesh or a tunnel")
	}

	calls := contextupdate.NewServer(contextupdate.Config{
		API:    n.api,
		Store:  n.store,
		Etcd:   c.emcoEtcd(),
		Logger: n.componentLogger("emco"), Registerer: n.registry,
	})
	others := srv.Handler
	srv.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.ProtoMajor == 2 && strings.HasPrefix(r.Header.Get("Content-Type"), "application/grpc") {
			calls.ServeHTTP(w, r)
			return
		}
		others.ServeHTTP(w, r)
	})
	srv.Protocols = new(http.Protocols)
	srv.Protocols.SetHTTP1(true)
	srv.Protocols.SetHTTP2(true)
	srv.Protocols.SetUnencryptedHTTP2(true) // gRPC without TLS
}

func (c Config) emcoEtcd() contextupdate.Etcd {
	return contextupdate.Etcd{
		URLs:         splitList(c.EMCOEtcd),
		User:         c.EMCOEtcdUser,
		PasswordFile: c.EMCOEtcdPasswordFile,
		Credentials:  c.orchestratorCredentials(),
	}
}
