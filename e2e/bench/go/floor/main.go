// Command floor measures the rate of writes that the delays alone allow. Its three members exchange ZAB's four messages (request,
// proposal, acknowledgement, commit) and sync a log. They have no data tree, and no clients: each member repeats its own writes at once.
// Its argument is a FloorSpec as JSON (see ../../zones/floor.ts). It prints the writes of a second, one line for each window.
package main

import (
	"bufio"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"log"
	"net"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

type floorSpec struct {
	Port, RelayPort, PayloadBytes, Windows, WindowMs int
	Directory                                        string
	// The outstanding writes of each member. The leader is the last.
	Outstanding [3]int
}

const (
	request = iota
	proposal
	acknowledgement
	commit
)

const (
	leaderID = 2
	logBytes = 16 << 20
)

// A message is about Count writes of the member Origin, or about the first Count writes of the log.
type message struct{ Kind, Origin, Count int64 }

var (
	spec      floorSpec
	completed atomic.Int64
	zeros     = make([]byte, logBytes)
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func (m message) payloadBytes() int {
	if m.Kind > proposal {
		return 0
	}
	return int(m.Count) * spec.PayloadBytes
}

type member struct {
	sync.Mutex
	id int64
	// A follower has one link, and the leader two.
	links             []net.Conn
	uncommitted       []message
	logged, committed int64
	synced            [3]int64
	hasEntries        chan struct{}
}

func (m *member) send(each message) {
	bytes := append(must(binary.Append(nil, binary.BigEndian, each)), zeros[:each.payloadBytes()]...)
	for _, link := range m.links {
		must(link.Write(bytes))
	}
}

// submit gives a message to the leader.
func (m *member) submit(kind, count int64) {
	if m.id == leaderID {
		m.handle(message{kind, m.id, count})
	} else {
		m.send(message{kind, m.id, count})
	}
}

func (m *member) handle(each message) {
	switch each.Kind {
	case request:
		m.broadcast(message{proposal, each.Origin, each.Count})
	case proposal:
		m.uncommitted = append(m.uncommitted, each)
		m.logged += each.Count
		select {
		case m.hasEntries <- struct{}{}:
		default:
		}
	case acknowledgement:
		m.synced[each.Origin] = each.Count
		if quorum := slices.Sorted(slices.Values(m.synced[:]))[1]; quorum > m.committed {
			m.broadcast(message{commit, m.id, quorum})
		}
	case commit:
		var own int64
		for ; m.committed < each.Count; m.uncommitted = m.uncommitted[1:] {
			m.committed += m.uncommitted[0].Count
			if m.uncommitted[0].Origin == m.id {
				own += m.uncommitted[0].Count
			}
		}
		if own > 0 {
			completed.Add(own)
			m.submit(request, own)
		}
	}
}

func (m *member) broadcast(each message) {
	m.send(each)
	m.handle(each)
}

func (m *member) receive(link net.Conn) {
	for reader := bufio.NewReaderSize(link, 1<<20); ; {
		var each message
		must(0, binary.Read(reader, binary.BigEndian, &each))
		must(reader.Discard(each.payloadBytes()))
		m.Lock()
		m.handle(each)
		m.Unlock()
	}
}

// writeLog syncs all that has arrived, one sync at a time. With all blocks allocated, a sync writes no metadata.
func (m *member) writeLog(file *os.File) {
	var written int64
	for range m.hasEntries {
		m.Lock()
		logged := m.logged
		m.Unlock()
		if logged == written {
			continue
		}
		must(file.WriteAt(zeros[:int(logged-written)*spec.PayloadBytes], written*int64(spec.PayloadBytes)%(logBytes/2)))
		must(0, syscall.Fdatasync(int(file.Fd())))
		written = logged
		m.Lock()
		m.submit(acknowledgement, written)
		m.Unlock()
	}
}

func main() {
	must(0, json.Unmarshal([]byte(os.Args[1]), &spec))
	listener := must(net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", spec.Port)))
	var members []*member
	for id := range int64(3) {
		members = append(members, &member{id: id, hasEntries: make(chan struct{}, 1)})
	}
	for _, follower := range members[:leaderID] {
		follower.links = append(follower.links, must(net.Dial("tcp", fmt.Sprintf("127.0.0.1:%d", spec.RelayPort))))
		members[leaderID].links = append(members[leaderID].links, must(listener.Accept()))
	}
	for _, m := range members {
		file := must(os.CreateTemp(spec.Directory, "floor-"))
		for range logBytes / 4096 {
			must(file.Write(zeros[:4096]))
		}
		must(0, file.Sync())
		go m.writeLog(file)
		for _, link := range m.links {
			go m.receive(link)
		}
	}
	for _, m := range members {
		if outstanding := spec.Outstanding[m.id]; outstanding > 0 {
			m.Lock()
			m.submit(request, int64(outstanding))
			m.Unlock()
		}
	}
	for range spec.Windows {
		start, before := time.Now(), completed.Load()
		time.Sleep(time.Duration(spec.WindowMs) * time.Millisecond)
		fmt.Println(float64(completed.Load()-before) / time.Since(start).Seconds())
	}
}
