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

// checkRequest refuses requests that are meant for another node, or that use an unsupported protocol version.
// It accepts HTTP/1 only for Raft streams, because on an address without TLS, a web page could make a visitor's
// browser send HTTP/1 requests here (DNS rebinding).
func (t *Transport) checkRequest(w http.ResponseWriter, r *http.Request) {
	receiver := r.Header.Get(receiverHeader)
	protocol := r.Header.Get(protocolHeader)
	own := t.StoreID()
	sender := r.Header.Get(storeHeader)
	isForOtherNode := receiver != "" && receiver != string(t.NodeID)
	isFromOtherStore := own != "" && sender != "" && own != sender
	switch {
	case t.rejection != "":
		t.refuse(w, r, http.StatusForbidden, "%s", t.rejection)
	case r.ProtoMajor < 2 && r.Header.Get("Upgrade") != streamProtocol:
		t.refuse(w, r, http.StatusHTTPVersionNotSupported, "this port only accepts HTTP/2 requests from other nodes")
	case isForOtherNode && isFromOtherStore: // this node lost its disk, and was restarted without --join
		t.refuse(w, r, http.StatusMisdirectedRequest,
			"this is node %s, which has its own store, not node %s: to make it a member of store %s, start it with --join and an empty data directory",
			t.NodeID, receiver, sender)
	case isForOtherNode:
		t.refuse(w, r, http.StatusMisdirectedRequest, "this is node %s, not node %s", t.NodeID, receiver)
	case protocol != protocolVersion:
		t.refuse(w, r, http.StatusNotImplemented,
			"this node uses version %s of the node-to-node protocol, not %q: run the same release on both nodes",
			protocolVersion, protocol)
	default:
		t.handlers.ServeHTTP(w, r)
	}
}

// Handle registers handler for an [http.ServeMux] pattern. It accepts requests from any node.
func (t *Transport) Handle(pattern string, handler http.HandlerFunc) {
	t.handlers.HandleFunc(pattern, handler)
}

// HandleMembers is like [Transport.Handle], but refuses requests from nodes that don't belong to this node's
// store.
func (t *Transport) HandleMembers(pattern string, handler http.HandlerFunc) {
	t.Handle(pattern, func(w http.ResponseWriter, r *http.Request) {
		own := t.StoreID()
		sender := r.Header.Get(storeHeader)
		if own == "" || own != sender {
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
	reason := truncate(fmt.Sprintf(format, args...))
	sender := truncate(r.Header.Get(senderHeader))
	if t.limiter.Allow(sender + reason) {
		t.log.Warn("refused a request from another node", "peer", r.RemoteAddr, "node", sender, "path", r.URL.Path, "reason", reason)
	}
	http.Error(w, reason, status)
}

func truncate(s string) string { return s[:min(len(s), 300)] }
