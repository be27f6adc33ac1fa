package response

// A WaitCondition is what a caller waits for on each cluster of an intent.
type WaitCondition string

// These are the conditions, the weakest first.
const (
	WaitInSync  WaitCondition = "in-sync" // ignores health
	WaitReady   WaitCondition = "ready"   // see [IsReady]
	WaitHealthy WaitCondition = "healthy" // does not accept an unknown health
)

// WaitConditions lists the conditions.
var WaitConditions = []WaitCondition{WaitInSync, WaitReady, WaitHealthy}

func (c WaitCondition) isMet(d IntentDelivery) bool {
	switch c {
	case WaitInSync:
		return d.Sync.State == StateInSync
	case WaitHealthy:
		return d.Sync.State == StateInSync && d.Health.State == StateHealthy
	}
	return IsReady(d.Sync, d.Health)
}

// WaitProgress divides the clusters of an intent by whether they meet a [WaitCondition].
type WaitProgress struct {
	Done, Awaited, Failed []IntentDelivery
	Skipped               []IntentDelivery // they are offline, and would otherwise be awaited
}

// IsFinal reports whether there is no reason to wait any longer.
func (p WaitProgress) IsFinal() bool { return len(p.Awaited) == 0 || len(p.Failed) > 0 }

// Progress evaluates a condition. For a deleted intent, every listed cluster has yet to confirm the deletion.
func (s *IntentStatus) Progress(c WaitCondition) (p WaitProgress) {
	exists := s.Deleted == nil
	for _, d := range s.Clusters {
		switch {
		case exists && c.isMet(d):
			p.Done = append(p.Done, d)
		case exists && d.HasFailed():
			p.Failed = append(p.Failed, d)
		case d.IsOffline:
			p.Skipped = append(p.Skipped, d)
		default:
			p.Awaited = append(p.Awaited, d)
		}
	}
	if exists && len(p.Skipped) == len(s.Clusters) { // nothing shows that the intent has arrived anywhere
		p.Awaited, p.Skipped = p.Skipped, nil
	}
	return p
}
