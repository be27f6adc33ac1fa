// Package dnsupdate publishes the external names of services at DNS name servers, with
// dynamic updates (RFC 2136) that are signed with a TSIG key (RFC 8945). It does so for
// the clusters whose DNS provider is rfc2136. The other clusters get DNSEndpoint objects
// for their external-dns.
//
// The member that leads the store is the only one that sends updates. [Updater] follows
// the store and tells each zone which records its names should have. A zone sends the
// changed records, many names in one message, and tries again until the name server has them.
//
// # Ownership
//
// For each name that it publishes, Meshwright adds a TXT record with its mark, at the
// name with the prefix _meshwright. Each update has prerequisites: the name server changes
// a name only if the mark is there, and creates one only if it has no address and no mark
// yet. So records that others have made are never touched, even if they appear between a
// query and an update.
//
// # Comparison
//
// The store has no record of published names. When a member becomes the leader, and
// regularly after that, it transfers the zone (AXFR) if its serial number has changed. It
// finds there the missing and different records, and the names with its mark that no
// intent asks for any more. This also corrects an update that a former leader sent late,
// because its process had been stopped for a while.
package dnsupdate
