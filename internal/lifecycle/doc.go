// Package lifecycle notifies orchestrators when this node is ready and when it is stopping.
//
// A [Reporter] sends each event to every [Observer], and retries until the observer accepts it. [NotifySystemd]
// notifies systemd, and is also used by agents. Package contextupdate provides the observer for EMCO's
// orchestrator.
package lifecycle
