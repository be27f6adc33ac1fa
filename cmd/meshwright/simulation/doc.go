// Package simulation contains only tests. They run real hubs and agents through random event histories, on an
// in-memory network and with the fake clock of testing/synctest.
//
// A hub is a complete node with its Raft log, and is driven through its REST API. An agent uses real files.
// Only the istiods are fakes: they acknowledge every response and store its objects. No agent has access to a
// Kubernetes API server. Outages of up to an hour are simulated with all programs running, and outages of days
// with all programs stopped.
//
// The model in model_test.go is based only on the admin's requests. oracle_test.go compares the model with the
// istiods' objects, and checks these invariants:
//
//   - No caller gains access without a write that grants it.
//   - No service loses its policies or a client unless a write requested it, so no cluster is emptied by
//     accident.
//   - Every write reaches every connected cluster. Only a cluster that is ahead of its hub may wait for an
//     admin.
//   - A cluster that the hub reports as InSync has exactly the objects in its bundle, and allows the same calls
//     as the model. A cluster that an app was moved away from may keep the app's policies for offline callers,
//     but only their current version.
//
// A seed determines a history's events and their times. It does not determine goroutine scheduling or retry
// jitter, so a failure that depends on these may take several runs to reproduce. A failure prints its seed and
// the shortest part of its history that still fails. Running a single history also prints the logs:
//
//	make test-simulation RAPID_SEED=4711 HISTORIES=1
//
// `make test-simulation-mutants` injects known bugs into the code, and checks that each one is detected.
package simulation
