package controller

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/problem"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/intentapi/client"
)

// TestConditions moves one IntentSet through all states, so that a condition that is left over shows.
func TestConditions(t *testing.T) {
	var set IntentSet
	var got []string
	for _, s := range []state{progressing, rejected, rollingOut, "Paused", "RolledBack", unavailable, unauthorized, "Degraded", "Failed", drifted, ready} {
		set.setStatus(observation{state: s})
		line := string(set.state()) + ":"
		for _, c := range set.Status.Conditions {
			line += fmt.Sprintf(" %s=%s", c.Type, c.Status)
		}
		got = append(got, line)
	}
	want := []string{
		"Progressing: Ready=False Reconciling=True",
		"Rejected: Ready=False Stalled=True",
		"RollingOut: Ready=False Reconciling=True",
		"Paused: Ready=False Reconciling=True",
		"RolledBack: Ready=False Stalled=True",
		"Unavailable: Ready=Unknown Reconciling=True",
		"Unauthorized: Ready=False Stalled=True",
		"Degraded: Ready=False Reconciling=True",
		"Failed: Ready=False Stalled=True",
		"Drifted: Ready=False Stalled=True",
		"Ready: Ready=True",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("conditions (-want +got):\n%s", diff)
	}
}

// TestOtherApplyIsDrift checks that the hub's Ready counts only if it is about this generation.
func TestOtherApplyIsDrift(t *testing.T) {
	appliedWith := func(key string) *response.ApplySet {
		return &response.ApplySet{State: response.SetReady, LastApply: &response.SetApply{IdempotencyKey: key}}
	}
	var got []state
	for _, status := range []*response.ApplySet{appliedWith("uid-2"), appliedWith("uid-1"), appliedWith(""), {State: response.SetReady}, nil} {
		got = append(got, observeApplySet(status, "uid-2").state)
	}
	if diff := cmp.Diff([]state{ready, drifted, drifted, drifted, drifted}, got); diff != "" {
		t.Errorf("states (-want +got):\n%s", diff)
	}
}

func TestHubErrors(t *testing.T) {
	answer := func(p *problem.Problem) error {
		p.RequestID = "differs each time"
		return &client.Problem{Problem: *p}
	}
	for _, c := range []struct {
		err  error
		want string
	}{
		{
			answer(problem.New(400, "the documents are invalid", field.Violation{Position: field.Position{File: "a.yaml", Line: 3, Document: 1}, Field: "/spec/prot", Message: "is not a known field"})),
			"Rejected: the documents are invalid; a.yaml:3 (document 1): /spec/prot: is not a known field",
		},
		{
			answer(&problem.Problem{Status: 409, Detail: "use --confirm", Losses: &problem.Losses{
				Summary:      "this change would remove protection or routes from a cluster",
				Effects:      []string{"pods lose their policy"},
				Confirmation: "service/p/g/a,service/p/g/b@0123456789abcdef",
			}}),
			"Rejected: this change would remove protection or routes from a cluster; pods lose their policy; " +
				"correct the change, or add service/p/g/a,service/p/g/b@0123456789abcdef to spec.confirm",
		},
		{answer(problem.New(401, "wrong audience")), "Unauthorized: the hub does not accept the service account's token: wrong audience"},
		{answer(problem.New(429, "slow down")), "Unavailable: the hub has answered 429 Too Many Requests: slow down"},
		{answer(problem.New(503, "no leader")), "Unavailable: the hub has answered 503 Service Unavailable: no leader"},
		{errors.New("connection refused"), "Unavailable: connection refused"},
	} {
		if o := observeHubError(c.err, rejected); fmt.Sprint(o.state, ": ", o.message) != c.want {
			t.Errorf("got %s: %s\nwant %s", o.state, o.message, c.want)
		}
	}
}

func TestLongMessageKeepsAdvice(t *testing.T) {
	if got, want := truncate(strings.Repeat("ä", 50)+" do this", 18), "ääää …  do this"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestWaitHasDeadline(t *testing.T) {
	set := &IntentSet{}
	for i, step := range []struct {
		generation     int64
		observed, want state
	}{{1, waiting, waiting}, {1, unavailable, unavailable}, {1, waiting, rejected}, {1, waiting, rejected}, {2, waiting, waiting}, {2, rollingOut, rollingOut}} {
		set.Generation = step.generation
		if set.setStatus(set.limitWait(observation{state: step.observed}, time.Unix(int64(i)*3600, 0))); set.state() != step.want {
			t.Errorf("after %d hours, the state is %s, want %s", i, set.state(), step.want)
		}
	}
}
