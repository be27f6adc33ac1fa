// Package lifecycle tells orchestrators when this node is ready and when it stops.
//
// A [Reporter] sends each event to every [Observer], again and again until the observer
// has taken it. [NotifySystemd] tells systemd, also for agents. Package contextupdate adds the
// observer for EMCO's orchestrator.
package lifecycle
