package raftstore

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// These are the reasons why a store is not ready, in startup order.
var (
	errNotJoined        = errors.New("this node has not joined a store yet")
	errNoLeader         = errors.New("no leader is known")
	errReplaying        = errors.New("the log is still being applied")
	errChangingSettings = errors.New("the store's settings are being changed")
)

// retryPause is the delay between retries.
const retryPause = 20 * time.Millisecond

// becomeReady makes the store ready once it has applied everything that was committed
// before it started. The store stays ready without a leader, since its revision never goes back.
func (s *Store) becomeReady(ctx context.Context) {
	for {
		err := s.catchUp(ctx)
		if err == nil {
			s.recordLeaderContact()
			s.metrics.ready.Set(1)
			close(s.ready)
			s.snapshotAfterReplay(ctx)
			return
		}
		if errors.As(err, new(*intent.Error)) {
			s.fail(err)
			return
		}
		pause := retryPause
		if reason, ok := errors.AsType[*format4Error](err); ok {
			s.waitForFormat4(reason)
			pause = membershipInterval
		} else if ctx.Err() == nil && !errors.Is(err, errNoLeader) {
			s.log.Warn("store is not ready yet", "error", err)
		}
		if !s.sleep(ctx, pause) {
			return
		}
	}
}

// catchUp proposes a barrier and waits until it is applied, which ensures that all earlier entries are applied
// too. It then writes the store's ID, the configured settings and virtual addresses, if they are missing.
func (s *Store) catchUp(ctx context.Context) error {
	if err := s.checkMembersBeforeProposing(ctx); err != nil {
		return err
	}
	s.setNotReady(errReplaying)
	if err := s.commitBarrier(ctx); err != nil {
		return err
	}
	s.compareClocks(ctx) // once ready, this node may become a voter and then the leader
	if err := s.recordEncryption(ctx); err != nil {
		return err
	}
	if s.isOnlyMember() && s.config.BootstrapExpect <= 1 {
		if err := s.upgradeFormat(ctx); err != nil {
			return err
		}
	}
	if s.isOnlyMember() && s.State().StoreID() == "" { // the store is new
		if _, err := s.submitOutcome(ctx, &state.Outcome{StoreID: string(s.transport.NodeID)}); err != nil {
			return err
		}
	}
	if settings := s.config.Settings.WithDefaults(s.State().Settings()); settings != s.State().Settings() {
		s.setNotReady(errChangingSettings)
		outcome, err := s.State().Configure(settings, time.Now())
		if err != nil {
			return fmt.Errorf("change the store's settings: %w", err)
		}
		if _, err := s.submitOutcome(ctx, outcome); err != nil {
			return err
		}
	}
	if err := s.allocateMissingVIPs(ctx); err != nil {
		return err
	}
	return s.becomeMember(s.State().StoreID())
}

// setNotReady sets the error that [Store.Ready] returns until the store is ready.
func (s *Store) setNotReady(reason error) { s.notReady.Store(&reason) }

// stopServing makes the store permanently not ready. It returns false if the store was already stopped.
func (s *Store) stopServing(reason error) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.running.Err() != nil {
		return false
	}
	s.stop(reason)
	s.metrics.ready.Set(0)
	return true
}

// Ready returns nil once this node has applied everything that was committed before it
// started, and may serve. Until then it returns the reason for the wait. After the store
// has failed or was closed, it returns the cause.
func (s *Store) Ready() error {
	if s.running.Err() != nil {
		return context.Cause(s.running)
	}
	select {
	case <-s.ready:
		return nil
	default:
		return *s.notReady.Load()
	}
}

// WaitReady waits until Ready returns nil. It returns an error if ctx is done or the store will never become
// ready.
func (s *Store) WaitReady(ctx context.Context) error {
	select {
	case <-s.ready:
	case <-s.running.Done():
	case <-ctx.Done():
		return fmt.Errorf("wait for the store: %w: %w", ctx.Err(), s.Ready())
	}
	return s.Ready()
}
