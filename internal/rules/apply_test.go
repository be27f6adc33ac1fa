package rules

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/golden"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/internal/topology"
)

// TestApply runs the scenarios in testdata/apply. Each line is a command:
//
//	PUT|POST PATH [if=VERSION]… [if-none] [id=KEY] BODY   BODY is YAML: a spec, or metadata and spec
//	DELETE PATH [if=VERSION]… [cascade] [id=KEY]
//	TXN [id=KEY]                                          followed by one operation per line, up to END
//	TRY COMMAND        shows the result and the lost conflicts, and undoes the command
//	CONFIGURE SETTINGS
//	ACKNOWLEDGE PATH TYPE VERSION REVISION
//	AT TIME            sets the proposer's clock, which advances by one second with each command
//	BY NAME            sets the author of all later commands
//	REQUIRE ROLE[,ROLE] [project=P] [cluster=C]   sets the roles that later writes require; no arguments clears them
//	ACQUIRE LEASE HOLDER DURATION [TOKEN] [id=KEY]
//	RELEASE LEASE [TOKEN]
//	RELY LEASE TOKEN   sets the lease that later writes depend on; no arguments clears it
//	RESTORE            encodes the State and decodes it again
//	BACKUP [STORE]     takes a backup, as if from the store with this ID
//	RESTORE-BACKUP     restores the last backup
//	ACCEPT CLUSTER     accepts the timeline for the cluster
//	LIST, VIPS, AGENT CLUSTER, OWNERS CLUSTER (of its objects from generators), CALLERS PATH, ACKNOWLEDGED PATH, CLUSTER-OF NAME, LEASES, EDITS, HISTORY PATH, VERSION PATH RESOURCEVERSION
//
// The indented lines below a command are its expected result.
func TestApply(t *testing.T) {
	eachFile(t, "testdata/apply/*.txt", func(t *testing.T, file string) {
		data := testfile.Read(t, file)
		s := &scenario{t: t, state: state.New(), at: time.Date(2026, 1, 1, 10, 0, 0, 0, time.UTC)}
		var out strings.Builder
		for line := range strings.Lines(data) {
			if strings.HasPrefix(line, "\t") {
				continue // the expected result
			}
			out.WriteString(line)
			out.WriteString(s.line(strings.TrimSpace(line)))
		}
		golden.Check(t, file, out.String())
	})
}

type scenario struct {
	t     *testing.T
	state *state.State
	at    time.Time
	by    string

	authorization *state.Authorization // required for all writes

	on  *intent.Lease // the lease that writes depend on
	Txn *Command      // the transaction being parsed

	backup *state.State
}

// line runs one line and returns its result.
func (s *scenario) line(line string) string {
	s.t.Helper()
	word, rest, _ := strings.Cut(line, " ")
	switch word {
	case "", "#":
		return ""
	case "TRY":
		before := s.state
		defer func() { s.state = before }()
		return s.line(rest) + s.lostConflicts()
	case "AT":
		at, err := time.Parse("15:04:05", rest)
		s.must(err)
		s.at = time.Date(2026, 1, 1, at.Hour(), at.Minute(), at.Second(), 0, time.UTC).In(time.FixedZone("", 3600)) // as if proposed in another time zone
		return ""
	case "BY":
		s.by = rest
		return ""
	case "REQUIRE":
		s.authorization = requirement(strings.Fields(rest))
		return ""
	case "ACQUIRE", "RELEASE":
		return s.apply(s.lease(word, strings.Fields(rest)))
	case "RELY":
		s.on = nil
		if rest != "" {
			s.on = s.lease("RELEASE", strings.Fields(rest)).Lease
		}
		return ""
	case "TXN":
		s.Txn = &Command{Kind: Transact, ID: strings.TrimPrefix(rest, "id=")}
		return ""
	case "END":
		c := *s.Txn
		s.Txn = nil
		return s.apply(c)
	case "PUT", "POST", "DELETE":
		op, id := s.op(word, rest)
		if s.Txn != nil {
			s.Txn.Ops = append(s.Txn.Ops, op)
			return ""
		}
		return s.apply(Command{Kind: Transact, ID: id, Ops: []intent.Op{op}})
	case "ACCEPT":
		return s.apply(Command{Kind: Transact, Ops: []intent.Op{s.state.Accept(lengthen(rest), s.at)}})
	case "CONFIGURE":
		settings := s.state.Settings()
		s.must(yaml.Unmarshal([]byte(rest), &settings))
		return s.write(write{settings: &settings})
	case "ACKNOWLEDGE":
		f := strings.Fields(rest)
		rev, err := strconv.ParseUint(f[3], 10, 64)
		s.must(err)
		return s.apply(Command{Kind: Acknowledge, Acknowledgments: []intent.ClusterStatus{{Cluster: lengthen(f[0]), Types: map[string]intent.Acknowledgment{f[1]: {Version: f[2], Revision: intent.Revision(rev), At: s.at}}}}})
	case "RESTORE":
		s.state = restore(s.t, s.state)
		return ""
	case "BACKUP":
		s.backup = s.state
		if rest != "" {
			s.backup = inAnotherStore(s.t, s.state, rest)
		}
		return ""
	case "RESTORE-BACKUP":
		return s.apply(restoreOf(s.t, s.backup))
	}
	return s.ask(word, rest)
}

// lostConflicts lists the parts of intents that are omitted because they lost a conflict.
func (s *scenario) lostConflicts() (out string) {
	for o := range s.state.Exported() {
		for _, c := range topology.Conflicts(s.state, o) {
			if c.IsLost {
				out += shorten(fmt.Sprintf("\t%s loses %s on %v to %q: %s\n", o.Path, c.Part, c.Clusters, c.Other, c.Field()))
			}
		}
	}
	return out
}

// requirement parses the arguments of REQUIRE. It returns nil if there are none.
func requirement(fields []string) *state.Authorization {
	if len(fields) == 0 {
		return nil
	}
	var q intent.RoleRequirement
	for role := range strings.SplitSeq(fields[0], ",") {
		q.Roles = append(q.Roles, v1.Role(role))
	}
	for _, f := range fields[1:] {
		if project, ok := strings.CutPrefix(f, "project="); ok {
			q.Project = project
		}
		if cluster, ok := strings.CutPrefix(f, "cluster="); ok {
			q.Cluster = cluster
		}
	}
	return &state.Authorization{Groups: []string{"ops"}, Required: []intent.RoleRequirement{q}}
}

// lease parses an ACQUIRE or RELEASE command.
func (s *scenario) lease(word string, fields []string) Command {
	s.t.Helper()
	c := Command{Kind: Release, Lease: &intent.Lease{Name: fields[0]}}
	fields = fields[1:]
	if word == "ACQUIRE" {
		c.Kind, c.Lease.Holder, c.Lease.Duration = Acquire, fields[0], fields[1]
		fields = fields[2:]
	}
	for _, f := range fields {
		if id, ok := strings.CutPrefix(f, "id="); ok {
			c.ID = id
			continue
		}
		token, err := strconv.ParseUint(f, 10, 64)
		s.must(err)
		c.Lease.Token = intent.Revision(token)
	}
	return c
}

// op parses an operation. Its object must be valid.
func (s *scenario) op(method, rest string) (intent.Op, string) {
	s.t.Helper()
	short, rest, _ := strings.Cut(rest, " ")
	op, id := intent.Op{Method: intent.Method(method), Path: lengthen(short)}, ""
	for rest != "" && rest[0] != '{' {
		var word string
		word, rest, _ = strings.Cut(rest, " ")
		switch {
		case word == "cascade":
			op.Cascade = true
		case word == "if-none":
			op.IfNoneMatch = true
		case strings.HasPrefix(word, "if="):
			op.IfMatch = append(op.IfMatch, word[3:])
		case strings.HasPrefix(word, "id="):
			id = word[3:]
		default:
			s.t.Fatalf("%s %s: the word %q is unknown", method, short, word)
		}
	}
	if rest == "" {
		return op, id
	}
	body := map[string]any{}
	s.must(yaml.Unmarshal([]byte(rest), &body))
	if body["metadata"] == nil && body["spec"] == nil {
		body = map[string]any{"spec": body}
	}
	if body["metadata"] == nil {
		body["metadata"] = map[string]any{}
	}
	body["metadata"].(map[string]any)["name"] = op.Path.Name()
	data, err := json.Marshal(body)
	s.must(err)
	op.Object, err = intent.DecodeObject(op.Path, data, json.Unmarshal)
	s.must(err)
	op.Object.Normalize()
	s.must(op.Object.Validate())
	return op, id
}

func (s *scenario) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *scenario) apply(c Command) string { return s.write(write{Command: c}) }

// write applies c to the scenario's State. It checks that the new State satisfies the invariants and that the
// old State is unchanged.
func (s *scenario) write(c write) string {
	s.t.Helper()
	c.At, c.By, c.Authorization = s.at, s.by, s.authorization
	c.Confined = s.authorization != nil && !s.state.HasRole(s.by, s.authorization.Groups, intent.EditAllProjects)
	if c.Kind == Transact {
		c.Lease = s.on
	}
	s.at = s.at.Add(time.Second)
	before := dump(s.t, s.state)
	next, r, err := c.apply(s.t, s.state)
	if after := dump(s.t, s.state); before != after {
		s.t.Fatalf("the base set was changed:\n%s\nis now\n%s", before, after)
	}
	checkInvariants(s.t, next)
	if err != nil && next != s.state {
		s.t.Fatal("a refused command returned another set")
	}
	s.state = next
	return shorten(outcome(r, err))
}

func outcome(r Result, err error) string {
	var b strings.Builder
	if e, ok := err.(*intent.Error); ok {
		kind := map[intent.ErrorKind]string{intent.Malformed: "malformed", intent.NotFound: "not found", intent.Conflict: "conflict", intent.Precondition: "precondition", intent.Invalid: "invalid", intent.Forbidden: "forbidden"}[e.Kind]
		fmt.Fprintf(&b, "\t%s, op %d %s: %s\n", kind, e.Op, e.Path, e.Detail)
		for _, v := range e.Violations {
			fmt.Fprintf(&b, "\t\t%s: %s\n", v.Field, v.Message)
		}
		return b.String()
	}
	if err != nil {
		return "\t" + err.Error() + "\n"
	}
	fmt.Fprintf(&b, "\tr%s", r.Revision)
	for _, e := range r.Effects {
		fmt.Fprintf(&b, " %s", e)
	}
	if r.Repeated {
		b.WriteString(" (repeated)")
	}
	if r.Lease != nil {
		fmt.Fprintf(&b, " %s", leaseText(*r.Lease))
	}
	b.WriteString("\n")
	for _, c := range r.Changes {
		switch {
		case c.Old == nil:
			fmt.Fprintf(&b, "\t+ %s\n", c.Path)
		case c.New == nil:
			fmt.Fprintf(&b, "\t- %s\n", c.Path)
		default:
			fmt.Fprintf(&b, "\t~ %s\n", c.Path)
		}
	}
	return b.String()
}

// ask runs a read-only command and returns its output.
func (s *scenario) ask(word, rest string) string {
	s.t.Helper()
	var b strings.Builder
	switch word {
	case "LIST":
		for _, k := range intent.Kinds {
			for o := range s.state.List(k, "") {
				m := s.state.Versioned(o.Path).Metadata
				fmt.Fprintf(&b, "\t%s r%s gen %d, %s to %s", o.Path, m.ResourceVersion, m.Generation, m.CreatedAt.Format(time.TimeOnly), m.UpdatedAt.Format(time.TimeOnly))
				if k == intent.KindService {
					fmt.Fprintf(&b, " %s %s", s.state.Host(o), s.state.VIP(s.state.Host(o)).V4)
				}
				b.WriteString("\n")
			}
		}
	case "VIPS":
		vipsOf(s.state).Scan(func(host string, vip v1.VIP) bool {
			fmt.Fprintf(&b, "\t%s %s %s\n", host, vip.V4, vip.V6)
			return true
		})
	case "AGENT":
		agent, err := json.Marshal(s.state.Agent(lengthen(rest)))
		s.must(err)
		fmt.Fprintf(&b, "\t%s\n", agent)
	case "ACKNOWLEDGED":
		confirmed := s.state.ClusterStatus(lengthen(rest)).Types
		for _, typ := range slices.Sorted(maps.Keys(confirmed)) {
			c := confirmed[typ]
			fmt.Fprintf(&b, "\t%s %s r%s at %s\n", typ, c.Version, c.Revision, c.At.Format(time.TimeOnly))
		}
	case "OWNERS":
		for result := range topology.GeneratorResults(s.state, lengthen(rest)) {
			for _, o := range result.GeneratorResultSpec().Objects {
				fmt.Fprintf(&b, "\t%s: %s of %s\n", result.Path.Parent().Name(), o.Resource.Kind, cmp.Or(topology.OwnerOf(s.state, result, &o.Resource), "its own"))
			}
		}
	case "LEASES":
		for l := range s.state.Leases() {
			fmt.Fprintf(&b, "\t%s\n", leaseText(l))
		}
	case "EDITS":
		for e := range s.state.History() {
			fmt.Fprintf(&b, "\tr%s.%d %s %s %s %s\n", e.Revision, e.Nth, e.At.Format(time.TimeOnly), e.By, e.Effect, e.Path)
		}
	case "HISTORY":
		for e, after := range s.state.HistoryOf(lengthen(rest)) {
			fmt.Fprintf(&b, "\tr%s %s from %s to %s\n", e.Revision, e.Effect, versionOf(e.Before), versionOf(after))
		}
	case "VERSION":
		path, version, _ := strings.Cut(rest, " ")
		fmt.Fprintf(&b, "\t%s\n", versionOf(s.state.Version(lengthen(path), version)))
	case "CALLERS":
		service := s.state.Get(lengthen(rest))
		fmt.Fprintf(&b, "\tonly declared clients: %t\n", intent.RestrictsCallers(service))
		if topology.RestrictsAddresses(s.state, service) {
			b.WriteString("\tonly their addresses from outside the mesh\n")
		}
		for client := range s.state.List(intent.KindClient, service.Path) {
			fmt.Fprintf(&b, "\t%s: limited to its ALLOW rules: %t\n", client.Path.Name(), topology.RestrictsClient(s.state, client))
		}
	case "CLUSTER-OF":
		fmt.Fprintf(&b, "\t%s\n", s.state.ClusterByConfigSourceHost(rest))
	default:
		s.t.Fatalf("the word %q is unknown", word)
	}
	return shorten(b.String())
}

func leaseText(l intent.Lease) string {
	return fmt.Sprintf("%s: %s with token %s from %s to %s", l.Name, l.Holder, l.Token, l.GrantedAt.Format(time.TimeOnly), l.ExpiresAt.Format(time.TimeOnly))
}

// versionOf returns the text that identifies a cluster record's version in the scenarios: its resource version
// and network.
func versionOf(o *intent.Object) string {
	if o == nil {
		return "nothing"
	}
	return "r" + o.Metadata.ResourceVersion + " " + o.ClusterSpec().NetworkName()
}
