package main

import (
	"errors"
	"os"
	"path/filepath"
	"sync/atomic"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
)

// storage is Raft's log, vote and snapshots: the stock stores, with the corrections that README.md lists.
type storage struct {
	*raftboltdb.BoltStore
	*raft.FileSnapshotStore
	folder   string
	voteTerm uint64                   // held back until its candidate is on disk
	base     atomic.Pointer[raft.Log] // index and term of the snapshot that replaced the log
}

func openStorage(folder string) (s *storage, err error) {
	s = &storage{folder: folder}
	if s.FileSnapshotStore, err = raft.NewFileSnapshotStore(folder, 2, os.Stderr); err != nil {
		return nil, err
	}
	if s.BoltStore, err = openBolt(filepath.Join(folder, "raft.db")); err != nil {
		return nil, err
	}
	if err := errors.Join(syncFolder(folder), syncFolder(filepath.Join(folder, ".."))); err != nil {
		return nil, err
	}
	snapshots, err := s.List()
	if err == nil && len(snapshots) > 0 {
		err = s.rebase(snapshots[0].Index, snapshots[0].Term)
	}
	return s, err
}

// openBolt creates the file under another name: bbolt cannot open one whose first write was torn.
func openBolt(path string) (*raftboltdb.BoltStore, error) {
	if _, err := os.Stat(path); errors.Is(err, os.ErrNotExist) {
		fresh := path + ".new"
		if err := os.RemoveAll(fresh); err != nil {
			return nil, err
		}
		store, err := raftboltdb.NewBoltStore(fresh)
		if err != nil {
			return nil, err
		}
		if err := errors.Join(store.Close(), os.Rename(fresh, path)); err != nil {
			return nil, err
		}
	}
	return raftboltdb.NewBoltStore(path)
}

func syncFolder(path string) error {
	folder, err := os.Open(path)
	if err != nil {
		return err
	}
	defer folder.Close()
	return folder.Sync()
}

// Create syncs the names of the new snapshot's files. The library syncs only their contents and their folder's name.
func (s *storage) Create(version raft.SnapshotVersion, index, term uint64, members raft.Configuration,
	membersIndex uint64, network raft.Transport) (raft.SnapshotSink, error) {
	sink, err := s.FileSnapshotStore.Create(version, index, term, members, membersIndex, network)
	if err != nil {
		return nil, err
	}
	if err := syncFolder(filepath.Join(s.folder, "snapshots", sink.ID()+".tmp")); err != nil {
		return nil, errors.Join(err, sink.Cancel())
	}
	return sink, nil
}

// SetUint64 and Set save a vote's candidate before its term. In the library's order, a crash between
// the two leaves a vote in the new term for the previous candidate, whose log was never checked.
func (s *storage) SetUint64(key []byte, value uint64) error {
	if string(key) == "LastVoteTerm" {
		s.voteTerm = value
		return nil
	}
	return s.BoltStore.SetUint64(key, value)
}

func (s *storage) Set(key, value []byte) error {
	err := s.BoltStore.Set(key, value)
	if err == nil && string(key) == "LastVoteCand" {
		err = s.BoltStore.SetUint64([]byte("LastVoteTerm"), s.voteTerm)
	}
	return err
}

func (s *storage) contains(index, term uint64) bool {
	var entry raft.Log
	return s.GetLog(index, &entry) == nil && entry.Term == term
}

// rebase drops the log up to a snapshot that it does not lead to. The library keeps trailing entries,
// which may never have been committed, and would replicate them if this node became the leader.
func (s *storage) rebase(index, term uint64) error {
	if s.contains(index, term) {
		return nil
	}
	if err := s.DeleteRange(0, index); err != nil {
		return err
	}
	s.base.Store(&raft.Log{Index: index, Term: term, Type: raft.LogNoop})
	return nil
}

// GetLog also knows the term of the snapshot's last entry, so that a follower can accept what follows it.
func (s *storage) GetLog(index uint64, entry *raft.Log) error {
	if base := s.base.Load(); base != nil && base.Index == index {
		*entry = *base
		return nil
	}
	return s.BoltStore.GetLog(index, entry)
}
