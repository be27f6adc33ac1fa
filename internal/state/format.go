package state

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
)

// NewestFormat is the newest format that this release knows. It can read all
// earlier ones.
const NewestFormat intent.Format = 4

// firstFormat is the format of logs and snapshots that don't name one.
const firstFormat intent.Format = 1

// formatAddition is something that a command can have only from some format on.
type formatAddition struct {
	since intent.Format
	what  string              // the subject of the error message
	in    func(*Command) bool // reports whether a command has the feature
	omit  func(*Command)      // removes the feature; nil if the command makes no sense without it
}

// formatAdditions lists what each format added. A new kind of command, or a new field
// anywhere in one, needs a row here. Its format is NewestFormat, or the next
// one if a release has NewestFormat already.
//
// A row keeps such commands out of the log until the store is at the format.
// Whatever [Set.Apply] stores besides the objects, and [Set.Records] returns,
// must wait for the format too, because members of an older release read the
// same log and snapshots.
var formatAdditions = []formatAddition{
	{2, "The name of a command's author", func(c *Command) bool { return c.By != "" }, func(c *Command) { c.By = "" }},
	{2, "The limits of an author's role", func(c *Command) bool { return c.Confined }, func(c *Command) { c.Confined = false }}, // older members leave this check to the node that got the request
	{2, "A role binding", func(c *Command) bool {
		return slices.ContainsFunc(c.Ops, func(op intent.Op) bool { return op.Path.Kind() == intent.KindRoleBinding })
	}, nil},
	{2, "The store's id", func(c *Command) bool { return c.Kind == SetStoreID }, nil},
	{2, "A restore", func(c *Command) bool { return c.Kind == Restore }, nil},
	{2, "A lease", func(c *Command) bool { return c.Lease != nil }, nil},
	// Below format 3 only the node that receives a request checks the roles.
	{3, "The roles that a command takes", func(c *Command) bool { return c.Authorization != nil }, func(c *Command) { c.Authorization = nil }},
	{3, "The default of authorization", (*Command).omitsAuthorization, (*Command).setOldDefaultAuthorization},
	{3, "The field istio.pathNormalization of a cluster", func(c *Command) bool {
		return slices.ContainsFunc(c.Ops, func(op intent.Op) bool {
			if op.Object == nil {
				return false
			}
			spec, ok := op.Object.Spec.(*intent.ClusterSpec)
			return ok && spec != nil && spec.Istio != nil && spec.Istio.PathNormalization != ""
		})
	}, nil},
	{4, "The report of an installer", func(c *Command) bool {
		return slices.ContainsFunc(c.Acknowledgments, func(a intent.Acknowledgment) bool { return a.Type == intent.BundleType })
	}, nil},
	{RelayFormat, "The report of a relay", func(c *Command) bool {
		return slices.ContainsFunc(c.Acknowledgments, func(a intent.Acknowledgment) bool { return a.Relay != nil })
	}, nil},
	{4, "A trace context", func(c *Command) bool { return c.TraceParent != "" }, func(c *Command) { c.TraceParent = "" }},
	{4, "An external generator", func(c *Command) bool {
		return slices.ContainsFunc(c.Ops, func(op intent.Op) bool {
			return op.Path.Kind() == intent.KindGenerator || op.Path.Kind() == intent.KindGeneratorResult
		})
	}, nil},
	{4, "A logical cloud", func(c *Command) bool {
		return slices.ContainsFunc(c.Ops, func(op intent.Op) bool { return op.Path.Kind() == intent.KindLogicalCloud })
	}, nil},
	{4, "A group in EMCO's form, or a clusterLabel", func(c *Command) bool {
		return slices.ContainsFunc(c.Ops, func(op intent.Op) bool { return op.Object != nil && hasEMCOFields(op.Object) })
	}, nil},
	{4, "A relay", func(c *Command) bool {
		return slices.ContainsFunc(c.Ops, func(op intent.Op) bool {
			return op.Path.Kind() == intent.KindRelayAuthority || op.Path.Kind() == intent.KindRelay
		})
	}, nil},
	{4, "Ambient mode", func(c *Command) bool {
		return slices.ContainsFunc(c.Ops, func(op intent.Op) bool { return op.Object != nil && hasAmbientFields(op.Object) })
	}, nil},
	{4, "A rollout", func(c *Command) bool { return c.Rollout != nil || c.Kind == ControlRollout }, nil},
	{4, "Server-side apply", func(c *Command) bool {
		return slices.ContainsFunc(c.Ops, func(op intent.Op) bool { return op.Object != nil && len(op.Object.Metadata.ManagedFields) > 0 })
	}, nil},
	{4, "The state of an exported object", func(c *Command) bool {
		return slices.ContainsFunc(c.Ops, func(op intent.Op) bool { return op.State != nil })
	}, nil},
}

// forFormat returns the command in the form that a store at a format can have,
// or an [intent.Error] if there is none.
func (c Command) forFormat(f intent.Format) (Command, error) {
	for _, n := range formatAdditions {
		switch {
		case n.since <= f || !n.in(&c):
		case n.omit != nil:
			n.omit(&c)
		default:
			return c, intent.Errorf(intent.Conflict, "%s needs a store at format %d, and this one is at %d: try again when all of its members run a release that supports it", n.what, n.since, f)
		}
	}
	return c, nil
}

// Format returns the format that the store is at.
func (s *Set) Format() intent.Format { return s.format }

// upgrade returns s at a newer format, or s itself if it is there already. It
// keeps the revision unless it has to rewrite objects.
func (s *Set) upgrade(c Command) (*Set, Result, error) {
	r := Result{Revision: s.revision}
	if c.Format <= s.format {
		return s, r, nil
	}
	tx := begin(s, c.At)
	tx.next.format = c.Format
	if s.format < 3 {
		tx.migrateAuthorization()
	}
	r.Changes = tx.changes()
	if len(r.Changes) == 0 {
		tx.next.revision, tx.next.at = s.revision, s.at
	}
	r.Revision = tx.next.revision
	tx.recordHistory(c.By, r.Changes)
	if s.format < 4 { // the history has no side effects from before
		tx.breakHistory()
	}
	return tx.next, r, nil
}

// hasEMCOFields reports whether an object has anything that only EMCO's form of groups and
// placements needs.
func hasEMCOFields(o *intent.Object) bool {
	if group, ok := o.Spec.(*intent.GroupSpec); ok && group != nil {
		if group.Namespace == "" || slices.ContainsFunc(group.Placements, func(p intent.Placement) bool { return p.PlacementIntent != "" }) {
			return true
		}
	}
	return slices.ContainsFunc(clusterChoices(o), func(c intent.ClusterChoice) bool {
		return slices.ContainsFunc(c.Clusters, func(r intent.ClusterRef) bool { return r.ClusterLabel != "" })
	})
}

// codec encodes the values of a format. Both codecs use the json tags of the
// fields and refuse unknown fields.
type codec struct {
	marshal   func(any) ([]byte, error)
	unmarshal func([]byte, any) error
}

// codecOf returns JSON for the first format, and CBOR (RFC 8949) for later ones,
// which takes a fifth of the time to decode.
func codecOf(f intent.Format) codec {
	if f == firstFormat {
		return codec{json.Marshal, decodeStrict}
	}
	return codec{intent.CBOREncoding.Marshal, intent.CBORDecoding.Unmarshal}
}

// decodeStrict is json.Unmarshal, but refuses unknown fields.
func decodeStrict(data []byte, into any) error {
	d := json.NewDecoder(bytes.NewReader(data))
	d.DisallowUnknownFields()
	if err := d.Decode(into); err != nil {
		return err
	}
	if _, err := d.Token(); err != io.EOF {
		return errors.New("data after the JSON value")
	}
	return nil
}

// migrateAuthorization rewrites inbounds of earlier formats so that they keep
// their meaning. There, the value clients excluded everybody else from the
// beginning, and a client could call everything that no DENY access point
// named, whatever its ALLOW access points said.
func (tx *txn) migrateAuthorization() {
	everything := &intent.AccessPointSpec{Action: intent.Allow, URL: []string{"*"}, Access: []string{"*"}}
	for in := range tx.base.List(intent.KindInbound, "") {
		if in.Spec.(*intent.InboundSpec).Authorization != intent.AuthorizeClients {
			continue
		}
		tx.addRestriction(clientsOf(in.Path))
		for ap := range tx.base.List(intent.KindAccessPoint, in.Path) {
			if ap.Spec.(*intent.AccessPointSpec).Action == intent.Allow {
				tx.put(intent.Op{Path: ap.Path, Object: &intent.Object{Metadata: ap.Metadata, Spec: everything}}, ap)
			}
		}
	}
}

// omitsAuthorization reports whether an operation relies on the default of
// an inbound's authorization.
func (c *Command) omitsAuthorization() bool {
	return slices.ContainsFunc(c.Ops, omitsAuthorization)
}

func omitsAuthorization(op intent.Op) bool {
	if op.Object == nil {
		return false
	}
	in, ok := op.Object.Spec.(*intent.InboundSpec)
	return ok && in != nil && in.Authorization == ""
}

// setOldDefaultAuthorization fills in the old default, for members that store the
// object as it is.
func (c *Command) setOldDefaultAuthorization() {
	c.Ops = slices.Clone(c.Ops)
	for i, op := range c.Ops {
		if omitsAuthorization(op) {
			o, in := *op.Object, *op.Object.Spec.(*intent.InboundSpec)
			in.Authorization = intent.AuthorizeAccessPoints
			o.Spec, c.Ops[i].Object = &in, &o
		}
	}
}

// RelayFormat is the first format that has the reports of relays.
const RelayFormat intent.Format = 4
