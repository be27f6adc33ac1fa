package topology

import (
	"cmp"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// minIndexedClients is the number of clients from which a service has a [clientIndex].
const minIndexedClients = 16

// A clientIndex finds a few of a service's many clients. It belongs to one State, so it is never out of date. All of its
// lists are in path order.
type clientIndex struct {
	byApp      map[state.App][]*intent.Object
	byCluster  map[intent.Path][]*intent.Object
	widespread []*intent.Object // the clients that run on too many clusters to be listed in byCluster
}

type clientIndexKey struct{ service intent.Path }

// ClientsOn returns the clients of a service that run on cluster, in path order. cluster must be a record in s. Callers must
// not modify the result.
func ClientsOn(s *state.State, service intent.Path, cluster *intent.Object) []*intent.Object {
	runsElsewhere := func(client *intent.Object) bool {
		return !IsAppOnCluster(s, intent.ClientGroup(client), client.ClientSpec().App, cluster)
	}
	few, index := indexClients(s, service)
	if index == nil {
		return slices.DeleteFunc(few, runsElsewhere)
	}

	clients := append(slices.DeleteFunc(slices.Clone(index.widespread), runsElsewhere), index.byCluster[cluster.Path]...)
	slices.SortFunc(clients, func(a, b *intent.Object) int { return cmp.Compare(a.Path, b.Path) })
	return clients
}

// ClientsOfApp returns the clients of a service that declare app, in path order. Callers must not modify the result.
func ClientsOfApp(s *state.State, service intent.Path, app state.App) []*intent.Object {
	few, index := indexClients(s, service)
	if index == nil {
		return slices.DeleteFunc(few, func(client *intent.Object) bool { return ClientApp(client) != app })
	}
	return index.byApp[app]
}

// ClientApp returns the app that a client declares.
func ClientApp(client *intent.Object) state.App {
	return state.App{Group: intent.ClientGroup(client), Name: client.ClientSpec().App}
}

// indexClients returns the index of a service's clients or, if there are only a few, a new list of them.
func indexClients(s *state.State, service intent.Path) (few []*intent.Object, index *clientIndex) {
	index = state.Cached(s, clientIndexKey{service}, func() (*clientIndex, bool) {
		clients := slices.Collect(s.List(intent.KindClient, service))
		if len(clients) < minIndexedClients {
			few = clients
			return nil, false
		}
		return newClientIndex(s, clients), true
	})
	return few, index
}

func newClientIndex(s *state.State, clients []*intent.Object) *clientIndex {
	index := &clientIndex{byApp: map[state.App][]*intent.Object{}, byCluster: map[intent.Path][]*intent.Object{}}
	for _, client := range clients {
		app := ClientApp(client)
		index.byApp[app] = append(index.byApp[app], client)
		clusters := ClientClusters(s, client)
		if len(clusters) >= state.LongList {
			index.widespread = append(index.widespread, client)
			continue
		}
		for _, cluster := range clusters {
			index.byCluster[cluster] = append(index.byCluster[cluster], client)
		}
	}
	return index
}
