// Package waves defines how a change is rolled out to one wave of clusters after another: the
// [Strategy] that a user asks for, and the state machine that the store replicates.
//
//	             ┌────────── next step ──────────┐
//	             ▼                               │
//	start ─▶ Progressing ─▶ Soaking (end of a wave) ─▶ Succeeded
//	             ▲ │           │
//	      resume │ ▼ pause     │
//	           Paused ◀────────┘
//
//	abort or cancel, in any of these three ─▶ RollingBack, last step first ─▶ RolledBack
//	complete ─▶ Succeeded, or RolledBack during a rollback
//	the restore of a backup, in any of these three ─▶ Superseded
//
// Package rules stores the change and the versions that are held, and package rollout plans the steps and
// decides when to take the next one.
package waves
