package server

import (
	"cmp"
	"slices"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// These limit the memory that a client can make a stream use.
const (
	maxSubscriptions = 64
	maxTypeURLLength = 256
)

// subscription is one type URL that a client has asked for on a stream.
type subscription struct {
	typeURL      string
	resourceType *resource.Type // nil for an Istio type that this server does not support

	sent          *snapshot.ResourceSet // the resources in the last response
	nonce         string                // the nonce of the last response; "" before the first response
	awaitingACK   bool                  // the client has not answered the last response
	rejected      bool                  // the client rejected the last response
	rejectedNonce string                // the nonce of the last response that the client rejected
	traced        *sentResponse         // the last response, if it is being traced and has not been answered

	inUse // resources that the client may still use

	// A delta starts from the resources that the client acknowledged last. Before
	// the first ACK it starts from the versions that the client said it has.
	lastAcked       *snapshot.ResourceSet
	initialVersions map[string]string
}

// subscribe handles the first request for a type. The nonce of that request does
// not matter: istiod sends a timestamp there.
func (s *stream) subscribe(r request) error {
	resourceType, known := resource.TypeByURL(r.typeURL)
	if !known && !isIstioType(r.typeURL) {
		if r.typeURL != meshConfig && s.server.logLimiter.Allow("type "+r.typeURL) {
			s.logger.Warn("ignored a request for a non-Istio type", "type", r.typeURL)
		}
		return nil
	}
	if len(s.subscriptions) == maxSubscriptions {
		return status.Errorf(codes.ResourceExhausted, "a stream may subscribe to at most %d types", maxSubscriptions)
	}
	sub := &subscription{typeURL: r.typeURL, resourceType: resourceType, initialVersions: r.initialVersions}
	if known {
		sub.usedByRoutes = s.sentRecord.resources[resourceType.ID]
	}
	i, _ := slices.BinarySearchFunc(s.subscriptions, sub, func(a, b *subscription) int {
		return cmp.Or(cmp.Compare(a.sortKey(), b.sortKey()), strings.Compare(a.typeURL, b.typeURL))
	})
	s.subscriptions = slices.Insert(s.subscriptions, i, sub)
	return nil
}

// meshConfig is a type that every istiod asks for. It needs no response, because
// istiod does not use it.
const meshConfig = "core/v1alpha1/MeshConfig"

// isIstioType reports whether a type URL has the form group.istio.io/version/Kind.
func isIstioType(typeURL string) bool {
	group, rest, ok := strings.Cut(typeURL, "/")
	return ok && strings.HasSuffix(group, ".istio.io") && strings.Count(rest, "/") == 1
}

// subscriptionTo returns the subscription to a type, or nil.
func (s *stream) subscriptionTo(id resource.TypeID) *subscription {
	for _, sub := range s.subscriptions {
		if sub.resourceType != nil && sub.resourceType.ID == id {
			return sub
		}
	}
	return nil
}

// typeName returns the type's name as used in metrics and in the cluster's status.
func (s *subscription) typeName() string {
	if s.resourceType == nil {
		return "unknown"
	}
	return typeNames[s.resourceType.ID]
}

// typeNames are the names of all types, group/Kind.
var typeNames = func() (names [len(resource.Types)]string) {
	for i, t := range resource.Types {
		names[i] = t.Group + "/" + t.Kind
	}
	return names
}()
