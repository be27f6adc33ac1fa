package raftstore

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/hashicorp/raft"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/raftstore/internal/logstore"
	"github.com/meshwright/meshwright/raftstore/internal/transport"
)

// Recovery describes a node's copy of a store that lost its majority.
type Recovery struct {
	StoreID     string
	Revision    intent.Revision // the last one on this node's disk
	LastChange  time.Time       // of any object, as far as this node knows
	LostMembers []string        // each as ID at HOST:PORT
	NewStoreID  string          // of the store that this node is now the only member of; "" after a dry run
}

// Recover makes a stopped node the only member of a store that continues with
// everything on the node's disk. A dry run changes nothing, unless there is a new
// encryption key: like any start, it then encrypts the data directory again.
//
// Writes that the other members acknowledged without this node are lost. The newest entries on
// the disk count, though nobody can tell whether they were ever committed. The store
// gets a new id, so that members of the old one never mix with it.
func Recover(c Config, dryRun bool) (Recovery, error) {
	r, err := recoverDir(c, dryRun)
	if err != nil {
		return r, fmt.Errorf("recover %s: %w", c.Dir, err)
	}
	return r, nil
}

func recoverDir(c Config, dryRun bool) (recovery Recovery, err error) {
	if _, err := os.Stat(filepath.Join(c.Dir, logstore.FileName)); err != nil { // openDataDir would create it
		return recovery, err
	}
	dir, err := openDataDir(c.Dir, c.EncryptionKeyFile, c.Logger)
	if err != nil {
		return recovery, err
	}
	defer func() { err = errors.Join(err, dir.bolt.Close()) }()
	if !dir.hasState {
		return recovery, errors.New("the data directory has no log and no snapshot")
	}
	id, err := dir.nodeID()
	if err != nil {
		return recovery, err
	}
	config := c.raftConfig(id, c.Logger)
	_, nobody := raft.NewInmemTransport("")
	members, err := raft.GetConfiguration(config, newOfflineFSM(c), dir.bolt, dir.bolt, dir.snapshots, nobody)
	if err != nil {
		return recovery, fmt.Errorf("read the members: %w", err)
	}
	self := raft.Server{Suffrage: raft.Voter, ID: id, Address: transport.FormatAddress(id, c.Addr)}
	for _, m := range members.Servers {
		if m.ID != id {
			recovery.LostMembers = append(recovery.LostMembers, string(m.ID)+" at "+addressOf(m))
		} else {
			self.Address = m.Address
		}
	}

	fsm := &recoveryFSM{fsm: newOfflineFSM(c)}
	if !dryRun {
		fsm.newStoreID = newID()
		if err := dir.bolt.Set([]byte(logstore.StoreIDKey), []byte(fsm.newStoreID)); err != nil { // first, so that old members are refused even after a crash
			return recovery, err
		}
	}
	err = raft.RecoverCluster(config, fsm, dir.bolt, dir.bolt, dir.snapshots, nobody, raft.Configuration{Servers: []raft.Server{self}})
	if err != nil && !(dryRun && fsm.isRestored) {
		return recovery, errors.Join(err, fsm.restoreErr)
	}
	st := fsm.view.Load().state
	recovery.StoreID, recovery.Revision, recovery.NewStoreID = st.StoreID(), st.Revision(), fsm.newStoreID
	if e := st.LastChange(); e != nil {
		recovery.LastChange = e.At
	}
	return recovery, nil
}

// newOfflineFSM returns the state machine of a node that does not run. A failure shows
// in the error of its Snapshot.
func newOfflineFSM(c Config) *fsm {
	return newFSM(context.Background(), c, newMetrics(nil), func(error) {})
}

// recoveryFSM is an fsm whose snapshots have another store id.
type recoveryFSM struct {
	*fsm
	newStoreID string // "" in a dry run
	isRestored bool   // it has everything on the disk
}

// Snapshot returns the first state of the new store. In a dry run it returns an error:
// raft has everything by then, and has written nothing.
func (f *recoveryFSM) Snapshot() (raft.FSMSnapshot, error) {
	snapshot, err := f.fsm.Snapshot()
	if err != nil {
		return nil, err
	}
	f.isRestored = true
	if f.newStoreID == "" {
		return nil, errors.New("this is a dry run")
	}
	s := snapshot.(*fsmSnapshot)
	s.state = s.state.WithNewStoreID(f.newStoreID)
	return s, nil
}
