package installer

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/meshwright/meshwright/internal/timeline"
)

// These labels and annotations are defined by the ApplySet specification, and tell kubectl and other tools
// which objects belong together:
// https://github.com/kubernetes/enhancements/tree/master/keps/sig-cli/3659-kubectl-apply-prune
const (
	idLabel              = "applyset.kubernetes.io/id"
	partOfLabel          = "applyset.kubernetes.io/part-of"
	toolingAnnotation    = "applyset.kubernetes.io/tooling"
	kindsAnnotation      = "applyset.kubernetes.io/contains-group-kinds"
	namespacesAnnotation = "applyset.kubernetes.io/additional-namespaces"
)

// Meshwright's own labels and annotations.
const (
	appliedByLabel     = "meshwright.io/applied-by" // on every object that the installer applies
	objectAnnotation   = "meshwright.io/applied-to" // likewise; see [objectKey.String]
	clusterAnnotation  = "meshwright.io/cluster"
	positionAnnotation = "meshwright.io/position"
	etagAnnotation     = "meshwright.io/etag"
	digestAnnotation   = "meshwright.io/digest"
)

// RecordName is the name of the ConfigMap that records the installation.
const RecordName = "meshwright-installer"

// statesKey is the only key in the ConfigMap's data.
const statesKey = "states"

// maxStates keeps the ConfigMap below its size limit. Any further objects are applied again after a restart.
const maxStates = 20_000

// record is the state that the installer persists between rounds. It is stored in a ConfigMap, which is the
// parent of the ApplySet.
type record struct {
	namespace string // the ConfigMap's namespace

	cluster  string            // the cluster that the bundle is for, as provider/cluster
	position timeline.Position // of the last bundle
	etag     string            // of the last bundle
	digest   string            // of the last bundle's objects

	kinds      map[schema.GroupKind]bool // the kinds of the objects that the installer has, or may have, applied
	namespaces map[string]bool           // the namespaces of those objects

	states map[string]string // each object's state when it was last applied, by the hash of its key

	saved, savedStates map[string]string // the ConfigMap's current annotations and states
}

// stateOf returns the result of [application.stateOf] from when an object was last applied, or "".
func (r *record) stateOf(key objectKey) string { return r.states[shortHash(key.String())] }

// setStates records the states of b's objects. An object that this process has not applied yet keeps its state.
func (r *record) setStates(b *Bundle, applied map[objectKey]appliedObject) {
	states := map[string]string{}
	for _, o := range b.Objects[:min(len(b.Objects), maxStates)] {
		key := keyOf(o)
		if state := cmp.Or(applied[key].state, r.stateOf(key)); state != "" {
			states[shortHash(key.String())] = state
		}
	}
	r.states = states
}

// shortHash returns a hash of the JSON form of values.
func shortHash(values ...any) string {
	sum := sha256.New()
	_ = json.NewEncoder(sum).Encode(values) // the values were decoded from JSON, or have been encoded before
	return base64.RawURLEncoding.EncodeToString(sum.Sum(nil)[:12])
}

// id returns the value of the labels that mark the installer's objects.
func (r *record) id() string {
	sum := sha256.Sum256([]byte(RecordName + "." + r.namespace + ".ConfigMap."))
	return "applyset-" + base64.RawURLEncoding.EncodeToString(sum[:]) + "-v1"
}

// object returns the ConfigMap without its content.
func (r *record) object() *unstructured.Unstructured {
	return newObject(schema.GroupVersionKind{Version: "v1", Kind: "ConfigMap"}, r.namespace, RecordName)
}

// loadRecord reads the record. Before the first round it is empty.
func loadRecord(ctx context.Context, api *APIServer, namespace string) (*record, error) {
	r := &record{namespace: namespace, kinds: map[schema.GroupKind]bool{}, namespaces: map[string]bool{}}
	live, err := api.get(ctx, r.object())
	if err != nil {
		return nil, fmt.Errorf("read the ConfigMap %s/%s, which lists the installed objects: %w", namespace, RecordName, err)
	}
	if live == nil {
		return r, nil
	}
	annotations := live.GetAnnotations()
	r.saved = annotations
	if tool, _, _ := strings.Cut(annotations[toolingAnnotation], "/"); tool != "meshwright" {
		return nil, fmt.Errorf("ConfigMap %s/%s was not created by Meshwright: rename it, or specify a different --namespace",
			namespace, RecordName)
	}
	r.cluster = annotations[clusterAnnotation]
	r.etag = annotations[etagAnnotation]
	r.digest = annotations[digestAnnotation]
	if r.position, err = timeline.ParsePosition(annotations[positionAnnotation]); err != nil {
		return nil, fmt.Errorf("the ConfigMap %s/%s has an invalid annotation %s: %w", namespace, RecordName, positionAnnotation, err)
	}
	states, _, _ := unstructured.NestedString(live.Object, "data", statesKey)
	_ = json.Unmarshal([]byte(states), &r.states) // objects without a state are applied again
	r.savedStates = r.states
	for kind := range strings.SplitSeq(annotations[kindsAnnotation], ",") {
		if kind != "" {
			r.kinds[schema.ParseGroupKind(kind)] = true
		}
	}
	for namespace := range strings.SplitSeq(annotations[namespacesAnnotation], ",") {
		if namespace != "" {
			r.namespaces[namespace] = true
		}
	}
	return r, nil
}

// save writes the record, if it has changed.
func (r *record) save(ctx context.Context, api *APIServer) error {
	o := r.object()
	var kinds []string
	for kind := range r.kinds {
		kinds = append(kinds, kind.String())
	}
	slices.Sort(kinds)
	others := maps.Clone(r.namespaces)
	delete(others, r.namespace) // the ApplySet specification implies the parent's namespace
	delete(others, "")
	o.SetLabels(map[string]string{idLabel: r.id()})
	annotations := map[string]string{
		toolingAnnotation: "meshwright/v1", kindsAnnotation: strings.Join(kinds, ","),
		namespacesAnnotation: strings.Join(slices.Sorted(maps.Keys(others)), ","),
		clusterAnnotation:    r.cluster, positionAnnotation: r.position.String(), etagAnnotation: r.etag, digestAnnotation: r.digest,
	}
	if maps.Equal(annotations, r.saved) && maps.Equal(r.states, r.savedStates) {
		return nil
	}
	states, err := json.Marshal(r.states)
	if err != nil {
		return err
	}
	o.Object["data"] = map[string]any{statesKey: string(states)}
	o.SetAnnotations(annotations)
	if _, _, err := api.apply(ctx, o, applyOptions{force: true}); err != nil {
		return fmt.Errorf("write the ConfigMap %s/%s, which lists the installed objects: %w", r.namespace, RecordName, err)
	}
	r.saved = annotations
	r.savedStates = r.states
	return nil
}

// digestObjects returns a hash of a bundle's manifests. Unlike the ETag, it does not depend on the
// creation times of the intents, which differ when the same intents are applied to another store.
func digestObjects(objects []*unstructured.Unstructured) (string, error) {
	sum := sha256.New()
	for _, o := range objects {
		if err := json.NewEncoder(sum).Encode(o.Object); err != nil {
			return "", fmt.Errorf("encode %s %s: %w", o.GetKind(), o.GetName(), err)
		}
	}
	return base64.RawURLEncoding.EncodeToString(sum.Sum(nil)), nil
}
