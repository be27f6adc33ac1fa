// Package clusters tracks the connections from the fleet's clusters. [Resolver] determines which cluster a
// connection belongs to, and [Tracker] records the versions that each cluster's istiods were sent and have
// acknowledged.
package clusters
