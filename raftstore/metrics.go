package raftstore

import (
	"time"

	"github.com/hashicorp/raft"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"github.com/meshwright/meshwright/api/intent"
)

type metrics struct {
	proposals       *prometheus.CounterVec // by outcome
	forwards        *prometheus.CounterVec // by outcome
	propose         prometheus.Histogram
	revision        prometheus.Gauge
	ready           prometheus.Gauge
	clockOffset     prometheus.Gauge
	unreachable     prometheus.Gauge
	otherStores     prometheus.Gauge
	diverged        prometheus.Gauge
	snapshotBytes   prometheus.Gauge
	snapshotSeconds prometheus.Histogram
	backupTime      prometheus.Gauge
	backupBytes     prometheus.Gauge
	backupFailures  prometheus.Counter
}

// newFactory returns a factory that adds the store's prefix to metric names and registers the metrics with reg,
// which may be nil.
func newFactory(reg prometheus.Registerer) promauto.Factory {
	return promauto.With(prometheus.WrapRegistererWithPrefix("meshwright_raftstore_", reg))
}

func newMetrics(reg prometheus.Registerer) *metrics {
	factory := newFactory(reg)
	gauge := func(name, help string) prometheus.Gauge {
		return factory.NewGauge(prometheus.GaugeOpts{Name: name, Help: help})
	}
	histogram := func(name, help string, buckets []float64) prometheus.Histogram {
		return factory.NewHistogram(prometheus.HistogramOpts{Name: name, Help: help, Buckets: buckets})
	}
	m := &metrics{
		proposals: factory.NewCounterVec(prometheus.CounterOpts{
			Name: "proposals_total", Help: "Writes proposed, by outcome: applied, stale (decided again), refused, unavailable, unknown.",
		}, []string{"outcome"}),
		forwards: factory.NewCounterVec(prometheus.CounterOpts{
			Name: "forwarded_proposals_total", Help: "Proposals that this node forwarded to the leader, by outcome: applied, unavailable, unknown.",
		}, []string{"outcome"}),
		// 0.1 ms to 13 s
		propose:  histogram("propose_seconds", "Time from a proposal to its result.", prometheus.ExponentialBuckets(0.0001, 2, 18)),
		revision: gauge("revision", "Revision of the store that this node has applied."),
		ready:    gauge("ready", "1 once this node has applied everything committed before it started, else 0."),
		clockOffset: gauge("clock_offset_seconds",
			"How far this node's clock is ahead of the median of all members' clocks; negative when it is behind. Beyond 1 s the store uses the median."),
		unreachable: gauge("unreachable_members", "Members that did not respond to this node's last poll. The node polls every 10 s."),
		otherStores: gauge("other_stores",
			"Other stores found at the --join addresses or the members' addresses in this node's last poll. The node polls every 10 s."),
		diverged: gauge("diverged_members",
			"Members whose state differed from this node's state at the same log entry. Members compare digests every 10 minutes."),
		snapshotBytes:   gauge("snapshot_bytes", "Size of the last snapshot that this node wrote."),
		snapshotSeconds: histogram("snapshot_seconds", "Time to write a snapshot.", prometheus.ExponentialBuckets(0.001, 2, 16)),
		backupTime: gauge("backup_timestamp_seconds",
			"Time of the store's newest backup, whether scheduled or downloaded, in Unix time. 0 if there has been none."),
		backupBytes:    gauge("backup_bytes", "Size of the last scheduled backup that this node made."),
		backupFailures: factory.NewCounter(prometheus.CounterOpts{Name: "backup_failures_total", Help: "Scheduled backups that failed."}),
	}
	for _, outcome := range []string{"applied", "unavailable", "unknown"} {
		m.forwards.WithLabelValues(outcome)
	}
	return m
}

// registerGauges registers the metrics that are read from raft at each scrape.
func (s *Store) registerGauges() {
	gauge := func(name, help string, value func() float64) {
		newFactory(s.config.Registerer).NewGaugeFunc(prometheus.GaugeOpts{Name: name, Help: help}, value)
	}
	gauge("disk_free_bytes", "Free space on the data directory's disk, or 0 if it is unknown.", func() float64 {
		free, _ := s.config.disk.freeSpace(s.config.Dir)
		return float64(free)
	})
	gauge("is_leader", "1 while this node is the leader, else 0.", func() float64 {
		if s.IsLeader() {
			return 1
		}
		return 0
	})
	gauge("leader_last_contact_seconds", "Time since this node last heard from the leader, 0 on the leader itself.", func() float64 {
		if s.IsLeader() || s.raft.LastContact().IsZero() {
			return 0
		}
		return time.Since(s.raft.LastContact()).Seconds()
	})
	gauge("unapplied_entries", "Log entries that are committed but not yet applied by this node.", func() float64 {
		return float64(s.raft.CommitIndex() - min(s.raft.AppliedIndex(), s.raft.CommitIndex()))
	})
	gauge("voters", "Number of voting members in this node's Raft configuration.", func() float64 {
		n := 0.0
		for _, m := range s.raftMembers() {
			if roleOf(m) == intent.Voter {
				n++
			}
		}
		return n
	})
}

// countLeaderChanges counts each leader that this node learns of from now on.
func (s *Store) countLeaderChanges() {
	changes := newFactory(s.config.Registerer).NewCounter(prometheus.CounterOpts{
		Name: "leader_changes_total", Help: "Times that this node has learned of a new leader, including the first one after it started.",
	})
	s.raft.RegisterObserver(raft.NewObserver(nil, false, func(o *raft.Observation) bool {
		if change, ok := o.Data.(raft.LeaderObservation); ok && change.LeaderID != "" {
			changes.Inc()
		}
		return false // there is no channel to send it to
	}))
}
