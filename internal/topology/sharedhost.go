package topology

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
)

// A hostClaim is a service that has an external host, with the fields that determine whether it can share the host.
type hostClaim struct {
	service     *intent.Object
	site        site
	pathPrefix  string
	certificate [3]string
	redirects   bool
}

// A site identifies the services that may divide the paths of a host. They must be in the same project, because all pages on a
// host share cookies. It is zero for a service that exposes no HTTP port.
type site struct {
	project intent.Path
	port    v1.IngressPort
}

func siteOf(service *intent.Object) site {
	if e := service.ServiceSpec().HTTPExposure(); e != nil {
		return site{service.Path.Project(), e.IngressPort}
	}
	return site{}
}

func claimOf(service *intent.Object) hostClaim {
	spec := service.ServiceSpec()
	return hostClaim{service, siteOf(service), spec.PathPrefix(), state.CertificateText(spec), spec.RedirectsToHTTPS()}
}

// canDivide reports whether the two services may split the host's paths between them.
func (c *hostClaim) canDivide(other *hostClaim) bool { return c.site != site{} && c.site == other.site }

// isDividedFrom reports whether the two services split the host's paths between them.
func (c *hostClaim) isDividedFrom(other *hostClaim) bool {
	return c.canDivide(other) && c.pathPrefix != other.pathPrefix
}

// hostListKey identifies the claims of a host, its services in one site, or those of the services that one cluster exposes.
type hostListKey struct {
	host    string
	site    site
	cluster *intent.Object
}

// hostList returns the result of compute, which it caches if several services share the host.
func hostList[T any](s *state.State, key hostListKey, compute func() []T) []T {
	return state.Cached(s, key, func() ([]T, bool) {
		list := slices.Clip(compute())
		return list, len(list) > 1
	})
}

// claimsOfHost returns the claims of the [ServicesWithExternalHost].
func claimsOfHost(s *state.State, host string) []hostClaim {
	return hostList(s, hostListKey{host: host}, func() (claims []hostClaim) {
		for service := range ServicesWithExternalHost(s, host) {
			claims = append(claims, claimOf(service))
		}
		return claims
	})
}

// ServicesOfHost returns the services in the same project that share one of the service's external hosts by path,
// including the service itself, in path order. It returns nil if the service exposes no HTTP port. Callers must not modify the
// result.
func ServicesOfHost(s *state.State, service *intent.Object, host string) []*intent.Object {
	return servicesOfSite(s, siteOf(service), host)
}

func servicesOfSite(s *state.State, own site, host string) []*intent.Object {
	if own == (site{}) {
		return nil
	}
	return hostList(s, hostListKey{host: host, site: own}, func() (services []*intent.Object) {
		for _, claim := range claimsOfHost(s, host) {
			if claim.site == own {
				services = append(services, claim.service)
			}
		}
		return services
	})
}

// ServicesOfHostOn returns the [ServicesOfHost] for which [IsExposedOn] is true. Callers must not modify the result.
func ServicesOfHostOn(s *state.State, service *intent.Object, host string, cluster *intent.Object) []*intent.Object {
	own := siteOf(service)
	return hostList(s, hostListKey{host: host, site: own, cluster: cluster}, func() (services []*intent.Object) {
		for _, other := range servicesOfSite(s, own, host) {
			if IsExposedOn(s, other, cluster) {
				services = append(services, other)
			}
		}
		return services
	})
}

// IsExposedOn reports whether an exposed service runs on cluster, and its exposure is not omitted there because of a conflict.
func IsExposedOn(s *state.State, service, cluster *intent.Object) bool {
	return IsAppOnCluster(s, service.Path.Group(), service.ServiceSpec().App, cluster) && !IsLeftOut(s, service, ExposurePart, cluster.Path)
}
