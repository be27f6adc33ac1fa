package installer

import (
	"context"
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/meshwright/meshwright/api/intent"
)

// pauseAnnotation on the record's ConfigMap pauses repairs. Its value is the reason.
const pauseAnnotation = "meshwright.io/pause-repairs"

// pauseCheckInterval is how often a paused installer checks whether the annotation is still there.
const pauseCheckInterval = 10 * time.Second

// checkPause returns a failure for the whole bundle if repairs are paused, and nil otherwise. A bundle whose
// digest differs from the last bundle's ends the pause, because it may contain a revocation.
func (a *application) checkPause(ctx context.Context, digest string) (*Result, error) {
	reason, isPaused := a.record.saved[pauseAnnotation]
	switch {
	case !isPaused:
		return nil, nil
	case digest == a.record.digest:
		return &Result{Kind: intent.BundleKind, Name: "*", Effect: Failed, Message: fmt.Sprintf(
			"repairs are paused in the cluster (%.80q): to resume, remove the annotation %s from the ConfigMap %s/%s",
			reason, pauseAnnotation, a.Namespace, RecordName)}, nil
	case a.dryRun:
		return nil, nil
	}

	patch := map[string]any{"metadata": map[string]any{"annotations": map[string]any{pauseAnnotation: nil}}}
	if _, err := a.api.patch(ctx, a.record.object(), types.MergePatchType, patch, metav1.PatchOptions{}); err != nil {
		return nil, fmt.Errorf("resume repairs: %w", err)
	}
	a.recordRepairs([]Result{{
		Kind: "ConfigMap", Namespace: a.Namespace, Name: RecordName, Effect: Repaired,
		Message: fmt.Sprintf("repairs were paused (%.80q), and resumed because of a new configuration", reason),
	}})
	return nil, nil
}
