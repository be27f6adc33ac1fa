package transport

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"

	"github.com/meshwright/meshwright/api/intent"
)

// checkRequest refuses requests that are meant for another node, or of a protocol
// version that this release does not know. It takes HTTP/1 for raft's streams
// alone: on an address without TLS, a web page could make its reader's browser send
// HTTP/1 requests here (DNS rebinding).
func (t *Transport) checkRequest(w http.ResponseWriter, r *http.Request) {
	receiver, protocol := r.Header.Get(receiverHeader), r.Header.Get(protocolHeader)
	own, sender := t.StoreID(), r.Header.Get(storeHeader)
	switch {
	case t.rejection != "":
		t.refuse(w, r, http.StatusForbidden, "%s", t.rejection)
	case r.ProtoMajor < 2 && r.Header.Get("Upgrade") != streamProtocol:
		t.refuse(w, r, http.StatusHTTPVersionNotSupported, "this port is for nodes, which send HTTP/2 requests")
	case receiver != "" && receiver != string(t.NodeID) && own != "" && sender != "" && own != sender: // it lost its disk, and was started without --join
		t.refuse(w, r, http.StatusMisdirectedRequest, "this is node %s, which has a store of its own, not node %s: to make it a member of store %s, start it with --join and an empty data directory", t.NodeID, receiver, sender)
	case receiver != "" && receiver != string(t.NodeID):
		t.refuse(w, r, http.StatusMisdirectedRequest, "this is node %s, not node %s", t.NodeID, receiver)
	case protocol != protocolVersion:
		t.refuse(w, r, http.StatusNotImplemented, "this node speaks version %s of the protocol between nodes, not %q: run the same release on both", protocolVersion, protocol)
	default:
		t.handlers.ServeHTTP(w, r)
	}
}

// Handle sets the handler of a pattern of [http.ServeMux], for requests of any node.
func (t *Transport) Handle(pattern string, handler http.HandlerFunc) {
	t.handlers.HandleFunc(pattern, handler)
}

// HandleMembers is [Transport.Handle] for requests of nodes that belong to this node's
// store. It refuses all others.
func (t *Transport) HandleMembers(pattern string, handler http.HandlerFunc) {
	t.Handle(pattern, func(w http.ResponseWriter, r *http.Request) {
		if own, sender := t.StoreID(), r.Header.Get(storeHeader); own == "" || own != sender {
			t.refuse(w, r, http.StatusForbidden, "this node belongs to store %q, not to store %q", own, sender)
			return
		}
		handler(w, r)
	})
}

// HandleJSON returns a handler that decodes the JSON body of a request, if it has one,
// and responds with the result of handle.
func HandleJSON[Request any](handle func(context.Context, Request) (response any, err error)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		var request Request
		if err := json.NewDecoder(http.MaxBytesReader(w, r.Body, maxRequest)).Decode(&request); err != nil && !errors.Is(err, io.EOF) {
			Reply(w, nil, fmt.Errorf("%w: read the request: %w", intent.ErrUnavailable, err))
			return
		}
		response, err := handle(r.Context(), request)
		Reply(w, response, err)
	}
}

// refuse responds with a reason, which both nodes log.
func (t *Transport) refuse(w http.ResponseWriter, r *http.Request, status int, format string, args ...any) {
	reason, sender := truncate(fmt.Sprintf(format, args...)), truncate(r.Header.Get(senderHeader))
	if t.limiter.Allow(sender + reason) {
		t.log.Warn("refused a request of another node", "peer", r.RemoteAddr, "node", sender, "path", r.URL.Path, "reason", reason)
	}
	http.Error(w, reason, status)
}

func truncate(s string) string { return s[:min(len(s), 300)] }
