package installer

import (
	"context"
	"errors"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// Agent is the agent that an installer runs in. The agent has already decided to accept each bundle, so the
// installer never pauses updates itself. The agent also delivers objects over xDS, including Gateways and
// DestinationRules that refer to the bundle's Secrets.
type Agent interface {
	// SecretsApplied is called after a round has processed the bundle's Secrets.
	SecretsApplied(*Bundle)
	// AwaitIstiods is called before a round deletes Secrets, and returns when istiod no longer needs them.
	AwaitIstiods(context.Context)
	// IsInFullBundle reports whether the bundle that the hub offers to other tools contains an object. The agent applies
	// only a part of that bundle, and an istiod that is not connected to the agent yet depends on the rest.
	IsInFullBundle(t *resource.Type, namespace, name string) bool
	// RoundFailed is called when a round is aborted by an error.
	RoundFailed(error)
}

// agentAnnotation is set on every object that an agent applies. Its value is the agent's cluster.
const agentAnnotation = "meshwright.io/agent"

// isOfAgent reports whether the agent of the installer's cluster has applied an object.
func (i *Installer) isOfAgent(o metav1.Object) bool {
	return o.GetAnnotations()[agentAnnotation] == i.Cluster
}

// canTakeOver reports whether this installer takes precedence over other installers in its cluster.
func (i *Installer) canTakeOver() bool { return i.Agent != nil || i.TakeOver }

// checkAgent returns an error if o was applied by an agent that takes precedence over this installer. Two
// writers would undo each other's changes whenever one of them is behind or has paused updates.
func (i *Installer) checkAgent(o metav1.Object) error {
	if i.canTakeOver() || !i.isOfAgent(o) {
		return nil
	}
	return fmt.Errorf("the agent for %s manages this cluster's objects, so the installer makes no changes: "+
		"if the agent was removed or only relays xDS, run the installer with --once --take-over", intent.FormatClusters(i.Cluster))
}

// checkOwner returns an error if the live object belongs to another tool. isOurs reports whether the object is
// owned by this installer or by an installer that it takes over from, or is a generated object without an owner.
// An object that no tool has claimed is not ours, but causes no error.
func (a *application) checkOwner(kind string, live metav1.Object) (isOurs bool, err error) {
	appliedBy := live.GetLabels()[appliedByLabel]
	partOf := live.GetLabels()[partOfLabel]
	isOfOtherInstaller := appliedBy != "" && appliedBy != a.record.id()
	if isOfOtherInstaller {
		isOfOtherAgent := live.GetAnnotations()[agentAnnotation] != "" && !a.isOfAgent(live)
		if isOfOtherAgent || !a.canTakeOver() {
			return false, errors.New("the object is managed by another installer or agent: stop it, and use its namespace")
		}
		if partOf == appliedBy { // the ApplySet is the other installer's own
			return true, nil
		}
	}
	if partOf != "" && partOf != a.record.id() {
		return false, errors.New("the object belongs to another ApplySet: stop applying that set, and remove the object's label " +
			partOfLabel)
	}
	if partOf == a.record.id() {
		return true, nil
	}
	return appliedBy == "" && isGenerated(kind, live), nil
}
