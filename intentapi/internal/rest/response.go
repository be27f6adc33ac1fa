package rest

import (
	"cmp"
	"net/http"
	"strconv"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/problem"
	"github.com/meshwright/meshwright/internal/manifest"
)

// Response is the result of a handler.
type Response struct {
	Status      int    // 0: stream sets it
	Body        any    // is written as JSON, unless raw is set
	Raw         []byte // is written as it is, with contentType
	ContentType string
	ETag        string // without quotes
	Location    string
	Link        string
	Warnings    []string                          // for the headers of a response without a body
	Revision    intent.Revision                   // that the response shows; 0: that of the request's State
	Stream      func(w http.ResponseWriter) error // writes the body after the header
}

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

// writeResponse writes a response. It returns the error of a stream.
func (r *Request) writeResponse(resp *Response) error {
	if resp.Raw == nil && resp.Body != nil {
		raw, err := manifest.EncodeJSON(resp.Body)
		if err != nil {
			*resp = *r.problemResponse(problem.From(err))
			raw, _ = manifest.EncodeJSON(resp.Body)
		}
		resp.Raw = raw
		resp.ContentType = cmp.Or(resp.ContentType, "application/json")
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
		_, _ = w.Write(resp.Raw) // the client may have gone: that is not the server's error
	}
	return nil
}

func (r *Request) writeHeader(resp *Response) {
	h := r.Gin.Writer.Header()
	for name, value := range map[string]string{"Content-Type": resp.ContentType, "Location": resp.Location, "Link": resp.Link, "WWW-Authenticate": r.challenge} {
		if value != "" {
			h.Set(name, value)
		}
	}
	if resp.ETag != "" {
		h.Set("ETag", strconv.Quote(resp.ETag))
	}
	for _, w := range resp.Warnings[:min(maxWarningHeaders, len(resp.Warnings))] {
		h.Add("Warning", "299 - "+strconv.QuoteToASCII(w)) // RFC 7234, section 5.5
	}
	h.Set("X-Request-Id", r.ID)
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Meshwright-Revision", max(resp.Revision, r.stateRevision()).String())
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

// maxWrite is how many bytes have one write deadline. A slow client gets a long
// response as long as it reads each part in time.
const maxWrite = 64 << 10

// deadlineWriter gives each part of a response a deadline of its own, so that a
// client that stops reading can't hold a connection forever.
type deadlineWriter struct {
	http.ResponseWriter
	timeout time.Duration
}

// extend sets the deadline for the next part.
func (w *deadlineWriter) extend() {
	// The error says that the writer has no deadlines: that of a test.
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

// Unwrap lets [http.ResponseController] flush the writer below.
func (w *deadlineWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }
