package intent

import (
	"path"
	"strings"
)

// An object's URL is its path, except for clusters. Their paths contain the provider, which keeps paths and cluster names
// in the same order. Most users never name a provider, so a cluster's URL is /v2/clusters/shop-1, and
// /v2/clusters/acme~depot for a provider other than the default.
const clustersURL = "/v2/clusters/"

// URL returns the path of the URL at which the REST API serves the object at p.
func (p Path) URL() string {
	rest, isBelowProviders := strings.CutPrefix(string(p), string(ClusterProvidersPath)+"/")
	provider, rest, isCluster := strings.Cut(rest, "/clusters/")
	switch {
	case !isBelowProviders || !isCluster:
		return string(p)
	case provider == DefaultProvider:
		return clustersURL + rest
	}
	return clustersURL + provider + "~" + rest
}

// PathOfURL is the inverse of [Path.URL]. It does not validate url, and returns a path unchanged.
func PathOfURL(url string) Path {
	rest, isCluster := strings.CutPrefix(url, clustersURL)
	if !isCluster {
		return Path(url)
	}
	if provider, name, hasProvider := strings.Cut(rest, "~"); hasProvider {
		return ClusterPath(provider, name)
	}
	return ClusterPath(DefaultProvider, rest)
}

// URLTemplate returns the URL of a kind's objects with names in braces, such as /v2/clusters/{cluster}.
func (k Kind) URLTemplate() string {
	return strings.Replace(Path(k.Template()).URL(), "{provider}~", "", 1)
}

// ListURL returns the URL that lists a kind's documents in all projects, such as /v2/services.
func (k Kind) ListURL() string { return "/v2/" + path.Base(path.Dir(k.Template())) }

// MarshalText returns the object's URL, so that a client can request every path that it finds in a response.
func (p Path) MarshalText() ([]byte, error) { return []byte(p.URL()), nil }

// UnmarshalText is the inverse of [Path.MarshalText].
func (p *Path) UnmarshalText(text []byte) error {
	*p = PathOfURL(string(text))
	return nil
}
