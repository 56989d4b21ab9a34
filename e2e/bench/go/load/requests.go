package main

import (
	"fmt"
	"math/rand/v2"
	"sync"

	"github.com/go-zookeeper/zk"
)

// The workloads that repeat one kind of request.

// eachSlot opens the sessions, and prepares the step of each outstanding request, which has a key of its own.
func eachSlot[S any](spec *loadSpec, open func(*loadSpec, int) S, prepare func(s S, key string) step) []step {
	steps := make([]step, spec.Sessions*spec.Outstanding)
	var prepared sync.WaitGroup
	for number := range spec.Sessions {
		s := open(spec, number)
		for slot := range spec.Outstanding {
			prepared.Go(func() {
				steps[number*spec.Outstanding+slot] = prepare(s, fmt.Sprintf("%s/%d-%d", spec.Root, number, slot))
			})
		}
	}
	prepared.Wait()
	return steps
}

func mixed(spec *loadSpec) []step {
	return eachSlot(spec, openSession, func(s session, key string) step {
		check(s.create(key))
		return func(int) error {
			if rand.Float64() >= spec.Workload.ReadShare {
				return s.set(key, spec.value)
			}
			value, err := s.get(key)
			if err == nil && len(value) != spec.PayloadBytes {
				return fmt.Errorf("%s has %d bytes instead of %d", key, len(value), spec.PayloadBytes)
			}
			return err
		}
	})
}

func creates(spec *loadSpec) []step {
	return eachSlot(spec, openSession, func(s session, key string) step {
		check(s.create(key))
		return func(count int) error { return s.create(fmt.Sprintf("%s-%010d", key, count)) }
	})
}

func ephemerals(spec *loadSpec) []step {
	return eachSlot(spec, connect, func(conn *zk.Conn, key string) step {
		return func(count int) error { return toggle(conn, key, spec.value, count) }
	})
}

// toggle creates an ephemeral znode for an even count, and deletes it for an odd one.
func toggle(conn *zk.Conn, key string, value []byte, count int) error {
	if count%2 == 1 {
		return conn.Delete(key, -1)
	}
	_, err := conn.Create(key, value, zk.FlagEphemeral, openACL)
	return err
}

func multis(spec *loadSpec) []step {
	return eachSlot(spec, connect, func(conn *zk.Conn, key string) step {
		var parts []any
		for part := range spec.Workload.Parts {
			path := fmt.Sprintf("%s-%d", key, part)
			createAll(conn, path)
			parts = append(parts, &zk.SetDataRequest{Path: path, Data: spec.value, Version: -1})
		}
		return func(int) error {
			_, err := conn.Multi(parts...)
			return err
		}
	})
}

func lists(spec *loadSpec) []step {
	createChildren(spec)
	return eachSlot(spec, connectSynced, func(conn *zk.Conn, _ string) step {
		return func(int) error {
			names, _, err := conn.Children(spec.Root)
			if err == nil && len(names) != spec.Workload.Children {
				return fmt.Errorf("%s has %d children instead of %d", spec.Root, len(names), spec.Workload.Children)
			}
			return err
		}
	})
}

// connects opens a session, reads once and closes the session, as a script or a short job does.
func connects(spec *loadSpec) []step {
	var steps []step
	for number := range spec.Sessions {
		steps = append(steps, func(int) error {
			conn := connect(spec, number)
			defer conn.Close()
			_, _, err := conn.Exists(spec.Root)
			return err
		})
	}
	return steps
}

// createChildren fills the root with names as long as those of a service registry.
func createChildren(spec *loadSpec) {
	conn := connect(spec, 0)
	defer conn.Close()
	var paths []string
	for child := range spec.Workload.Children {
		paths = append(paths, fmt.Sprintf("%s/instance-%011d", spec.Root, child))
	}
	createAll(conn, paths...)
}

func createAll(conn *zk.Conn, paths ...string) {
	var parts []any
	for _, path := range paths {
		parts = append(parts, &zk.CreateRequest{Path: path, Acl: openACL})
	}
	_, err := conn.Multi(parts...)
	check(err)
}
