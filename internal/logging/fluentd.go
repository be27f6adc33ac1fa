package logging

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/sha512"
	"crypto/subtle"
	"crypto/tls"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"strings"
	"time"

	"github.com/hashicorp/go-msgpack/v2/codec"
)

// fluentdConn is a connection to a server that speaks the Forward protocol, version 1
// (https://github.com/fluent/fluentd/wiki/Forward-Protocol-Specification-v1). The client
// libraries for Go either can't use a shared key and an authority of one's own, or trust
// the server not to send nonsense.
type fluentdConn struct {
	net.Conn
	received io.LimitedReader
	decoder  *codec.Decoder
}

// The limits of one exchange with the server.
const (
	fluentdTimeout     = 10 * time.Second
	maxFluentdResponse = 64 << 10
)

var msgpackHandle = func() *codec.MsgpackHandle {
	h := &codec.MsgpackHandle{WriteExt: true} // with the types for binary data and for times
	h.RawToString = true
	return h
}()

// dialFluentd connects to a server, and proves that both know the shared key if there is
// one.
func dialFluentd(ctx context.Context, c ForwarderConfig) (*fluentdConn, error) {
	ctx, cancel := context.WithTimeout(ctx, fluentdTimeout)
	defer cancel()
	var conn net.Conn
	var err error
	if c.TLS != nil {
		conn, err = (&tls.Dialer{Config: c.TLS()}).DialContext(ctx, "tcp", c.Addr)
	} else {
		conn, err = (&net.Dialer{}).DialContext(ctx, "tcp", c.Addr)
	}
	if err != nil {
		return nil, err
	}
	f := &fluentdConn{Conn: conn, received: io.LimitedReader{R: conn}}
	f.decoder = codec.NewDecoder(&f.received, msgpackHandle)
	if c.SharedKey != nil {
		if err := f.authenticate(ctx, c.SharedKey); err != nil {
			conn.Close()
			return nil, fmt.Errorf("authenticate with the shared key: %w", err)
		}
	}
	return f, nil
}

// exchange sends a message, unless it is nil, and reads the response. The connection is
// closed if ctx ends first.
func (f *fluentdConn) exchange(ctx context.Context, message, response any) error {
	defer context.AfterFunc(ctx, func() { f.Close() })()
	if err := f.SetDeadline(time.Now().Add(fluentdTimeout)); err != nil {
		return err
	}
	if message != nil {
		var b []byte
		if err := codec.NewEncoderBytes(&b, msgpackHandle).Encode(message); err != nil {
			return err
		}
		if _, err := f.Write(b); err != nil {
			return err
		}
	}
	f.received.N = maxFluentdResponse
	return f.decoder.Decode(response)
}

// fluentdHello is the first message of a server that wants a shared key.
type fluentdHello struct {
	//lint:ignore U1000 an option of the codec
	_struct bool `codec:",toarray"`
	Type    string
	Options struct {
		Nonce []byte `codec:"nonce"`
	}
}

// fluentdPong is the answer of the server to the client's proof.
type fluentdPong struct {
	//lint:ignore U1000 an option of the codec
	_struct  bool `codec:",toarray"`
	Type     string
	Accepted bool
	Reason   string
	Hostname string
	Digest   string
}

func (f *fluentdConn) authenticate(ctx context.Context, readKey func() (string, error)) error {
	key, err := readKey()
	if err != nil {
		return err
	}
	var hello fluentdHello
	if err := f.exchange(ctx, nil, &hello); err != nil {
		return fmt.Errorf("read the server's greeting, which only servers with a shared key send: %w", err)
	}
	if hello.Type != "HELO" {
		return fmt.Errorf("the server greets with %.20q instead of HELO", hello.Type)
	}
	salt := make([]byte, 16)
	rand.Read(salt) // never fails
	digest := func(hostname string) string {
		sum := sha512.Sum512(bytes.Join([][]byte{salt, []byte(hostname), hello.Options.Nonce, []byte(key)}, nil))
		return hex.EncodeToString(sum[:])
	}
	hostname, err := os.Hostname()
	if err != nil {
		return err
	}
	var pong fluentdPong
	if err := f.exchange(ctx, []any{"PING", hostname, salt, digest(hostname), "", ""}, &pong); err != nil {
		return err
	}
	if pong.Type != "PONG" || !pong.Accepted {
		return fmt.Errorf("the server refuses it: %.200s", pong.Reason)
	}
	if subtle.ConstantTimeCompare([]byte(pong.Digest), []byte(digest(pong.Hostname))) != 1 {
		return errors.New("the server has another key")
	}
	return nil
}

// sendChunk sends records and waits until the server has acknowledged them.
func (f *fluentdConn) sendChunk(ctx context.Context, tag, id string, records []byte, count int) error {
	var response struct {
		Ack string `codec:"ack"`
	}
	if err := f.exchange(ctx, []any{tag, records, map[string]any{"chunk": id, "size": count}}, &response); err != nil {
		return err
	}
	if response.Ack != id {
		return fmt.Errorf("the server acknowledges %.50q instead of %q", response.Ack, id)
	}
	return nil
}

// encodeRecord turns a line of the JSON log into a record with its time. It returns
// false for a line that is none.
func encodeRecord(line []byte) ([]byte, bool) {
	decoder := json.NewDecoder(bytes.NewReader(line))
	decoder.UseNumber()
	var fields map[string]any
	if decoder.Decode(&fields) != nil {
		return nil, false
	}
	text, _ := fields["time"].(string)
	at, err := time.Parse(time.RFC3339Nano, text)
	if err != nil {
		return nil, false
	}
	delete(fields, "time")
	eventTime := binary.BigEndian.AppendUint32(nil, uint32(at.Unix()))
	eventTime = binary.BigEndian.AppendUint32(eventTime, uint32(at.Nanosecond()))
	var record []byte
	err = codec.NewEncoderBytes(&record, msgpackHandle).Encode([]any{codec.RawExt{Tag: 0, Data: eventTime}, convertNumbers(fields)})
	return record, err == nil
}

// convertNumbers replaces the numbers in a JSON value by integers, or else by floats.
func convertNumbers(value any) any {
	switch v := value.(type) {
	case json.Number:
		if n, err := v.Int64(); err == nil {
			return n
		}
		if n, err := v.Float64(); err == nil && strings.ContainsAny(v.String(), ".eE") {
			return n
		}
		return v.String() // it is too large
	case map[string]any:
		for key := range v {
			v[key] = convertNumbers(v[key])
		}
	case []any:
		for i := range v {
			v[i] = convertNumbers(v[i])
		}
	}
	return value
}
