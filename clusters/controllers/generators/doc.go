// Package generators calls external generators to obtain additional objects for clusters.
//
// An external generator is a gRPC server that an administrator has registered; see [v1.GeneratorSpec].
// Package generatorpb defines the protocol, and docs/integrations/generators.md is the guide for generator
// authors.
//
// All nodes must serve the same objects, but a generator may respond differently each time. Only the leader
// therefore calls generators. It writes each response to the store, as one [intent.KindGeneratorResult] object
// per generator and cluster. All nodes deliver the stored results, which package snapshot/generate treats like
// intents. A late or invalid response changes nothing.
//
// The [Updater] runs one worker per generator, so that a slow generator does not delay the others. Each worker
// has a queue of clusters, which receives the clusters affected by each store change and, periodically, all
// other clusters. A new leader sends one request for every cluster.
package generators
