package main

import (
	"math/rand/v2"
	"strconv"
	"time"
)

// The workloads that show how soon a write at the leader is visible at the followers. Another session writes at the leader all the time.

// Applications that omit the sync rely on a pause such as this one, in which they tell each other of a write.
const readPause = 2 * time.Millisecond

// besideSteadyWriter returns a session at the leader, one at each follower, and a key that all members have.
func besideSteadyWriter(spec *loadSpec) (writer session, readers []session, key string) {
	leader := len(spec.Ports) - 1
	writer, key = openSession(spec, leader), spec.Root+"/fresh"
	other, otherKey := openSession(spec, leader), spec.Root+"/steady"
	check(writer.create(key))
	check(other.create(otherKey))
	go func() {
		for {
			check(other.set(otherKey, spec.value))
		}
	}()
	for number := range leader {
		reader := openSession(spec, number)
		// A write of its own, after which its member has the key.
		check(reader.set(key, nil))
		readers = append(readers, reader)
	}
	return writer, readers, key
}

// staleReads: one step writes, pauses, and reads at a follower without a sync.
func staleReads(spec *loadSpec) []step {
	writer, readers, key := besideSteadyWriter(spec)
	return []step{func(count int) error {
		written := strconv.Itoa(count)
		check(writer.set(key, []byte(written)))
		time.Sleep(readPause)
		value, err := readers[rand.N(len(readers))].get(key)
		if string(value) != written {
			spec.results.recordStale()
		}
		return err
	}}
}

// watchDelays: one operation lasts from the start of a write to its event at a follower.
func watchDelays(spec *loadSpec) []step {
	writer, readers, key := besideSteadyWriter(spec)
	go func() {
		for {
			awaitEvent := readers[rand.N(len(readers))].watch(key)
			written, sent := make(chan error), time.Now()
			go func() { written <- writer.set(key, spec.value) }()
			awaitEvent()
			spec.results.record(time.Since(sent))
			check(<-written)
		}
	}()
	return nil
}
