// Package dnsupdate publishes services' external names to DNS name servers, using dynamic updates (RFC 2136)
// signed with a TSIG key (RFC 8945). It handles the clusters whose DNS provider is rfc2136. Other clusters
// receive DNSEndpoint objects for external-dns instead.
//
// Only the store's leader sends updates. [Updater] watches the store and sets the desired records for each name
// in each zone. A zone sends the changed records, batching many names into one message, and retries until the
// name server accepts them.
//
// # Ownership
//
// For each name that it publishes, Meshwright adds an ownership mark: a TXT record at the same name with the
// prefix _meshwright. Every update has prerequisites: the name server changes a name only if the mark is
// present, and creates a name only if it has no address records and no mark yet. Records created by others are
// therefore never modified, even if they appear between a query and an update.
//
// # Reconciliation
//
// The store does not record which names are published. When a node becomes the leader, and periodically after
// that, it transfers the zone (AXFR) if the serial number has changed. From the transfer it finds records that
// are missing or wrong, and names with its mark that no intent requires anymore. This also corrects a late
// update from a former leader whose process was suspended for a while.
package dnsupdate
