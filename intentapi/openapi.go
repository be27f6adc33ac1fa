package intentapi

import (
	"net/http"

	"github.com/meshwright/meshwright/intentapi/internal/rest"
	"github.com/meshwright/meshwright/intentapi/openapi"
)

func getOpenAPIYAML(r *request) (*rest.Response, error) {
	text, err := r.contract.YAML()
	return &rest.Response{Status: http.StatusOK, Raw: text, ContentType: "text/yaml; charset=utf-8"}, err
}

func getOpenAPIJSON(r *request) (*rest.Response, error) {
	text, err := r.contract.JSON()
	return &rest.Response{Status: http.StatusOK, Raw: text, ContentType: "application/json"}, err
}

func getDocumentSchema(r *request) (*rest.Response, error) {
	text, err := r.contract.JSONSchema()
	return &rest.Response{Status: http.StatusOK, Raw: text, ContentType: "application/json"}, err
}

// getDocumentation returns the OpenAPI document as a web page.
func getDocumentation(r *request) (*rest.Response, error) {
	page, err := r.contract.Page()
	if err != nil {
		return nil, err
	}
	r.Gin.Header("Content-Security-Policy", openapi.PagePolicy)
	r.Gin.Header("Referrer-Policy", "no-referrer")
	return &rest.Response{Status: http.StatusOK, Raw: page, ContentType: "text/html; charset=utf-8"}, nil
}
