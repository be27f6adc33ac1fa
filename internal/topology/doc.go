// Package topology answers questions about the mesh that the intents in a [state.State] describe: where an app runs, which
// instances a caller may reach, what a client may call, and which intents conflict.
//
//   - [ClustersOfApp], [ServerClusters] and [ClientClusters] find the clusters of an app.
//   - [VisibilityOf] says which instances of a service a caller may reach, and which trust domains they admit.
//   - [RulesOfClient] and [PeerAccessOf] say what a caller may do.
//   - [Conflicts] returns the conflicts of an intent. The search for each kind is in the file named after the kind. See
//     docs/design/conflicts.md.
//   - [DescribeClusters] names a list of clusters for a message.
//
// A query reads the State only through its exported methods, which record each read. Two concurrent writes therefore can't break a
// rule together. [Conflicts], [ClientsOn], [ClientsOfApp] and [ServicesOfHost] cache their results, so they must not be used on a
// [state.Txn.View].
package topology
