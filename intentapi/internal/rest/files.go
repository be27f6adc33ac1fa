package rest

import (
	"errors"
	"fmt"
	"io"
	"mime"
	"mime/multipart"
	"net/http"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/problem"
	"github.com/meshwright/meshwright/intentapi/parse"
)

const (
	maxFiles    = 20_000
	maxFileName = 255 // each message repeats the name, so a longer name is shortened
)

// DocumentLimits returns the limits for the caller's documents.
func (r *Request) DocumentLimits() parse.Limits {
	if r.isTenant {
		return parse.TenantLimits
	}
	return parse.AdminLimits
}

// ReadFiles reads a body of documents. Each part of multipart/form-data is a file. A body of any other media type is
// one file without a name, because curl labels its data as a form by default. Errors have the status 400 or 413.
func (r *Request) ReadFiles() ([]document.File, error) {
	limits := r.DocumentLimits()
	files, err := readFiles(http.MaxBytesReader(r.Gin.Writer, r.Gin.Request.Body, limits.Bytes), r.Gin.GetHeader("Content-Type"))
	switch {
	case errors.As(err, new(*http.MaxBytesError)):
		return nil, limits.Exceeded()
	case err != nil:
		return nil, problem.New(http.StatusBadRequest, fmt.Sprintf("cannot read the body: %.200s", err))
	}
	return files, nil
}

func readFiles(body io.Reader, contentType string) (files []document.File, _ error) {
	media, params, _ := mime.ParseMediaType(contentType)
	if media != "multipart/form-data" {
		data, err := io.ReadAll(body)
		return []document.File{{Data: data}}, err
	}

	form := multipart.NewReader(body, params["boundary"])
	for len(files) <= maxFiles {
		part, err := form.NextPart()
		if err == io.EOF {
			return files, nil
		} else if err != nil {
			return nil, err
		}
		data, err := io.ReadAll(part)
		if err != nil {
			return nil, err
		}
		_, disposition, _ := mime.ParseMediaType(part.Header.Get("Content-Disposition")) // FileName would drop the directory
		name := disposition["filename"]
		files = append(files, document.File{Name: name[max(0, len(name)-maxFileName):], Data: data})
	}
	return nil, fmt.Errorf("it contains more than %d files", maxFiles)
}
