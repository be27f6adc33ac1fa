package transport

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"net/http/httptrace"
	"time"

	"github.com/hashicorp/raft"

	"github.com/meshwright/meshwright/api/intent"
)

// Headers of each request between nodes.
const (
	storeHeader    = "Meshwright-Store"    // the store that the sender belongs to
	senderHeader   = "Meshwright-From"     // the sender's node id
	receiverHeader = "Meshwright-To"       // the node id that the request is meant for; absent when unknown
	protocolHeader = "Meshwright-Protocol" // protocolVersion
)

// protocolVersion is the version of the requests between nodes.
const protocolVersion = "3"

const (
	// dialTimeout limits a single dial. The next attempt may resolve the name to a different address, or find
	// that the link has recovered.
	dialTimeout = 3 * time.Second
	// These limit the size of a JSON message, in bytes.
	maxRequest, maxResponse = 1 << 20, 64 << 20
)

// Call sends a request to another node, and decodes the JSON response into response unless response is nil.
// body is sent as JSON, unless it is a []byte. The error is an [*intent.Error] if the other node rejects the
// request, [intent.ErrUnavailable] if the node definitely did not execute the request, and
// [intent.ErrUnknownOutcome] otherwise.
func (t *Transport) Call(
	ctx context.Context,
	method string,
	to raft.ServerAddress,
	path string,
	header http.Header,
	body, response any,
) error {
	content, isEncoded := body.([]byte)
	if body != nil && !isEncoded {
		var err error
		if content, err = json.Marshal(body); err != nil {
			return fmt.Errorf("%w: %w", intent.ErrUnavailable, err)
		}
	}
	sent := false
	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{GotConn: func(httptrace.GotConnInfo) { sent = true }})
	r, err := t.newRequest(ctx, method, to, path, bytes.NewReader(content))
	if err != nil {
		return fmt.Errorf("%w: %w", intent.ErrUnavailable, err)
	}
	maps.Copy(r.Header, header)
	resp, err := t.client.RoundTrip(r)
	if err != nil && !sent {
		t.ForgetAddress(to)
		return fmt.Errorf("%w: %w", intent.ErrUnavailable, err)
	}
	if err != nil {
		return fmt.Errorf("%w: %w", intent.ErrUnknownOutcome, err)
	}
	defer func() { _ = resp.Body.Close() }()
	if resp.StatusCode == http.StatusMisdirectedRequest { // another node has the address now
		t.ForgetAddress(to)
	}
	if resp.StatusCode != http.StatusOK {
		return responseError(resp)
	}
	if response == nil {
		return nil
	}
	if err := json.NewDecoder(io.LimitReader(resp.Body, maxResponse)).Decode(response); err != nil {
		return fmt.Errorf("%w: read the response from %s: %w", intent.ErrUnknownOutcome, r.URL.Host, err)
	}
	return nil
}

// newRequest returns a request to another node with the headers that identify
// this one.
func (t *Transport) newRequest(
	ctx context.Context,
	method string,
	to raft.ServerAddress,
	path string,
	body io.Reader,
) (*http.Request, error) {
	id, hostPort := ParseAddress(to)
	if last, ok := t.lastAddresses.Load(id); ok {
		hostPort = last.(string)
	}
	scheme := "http"
	if t.dialTLS != nil {
		scheme = "https"
	}
	r, err := http.NewRequestWithContext(ctx, method, scheme+"://"+hostPort+path, body)
	if err != nil {
		return nil, err
	}
	r.Header.Set(storeHeader, t.StoreID())
	r.Header.Set(senderHeader, string(t.NodeID))
	r.Header.Set(protocolHeader, protocolVersion)
	if id != "" {
		r.Header.Set(receiverHeader, string(id))
	}
	return r, nil
}

// dial opens a connection, over TLS if configured, for an ALPN protocol.
func (t *Transport) dial(ctx context.Context, hostPort, protocol string) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, dialTimeout)
	defer cancel()
	conn, err := t.network.Dial(ctx, hostPort)
	if err != nil || t.dialTLS == nil {
		return conn, err
	}
	config := t.dialTLS()
	config.NextProtos = []string{protocol}
	config.ServerName, _, _ = net.SplitHostPort(hostPort) // the dial succeeded, so it can be split
	if name, ok := t.serverNames.Load(hostPort); ok {
		config.ServerName = name.(string)
	}
	encrypted := tls.Client(conn, config)
	if err := encrypted.HandshakeContext(ctx); err != nil {
		return nil, errors.Join(fmt.Errorf("TLS with %s: %w", hostPort, err), conn.Close())
	}
	return encrypted, nil
}
