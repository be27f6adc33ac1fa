// Package clusters knows the connections of the fleet's clusters: which cluster a
// connection belongs to ([Resolver]), and the versions that each cluster's istiods were
// sent and have acknowledged ([Tracker]).
package clusters
