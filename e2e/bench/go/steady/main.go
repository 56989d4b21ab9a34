// Command steady writes through faults with clients that are not ours, and reports what each session has experienced.
//
// It prints an empty line when all sessions write. The first line of its input begins the window that it measures, and the second ends it.
// The report follows as one line of JSON when every session has written again, or after a minute.
package main

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"log"
	"os"
	"sync"
	"time"
)

const (
	timely      = 250 * time.Millisecond
	recoveryMax = time.Minute
)

type loadSpec struct {
	Client string
	// Session n begins with port n, modulo their number.
	Ports                                           []int
	Root, Login                                     string
	Sessions, Outstanding, PayloadBytes, IntervalMs int
}

// A writer is one session, which moves to another member as its client library does.
type writer interface {
	write(key string) error
	expirations() int
	connects() int
}

type sessionReport struct {
	Writes       int     `json:"writes"`
	TimelyWrites int     `json:"timelyWrites"`
	PauseMaxMs   float64 `json:"pauseMaxMs"`
	Expirations  int     `json:"expirations"`
	Reconnects   int     `json:"reconnects"`
}

type session struct {
	sync.Mutex
	writer
	report      sessionReport
	lastSuccess time.Time
	// Zero until they have happened.
	windowStart, windowEnd time.Time
}

func (s *session) record(sent time.Time) {
	s.Lock()
	defer s.Unlock()
	now := time.Now()
	if !s.windowStart.IsZero() && !s.hasRecovered() {
		s.notePause(now)
		if s.windowEnd.IsZero() {
			s.report.Writes++
			if now.Sub(sent) <= timely {
				s.report.TimelyWrites++
			}
		}
	}
	s.lastSuccess = now
}

func (s *session) notePause(now time.Time) {
	s.report.PauseMaxMs = max(s.report.PauseMaxMs, 1000*now.Sub(s.lastSuccess).Seconds())
}

func (s *session) hasRecovered() bool {
	return !s.windowEnd.IsZero() && s.lastSuccess.After(s.windowEnd)
}

func (s *session) locked(action func() bool) bool {
	s.Lock()
	defer s.Unlock()
	return action()
}

// A write that takes longer than the interval delays the next one, and the writes that were due meanwhile are not made up for.
func (s *session) keepWriting(key string, interval time.Duration) {
	for due := time.Now(); ; time.Sleep(time.Until(due)) {
		sent := time.Now()
		if s.write(key) == nil {
			s.record(sent)
		} else {
			time.Sleep(10 * time.Millisecond)
		}
		if due = due.Add(interval); time.Until(due) < 0 {
			due = time.Now()
		}
	}
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func waitUntil(deadline time.Time, condition func() bool) bool {
	for !condition() {
		if time.Now().After(deadline) {
			return false
		}
		time.Sleep(10 * time.Millisecond)
	}
	return true
}

func start(spec *loadSpec, number int) *session {
	open := map[string]func(spec *loadSpec, addresses []string, value []byte) writer{"go-zookeeper": openZooKeeper, "etcd": openEtcd}[spec.Client]
	addresses := make([]string, len(spec.Ports))
	// Half of the sessions go through the members in the other direction, as clients that shuffle them do.
	step := []int{1, len(addresses) - 1}[number/len(addresses)%2]
	for index := range addresses {
		addresses[index] = fmt.Sprintf("127.0.0.1:%d", spec.Ports[(number+index*step)%len(addresses)])
	}
	s := &session{writer: open(spec, addresses, bytes.Repeat([]byte("x"), spec.PayloadBytes))}
	for slot := range spec.Outstanding {
		go s.keepWriting(fmt.Sprintf("%s-%d-%d", spec.Root, number, slot), time.Duration(spec.IntervalMs)*time.Millisecond)
	}
	if !waitUntil(time.Now().Add(recoveryMax), func() bool { return s.locked(func() bool { return !s.lastSuccess.IsZero() }) }) {
		log.Fatalf("session %d cannot write", number)
	}
	return s
}

func main() {
	var spec loadSpec
	check(json.Unmarshal([]byte(os.Args[1]), &spec))
	sessions := make([]*session, spec.Sessions)
	var starting sync.WaitGroup
	for number := range sessions {
		starting.Add(1)
		go func() {
			defer starting.Done()
			sessions[number] = start(&spec, number)
		}()
		// The sessions write evenly spaced.
		time.Sleep(10 * time.Millisecond)
	}
	starting.Wait()
	fmt.Println()
	input := bufio.NewScanner(os.Stdin)
	mark := func(moment func(*session) *time.Time) {
		if !input.Scan() {
			os.Exit(0)
		}
		for _, s := range sessions {
			s.Lock()
			*moment(s) = time.Now()
			s.Unlock()
		}
	}
	mark(func(s *session) *time.Time { return &s.windowStart })
	connectsBefore := make([]int, len(sessions))
	for number, s := range sessions {
		connectsBefore[number] = s.connects()
	}
	mark(func(s *session) *time.Time { return &s.windowEnd })
	deadline := time.Now().Add(recoveryMax)
	reports := make([]sessionReport, len(sessions))
	for number, s := range sessions {
		hasRecovered := waitUntil(deadline, func() bool { return s.locked(s.hasRecovered) })
		s.Lock()
		if !hasRecovered {
			s.notePause(time.Now())
		}
		reports[number] = s.report
		reports[number].Expirations = s.expirations()
		reports[number].Reconnects = s.connects() - connectsBefore[number]
		s.Unlock()
	}
	check(json.NewEncoder(os.Stdout).Encode(reports))
}
