package clusterclass

import (
	"encoding/json"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
	"github.com/meshwright/meshwright/snapshot/review/admit"
)

// A classifier groups the clusters that no intent in its States treats differently. Clusters of one such
// group (a class) are interchangeable: swapping two of them turns each call from or to one into a call from or
// to the other.
//
// It refines [plan.ClusterClasses]. A unit's cluster classes are not suitable: shops in two regions receive the
// same objects but prefer different data centers, and shops that fail over to each other receive different
// objects but make equivalent calls.
//
// Its scans of the whole store stay out of a write's read set. They only decide which clusters are evaluated
// together, and would make the write conflict with most other writes.
type classifier struct {
	States  []*state.State   // one, or two to compare
	classes []plan.ClassFunc // one per State
	CanSee  func(cluster intent.Path, intents ...intent.Path) bool

	HasSameKeys    bool                    // both States have the same clusters, and select them in the same way
	ChangedRecords map[string]RecordChange // by the cluster's name

	ids       map[classKey]int
	keys      []classKey // by ID
	known     map[intent.Path]int
	scopeKeys map[string]bool // whether the scope or the centers of some service read a label

	// The fields below are computed lazily from all cluster records or policies.
	zones          owners[zoneKey]
	domains        owners[string]
	namedDomains   map[string]bool
	domainPatterns []string
}

// A classKey is equal for equivalent clusters.
type classKey struct {
	before, after           clusterKey // after is zero unless there are two States, whose keys may differ
	isVisible, isAllVisible bool       // to the reader
	keepsDomain             bool
	changedFields           string // of the record
}

// clusterKey holds the fields that affect a cluster's traffic. It is zero for a cluster that is not in the
// State.
type clusterKey struct {
	class                     plan.ClusterClass
	region, zone, trustDomain string
	addresses, scopes         string
}

// MayChangeKeys reports whether c may give a cluster another [clusterKey].
func MayChangeKeys(c state.Change) bool {
	if c.Path.Kind() == intent.KindClient {
		isLimited := func(client *intent.Object) bool { return client != nil && client.ClientSpec().AdmittedBy != nil }
		return isLimited(c.Old) || isLimited(c.New)
	}
	if c.Path.Kind() != intent.KindGroup || c.Effect() != intent.Updated {
		return c.Path.Service() == ""
	}
	withoutIdentities := func(group intent.GroupSpec) *intent.GroupSpec {
		group.ServiceAccounts = nil
		group.AppLabels = nil
		return &group
	}
	return !intent.IsSameEncoded(withoutIdentities(*c.Old.GroupSpec()), withoutIdentities(*c.New.GroupSpec()))
}

type zoneKey struct{ region, zone string }

// owners maps each value to the only cluster that has it, or to "" if several clusters have it.
type owners[T comparable] map[T]intent.Path

func (o owners[T]) add(value T, cluster intent.Path) {
	if owner, isKnown := o[value]; isKnown && owner != cluster {
		cluster = ""
	}
	o[value] = cluster
}

func newClassifier(canSee func(intent.Path, ...intent.Path) bool, states []*state.State) *classifier {
	l := &classifier{
		States:    states,
		CanSee:    canSee,
		ids:       map[classKey]int{},
		known:     map[intent.Path]int{},
		scopeKeys: map[string]bool{},
	}
	for _, st := range states {
		l.classes = append(l.classes, plan.ClusterClasses(st.Untracked()))
	}
	return l
}

// Unreadable is a path that no tenant may read. A user who can see its effect on a cluster can see the effect
// of every intent.
const Unreadable intent.Path = "/v2/rollouts/any"

// classOf returns an ID that is equal for equivalent clusters.
func (l *classifier) classOf(cluster intent.Path) int {
	if id, isKnown := l.known[cluster]; isKnown {
		return id
	}

	key := classKey{isVisible: l.CanSee(cluster), isAllVisible: l.CanSee(cluster, Unreadable)}
	var domainBefore, domainAfter string
	key.before, domainBefore = l.keyInState(0, cluster)
	if len(l.States) > 1 && !l.HasSameKeys {
		key.after, domainAfter = l.keyInState(1, cluster)
	}
	key.keepsDomain = domainBefore == domainAfter
	if len(l.ChangedRecords) > 0 {
		key.changedFields = l.ChangedRecords[cluster.ClusterName()].key()
	}

	id, isKnown := l.ids[key]
	if !isKnown {
		id = len(l.ids)
		l.ids[key] = id
		l.keys = append(l.keys, key)
	}
	l.known[cluster] = id
	return id
}

// keyInState returns the key and the trust domain of cluster in l.States[i].
func (l *classifier) keyInState(i int, cluster intent.Path) (key clusterKey, trustDomain string) {
	record := l.States[i].Get(cluster)
	if record == nil {
		return clusterKey{}, ""
	}
	return l.clusterKeyOf(record, l.classes[i](record)), record.ClusterSpec().TrustDomain
}

// clusterKeyOf returns the key for a cluster record. The key omits values that merely identify the cluster: a
// unique zone, a unique trust domain, and the gateway addresses.
func (l *classifier) clusterKeyOf(record *intent.Object, class plan.ClusterClass) clusterKey {
	const own = "*"
	l.findOwners()
	spec := record.ClusterSpec()
	p := clusterKey{class: class, region: spec.Region, zone: spec.Zone, trustDomain: spec.TrustDomain}
	if spec.Zone != "" && l.zones[zoneKey{spec.Region, spec.Zone}] != "" {
		p.zone = own
	}
	if l.domains[spec.TrustDomain] != "" && !l.isNamedDomain(spec.TrustDomain) {
		p.trustDomain = own
		for _, pattern := range l.domainPatterns {
			p.trustDomain += strconv.FormatBool(admit.MatchesPattern(pattern, spec.TrustDomain))
		}
	}
	for _, g := range spec.Gateways {
		for _, address := range g.Addresses {
			p.addresses += AddressForm(address) + " "
		}
		p.addresses += ";"
	}
	var scopes []string
	for key, value := range record.Metadata.Labels {
		if l.isScopeKey(key) {
			scopes = append(scopes, key+"="+value)
		}
	}
	p.scopes = strings.Join(sorted.Unique(scopes), ",")
	return p
}

// AddressForm returns the properties of a gateway's address that decide who can connect to it.
func AddressForm(address string) string {
	ip, err := netip.ParseAddr(address)
	switch {
	case err != nil:
		return "host name"
	case !ip.IsGlobalUnicast():
		return address
	case ip.Is4():
		return string(v1.IPv4)
	}
	return string(v1.IPv6)
}

func (l *classifier) isScopeKey(key string) bool {
	isScope, isKnown := l.scopeKeys[key]
	if !isKnown {
		isScope = slices.ContainsFunc(l.States, func(st *state.State) bool {
			return len(slices.Collect(topology.ServicesScopedByLabel(st.Untracked(), key))) > 0
		})
		l.scopeKeys[key] = isScope
	}
	return isScope
}

func (l *classifier) findOwners() {
	if l.zones != nil {
		return
	}
	l.zones = owners[zoneKey]{}
	l.domains = owners[string]{}
	for _, st := range l.States {
		for o := range st.Untracked().List(intent.KindCluster, "") {
			spec := o.ClusterSpec()
			l.zones.add(zoneKey{spec.Region, spec.Zone}, o.Path)
			l.domains.add(spec.TrustDomain, o.Path)
		}
	}
}

// isNamedDomain reports whether a raw policy or a client rule may refer to domain. The first call also fills
// in domainPatterns.
func (l *classifier) isNamedDomain(domain string) bool {
	if l.namedDomains == nil {
		l.namedDomains = map[string]bool{}
		for _, st := range l.States {
			for _, value := range policyValues(st.Untracked()) {
				if start, _, _ := strings.Cut(value, "/"); strings.Contains(start, "*") {
					l.domainPatterns = append(l.domainPatterns, start)
				} else {
					l.namedDomains[start] = true
				}
			}
		}
		l.domainPatterns = sorted.Unique(l.domainPatterns)
	}
	return l.namedDomains[domain]
}

// policyValues returns the values that raw policies and client rules match callers against. It also returns
// values that are not principals or trust domains; at worst, these split a group of equivalent clusters.
func policyValues(st *state.State) (values []string) {
	addConditions := func(all []v1.Condition) {
		for _, c := range all {
			values = append(append(values, c.Values...), c.NotValues...)
		}
	}
	for o := range st.List(intent.KindClientRule, "") {
		addConditions(o.ClientRuleSpec().When)
	}
	addObject := func(o *v1.KubernetesObject) {
		var spec any
		if o.Kind == resource.Types[resource.AuthorizationPolicy].Kind && json.Unmarshal(o.Spec, &spec) == nil {
			values = appendTexts(values, spec)
		}
	}
	for o := range st.List(intent.KindIstioResource, "") {
		addObject(&o.IstioResourceSpec().Resource)
	}
	for o := range st.List(intent.KindGeneratorResult, "") {
		for _, generated := range o.GeneratorResultSpec().Objects {
			addObject(&generated.Resource)
		}
	}
	return values
}

// appendTexts appends all strings in a JSON value.
func appendTexts(texts []string, value any) []string {
	switch value := value.(type) {
	case string:
		return append(texts, value)
	case []any:
		for _, element := range value {
			texts = appendTexts(texts, element)
		}
	case map[string]any:
		for _, member := range value {
			texts = appendTexts(texts, member)
		}
	}
	return texts
}

// A RecordChange holds the changed fields of a cluster record.
type RecordChange struct {
	General  []string // they apply to all calls from and to the cluster
	Gateways map[v1.GatewayRole][]string
	DNS      []string
}

// key returns a text that is equal for records with the same changed fields.
func (r RecordChange) key() string {
	return strings.Join(slices.Concat(r.General, r.Gateways[v1.EastWest], r.Gateways[v1.Ingress], r.Gateways[v1.Egress], r.DNS), " ")
}
