package jwks

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"syscall"
	"time"
)

const (
	fetchTimeout     = 10 * time.Second
	maxRedirects     = 3
	maxHeaderBytes   = 64 << 10
	maxResponseBytes = 1 << 20
)

// A failure is the reason for a failed fetch, as the status of an intent shows it. It is the same
// for each attempt, so that the store does not change.
type failure string

func (f failure) Error() string { return string(f) }

const (
	errNotPublic        failure = "its address is not public: an admin can allow it with --jwks-networks"
	errTooManyRedirects failure = "it redirects too often: give the final URL"
	errDowngrade        failure = "it redirects from HTTPS to HTTP: give a URL that stays on HTTPS"
	errTooLarge         failure = "the key set is too large"
	errCertificate      failure = "the server does not trust its certificate"
	errUnreachable      failure = "the server can't reach it"
)

// internalNetworks are not public, although [netip.Addr] takes them for global addresses. Clouds have
// metadata services in the shared address space, and NAT64 may lead to any IPv4 address.
var internalNetworks = []netip.Prefix{
	netip.MustParsePrefix("0.0.0.0/8"), netip.MustParsePrefix("100.64.0.0/10"), netip.MustParsePrefix("240.0.0.0/4"),
	netip.MustParsePrefix("64:ff9b::/96"), netip.MustParsePrefix("64:ff9b:1::/48"),
}

// isAllowed reports whether an address is public, or in one of some networks.
func isAllowed(address netip.Addr, networks []netip.Prefix) bool {
	address = address.Unmap().WithZone("")
	contains := func(network netip.Prefix) bool { return network.Contains(address) }
	return slices.ContainsFunc(networks, contains) || address.IsGlobalUnicast() && !address.IsPrivate() && !slices.ContainsFunc(internalNetworks, contains)
}

// newClient returns a client that connects to public addresses and to some networks. It checks the
// address of each connection, so neither DNS nor a redirect gets around that. A proxy would.
func newClient(networks []netip.Prefix) *http.Client {
	dialer := &net.Dialer{Control: func(_, address string, _ syscall.RawConn) error {
		if to, err := netip.ParseAddrPort(address); err != nil || !isAllowed(to.Addr(), networks) {
			return errNotPublic
		}
		return nil
	}}
	return &http.Client{
		Timeout:       fetchTimeout,
		Transport:     &http.Transport{DialContext: dialer.DialContext, DisableKeepAlives: true, MaxResponseHeaderBytes: maxHeaderBytes},
		CheckRedirect: checkRedirect,
	}
}

func checkRedirect(next *http.Request, via []*http.Request) error {
	switch {
	case len(via) > maxRedirects:
		return errTooManyRedirects
	case via[len(via)-1].URL.Scheme == "https" && next.URL.Scheme != "https":
		return errDowngrade
	}
	return nil
}

// fetch returns the keys at a URI, as [parseKeys] does.
func fetch(ctx context.Context, client *http.Client, uri string) (string, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, uri, nil)
	if err != nil {
		return "", err
	}
	response, err := client.Do(request)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return "", failure(fmt.Sprintf("it answers with status %d", response.StatusCode))
	}
	body, err := io.ReadAll(io.LimitReader(response.Body, maxResponseBytes+1))
	if err != nil {
		return "", err
	}
	if len(body) > maxResponseBytes {
		return "", errTooLarge
	}
	return parseKeys(body)
}

// failureOf returns the failure for an error of [fetch].
func failureOf(err error) failure {
	if f, ok := errors.AsType[failure](err); ok {
		return f
	}
	if _, ok := errors.AsType[*tls.CertificateVerificationError](err); ok {
		return errCertificate
	}
	return errUnreachable
}
