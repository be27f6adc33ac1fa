// Package rollout brings a change to one wave of clusters after another, and takes it back
// if a wave fails.
//
// The node that receives the write calls [Plan], which turns the user's waves into steps in
// which no client gets ahead of its server. The store keeps the plan and how far it is (package
// api/intent/waves), and every node generates each cluster's objects accordingly.
//
// The [Controller] on the leader watches the clusters, asks [Decide] for an action, and proposes
// it. Each proposal names the version of the rollout that it was decided for, so a former
// leader can't move a rollout twice. A new leader needs nothing from the old one: it starts
// the clocks of timeouts again.
package rollout
