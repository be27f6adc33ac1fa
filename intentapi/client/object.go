package client

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
)

// GetObject returns the object at a path. Its Spec has the type of its kind, such as *[intent.ServiceSpec].
func (c *Client) GetObject(ctx context.Context, path intent.Path) (response.Object, error) {
	object := response.Object{Spec: intent.NewSpec(path.Kind())}
	err := c.Get(ctx, string(path), nil, &object)
	return object, err
}

// Exists reports whether there is an object at a path.
func (c *Client) Exists(ctx context.Context, path intent.Path) (bool, error) {
	_, err := c.Do(ctx, Request{Method: http.MethodGet, Path: string(path)})
	if IsNotFound(err) {
		return false, nil
	}
	return err == nil, err
}

// ExportOptions selects the objects of an export. The zero value selects all.
type ExportOptions struct {
	Path     string // only objects at or below it
	Selector string // only objects that match this label selector, and those below them
	SealTo   string // the age recipient for whom private keys are encrypted
}

// Export returns objects of one revision. It may take longer than the client's timeout, as long
// as data arrives.
func (c *Client) Export(ctx context.Context, o ExportOptions) (export response.Export, err error) {
	transfer := c.StartTransfer(ctx)
	defer transfer.Stop()
	query := newQuery(map[string]string{"path": o.Path, "labelSelector": o.Selector, "sealTo": o.SealTo})
	resp, err := transfer.Send(Request{Method: http.MethodGet, Path: "/v2/export", Query: query})
	if err != nil {
		return export, err
	}
	defer resp.Body.Close()
	decoder := json.NewDecoder(transfer.Reader(resp.Body))
	decoder.UseNumber() // the numbers in Istio resources keep their digits
	if err := decoder.Decode(&export); err != nil {
		return export, fmt.Errorf("read the server's answer: %w", err)
	}
	return export, nil
}
