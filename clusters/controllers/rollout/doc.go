// Package rollout delivers a change to one wave of clusters at a time, and rolls the change back if a wave
// fails.
//
// The node that receives the write calls [Plan], which splits the user's waves into steps so that no client
// receives the change before the service that it calls is ready for it. The store keeps the plan and its
// progress (package api/intent/waves), and every node generates each cluster's objects accordingly.
//
// The [Controller] on the leader watches the clusters, decides on the next action (decide.go), and proposes that
// action. Each proposal names the version of the rollout that it was based on, so a former leader can't advance
// a rollout twice. A new leader needs no state from the old leader; it simply restarts the timeouts.
package rollout
