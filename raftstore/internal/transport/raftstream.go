package transport

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"time"

	"github.com/hashicorp/raft"
)

// streamProtocol is the protocol to which an HTTP/1.1 connection is upgraded for raft.
const streamProtocol = "meshwright-raft"

// Dial opens a stream to another node, for raft.
func (t *Transport) Dial(to raft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	if to == t.Address {
		return t.dialSelf()
	}
	ctx, cancel := context.WithTimeout(t.closing, timeout)
	defer cancel()
	r, err := t.newRequest(ctx, http.MethodGet, to, "/raft", nil)
	if err != nil {
		return nil, err
	}
	r.Header.Set(encryptionHeader, t.encryption())
	conn, err := t.dial(ctx, r.URL.Host, "http/1.1")
	if err != nil {
		t.ForgetAddress(to)
		return nil, err
	}
	stop := context.AfterFunc(ctx, func() { _ = conn.SetDeadline(time.Unix(1, 0)) }) // interrupts a blocked read or write
	err = requestStream(conn, r)
	if err == nil && !stop() {
		err = ctx.Err()
	}
	if err != nil {
		t.ForgetAddress(to) // another node may have the address now
		return nil, errors.Join(fmt.Errorf("open a stream to %s: %w", r.URL.Host, err), conn.Close())
	}
	return t.newStream(conn), nil
}

// requestStream asks the node at the other end to upgrade the connection.
func requestStream(conn net.Conn, r *http.Request) error {
	r.Header.Set("Connection", "Upgrade")
	r.Header.Set("Upgrade", streamProtocol)
	if err := r.Write(conn); err != nil {
		return err
	}
	// The reader can't buffer more than the response, because Raft's server side sends nothing until it
	// receives a request.
	resp, err := http.ReadResponse(bufio.NewReader(conn), r) //nolint:bodyclose // The caller owns the connection.
	if err != nil {
		return err
	}
	if resp.StatusCode != http.StatusSwitchingProtocols {
		return responseError(resp)
	}
	return nil
}

// dialSelf opens a stream from raft to itself, in memory.
func (t *Transport) dialSelf() (net.Conn, error) {
	client, server := net.Pipe()
	return client, t.acceptStream(server)
}

// upgradeToStream turns a request into a stream and hands it to raft.
func (t *Transport) upgradeToStream(w http.ResponseWriter, r *http.Request) {
	if r.Header.Get("Upgrade") != streamProtocol {
		http.Error(w, "this path requires the header Upgrade: "+streamProtocol, http.StatusBadRequest)
		return
	}
	if lacksRequiredKey(t.encryption(), r.Header.Get(encryptionHeader)) {
		t.refuse(w, r, http.StatusForbidden, "%s", NoKeyReason)
		return
	}
	conn, _, err := http.NewResponseController(w).Hijack()
	if err != nil {
		http.Error(w, err.Error(), http.StatusHTTPVersionNotSupported)
		return
	}
	const response = "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: " + streamProtocol + "\r\n\r\n"
	err = conn.SetDeadline(time.Time{})
	if err == nil {
		_, err = conn.Write([]byte(response))
	}
	if err != nil {
		_ = conn.Close() // the peer has disconnected, and will redial
		return
	}
	_ = t.acceptStream(conn) // fails only while the transport closes
}

// stream is a connection used by Raft. It is closed when the transport closes, because on shutdown Raft neither
// closes the streams that other nodes opened nor stops waiting for responses on its own streams.
type stream struct {
	net.Conn
	forget func() bool // stops the transport from closing the stream
}

func (t *Transport) newStream(conn net.Conn) *stream {
	return &stream{conn, context.AfterFunc(t.closing, func() { _ = conn.Close() })} // raft may have closed it already
}

// Close closes the connection.
func (s *stream) Close() error {
	s.forget()
	return s.Conn.Close()
}

// acceptStream hands a connection to raft.
func (t *Transport) acceptStream(conn net.Conn) error {
	s := t.newStream(conn)
	select {
	case t.incoming <- s:
		return nil
	case <-t.closing.Done():
		return errors.Join(net.ErrClosed, s.Close())
	}
}

// Accept returns the next stream that another node opened.
func (t *Transport) Accept() (net.Conn, error) {
	select {
	case conn := <-t.incoming:
		return conn, nil
	case <-t.closing.Done():
		return nil, net.ErrClosed
	}
}
