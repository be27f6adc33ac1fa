// Package relay runs in a member cluster, beside its istiods, and gives them what a stock
// istiod lacks as a client of Meshwright: a configuration source that is there when the hub
// is not, an identity, and a link that carries only what has changed.
//
//	hub ◀──────── upstream ──────── link ───────▶ configuration ───────▶ xds.Server ◀── istiod
//	     delta, zstd, client         one for each  checks, keeps on disk   order of changes
//	     certificate                 cluster       and publishes
//
//	relay.go          the Relay: start and stop
//	config.go         its settings
//	identity.go       the certificate, its key, and the authorities of the hub
//	certificate.go    how the relay gets and renews its certificate
//	upstream.go       the connection to one of several hubs
//	link.go           the stream with the configuration of one cluster
//	configuration.go  what a cluster should have: checked, stored, published
//	lastknowngood.go  the file that survives a restart without a hub
//	downstream.go     the xDS server for istiods, and for relays that have this one as their hub
//	served.go         the clusters that this server knows
//	report.go         tells the hub what the istiods use, which package istiod finds out
//	status.go         health, metrics and the relay's own status
//
// DESIGN.md explains what can go wrong, and what then happens.
package relay
