// Package agent implements the agent, which runs in a cluster alongside its istiods. It provides three things
// that an unmodified istiod lacks as a Meshwright client: a configuration source that stays available when the
// hub is not, an identity, and a link to the hub that carries only changes.
//
//	hub ◀──────── upstream ──────── link ───────▶ configuration ───────▶ xDS server ◀── istiod
//	     delta, zstd, client                       verifies, persists      orders changes
//	     certificate                               and publishes
//
//	agent.go           the Agent: startup and shutdown
//	config.go          the agent's settings
//	join.go            joining: exchanges a token for a certificate
//	renewal.go         certificate renewal
//	identity.go        the file with the certificate, its key, and the hub's CAs
//	upstream.go        the connection to one of the hub's nodes
//	link.go            the stream that delivers the cluster's configuration
//	configuration.go   the cluster's desired state: verified, stored, published
//	lastknowngood.go   the file that lets the agent restart without the hub
//	downstream.go      the xDS server for istiods
//	installation.go    passes the objects for the API server to the installer
//	report.go          reports to the hub which objects the istiods use
//	status.go          health checks and the agent's own status
//
// Package enrollment implements the hub's side of joining. DESIGN.md explains the failure modes.
package agent
