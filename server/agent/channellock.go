package agent

import "sync"

// channelLock is a mutex that may be held during a call to the hub. A goroutine that waits for a
// sync.Mutex stops the clock of testing/synctest, so the call would never end in a simulation.
type channelLock struct {
	once sync.Once
	held chan struct{}
}

// Lock waits until the lock is free, and takes it.
func (l *channelLock) Lock() {
	l.once.Do(func() { l.held = make(chan struct{}, 1) })
	l.held <- struct{}{}
}

// Unlock frees the lock.
func (l *channelLock) Unlock() { <-l.held }
