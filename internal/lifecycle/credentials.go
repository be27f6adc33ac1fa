package lifecycle

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"

	"github.com/meshwright/meshwright/internal/credential"
	"github.com/meshwright/meshwright/internal/tracing"
)

// Credentials names the files that this node and an orchestrator use to authenticate each other. The files are
// read for each connection, so renewed files take effect immediately.
type Credentials struct {
	CAFile            string // PEM CAs that verify the orchestrator; if "", the system roots are used
	CertFile, KeyFile string // optional PEM client certificate and key
	TokenFile         string // optional bearer token
}

// TLSConfig returns the configuration for a connection.
func (c Credentials) TLSConfig() (*tls.Config, error) {
	config, err := credential.LoadClientTLS(c.CAFile, c.CertFile, c.KeyFile)
	if err != nil {
		return nil, fmt.Errorf("read the TLS files for the orchestrator: %w", err)
	}
	return config, nil
}

// authorization returns the Authorization header, "" if there is no token.
func (c Credentials) authorization() (string, error) {
	if c.TokenFile == "" {
		return "", nil
	}
	token, err := credential.ReadSecret(c.TokenFile)
	if err != nil {
		return "", fmt.Errorf("read the token for the orchestrator: %w", err)
	}
	return "Bearer " + token, nil
}

// SendJSON sends a request with a JSON body. It returns an error for any response status other than 2xx.
func (c Credentials) SendJSON(ctx context.Context, method, address string, body []byte) error {
	config, err := c.TLSConfig()
	if err != nil {
		return err
	}
	authorization, err := c.authorization()
	if err != nil {
		return err
	}
	req, err := http.NewRequestWithContext(ctx, method, address, bytes.NewReader(body))
	if err != nil {
		return err
	}
	req.Header.Set("Content-Type", "application/json")
	if authorization != "" {
		req.Header.Set("Authorization", authorization)
	}
	client := http.Client{
		Transport: tracing.Transport(&http.Transport{
			Proxy:             http.ProxyFromEnvironment,
			TLSClientConfig:   config,
			ForceAttemptHTTP2: true,
			DisableKeepAlives: true,
		}),
		// never send the token to another address
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
	resp, err := client.Do(req)
	if err != nil {
		if withURL, ok := errors.AsType[*url.Error](err); ok { // the URL's query may contain a secret
			err = withURL.Err
		}
		return err
	}
	defer resp.Body.Close()
	if resp.StatusCode/100 != 2 {
		reason, _ := io.ReadAll(io.LimitReader(resp.Body, 200)) // a partial body is still useful
		return fmt.Errorf("the orchestrator responded with %s: %q", resp.Status, bytes.TrimSpace(reason))
	}
	return nil
}
