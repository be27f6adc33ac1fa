package logging

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/tls"
	"log/slog"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/meshwright/meshwright/internal/backoff"
)

// The limits of a Forwarder.
const (
	maxQueuedBytes  = 8 << 20
	maxChunkBytes   = 512 << 10
	maxRetryPause   = 30 * time.Second
	flushTimeout    = 3 * time.Second // at the end
	forwardLogPause = time.Minute     // between two messages about a server that can't be reached
)

// ForwarderConfig says where a Forwarder sends the log.
type ForwarderConfig struct {
	Addr string // host:port of a Fluentd, or of another server with the Forward protocol
	// TLS and SharedKey are called for each connection, so that renewed files count. Without
	// TLS the connection is plaintext. SharedKey is nil if the server asks for no key.
	TLS       func() *tls.Config
	SharedKey func() (string, error)

	Tag        string // of all records
	Registerer prometheus.Registerer
}

// Forwarder sends a log of JSON lines to Fluentd. It waits for the acknowledgment of each
// chunk and repeats those that have none. Lines that don't fit into its queue are dropped,
// so that the log never holds up the program.
type Forwarder struct {
	config  ForwarderConfig
	records *prometheus.CounterVec // by result

	mu          sync.Mutex // guards the rest
	queue       [][]byte   // encoded records, oldest first
	queuedBytes int        // in queue, and in the chunk that is being sent
	filled      chan struct{}
}

// The values of the label result.
const (
	acknowledgedRecord = "acknowledged"
	droppedRecord      = "dropped"
)

// NewForwarder returns a Forwarder. Run sends its records.
func NewForwarder(c ForwarderConfig) *Forwarder {
	f := &Forwarder{config: c, filled: make(chan struct{}, 1), records: prometheus.NewCounterVec(prometheus.CounterOpts{
		Namespace: "meshwright", Subsystem: "log", Name: "forwarded_records_total",
		Help: "Log records for Fluentd, by result: acknowledged, or dropped because the queue was full or the node stopped.",
	}, []string{"result"})}
	c.Registerer.MustRegister(f.records)
	for _, result := range []string{acknowledgedRecord, droppedRecord} {
		f.records.WithLabelValues(result)
	}
	return f
}

// Write queues one line of the log. It never blocks or fails.
func (f *Forwarder) Write(line []byte) (int, error) {
	record, ok := encodeRecord(line)
	f.mu.Lock()
	defer f.mu.Unlock()
	if !ok || f.queuedBytes+len(record) > maxQueuedBytes {
		f.records.WithLabelValues(droppedRecord).Inc()
		return len(line), nil
	}
	f.queue = append(f.queue, record)
	f.queuedBytes += len(record)
	select {
	case f.filled <- struct{}{}:
	default:
	}
	return len(line), nil
}

// chunk is a batch of records with one acknowledgment. A repeated chunk keeps its id, by which
// the server may recognize it.
type chunk struct {
	id      string
	records []byte
	count   int
}

// takeChunk takes the oldest records from the queue. It returns false if there are none.
func (f *Forwarder) takeChunk() (chunk, bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	n, size := 0, 0
	for n < len(f.queue) && (n == 0 || size+len(f.queue[n]) <= maxChunkBytes) {
		size += len(f.queue[n])
		n++
	}
	c := chunk{id: rand.Text(), records: bytes.Join(f.queue[:n], nil), count: n}
	f.queue = f.queue[n:]
	return c, n > 0
}

// finish counts the records of a chunk and frees their place in the queue.
func (f *Forwarder) finish(c chunk, result string) {
	f.records.WithLabelValues(result).Add(float64(c.count))
	f.mu.Lock()
	defer f.mu.Unlock()
	f.queuedBytes -= len(c.records)
}

// Run sends the log until ctx ends, and then the remaining records if the server can be reached. It
// logs to log, which may be the one that it sends, when the server can't be reached.
func (f *Forwarder) Run(ctx context.Context, log *slog.Logger) {
	flushing, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer cancel()
	context.AfterFunc(ctx, func() { time.AfterFunc(flushTimeout, cancel) })
	sender := chunkSender{config: f.config, log: log, limiter: NewLimiter(forwardLogPause, 1)}
	defer sender.close()
	for {
		c, ok := f.takeChunk()
		if !ok {
			select {
			case <-f.filled:
				continue
			case <-ctx.Done():
			}
			if c, ok = f.takeChunk(); !ok {
				return
			}
		}
		if sender.send(ctx, flushing, c) {
			f.finish(c, acknowledgedRecord)
		} else {
			f.finish(c, droppedRecord)
		}
	}
}

// chunkSender sends chunks over one connection after the other.
type chunkSender struct {
	config  ForwarderConfig
	log     *slog.Logger
	limiter *Limiter
	conn    *fluentdConn // nil while there is none
}

// send sends a chunk until it is acknowledged. Once ctx has ended it tries only once
// more, and gives up when flushing ends. It returns false if the chunk has no
// acknowledgment.
func (s *chunkSender) send(ctx, flushing context.Context, c chunk) bool {
	pauses := backoff.New(time.Second/2, maxRetryPause)
	for {
		isIdle, isLast := s.conn != nil, ctx.Err() != nil
		err := s.try(flushing, c)
		if err == nil {
			return true
		}
		s.close()
		switch {
		case isIdle: // the server closes connections that it does not use
			continue
		case isLast:
			return false
		case s.limiter.Allow(""):
			s.log.Warn("the log can't be sent to Fluentd, the node will try again", "addr", s.config.Addr, "error", err.Error())
		}
		pauses.Wait(ctx)
	}
}

func (s *chunkSender) try(ctx context.Context, c chunk) (err error) {
	if s.conn == nil {
		if s.conn, err = dialFluentd(ctx, s.config); err != nil {
			return err
		}
	}
	return s.conn.sendChunk(ctx, s.config.Tag, c.id, c.records, c.count)
}

func (s *chunkSender) close() {
	if s.conn != nil {
		s.conn.Close()
		s.conn = nil
	}
}
