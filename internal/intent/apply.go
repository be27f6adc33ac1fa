package intent

import (
	"maps"
	"reflect"
	"slices"
	"strconv"
	"time"

	"github.com/meshwright/meshwright/api/intent/field"
)

// Revision counts the transactions that changed a store. An empty store is at
// revision 0.
type Revision uint64

// String returns the revision as resourceVersion and ETag show it.
func (r Revision) String() string { return strconv.FormatUint(uint64(r), 10) }

// Change is what a command did to one object. Old is nil for a new object, New
// is nil for a deleted one.
type Change struct {
	Path Path
	Old  *Object
	New  *Object
}

// Effect returns whether the object was created, replaced or deleted.
func (c Change) Effect() Effect {
	switch {
	case c.Old == nil:
		return Created
	case c.New == nil:
		return Deleted
	}
	return Replaced
}

// Transaction is all that one command changed.
type Transaction struct {
	Revision    Revision
	Changes     []Change
	TraceParent string // continues [Command.TraceParent]
}

// Result tells what a command did.
type Result struct {
	Revision Revision  // of the Set after the command
	Changes  []Change  // in the order of the operations; empty if nothing changed
	Objects  []*Object // for each operation: the object after it, or nil if it was deleted
	Effects  []Effect  // for each operation

	Lease *Lease // the lease that an Acquire granted or renewed

	// Repeated is true if a command with the same ID was applied before, so that
	// this one changed nothing. Revision and Effects are then those of the first
	// command. Objects and Lease are the current ones, or nil if they are gone.
	Repeated bool
}

// Apply returns the Set after one command. If the command is refused, it returns
// s itself and an [Error]; a command is never applied in part. The result depends
// only on s and c. The revision grows if the command changes an object or a
// setting, or grants a lease. The objects of c become part of the new Set, so the
// caller must not change them any more.
//
// If the error is [ErrUnknownCommand], the node must stop.
func (s *Set) Apply(c Command) (*Set, Result, error) {
	switch c.Kind {
	case Transact, Configure, ControlRollout, Restore, Acquire, Release:
	case Acknowledge:
		return s.acknowledge(c)
	case SetStoreID:
		return s.setStoreID(c)
	case Upgrade:
		return s.upgrade(c)
	default:
		return s, Result{}, ErrUnknownCommand
	}
	c, err := c.WithDigest()
	if err != nil {
		return s, Result{Revision: s.revision}, err
	}
	if r, ok, err := s.findApplied(c); ok || err != nil {
		return s, r, err
	}
	if err := s.authorize(c); err != nil {
		return s, Result{Revision: s.revision}, err
	}
	switch c.Kind {
	case Restore:
		return s.applyRestorePart(c)
	case Acquire, Release:
		return s.applyLease(c)
	}
	return s.applyChanges(c)
}

// applyChanges applies a Transact, Configure or ControlRollout command.
func (s *Set) applyChanges(c Command) (*Set, Result, error) {
	tx := s.begin(c.At)
	r := Result{Revision: tx.next.revision}
	var err error
	switch c.Kind {
	case Configure:
		err = tx.configure(c.Settings)
	case ControlRollout:
		c.By, err = tx.controlRollout(c)
	default:
		if err = s.checkLease(c.Lease); err == nil {
			err = tx.transact(c.Ops, &r)
		}
		if err == nil && s.isConfined(c) {
			err = tx.checkRoleScope(c.By, c.Ops)
		}
		if err == nil && c.Rollout != nil { // that was only a trial
			tx = s.begin(c.At)
			err = tx.startRollout(c, r.Effects)
		}
	}
	if err == nil {
		err = tx.carryRollouts(c)
	}
	if err != nil {
		return s, Result{Revision: s.revision}, err
	}
	r.Changes = tx.changes()
	if len(r.Changes) == 0 && tx.next.settings == s.settings {
		tx = s.begin(c.At) // forget objects that were created and deleted again
		tx.next.revision, r.Revision = s.revision, s.revision
		if c.ID == "" {
			return s, r, nil
		}
	}
	tx.rememberCommand(c, r)
	tx.recordHistory(c.By, r.Changes)
	return tx.next, r, nil
}

// transact applies the operations in order, then validates the result of all of
// them together.
func (tx *txn) transact(ops []Op, r *Result) error {
	if len(ops) > MaxOps {
		return Errorf(Malformed, "a transaction takes at most %d operations, has %d", MaxOps, len(ops))
	}
	for i, op := range ops {
		o, effect, err := tx.applyOp(op)
		if err != nil {
			return withOp(err, i, op.Path)
		}
		r.Objects, r.Effects = append(r.Objects, o), append(r.Effects, effect)
	}
	return tx.validateChanges(ops)
}

// withOp adds to an [Error] which operation it is about.
func withOp(err error, i int, p Path) error {
	if e, ok := err.(*Error); ok {
		e.Op = i
		if e.Path == "" {
			e.Path = p
		}
	}
	return err
}

// applyOp applies one operation and returns the object after it.
func (tx *txn) applyOp(op Op) (*Object, Effect, error) {
	if err := checkShape(op); err != nil {
		return nil, "", err
	}
	old := tx.next.Get(op.Path)
	if err := checkConditions(op, old); err != nil {
		return nil, "", err
	}
	if op.Method == Delete {
		return nil, Deleted, tx.delete(op, old)
	}
	if old != nil && op.Method == Create {
		return nil, "", Errorf(Conflict, "the %s exists already: use PUT to replace it", op.Path.Kind().Noun())
	}
	if err := tx.checkParent(op.Path); err != nil {
		return nil, "", err
	}
	if old == nil {
		if err := tx.checkChildLimit(op.Path); err != nil {
			return nil, "", err
		}
	}
	if err := tx.checkEmptied(old, op.Object); err != nil {
		return nil, "", err
	}
	var err error
	if op.Object, err = tx.takeNamespace(op.Object); err != nil {
		return nil, "", err
	}
	o := tx.put(op, old)
	switch {
	case old == nil:
		return o, Created, nil
	case old == o:
		return o, Unchanged, nil
	}
	return o, Replaced, nil
}

// checkShape refuses operations that could not come from a decoded request. It
// does not look at fields: they are validated once, before the command is
// proposed, so that nodes of two releases can't come to different results.
func checkShape(op Op) error {
	p, kind, err := ParsePath(string(op.Path))
	if err != nil {
		return err
	}
	if p != op.Path {
		return Errorf(Malformed, "the path must be written %s", p)
	}
	if kind == KindRollout {
		return Errorf(Malformed, "a rollout is written by the server only")
	}
	switch op.Method {
	case Delete:
		return nil
	case Create, Put:
	default:
		return Errorf(Malformed, "method %q is not one of POST, PUT, DELETE", field.Clip(string(op.Method)))
	}
	if op.Object == nil || reflect.TypeOf(op.Object.Spec) != reflect.TypeOf(NewSpec(kind)) || reflect.ValueOf(op.Object.Spec).IsNil() {
		return Errorf(Malformed, "a %s needs an object, a whole %s", op.Method, kind.Noun())
	}
	return nil
}

// checkConditions evaluates If-Match and If-None-Match (RFC 9110, section
// 13.1).
func checkConditions(op Op, old *Object) error {
	if op.IfNoneMatch && old != nil {
		return Errorf(Precondition, "If-None-Match: the object exists, at resourceVersion %s", old.Metadata.ResourceVersion)
	}
	if len(op.IfMatch) == 0 {
		return nil
	}
	if old == nil {
		return Errorf(Precondition, "If-Match: the object does not exist")
	}
	if slices.Contains(op.IfMatch, "*") || slices.Contains(op.IfMatch, old.Metadata.ResourceVersion) {
		return nil
	}
	return Errorf(Precondition, "If-Match: the object is at resourceVersion %s: read it again and repeat the change", old.Metadata.ResourceVersion)
}

// checkParent requires that the object's parent exists.
func (tx *txn) checkParent(p Path) error {
	for parent := p.Parent(); parent != ""; parent = parent.Parent() {
		if parent.Kind() == KindGroup && tx.next.Get(parent) == nil {
			return Errorf(NotFound, "the deployment intent group %s does not exist: create it first", parent)
		}
	}
	if parent := p.Parent(); parent != "" && tx.next.Get(parent) == nil {
		return Errorf(Conflict, "its parent, the %s %s, does not exist: create it first", parent.Kind().Noun(), parent)
	}
	return nil
}

// put stores the operation's object and fills in the read-only metadata. It
// returns the old object when nothing differs.
func (tx *txn) put(op Op, old *Object) *Object {
	o := *op.Object
	o.Path = op.Path
	tx.defaultAuthorization(&o)
	tx.permitDeletions(&o)
	m := &o.Metadata
	m.ResourceVersion, m.Generation = "", 0
	m.CreatedAt, m.UpdatedAt = time.Time{}, time.Time{}
	sameSpec := old != nil && reflect.DeepEqual(old.Spec, o.Spec)
	if sameSpec && sameUserMetadata(old.Metadata, *m) {
		return old
	}
	m.Generation, m.CreatedAt = 1, tx.next.at
	if old != nil {
		m.Generation, m.CreatedAt = old.Metadata.Generation, old.Metadata.CreatedAt
		if !sameSpec {
			m.Generation++
		}
	}
	m.UpdatedAt = tx.next.at
	m.ResourceVersion = tx.next.revision.String()
	o.LastGateways = tx.next.lastGateways(&o, old)
	if old == nil && op.State != nil {
		tx.restoreState(&o, op.State)
	}
	tx.replace(op.Path, old, &o)
	return &o
}

func sameUserMetadata(a, b Metadata) bool {
	return a.Name == b.Name && a.Description == b.Description &&
		a.UserData1 == b.UserData1 && a.UserData2 == b.UserData2 && maps.Equal(a.Labels, b.Labels) &&
		slices.EqualFunc(a.ManagedFields, b.ManagedFields, func(a, b FieldManager) bool { return reflect.DeepEqual(a, b) })
}

// lastGateways returns the gateways that a new version of a cluster's record no
// longer has: for each role without a reachable gateway, the last ones that
// were reachable.
func (s *Set) lastGateways(o, old *Object) []Gateway {
	spec, ok := o.Spec.(*ClusterSpec)
	if !ok || old == nil {
		return nil
	}
	if s.format < 2 { // members of the first release keep all gateways, but only if no east-west gateway is left
		was := old.Spec.(*ClusterSpec)
		switch {
		case len(reachable(spec.Gateways, EastWest)) > 0:
			return nil
		case len(reachable(was.Gateways, EastWest)) > 0:
			return was.Gateways
		}
		return old.LastGateways
	}
	var lost []Gateway
	for _, role := range []GatewayRole{EastWest, Ingress, Egress, AmbientEastWest} {
		if len(reachable(spec.Gateways, role)) > 0 {
			continue
		}
		last := reachable(old.Spec.(*ClusterSpec).Gateways, role)
		if len(last) == 0 {
			last = reachable(old.LastGateways, role)
		}
		lost = append(lost, last...)
	}
	return lost
}

// reachable returns the gateways of a role to which calls can be sent. An
// egress gateway needs no address, because it is called by the name of its
// service.
func reachable(gateways []Gateway, role GatewayRole) []Gateway {
	var out []Gateway
	for _, g := range gateways {
		if g.Role == role && (role == Egress || len(g.Addresses) > 0) {
			out = append(out, g)
		}
	}
	return out
}

// delete removes an object, and with Cascade everything below it. What Meshwright itself
// has written does not stand in the way: the results of generators go with their generator
// and their cluster, and the relay record goes with its cluster.
func (tx *txn) delete(op Op, old *Object) error {
	if old == nil {
		return Errorf(NotFound, "the %s does not exist", op.Path.Kind().Noun())
	}
	var below []*Object
	for o := range tx.next.Children(op.Path) {
		if !op.Cascade && o.Kind() != KindGeneratorResult {
			return Errorf(Conflict, "it still has children, %s for one: delete them first, or all at once with ?cascade=true", o.Path)
		}
		below = append(below, o)
	}
	if op.Path.Kind() == KindCluster {
		below = slices.AppendSeq(below, tx.next.GeneratorResults(op.Path))
		if relay := tx.next.Get(RelayPath(op.Path)); relay != nil {
			below = append(below, relay)
		}
	}
	for _, o := range slices.Backward(below) {
		tx.replace(o.Path, o, nil)
	}
	tx.replace(op.Path, old, nil)
	return nil
}

// maxChildren limits how many objects may be below one inbound or client. All of
// them are generated anew when one changes, and together they are one object
// for the proxies.
var maxChildren = map[Kind]int{KindClient: 1000, KindAccessPoint: 200, KindRoutingRule: 200, KindGenerator: 32}

// checkChildLimit refuses a new object when its parent has the maximum of its kind.
func (tx *txn) checkChildLimit(p Path) error {
	most, bounded := maxChildren[p.Kind()]
	if !bounded {
		return nil
	}
	n := 0
	for range tx.next.List(p.Kind(), p.Parent()) {
		if n++; n == most {
			where := "in the store"
			if parent := p.Parent(); parent != "" {
				where = "below the " + parent.Kind().Noun()
			}
			return Errorf(Conflict, "%d objects of this kind are %s already, which is the limit", most, where)
		}
	}
	return nil
}
