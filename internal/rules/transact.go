package rules

import (
	"bytes"
	"cmp"
	"reflect"
	"slices"
	"time"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
)

// transact applies the operations in order, then validates their combined result.
func (tx *txn) transact(ops []intent.Op, r *Result) error {
	for i, op := range withApplySets(tx.base, ops) {
		o, effect, err := tx.applyOp(op)
		if err != nil {
			return withOp(err, i, op.Path)
		}
		r.Objects = append(r.Objects, o)
		r.Effects = append(r.Effects, effect)
	}
	if err := tx.checkChildLimits(ops, r.Effects); err != nil {
		return err
	}
	tx.blockDeletedClients(ops)
	tx.writeLimits(ops)
	tx.recordFormerDomains()
	tx.recordDeadlines()
	return tx.validateChanges(ops)
}

// withOp annotates an [intent.Error] with the index and path of the operation that caused it.
func withOp(err error, i int, p intent.Path) error {
	if e, ok := err.(*intent.Error); ok {
		e.Op = i
		e.Path = cmp.Or(e.Path, p)
	}
	return err
}

// applyOp applies one operation and returns the resulting object.
func (tx *txn) applyOp(op intent.Op) (*intent.Object, intent.Effect, error) {
	if err := checkShape(op); err != nil {
		return nil, "", err
	}
	old := tx.next.Stored(op.Path)
	if err := checkConditions(op, tx.versioned(old)); err != nil {
		return nil, "", err
	}
	if err := tx.checkQuarantineHolds(op, old); err != nil {
		return nil, "", err
	}
	if op.Method == intent.Delete {
		if held := tx.base.OnlyHeld(op.Path); held != nil && old == nil {
			tx.heldDeletions = append(tx.heldDeletions, held)
			return nil, intent.Deleted, nil
		}
		return nil, intent.Deleted, tx.delete(op, old)
	}
	if op.Method == intent.Create && IsBlockedClient(tx.next, op.Path, tx.findGains) { // the caller may have deleted it
		tx.deleteTree(op.Path)
		old = nil
	}
	if old != nil && op.Method == intent.Create {
		return nil, "", intent.Errorf(intent.Conflict, "the %s already exists: use PUT to replace it", op.Path.Kind().Noun())
	}
	if err := tx.checkParent(op.Path); err != nil {
		return nil, "", err
	}
	var err error
	if op.Object, err = tx.takeNamespace(op.Object); err != nil {
		return nil, "", err
	}
	var o *intent.Object
	if op.Path.Kind() == intent.KindCluster {
		o, err = tx.putCluster(op, old)
	} else {
		o = tx.applyPut(op, old)
	}
	switch {
	case err != nil:
		return nil, "", err
	case old == nil:
		return o, intent.Created, nil
	case old == o:
		return o, intent.Unchanged, nil
	}
	return o, intent.Updated, nil
}

// checkShape rejects operations that could not have come from a decoded request. It does not check fields,
// which are validated when the request is decoded.
func checkShape(op intent.Op) error {
	p, kind, err := intent.ParsePath(string(op.Path))
	if err != nil {
		return err
	}
	if p != op.Path {
		return intent.Errorf(intent.Malformed, "the path must be in its canonical form, %s", p)
	}
	isReadOnly := kind == intent.KindRollout || kind == intent.KindFormerDomain
	isDeleteOnly := kind == intent.KindDrainingRoute
	if isReadOnly || (isDeleteOnly && op.Method != intent.Delete) {
		return intent.Errorf(intent.Malformed, "a %s can be written only by the hub", kind.Noun())
	}
	switch op.Method {
	case intent.Delete:
		return nil
	case intent.Create, intent.Put:
	default:
		return intent.Errorf(intent.Malformed, "method %q is not one of POST, PUT, DELETE", field.Clip(string(op.Method)))
	}

	hasSpecOfKind := op.Object != nil && reflect.TypeOf(op.Object.Spec) == reflect.TypeOf(intent.NewSpec(kind))
	if !hasSpecOfKind || reflect.ValueOf(op.Object.Spec).IsNil() {
		return intent.Errorf(intent.Malformed, "a %s operation requires a complete %s object", op.Method, kind.Noun())
	}
	return nil
}

// versioned returns o, which may be nil, with the version that a condition refers to. An entry has the version that its
// service had before the transaction, so that one transaction can write both conditionally.
func (tx *txn) versioned(o *intent.Object) *intent.Object {
	if o == nil || !o.Path.IsEntry() {
		return o
	}
	return o.WithVersionOf(cmp.Or(tx.base.Stored(o.Path.Service()), tx.next.Stored(o.Path.Service())))
}

// checkConditions evaluates If-Match and If-None-Match (RFC 9110, section
// 13.1).
func checkConditions(op intent.Op, old *intent.Object) error {
	if op.IfNoneMatch && old != nil {
		return intent.Errorf(intent.Precondition, "If-None-Match: the object exists, at resourceVersion %s", old.Metadata.ResourceVersion)
	}
	if len(op.IfMatch) == 0 {
		return nil
	}
	if old == nil {
		return intent.Errorf(intent.Precondition, "If-Match: the object does not exist")
	}
	if slices.Contains(op.IfMatch, "*") || slices.Contains(op.IfMatch, old.Metadata.ResourceVersion) {
		return nil
	}
	return intent.Errorf(intent.Precondition, "If-Match: the object is at resourceVersion %s: read it again and repeat the change",
		old.Metadata.ResourceVersion)
}

// checkParent checks that the object's parent exists.
func (tx *txn) checkParent(p intent.Path) error {
	if tx.next.IsInherited(p.Parent()) {
		return inheritedError(p.Parent())
	}
	if group := p.Parent().Group(); group != "" && tx.next.Get(group) == nil {
		return intent.Errorf(intent.NotFound, "%s not found: create it first", document.Mention(group))
	}
	if parent := p.Parent(); parent != "" && tx.next.Get(parent) == nil {
		return intent.Errorf(intent.Conflict, "its parent, %s, does not exist: create it first", document.Mention(parent))
	}
	return nil
}

// inheritedError rejects a change to an object that a service inherits from its group.
func inheritedError(p intent.Path) error {
	return intent.Errorf(intent.Conflict,
		"%s is inherited from its group's clients: change the group, or add a client with that name to the service",
		document.Mention(p))
}

// applyPut stores the operation's object and fills in the read-only metadata. It
// returns the old object when nothing differs.
func (tx *txn) applyPut(op intent.Op, old *intent.Object) *intent.Object {
	o := *op.Object
	o.Path = op.Path
	keepCAKeys(&o, old)
	m := &o.Metadata
	m.ResourceVersion = ""
	m.Generation = 0
	m.CreatedAt = time.Time{}
	m.UpdatedAt = time.Time{}
	m.QuarantinedAt = time.Time{}
	m.RetiredAt = time.Time{}

	sameSpec := old != nil && reflect.DeepEqual(old.Spec, o.Spec)
	sameContent := sameSpec && old.Metadata.HasSameText(m)
	if sameContent && (o.Document == nil || bytes.Equal(o.Document, old.Document)) {
		return old
	}
	if sameSpec {
		o.Spec = old.Spec // a service whose document is only written differently must not count as changed
	}
	m.Generation = 1
	m.CreatedAt = tx.at
	if old != nil {
		m.Generation = old.Metadata.Generation
		m.CreatedAt = old.Metadata.CreatedAt
		m.QuarantinedAt = old.Metadata.QuarantinedAt
		m.RetiredAt = old.Metadata.RetiredAt
		if !sameSpec {
			m.Generation++
		}
	}
	m.UpdatedAt = tx.at
	m.ResourceVersion = tx.revision.String()
	if old == nil && op.State != nil {
		tx.restoreState(&o, op.State)
	}
	if old == nil && op.Path.Kind() == intent.KindCluster {
		tx.revokePredecessor(&o)
	}
	if op.Path == intent.AgentCAPath {
		tx.retireCAs(old, &o)
	}
	tx.Put(&o)
	return &o
}

// delete removes an object and, with Cascade, its descendants. Objects written by Meshwright itself never block
// a deletion: generator results are deleted with their generator or cluster, and the agent record and join
// requests are deleted with their cluster. Neither does a blocked client, which the caller may have deleted already.
func (tx *txn) delete(op intent.Op, old *intent.Object) error {
	if tx.next.IsInherited(op.Path) {
		if op.Path.Kind() == intent.KindClient {
			return nil // see [txn.blockDeletedClients]
		}
		return inheritedError(op.Path)
	}
	if old == nil {
		return intent.Errorf(intent.NotFound, "the %s does not exist", op.Path.Kind().Noun())
	}
	var below []*intent.Object
	for o := range tx.next.Children(op.Path) {
		if !op.Cascade && o.Kind() != intent.KindGeneratorResult && !IsBlockedClient(tx.next, o.Path, tx.findGains) {
			return intent.Errorf(intent.Conflict,
				"the object still has children, such as %s: delete them first, or delete everything with --cascade or ?cascade=true",
				document.Mention(o.Path))
		}
		below = append(below, o)
	}
	if op.Path.Kind() == intent.KindCluster {
		below = slices.AppendSeq(below, topology.GeneratorResults(tx.next, op.Path))
		below = slices.AppendSeq(below, tx.next.List(intent.KindJoinRequest, intent.JoinRequestsOf(op.Path)))
		if agent := tx.next.Get(intent.AgentPath(op.Path)); agent != nil {
			below = append(below, agent)
		}
	}
	for _, o := range slices.Backward(below) {
		tx.Delete(o.Path)
	}
	tx.Delete(op.Path)
	if op.Path.Kind() == intent.KindCluster && tx.base.Get(op.Path) != nil {
		tx.PutTombstone(tx.base.NewTombstone(op.Path))
	}
	return nil
}

// maxChildren limits the number of children of each kind under one parent. All children of a service or client
// are regenerated when one of them changes, and they form a single object for the proxies.
var maxChildren = map[intent.Kind]int{intent.KindClient: 1000, intent.KindClientRule: 200, intent.KindRoute: 200, intent.KindGenerator: 32}

// checkChildLimits rejects the last operation that has created an object, if its parent ends up with too many children of that kind.
func (tx *txn) checkChildLimits(ops []intent.Op, effects []intent.Effect) error {
	isChecked := map[string]bool{} // by collection
	for i, op := range slices.Backward(ops) {
		p := op.Path
		most, isLimited := maxChildren[p.Kind()]
		if !isLimited || effects[i] != intent.Created || isChecked[p.Collection()] {
			continue
		}
		isChecked[p.Collection()] = true
		if len(slices.Collect(tx.next.ListStored(p.Kind(), p.Parent()))) <= most {
			continue
		}

		where := "in the store"
		if parent := p.Parent(); parent != "" {
			where = "in this " + parent.Kind().Noun()
		}
		return withOp(intent.Errorf(intent.Conflict, "the limit of %d objects of this kind %s has been reached", most, where), i, p)
	}
	return nil
}

// restoreState applies state exported from another store to a new object.
func (tx *txn) restoreState(o *intent.Object, saved *v1.ObjectState) {
	if !saved.CreatedAt.IsZero() {
		o.Metadata.CreatedAt = state.NormalizeTime(saved.CreatedAt)
	}
	o.Metadata.QuarantinedAt = state.NormalizeTime(saved.QuarantinedAt)
	o.Metadata.RetiredAt = state.NormalizeTime(saved.RetiredAt)
	if saved.VirtualAddresses != nil {
		tx.wantedVIPs[o.Path] = *saved.VirtualAddresses
	}
}
