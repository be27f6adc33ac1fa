package intentapi

// successorWarnings returns the warning that each write receives while the store may have been replaced.
// The warning does not name the agent's cluster, because tenants receive it too.
func (a *API) successorWarnings() []string {
	if a.HasSuccessor == nil || !a.HasSuccessor() {
		return nil
	}
	return []string{"an agent reports that a restored or recovered store has replaced this store, so this write may not reach all clusters: " +
		"see docs/tasks/troubleshooting.md#the-store-may-have-been-replaced"}
}
