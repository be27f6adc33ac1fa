// Package simulation has only tests. They run real hubs and agents through random histories, on a
// network in memory and with the clock of testing/synctest.
//
// A hub is a whole node with its Raft log, and is driven through its REST API. An agent has its real
// files. Only the istiods are stand-ins: they acknowledge every response, and keep its objects. No
// agent has Kubernetes rights. Outages of up to an hour pass while all programs run, and days while all are stopped.
//
// The model in model_test.go knows only the requests of the admin. oracle_test.go compares it with the
// objects of the istiods:
//
//   - Nobody gains access without a write that grants it.
//   - No service loses its policies or a client unasked, so no edge is emptied unasked.
//   - Each write reaches each connected edge. Only an edge that is ahead of its hub may wait for an admin.
//   - A cluster that the hub calls InSync has exactly the objects of its bundle, and the model's access. One that an app
//     has left may keep the app's policies for absent callers, but only the current ones.
//
// A seed fixes the events of a history and their times. It does not fix the order of goroutines or the
// jitter of retries, so a failure that depends on these may need several runs. A failure prints its
// seed, and the shortest part of its history that still fails. A run of one history also prints the logs:
//
//	make test-simulation RAPID_SEED=4711 HISTORIES=1
//
// `make test-simulation-mutants` puts known faults into the code, and checks that each is found.
package simulation
