package istiod

import (
	"context"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"slices"
	"strconv"
	"strings"
	"time"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/agentpb"
	"github.com/meshwright/meshwright/snapshot/check"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// maxReads is the maximum number of times that an istiod's objects are read before missing objects are
// reported.
const maxReads = 3

// idleFactor limits the load on an istiod: while nothing changes, at most 1/idleFactor of the time is spent
// reading its objects.
const idleFactor = 50

// maxIdleTime caps the pause between reads, so that a policy from another source is noticed within a minute.
const maxIdleTime = 40 * time.Second

// maxPause is the maximum backoff after an istiod has failed to list its objects.
const maxPause = 5 * time.Minute

// compare updates the findings for an istiod.
func (i *istiod) compare(ctx context.Context, target Target, c Config) error {
	release, err := i.pages.readRelease(ctx)
	if err != nil {
		return err
	}
	interval := min(idleFactor*i.readTime, maxIdleTime)
	if len(i.extraneous) == 0 { // most extraneous objects disappear within seconds, without a new snapshot
		interval = max(interval, c.ReadInterval)
	}
	if release == i.release && target == i.target && time.Since(i.readAt) < interval {
		return nil
	}
	if time.Now().Before(i.retryAt) {
		return i.failure
	}
	if release != i.release {
		i.release = release
		i.fields = nil
	}
	for reads := 1; ; reads++ {
		last := i.unused
		start := time.Now()
		hasNew, err := i.readObjects(ctx, target)
		i.failure = err
		if err != nil {
			i.retryAt = time.Now().Add(min(idleFactor*time.Since(start), maxPause)) // istiod may be overloaded
			return err
		}
		i.readTime = time.Since(start)
		if !hasNew || reads == maxReads {
			break
		}
		i.unused = last // istiod may not have processed the new objects yet
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(c.SettleTime):
		}
	}
	i.target = target
	i.readAt = time.Now()
	return nil
}

// readObjects finds the resources that istiod is not using, and istiod's extraneous objects. hasNew reports
// whether any of the unused resources was not already known to be unused.
func (i *istiod) readObjects(ctx context.Context, target Target) (hasNew bool, err error) {
	found := map[*resource.Resource]bool{}
	unused := map[*resource.Resource]finding{}
	fields := map[*resource.Resource]string{}
	extraneous := map[response.ObjectRef]string{}
	var policies []Policy
	var routing []RoutingObject
	var workloadEntries []WorkloadEntry
	managed := allowTargets{}
	modes := namespaceModes{}
	var checksum uint64
	err = i.pages.eachObject(ctx, func(o Object) {
		group, _, _ := strings.Cut(o.APIVersion, "/")
		t, ok := resource.TypeByGroupKind(group, o.Kind)
		if !ok {
			return
		}
		name := o.Metadata.Namespace + "/" + o.Metadata.Name
		sent := target.Snapshot.XDSResources(t.ID).Get(name)
		reason := explainExtraneous(target.Snapshot, t, &o)
		isForeign := reason == "" && target.Snapshot.Resources(t.ID).Get(name) == nil
		if r, ok := parseRoutingObject(target.Snapshot, t, &o, !isForeign); ok {
			routing = append(routing, r)
		}
		if t.ID == resource.WorkloadEntry {
			workloadEntries = append(workloadEntries, parseWorkloadEntry(&o))
		}
		modes.add(t, &o)
		if isForeign {
			if policy, ok := parseForeignPolicy(t, &o); ok {
				policies = append(policies, policy)
			}
			return
		}
		managed.add(t, &o)
		checksum += uint64(crc32.ChecksumIEEE([]byte(name + " " + o.Metadata.ResourceVersion)))
		if sent == nil || !slices.Contains(target.types(), t) {
			if reason != "" {
				extraneous[response.ObjectRef{Kind: t.Kind, Namespace: o.Metadata.Namespace, Name: o.Metadata.Name}] = reason
			}
			return
		}
		if found[sent] {
			return
		}
		found[sent] = true
		if f := i.compareObject(target, sent, &o, fields); f.reason != "" {
			unused[sent] = f
		}
	})
	if err != nil {
		return false, err
	}
	i.fields = fields
	i.extraneous = extraneous
	i.policies = policies
	i.modes = modes
	i.workloadEntries = workloadEntries
	i.checksum = checksum
	i.managed = nil
	i.routing = nil
	if slices.ContainsFunc(routing, func(r RoutingObject) bool { return !r.IsManaged }) {
		i.routing = routing
	}
	if slices.ContainsFunc(policies, func(p Policy) bool { return p.Action == "ALLOW" }) {
		i.managed = managed
	}
	var kinds map[string]bool
	for _, t := range target.types() {
		for sent := range target.Snapshot.XDSResources(t.ID).All() {
			if found[sent] {
				continue
			}
			if kinds == nil {
				if kinds, err = i.pages.readKinds(ctx); err != nil {
					return false, err
				}
			}
			unused[sent] = finding{agentpb.UnusedResource_DROPPED, i.explainMissing(target, sent, kinds, len(found) == 0)}
		}
	}
	for sent := range unused {
		if _, isKnown := i.unused[sent]; !isKnown {
			hasNew = true
		}
	}
	i.unused = unused
	return hasNew, nil
}

// compareObject compares a resource with istiod's object of the same name. The finding is empty if istiod uses
// the resource. The result of comparing the resource's fields is cached in fields, so that it is computed only
// once.
func (i *istiod) compareObject(target Target, sent *resource.Resource, o *Object, fields map[*resource.Resource]string) finding {
	switch {
	case o.Metadata.ResourceVersion == sent.Version:
		field, isKnown := i.fields[sent]
		if !isKnown {
			field = findIgnoredField(sent, o.Spec)
		}
		fields[sent] = field
		if field == "" {
			return finding{}
		}
		return finding{
			agentpb.UnusedResource_DROPPED,
			fmt.Sprintf("istiod %s does not support %s, and uses the object without it", i.release, field),
		}
	case isContentHash(o.Metadata.ResourceVersion):
		return finding{
			agentpb.UnusedResource_DROPPED,
			fmt.Sprintf("istiod %s still uses an older version of the object: %s",
				i.release, explainRefusal(sent, "Error updating an existing resource")),
		}
	case hasSpec(sent, o.Spec): // an installer may have applied the same object to the cluster
		return finding{}
	case target.IsFromAPIServer():
		return finding{agentpb.UnusedResource_DROPPED, "istiod's version of the object differs from the version that the agent applied to the API server"}
	}
	return finding{agentpb.UnusedResource_SHADOWED, "istiod uses an object with the same name from another source, such as the cluster's API server: delete or rename that object"}
}

// explainMissing explains why istiod does not have the resource o. hasNone indicates that istiod has none of
// the resources that it was sent.
func (i *istiod) explainMissing(target Target, o *resource.Resource, kinds map[string]bool, hasNone bool) string {
	revision := o.Labels[resource.RevisionLabel]
	switch {
	case !kinds[o.Type.Group+"/"+o.Type.Kind]:
		return fmt.Sprintf("istiod %s does not support the kind %s", i.release, o.Type.Kind)
	case target.IsFromAPIServer() && revision == "":
		return "the object is in the API server, but istiod has not read it: check istiod's meshConfig.configSources and discoverySelectors"
	case hasNone && !target.IsFromAPIServer():
		return fmt.Sprintf("the istiod at %s has none of the objects: the agent must be listed in its meshConfig.configSources", i.address)
	case revision != "":
		return fmt.Sprintf("the object is labeled %s: %s, but no istiod of that revision has it", resource.RevisionLabel, revision)
	}
	return fmt.Sprintf("istiod %s dropped the object: %s", i.release, explainRefusal(o, "Error adding a new resource"))
}

// explainRefusal explains why istiod rejects o, or where to find the reason. istiod reports the reason only in
// its log, after the text in logged.
func explainRefusal(o *resource.Resource, logged string) string {
	spec, err := o.Spec()
	if err == nil {
		err = check.Validate(&resource.Config{
			Type:        o.Type,
			Namespace:   o.Namespace,
			Name:        o.Name,
			Labels:      o.Labels,
			Annotations: o.Annotations,
			Spec:        spec,
		})
	}
	if err != nil {
		return err.Error()
	}
	return fmt.Sprintf("search istiod's log for %q to find the reason", logged)
}

// isContentHash reports whether version is a resource version assigned by Meshwright. Kubernetes resource
// versions are decimal numbers.
func isContentHash(version string) bool {
	return len(version) == 24 && strings.Trim(version, "0123456789abcdef") == ""
}

// hasSpec reports whether shown, the spec of istiod's object, equals the spec of sent.
func hasSpec(sent *resource.Resource, shown json.RawMessage) bool {
	want, err := sent.Spec()
	if err != nil {
		return false
	}
	got := sent.Type.NewSpec()
	return protojson.Unmarshal(shown, got) == nil && proto.Equal(want, got)
}

// findIgnoredField returns the first field or enum value in sent that is missing from shown, istiod's copy of
// the spec, because istiod's release does not support it. It returns "" if there is none.
func findIgnoredField(sent *resource.Resource, shown json.RawMessage) string {
	var object map[string]any
	spec, err := sent.Spec()
	if err != nil || json.Unmarshal(shown, &object) != nil {
		return "" // can't happen: the resource was built from a spec, and the page was valid JSON
	}
	if path := ignoredField(spec.ProtoReflect(), object); path != "" {
		return "the field " + path
	}
	return ""
}

// ignoredField is findIgnoredField for one message.
func ignoredField(m protoreflect.Message, shown map[string]any) string {
	fields := m.Descriptor().Fields()
	for i := range fields.Len() {
		f := fields.Get(i)
		if !m.Has(f) {
			continue
		}
		value, ok := shown[f.JSONName()]
		if !ok {
			return f.JSONName()
		}
		if path, isIgnored := ignoredValue(f, m.Get(f), value); isIgnored {
			return f.JSONName() + path
		}
	}
	return ""
}

// ignoredValue is findIgnoredField for the value of one field. The path starts after
// the field's name.
func ignoredValue(f protoreflect.FieldDescriptor, value protoreflect.Value, shown any) (path string, isIgnored bool) {
	switch {
	case f.IsMap():
		entries, _ := shown.(map[string]any)
		value.Map().Range(func(key protoreflect.MapKey, element protoreflect.Value) bool {
			path, isIgnored = ignoredElement(f.MapValue(), element, entries[key.String()])
			path = "." + key.String() + path
			return !isIgnored
		})
	case f.IsList():
		elements, _ := shown.([]any)
		for i := range min(value.List().Len(), len(elements)) {
			if path, isIgnored = ignoredElement(f, value.List().Get(i), elements[i]); isIgnored {
				return "[" + strconv.Itoa(i) + "]" + path, true
			}
		}
	default:
		return ignoredElement(f, value, shown)
	}
	return path, isIgnored
}

// ignoredElement is ignoredValue for a value that is neither a list nor a map.
func ignoredElement(f protoreflect.FieldDescriptor, value protoreflect.Value, shown any) (path string, isIgnored bool) {
	if f.Enum() != nil {
		_, isIgnored = shown.(float64) // istiod prints known enum values by name, and unknown values as numbers
		if v := f.Enum().Values().ByNumber(value.Enum()); isIgnored && v != nil {
			path = "=" + string(v.Name())
		}
		return path, isIgnored
	}
	if f.Message() == nil || f.Message().ParentFile().Package() == "google.protobuf" {
		return "", false // Duration, Struct and the like have a JSON format of their own
	}
	fields, _ := shown.(map[string]any)
	if path := ignoredField(value.Message(), fields); path != "" {
		return "." + path, true
	}
	return "", false
}
