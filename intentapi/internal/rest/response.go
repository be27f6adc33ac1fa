package rest

import (
	"cmp"
	"maps"
	"net/http"
	"strconv"
	"time"

	"github.com/meshwright/meshwright/api/abbrev"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/problem"
	"github.com/meshwright/meshwright/internal/httpgzip"
)

// Response is the result of a handler.
type Response struct {
	Status      int    // if 0, Stream sets it
	Body        any    // written as JSON, unless Raw is set
	Raw         []byte // written verbatim, with ContentType
	ContentType string
	ETag        string // without quotes
	Location    string
	Link        string
	Header      http.Header                       // further headers, which take precedence
	Warnings    []string                          // sent as Warning headers, for a response without a body
	Revision    intent.Revision                   // the revision that the response reflects; 0 means the revision of the request's State
	Stream      func(w http.ResponseWriter) error // writes the body after the header

	// MayCompress allows gzip for a large Body or Raw. Never set it for a response with a private key or a token, because the compressed
	// length can reveal a secret to someone who controls other parts of the response (BREACH).
	MayCompress bool
}

// minCompressedSize is about the size of a packet, in bytes.
const minCompressedSize = 1400

// maxWarningHeaders keeps the header short enough for proxies.
const maxWarningHeaders = 5

// problemResponse returns the response that reports a problem.
func (r *Request) problemResponse(p *problem.Problem) *Response {
	withID := *p
	withID.RequestID = r.ID
	if p.RetryAfter > 0 {
		r.Gin.Header("Retry-After", strconv.Itoa(p.RetryAfter))
	}
	return &Response{Status: p.Status, Body: &withID, ContentType: "application/problem+json"}
}

// writeResponse writes resp. It returns the error from resp.Stream, if any.
func (r *Request) writeResponse(resp *Response) error {
	if resp.Raw == nil && resp.Body != nil {
		raw, err := EncodeJSON(resp.Body)
		if err != nil {
			*resp = *r.problemResponse(problem.From(err))
			raw, _ = EncodeJSON(resp.Body)
		}
		resp.Raw = raw
		resp.ContentType = cmp.Or(resp.ContentType, "application/json")
	}
	if resp.MayCompress {
		r.Gin.Header("Vary", "Accept, Accept-Encoding")
		if len(resp.Raw) >= minCompressedSize && httpgzip.IsAccepted(r.received) {
			r.Gin.Header("Content-Encoding", "gzip")
			resp.Raw = httpgzip.Compress(resp.Raw)
		}
	}

	r.writeHeader(resp)
	w := &deadlineWriter{r.Gin.Writer, r.server.WriteTimeout}
	w.extend() // for a response without a body
	if resp.Status == 0 {
		err := resp.Stream(w)
		resp.Status = r.Gin.Writer.Status()
		return err
	}
	r.Gin.Writer.WriteHeader(resp.Status)
	r.Gin.Writer.WriteHeaderNow()
	if resp.Stream != nil {
		return resp.Stream(w)
	}
	if r.Gin.Request.Method != http.MethodHead {
		_, _ = w.Write(resp.Raw) // an error only means that the client has disconnected
	}
	return nil
}

func (r *Request) writeHeader(resp *Response) {
	h := r.Gin.Writer.Header()
	headers := map[string]string{
		"Content-Type":     resp.ContentType,
		"Location":         resp.Location,
		"Link":             resp.Link,
		"WWW-Authenticate": r.challenge,
	}
	for name, value := range headers {
		if value != "" {
			h.Set(name, value)
		}
	}
	if resp.ETag != "" {
		h.Set("ETag", strconv.Quote(resp.ETag))
	}
	for _, w := range limitWarnings(resp.Warnings) {
		h.Add("Warning", "299 - "+strconv.QuoteToASCII(w)) // RFC 7234, section 5.5
	}
	h.Set("X-Request-Id", r.ID)
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Meshwright-Revision", max(resp.Revision, r.stateRevision()).String())
	maps.Copy(h, resp.Header)
	if len(resp.Raw) > 0 {
		h.Set("Content-Length", strconv.Itoa(len(resp.Raw)))
	}
}

// stateRevision returns the revision of the request's State, 0 before it has one.
func (r *Request) stateRevision() intent.Revision {
	if r.State == nil {
		return 0
	}
	return r.State.Revision()
}

// maxWrite is the number of bytes that share one write deadline. A slow client can receive a long response as
// long as it reads each part in time.
const maxWrite = 64 << 10

// deadlineWriter sets a new deadline for each part of a response, so that a client that stops reading can't
// hold a connection forever.
type deadlineWriter struct {
	http.ResponseWriter
	timeout time.Duration
}

// extend sets the deadline for the next part.
func (w *deadlineWriter) extend() {
	// This fails only for writers that don't support deadlines, as in tests.
	_ = http.NewResponseController(w.ResponseWriter).SetWriteDeadline(time.Now().Add(w.timeout))
}

// Write writes p in parts.
func (w *deadlineWriter) Write(p []byte) (n int, err error) {
	for {
		w.extend()
		written, err := w.ResponseWriter.Write(p[n:min(n+maxWrite, len(p))])
		n += written
		if err != nil || n == len(p) {
			return n, err
		}
	}
}

// Unwrap lets [http.ResponseController] flush the underlying writer.
func (w *deadlineWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

// limitWarnings returns at most [maxWarningHeaders] texts. The last text counts the warnings that don't fit.
func limitWarnings(all []string) []string {
	if len(all) <= maxWarningHeaders {
		return all
	}
	return abbrev.List(all, maxWarningHeaders-1, " warnings: see the status of the affected objects")
}
