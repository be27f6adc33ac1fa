package controller

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/meshwright/meshwright/api/response"
)

// A state is the reason of an IntentSet's Ready condition. It is a [response.ApplySetState], or one of the
// controller's own states.
type state string

const (
	rejected     state = "Rejected"     // the hub has refused this generation, and has changed nothing
	waiting      state = "Waiting"      // this generation is applied when an earlier rollout has ended
	unauthorized state = "Unauthorized" // the service account can't be used
	unavailable  state = "Unavailable"  // the hub or the API server does not answer

	ready       = state(response.SetReady)
	progressing = state(response.SetProgressing)
	rollingOut  = state(response.SetRollingOut)
	drifted     = state(response.SetDrifted)
)

// The condition types are those of kstatus, which Flux and Helm use.
// See https://github.com/kubernetes-sigs/cli-utils/blob/master/pkg/kstatus/README.md.
const (
	conditionReady       = "Ready"
	conditionReconciling = "Reconciling"
	conditionStalled     = "Stalled"
)

// isStalled reports whether waiting is useless, because someone has to act.
func (s state) isStalled() bool {
	switch s {
	case rejected, unauthorized, drifted, state(response.SetFailed), state(response.SetRolledBack):
		return true
	}
	return false
}

// isChanging reports whether the state is expected to end by itself.
func (s state) isChanging() bool { return s == waiting || s == progressing || s == rollingOut }

func (s state) eventType() string {
	if s == ready || s.isChanging() {
		return corev1.EventTypeNormal
	}
	return corev1.EventTypeWarning
}

// An observation is the result of checking an IntentSet.
type observation struct {
	state   state
	message string
	status  *response.ApplySet // nil if it is unknown
}

// observeApplySet describes an apply set to which the generation with the given key has been applied. status may be nil.
func observeApplySet(status *response.ApplySet, key string) observation {
	const remedy = ". To apply the files again, change spec.message"
	switch {
	case status == nil || status.LastApply == nil:
		return observation{drifted, "the hub has no record of this apply, possibly because it was restored from a backup" + remedy, status}
	case status.LastApply.IdempotencyKey != key:
		last := status.LastApply
		return observation{
			drifted,
			fmt.Sprintf("the hub has another apply of this set, at revision %d by %s%s",
				last.Revision, cmp.Or(last.By, "an anonymous user"), remedy),
			status,
		}
	case status.State == response.SetDrifted:
		return observation{
			drifted,
			status.Message + ". Make the same changes in the files: otherwise the next generation overwrites them, or is refused if it would give back access",
			status,
		}
	}
	return observation{state(status.State), cmp.Or(status.Message, "all clusters are in sync"), status}
}

// state returns the state in the status, or "".
func (s *IntentSet) state() state {
	if c := meta.FindStatusCondition(s.Status.Conditions, conditionReady); c != nil {
		return state(c.Reason)
	}
	return ""
}

// maxWait is how long a generation waits for a rollout before it counts as rejected. It is still retried after that.
const maxWait = 2 * time.Hour

// limitWait records since when the generation has been waiting, and turns o into a rejection after maxWait.
func (s *IntentSet) limitWait(o observation, now time.Time) observation {
	hasStopped := o.state != waiting && o.state != unavailable
	if hasStopped || s.Status.ObservedGeneration != s.Generation {
		s.Status.WaitingSince = metav1.Time{}
	}
	switch {
	case o.state != waiting:
	case s.Status.WaitingSince.IsZero():
		s.Status.WaitingSince = metav1.NewTime(now)
	case now.Sub(s.Status.WaitingSince.Time) >= maxWait:
		o.state = rejected
		o.message = fmt.Sprintf("this generation has waited for %.0f hours, and %s", maxWait.Hours(), o.message)
	}
	return o
}

func (s *IntentSet) setStatus(o observation) {
	const maxMessage = 4000
	s.Status.ObservedGeneration = s.Generation
	s.Status.Synced = ""
	s.Status.Health = response.StateUnknown
	if o.status != nil {
		s.Status.Synced = fmt.Sprintf("%d/%d", o.status.Clusters.InSync, o.status.Clusters.Total)
		s.Status.Health = o.status.Health
	}

	readiness := metav1.ConditionFalse
	switch o.state {
	case ready:
		readiness = metav1.ConditionTrue
	case unavailable:
		readiness = metav1.ConditionUnknown
	}
	c := metav1.Condition{
		Type:               conditionReady,
		Status:             readiness,
		ObservedGeneration: s.Generation,
		Reason:             string(o.state),
		Message:            truncate(o.message, maxMessage),
	}
	meta.SetStatusCondition(&s.Status.Conditions, c)

	// These conditions are present only while they are true.
	setWhile := func(kind string, holds bool) {
		c.Type = kind
		c.Status = metav1.ConditionTrue
		if holds {
			meta.SetStatusCondition(&s.Status.Conditions, c)
		} else {
			meta.RemoveStatusCondition(&s.Status.Conditions, kind)
		}
	}
	setWhile(conditionStalled, o.state.isStalled())
	setWhile(conditionReconciling, o.state != ready && !o.state.isStalled())
}

// truncate shortens text to about limit bytes. It keeps the end, which says what to do.
func truncate(text string, limit int) string {
	if len(text) <= limit {
		return text
	}
	return strings.ToValidUTF8(text[:limit/2]+" … "+text[len(text)-limit/2:], "")
}
