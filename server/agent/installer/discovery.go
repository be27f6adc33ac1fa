package installer

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/dynamic"
)

// apiResource is the resource that serves the objects of a kind.
type apiResource struct {
	schema.GroupVersionResource
	isNamespaced bool
}

// errNoKind indicates that the API server does not serve a kind.
var errNoKind = errors.New("the cluster does not support this kind: install its CustomResourceDefinition")

// discover decodes a discovery document.
func (a *APIServer) discover(ctx context.Context, path string, into any) error {
	text, err := a.rest.Get().AbsPath(path).Do(ctx).Raw()
	if apierrors.IsNotFound(err) {
		return errNoKind
	}
	if err == nil {
		err = json.Unmarshal(text, into)
	}
	return a.classify(ctx, err)
}

// resource returns the API resource for kind. If kind has no version, the API server's preferred version is
// used.
func (a *APIServer) resource(ctx context.Context, kind schema.GroupVersionKind) (apiResource, error) {
	a.mu.Lock()
	found, ok := a.resources[kind]
	a.mu.Unlock()
	if ok {
		return found, nil
	}
	if kind.Version == "" && kind.Group != "" {
		return a.resourceInAnyVersion(ctx, kind.GroupKind())
	}
	version := schema.GroupVersion{Group: kind.Group, Version: cmp.Or(kind.Version, "v1")}
	var list metav1.APIResourceList
	if err := a.discover(ctx, dynamic.LegacyAPIPathResolverFunc(kind)+"/"+version.String(), &list); err != nil {
		return found, err
	}
	i := slices.IndexFunc(list.APIResources, func(r metav1.APIResource) bool {
		return r.Kind == kind.Kind && !strings.Contains(r.Name, "/")
	})
	if i < 0 {
		return found, errNoKind
	}
	found = apiResource{version.WithResource(list.APIResources[i].Name), list.APIResources[i].Namespaced}
	a.mu.Lock()
	a.resources[kind] = found
	a.mu.Unlock()
	return found, nil
}

// resourceInAnyVersion looks for kind in each version of its API group, starting with the preferred version.
// Some kinds, such as EnvoyFilter, are not in the preferred version.
func (a *APIServer) resourceInAnyVersion(ctx context.Context, kind schema.GroupKind) (apiResource, error) {
	var group metav1.APIGroup
	if err := a.discover(ctx, "/apis/"+kind.Group, &group); err != nil {
		return apiResource{}, err
	}
	for _, v := range slices.Compact(slices.Insert(group.Versions, 0, group.PreferredVersion)) {
		if found, err := a.resource(ctx, kind.WithVersion(cmp.Or(v.Version, "v1"))); !errors.Is(err, errNoKind) {
			return found, err
		}
	}
	return apiResource{}, errNoKind
}
