// Command load is a load generator with clients that are not ours: go-zookeeper and the Go client of etcd.
// Its argument, input and output are those of every generator: see ../../load.ts.
package main

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"log"
	"math/rand/v2"
	"os"
	"runtime/debug"
	"slices"
	"sync"
	"time"
)

type loadSpec struct {
	Client   string
	Ports    []int
	Root     string
	Workload struct {
		Kind      string
		ReadShare float64
	}
	PayloadBytes, Sessions, Outstanding int
}

type loadReport struct {
	Operations int     `json:"operations"`
	Seconds    float64 `json:"seconds"`
	P99Ms      float64 `json:"p99Ms"`
	MaxMs      float64 `json:"maxMs"`
}

// A session is one connection to one member. Each outstanding request is a goroutine.
type session interface {
	create(key string) error
	set(key string) error
	// get returns the length of the value.
	get(key string) (int, error)
}

// recorder has the latencies since the last report.
type recorder struct {
	sync.Mutex
	latencies []time.Duration
	since     time.Time
}

func (r *recorder) record(latency time.Duration) {
	r.Lock()
	defer r.Unlock()
	r.latencies = append(r.latencies, latency)
}

func (r *recorder) report() loadReport {
	r.Lock()
	latencies, since, now := r.latencies, r.since, time.Now()
	r.latencies, r.since = nil, now
	r.Unlock()
	report := loadReport{Operations: len(latencies), Seconds: now.Sub(since).Seconds()}
	if last := len(latencies) - 1; last >= 0 {
		slices.Sort(latencies)
		report.P99Ms, report.MaxMs = 1000*latencies[last*99/100].Seconds(), 1000*latencies[last].Seconds()
	}
	return report
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func request(spec *loadSpec, s session, key string, count int) error {
	switch {
	case spec.Workload.Kind == "create":
		return s.create(fmt.Sprintf("%s-%010d", key, count))
	case spec.Workload.Kind != "mixed":
		return fmt.Errorf("the Go clients have no workload %q", spec.Workload.Kind)
	case rand.Float64() >= spec.Workload.ReadShare:
		return s.set(key)
	}
	length, err := s.get(key)
	if err == nil && length != spec.PayloadBytes {
		return fmt.Errorf("%s has %d bytes instead of %d", key, length, spec.PayloadBytes)
	}
	return err
}

func main() {
	// The generator shares the CPU with the servers, and its heap is small.
	debug.SetGCPercent(800)
	var spec loadSpec
	check(json.Unmarshal([]byte(os.Args[1]), &spec))
	open := map[string]func(address string, value []byte) (session, error){"go-zookeeper": openZooKeeper, "etcd": openEtcd}[spec.Client]
	value := bytes.Repeat([]byte("x"), spec.PayloadBytes)
	latencies := recorder{since: time.Now()}
	var prepared sync.WaitGroup
	prepared.Add(spec.Sessions * spec.Outstanding)
	for number := range spec.Sessions {
		s, err := open(fmt.Sprintf("127.0.0.1:%d", spec.Ports[number%len(spec.Ports)]), value)
		check(err)
		for slot := range spec.Outstanding {
			go func() {
				key := fmt.Sprintf("%s/%d-%d", spec.Root, number, slot)
				check(s.create(key))
				prepared.Done()
				prepared.Wait()
				for count := 0; ; count++ {
					sent := time.Now()
					check(request(&spec, s, key, count))
					latencies.record(time.Since(sent))
				}
			}()
		}
	}
	prepared.Wait()
	output := json.NewEncoder(os.Stdout)
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		check(output.Encode(latencies.report()))
	}
}
