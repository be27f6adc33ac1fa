package delivery

import (
	"context"
	"log/slog"
	"slices"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/clusters/health"
	"github.com/meshwright/meshwright/internal/backoff"
	"github.com/meshwright/meshwright/internal/state"
)

// LogErrors logs the clusters' errors that have appeared or cleared, once a minute until ctx is done. Only the leader should
// call it. It stores nothing, so the next leader logs the current errors again.
func (o *Observer) LogErrors(ctx context.Context, store Store, logger *slog.Logger) {
	log := errorLog{observer: o, logger: logger}
	for backoff.Sleep(ctx, time.Minute) {
		log.update(ctx, store.State())
	}
}

type errorLog struct {
	observer *Observer
	logger   *slog.Logger
	open     map[intent.Path][]health.ErrorKey // the errors that were logged and have not cleared
}

func (l *errorLog) update(ctx context.Context, st *state.State) {
	v := l.observer.observe(ctx, st)
	open := map[intent.Path][]health.ErrorKey{}
	for cluster := range st.List(intent.KindCluster, "") {
		if keys := l.updateCluster(ctx, v, cluster.Path); len(keys) > 0 {
			open[cluster.Path] = keys
		}
	}
	l.open = open
}

// updateCluster logs up to maxErrorsPerCluster changes, and leaves the others for the next update. It returns the cluster's
// open errors.
func (l *errorLog) updateCluster(ctx context.Context, v *observation, cluster intent.Path) (open []health.ErrorKey) {
	report := v.healthOf(cluster, new(v.xdsStatus(cluster)))
	lines := 0
	log := func(level slog.Level, message string, key health.ErrorKey) {
		lines++
		l.logger.Log(ctx, level, message,
			"cluster", cluster.ShortClusterName(), "project", key.Project, "service", key.Service, "check", key.Check)
	}

	for _, key := range l.open[cluster] {
		if lines < maxErrorsPerCluster && v.evaluator.HasCleared(report, key) {
			log(slog.LevelInfo, "error cleared", key)
		} else {
			open = append(open, key)
		}
	}
	for _, key := range errorsInTurns(report) {
		if lines < maxErrorsPerCluster && !slices.Contains(open, key) {
			log(slog.LevelWarn, "error appeared", key)
			open = append(open, key)
		}
	}
	return open
}
