// Command load is a load generator with clients that are not ours: go-zookeeper and the Go client of etcd.
// Its argument, input and output are those of every generator: see ../../load.ts.
package main

import (
	"bufio"
	"bytes"
	"encoding/json"
	"log"
	"os"
	"os/signal"
	"runtime/debug"
	"slices"
	"sync"
	"syscall"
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
	PayloadBytes, Sessions, Outstanding, Watchers, RatePerSecond int
	TLS                                                          *struct{ Ca, Cert, Key string }
	Home                                                         *struct{ Login string }
	value                                                        []byte
	results                                                      *recorder
}

type loadReport struct {
	Operations int     `json:"operations"`
	Seconds    float64 `json:"seconds"`
	MedianMs   float64 `json:"medianMs"`
	P99Ms      float64 `json:"p99Ms"`
	P999Ms     float64 `json:"p999Ms"`
	MaxMs      float64 `json:"maxMs"`
	StaleReads int     `json:"staleReads"`
	// Only with one outstanding operation, whose short windows are joined afterwards.
	LatenciesMs []float64 `json:"latenciesMs,omitempty"`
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
	"stale":       staleReads,
	"watch":       watchDelays,
}

// recorder has the latencies since the last report.
type recorder struct {
	sync.Mutex
	latencies  []time.Duration
	staleReads int
	since      time.Time
	resumed    time.Time
}

// excludeFreezes makes a latency count from the last SIGCONT at most. The generator is frozen while another server has its turn,
// and an operation that was outstanding then can end in the next window.
func (r *recorder) excludeFreezes() {
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGCONT)
	for range signals {
		r.Lock()
		r.resumed = time.Now()
		r.Unlock()
	}
}

func (r *recorder) record(latency time.Duration) {
	r.Lock()
	defer r.Unlock()
	r.latencies = append(r.latencies, min(latency, time.Since(r.resumed)))
}

func (r *recorder) recordStale() {
	r.Lock()
	defer r.Unlock()
	r.staleReads++
}

func (r *recorder) report(listsLatencies bool) loadReport {
	r.Lock()
	latencies, staleReads, since, now := r.latencies, r.staleReads, r.since, time.Now()
	r.latencies, r.staleReads, r.since = nil, 0, now
	r.Unlock()
	report := loadReport{Operations: len(latencies), Seconds: now.Sub(since).Seconds(), StaleReads: staleReads}
	if last := len(latencies) - 1; last >= 0 {
		slices.Sort(latencies)
		msAt := func(perMille int) float64 { return 1000 * latencies[last*perMille/1000].Seconds() }
		report.MedianMs, report.P99Ms, report.P999Ms, report.MaxMs = msAt(500), msAt(990), msAt(999), msAt(1000)
	}
	if listsLatencies {
		for _, latency := range latencies {
			report.LatenciesMs = append(report.LatenciesMs, 1000*latency.Seconds())
		}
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
	spec.results = &recorder{since: time.Now(), resumed: time.Now()}
	go spec.results.excludeFreezes()
	steps := prepare(&spec)
	start := time.Now()
	for slot, next := range steps {
		go func() {
			for count := 0; ; count++ {
				sent := time.Now()
				// At a given rate, a latency counts from when the operation was due. Otherwise a stall would hide those that it delays.
				if spec.RatePerSecond > 0 {
					sent = start.Add(time.Duration(count*len(steps)+slot) * time.Second / time.Duration(spec.RatePerSecond))
					time.Sleep(time.Until(sent))
				}
				check(next(count))
				spec.results.record(time.Since(sent))
			}
		}()
	}
	output := json.NewEncoder(os.Stdout)
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		check(output.Encode(spec.results.report(spec.Sessions*spec.Outstanding == 1)))
	}
}
