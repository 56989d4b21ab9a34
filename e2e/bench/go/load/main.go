// Command load is a load generator with clients that are not ours: go-zookeeper and the Go client of etcd.
// Its argument, input and output are those of every generator: see ../../load.ts.
package main

import (
	"bufio"
	"bytes"
	"encoding/json"
	"log"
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
		Kind            string
		ReadShare       float64
		Parts, Children int
	}
	PayloadBytes, Sessions, Outstanding, Watchers int
	TLS                                           *struct{ Ca, Cert, Key string }
	Home                                          *struct{ Login string }
	value                                         []byte
}

type loadReport struct {
	Operations int     `json:"operations"`
	Seconds    float64 `json:"seconds"`
	P99Ms      float64 `json:"p99Ms"`
	MaxMs      float64 `json:"maxMs"`
}

// A step is one measured operation. A goroutine repeats it, and passes the number of its earlier calls.
type step func(count int) error

// A workload connects its sessions and creates its znodes. It returns one step for each outstanding operation.
type workload func(spec *loadSpec) []step

var workloads = map[string]workload{
	"mixed":       mixed,
	"create":      creates,
	"ephemeral":   ephemerals,
	"multi":       multis,
	"list":        lists,
	"connect":     connects,
	"registry":    registry,
	"locks":       locks,
	"replication": replication,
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

func main() {
	// The generator shares the CPU with the servers, and its heap is small.
	debug.SetGCPercent(800)
	var spec loadSpec
	check(json.Unmarshal([]byte(os.Args[1]), &spec))
	spec.value = bytes.Repeat([]byte("x"), spec.PayloadBytes)
	prepare, isKnown := workloads[spec.Workload.Kind]
	if !isKnown {
		log.Fatalf("the Go clients have no workload %q", spec.Workload.Kind)
	}
	latencies := recorder{since: time.Now()}
	for _, next := range prepare(&spec) {
		go func() {
			for count := 0; ; count++ {
				sent := time.Now()
				check(next(count))
				latencies.record(time.Since(sent))
			}
		}()
	}
	output := json.NewEncoder(os.Stdout)
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		check(output.Encode(latencies.report()))
	}
}
