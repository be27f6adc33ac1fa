package agent

import (
	"strings"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/testing/wait"
)

const day = 24 * time.Hour

// backdate gives an agent a certificate that was issued age ago.
func (f *fleet) backdate(c Config, age time.Duration) {
	f.t.Helper()
	file := &identityFile{storage: directory(c.DataDir)}
	err := file.load()
	if err != nil {
		f.t.Fatal(err)
	}
	id := file.current.Load()
	if id.certificate, err = f.ca.IssueClusterCertificate(id.cluster.ClusterName(), &id.key.PublicKey, time.Now().Add(-age)); err != nil {
		f.t.Fatal(err)
	}
	if err := file.store(id); err != nil {
		f.t.Fatal(err)
	}
}

// TestClockSkew runs agents whose clocks are 200 days off. The agents must connect, the hub must detect the
// skew, and certificates must be renewed according to their real age.
func TestClockSkew(t *testing.T) {
	for name, test := range map[string]struct {
		skew, age time.Duration
		isRenewed bool
	}{
		"ahead, and due":      {200 * day, 40 * day, true},
		"behind, and due":     {-200 * day, 40 * day, true},
		"ahead, and not due":  {200 * day, 20 * day, false},
		"behind, and not due": {-200 * day, 20 * day, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newFleet(t, fleettest.Fleet(t, 2))
			h := f.startHub("")
			c := f.config(fleettest.ClusterPath(1), h)
			c.now = func() time.Time { return time.Now().Add(test.skew) }
			f.backdate(c, test.age)
			r := f.startInSync(c, h)
			wait.True(t, "the hub knows the skew", func() bool {
				for _, a := range h.tracker.TakeAcknowledgments() {
					if a.Agent != nil && a.Agent.Report.ClockSkewSeconds == int64(test.skew.Seconds()) {
						return true
					}
				}
				return false
			})
			wait.True(t, "only a certificate that is due is renewed", func() bool {
				return time.Since(r.identity.current.Load().certificate.NotBefore) < day == test.isRenewed
			})
		})
	}
}

// newOldFleet returns a fleet whose agent CA is two years old, and a cluster of that age.
func newOldFleet(t *testing.T) (*fleet, intent.Path) {
	t.Helper()
	f, cluster, createdAt := newFleet(t, fleettest.Fleet(t, 2)), fleettest.ClusterPath(2), time.Now().AddDate(-2, 0, 0)
	f.ca = accesstest.NewAgentCA(t, createdAt)
	create := fleettest.PutOp(t, cluster, fleettest.ClusterSpec(2))
	create.State = &v1.ObjectState{CreatedAt: createdAt}
	f.store.MustApply(t, putCA(t, f.ca), create)
	return f, cluster
}

// TestSpareMachine starts agents that have been off for months, during which a rotation of the agent CA may have
// begun. Each agent must return without an approval, and renew its certificate.
func TestSpareMachine(t *testing.T) {
	for name, test := range map[string]struct {
		age       time.Duration
		isRotated bool
	}{
		"half a year":               {183 * day, false},
		"on the last day":           {364 * day, false},
		"half a year, and a new CA": {183 * day, true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f, cluster := newOldFleet(t)
			h := f.startHub("")
			c, current := f.config(cluster, h), f.ca
			f.backdate(c, test.age)
			if test.isRotated {
				current = accesstest.NewAgentCA(t, time.Now())
				current.Certificates = append(current.Certificates, f.ca.Certificates...)
				f.store.MustApply(t, putCA(t, current))
			}

			r := f.startInSync(c, h)
			wait.True(t, "the agent has a certificate for another year from the current CA", func() bool {
				certificate := r.identity.current.Load().certificate
				return time.Until(certificate.NotAfter) > 364*day && certificate.CheckSignatureFrom(current.Certificates[0]) == nil
			})
			if n := f.store.State().Len(intent.KindJoinRequest); n > 0 {
				t.Errorf("the agent has created %d join requests", n)
			}
		})
	}
}

// TestExpiredCertificate reconnects an agent after its certificate has expired. The agent must wait until its
// new key is approved.
func TestExpiredCertificate(t *testing.T) {
	f, cluster := newOldFleet(t)
	h := f.startHub("")
	c := f.config(cluster, h)
	f.backdate(c, 366*day)
	r := startAgent(t, c)
	var key string
	wait.True(t, "the agent has a join request", func() bool {
		for o, request := range f.store.State().JoinRequests(intent.JoinRequestsOf(cluster), time.Now()) {
			key = o.Path.Name()
			return strings.HasPrefix(request.Reason, "the agent's certificate expired at ")
		}
		return false
	})
	if r.mirror.Snapshot(cluster) != nil {
		t.Error("the agent has received its configuration with an expired certificate")
	}
	f.store.MustApply(t, intent.PutOp(intent.AgentPath(cluster), &intent.AgentSpec{JoinTokens: []intent.JoinToken{{UsedBy: key, ExpiresAt: time.Now().Add(time.Hour)}}}))
	f.waitInSync(r, h)
}
