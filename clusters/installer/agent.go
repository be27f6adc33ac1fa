package installer

import (
	"context"
	"errors"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Agent is the agent in which an installer runs. The agent has decided that the cluster gets a
// bundle, so the installer holds none back. It also has a second channel, xDS, whose Gateways and
// DestinationRules refer to the bundle's Secrets.
type Agent interface {
	// SecretsApplied is called when a round is past the Secrets of a bundle.
	SecretsApplied(*Bundle)
	// AwaitIstiods is called before a round deletes Secrets, and returns when istiod no longer needs them.
	AwaitIstiods(context.Context)
	// RoundFailed is called when a round has stopped before its end.
	RoundFailed(error)
}

// agentAnnotation is on every object that an agent applies, and names its cluster.
const agentAnnotation = "meshwright.io/agent"

// isOfAgent reports whether the agent of the installer's cluster has applied an object.
func (i *Installer) isOfAgent(o metav1.Object) bool {
	return o.GetAnnotations()[agentAnnotation] == i.Cluster
}

// canTakeOver reports whether the installer has precedence over others of its cluster.
func (i *Installer) canTakeOver() bool { return i.Agent != nil || i.TakeOver }

// checkAgent returns an error if an object shows that an agent has precedence. Two writers would
// undo each other's changes whenever one of them is behind, or holds an update.
func (i *Installer) checkAgent(o metav1.Object) error {
	if i.canTakeOver() || !i.isOfAgent(o) {
		return nil
	}
	return fmt.Errorf("the agent of %s applies the objects of this cluster, so the installer changes nothing: "+
		"if the agent is gone or only relays, install once with --once --take-over", i.Cluster)
}

// checkOwner returns an error if a live object belongs to another tool. It reports whether this
// installer has created the object, or one that it takes over from.
func (a *application) checkOwner(live metav1.Object) (isOurs bool, err error) {
	appliedBy, partOf := live.GetLabels()[appliedByLabel], live.GetLabels()[partOfLabel]
	if appliedBy != "" && appliedBy != a.record.id() {
		if !a.canTakeOver() || live.GetAnnotations()[agentAnnotation] != "" && !a.isOfAgent(live) {
			return false, errors.New("is applied by another installer or agent: stop that one, and use its namespace")
		}
		if partOf == appliedBy {
			return true, nil
		}
	}
	if partOf != "" && partOf != a.record.id() {
		return false, errors.New("belongs to another ApplySet: remove it there first")
	}
	return partOf != "", nil
}
