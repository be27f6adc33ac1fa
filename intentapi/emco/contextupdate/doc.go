// Package contextupdate lets EMCO's orchestrator, and ONAP's, use Meshwright as an action
// controller for traffic, in the place of their own one.
//
// A [Registration] makes the controller known to the orchestrator. Before the
// orchestrator installs the apps of a deployment intent group, it calls the service
// contextupdate with the id of an app context. The [Server] reads the context from the
// orchestrator's etcd. It says on which clusters each app will run, which Meshwright stores
// as the group's placements: the server writes them through the write pipeline,
// in the name of whoever called, and then the group's traffic intents have effect
// there. After the apps are uninstalled, the [Reconciler] removes the placements again.
// See docs/design/emco-lifecycle.md.
package contextupdate
