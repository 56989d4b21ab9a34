package main

import (
	"errors"
	"fmt"
	"slices"

	"github.com/go-zookeeper/zk"
)

// The workloads that are shaped like applications. Each one waits for watch events.

// registry: a member comes or goes, and every watcher lists all members again. One step lasts until all watchers have the new list.
func registry(spec *loadSpec) []step {
	createChildren(spec)
	listed := make(chan int, spec.Watchers)
	for number := range spec.Watchers {
		go followChildren(connectSynced(spec, number), spec.Root, func(names []string) { listed <- len(names) })
		<-listed
	}
	conn := connect(spec, 0)
	return []step{func(count int) error {
		if err := toggle(conn, spec.Root+"/member", spec.value, count); err != nil {
			return err
		}
		for range spec.Watchers {
			if members := <-listed; members != spec.Workload.Children+1-count%2 {
				return fmt.Errorf("a watcher of %s has listed %d members after change %d", spec.Root, members, count)
			}
		}
		return nil
	}}
}

// followChildren calls changed with the children, now and after each event. The next watch is set before that call.
func followChildren(conn *zk.Conn, path string, changed func(names []string)) {
	for {
		names, _, events, err := conn.ChildrenW(path)
		check(err)
		changed(names)
		check((<-events).Err)
	}
}

const sessionsPerLock = 10

// locks: sessions compete for a few locks, with the recipe of go-zookeeper. One step takes a lock and releases it.
func locks(spec *loadSpec) []step {
	var steps []step
	for number := range spec.Sessions {
		conn, path := connect(spec, number), fmt.Sprintf("%s/lock-%d", spec.Root, number/sessionsPerLock)
		if number%sessionsPerLock == 0 {
			createAll(conn, path)
		}
		lock := zk.NewLock(conn, path, openACL)
		steps = append(steps, func(int) error {
			if err := lock.Lock(); err != nil {
				return err
			}
			return lock.Unlock()
		})
	}
	return steps
}

// replication follows ClickHouse's ReplicatedMergeTree. Each session inserts into a table of its own: one multi adds a block's hash and
// an entry of the log, and removes the previous ones. The other replicas watch the log, read the entry, queue it, and complete it.
func replication(spec *loadSpec) []step {
	var steps []step
	for number := range spec.Sessions {
		conn, table := connect(spec, number), fmt.Sprintf("%s/table-%d", spec.Root, number)
		createAll(conn, table, table+"/blocks", table+"/log")
		applied := make(chan error, spec.Watchers)
		for replica := range spec.Watchers {
			other, own := connect(spec, number+1+replica), fmt.Sprintf("%s/replica-%d", table, replica)
			createAll(other, own, own+"/queue", own+"/log_pointer")
			go followChildren(other, table+"/log", func(entries []string) { applied <- applyLog(other, table, own, entries) })
			check(<-applied)
		}
		var previous []any
		steps = append(steps, func(count int) error {
			results, err := conn.Multi(slices.Concat([]any{
				&zk.CreateRequest{Path: fmt.Sprintf("%s/blocks/%032x", table, count), Acl: openACL},
				&zk.CreateRequest{Path: table + "/log/log-", Data: spec.value, Acl: openACL, Flags: zk.FlagSequence},
			}, previous)...)
			if err != nil {
				return err
			}
			previous = []any{&zk.DeleteRequest{Path: results[0].String, Version: -1}, &zk.DeleteRequest{Path: results[1].String, Version: -1}}
			for range spec.Watchers {
				err = errors.Join(err, <-applied)
			}
			return err
		})
	}
	return steps
}

func applyLog(conn *zk.Conn, table, replica string, entries []string) error {
	for _, entry := range entries {
		data, _, err := conn.Get(table + "/log/" + entry)
		if err != nil {
			return err
		}
		results, err := conn.Multi(
			&zk.CreateRequest{Path: replica + "/queue/queue-", Data: data, Acl: openACL, Flags: zk.FlagSequence},
			&zk.SetDataRequest{Path: replica + "/log_pointer", Data: []byte(entry), Version: -1},
		)
		if err != nil {
			return err
		}
		if err := conn.Delete(results[0].String, -1); err != nil {
			return err
		}
	}
	return nil
}
