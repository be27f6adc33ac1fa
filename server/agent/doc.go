// Package agent runs in a member cluster, beside its istiods, and adds three things that a stock
// istiod lacks as a client of Meshwright: a configuration source that is there when the hub
// is not, an identity, and a link that carries only changes.
//
//	hub ◀──────── upstream ──────── link ───────▶ configuration ───────▶ xDS server ◀── istiod
//	     delta, zstd, client                       checks, keeps on disk   order of changes
//	     certificate                               and publishes
//
//	agent.go           the Agent: start and stop
//	config.go          its settings
//	join.go            how the agent joins: it exchanges a token for a certificate
//	renewal.go         how it renews the certificate
//	identity.go        the file with the certificate, its key, and the hub's CAs
//	upstream.go        the connection to one of several hubs
//	link.go            the stream with the configuration of one cluster
//	configuration.go   the desired state of a cluster: checked, stored, published
//	lastknowngood.go   the file that survives a restart without a hub
//	downstream.go      the xDS server for istiods
//	installation.go    gives the installer the objects for the API server
//	report.go          tells the hub which objects the istiods use
//	status.go          health and the agent's own status
//
// The hub's side of joining is package enrollment. DESIGN.md explains the failure modes.
package agent
