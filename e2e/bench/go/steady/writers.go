package main

import (
	"context"
	"errors"
	"io"
	"log"
	"sync/atomic"
	"time"

	"github.com/go-zookeeper/zk"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
)

const (
	sessionTimeout = 10 * time.Second
	// etcd's client sets no timeout, and would wait for a sick member for ever.
	etcdTimeout = 2 * time.Second
)

// orderedHosts behaves like go-zookeeper's own provider, but does not shuffle, so that every member begins with the same number of sessions.
type orderedHosts struct {
	addresses     []string
	current, last int
}

func (h *orderedHosts) Init([]string) error { return nil }
func (h *orderedHosts) Len() int            { return len(h.addresses) }
func (h *orderedHosts) Connected()          { h.last = h.current }

func (h *orderedHosts) Next() (address string, hasTriedAll bool) {
	h.current = (h.current + 1) % len(h.addresses)
	hasTriedAll = h.current == h.last
	h.last = max(h.last, 0)
	return h.addresses[h.current], hasTriedAll
}

type zooKeeperWriter struct {
	conn    *zk.Conn
	value   []byte
	expired atomic.Int32
	opened  atomic.Int32
}

func openZooKeeper(spec *loadSpec, addresses []string, value []byte) writer {
	w := &zooKeeperWriter{value: value}
	countEvents := func(event zk.Event) {
		if event.State == zk.StateExpired {
			w.expired.Add(1)
		} else if event.State == zk.StateHasSession {
			w.opened.Add(1)
		}
	}
	conn, _, err := zk.Connect(addresses, sessionTimeout, zk.WithHostProvider(&orderedHosts{addresses, -1, -1}),
		zk.WithEventCallback(countEvents), zk.WithLogger(log.New(io.Discard, "", 0)))
	check(err)
	if spec.Login != "" {
		check(conn.AddAuth("digest", []byte(spec.Login)))
	}
	w.conn = conn
	return w
}

func (w *zooKeeperWriter) write(key string) error {
	_, err := w.conn.Set(key, w.value, -1)
	if errors.Is(err, zk.ErrNoNode) {
		_, err = w.conn.Create(key, w.value, 0, zk.WorldACL(zk.PermAll))
	}
	return err
}

func (w *zooKeeperWriter) expirations() int { return int(w.expired.Load()) }
func (w *zooKeeperWriter) connects() int    { return int(w.opened.Load()) }

// etcdWriter stays with one member until a write fails. The client's own balancer would send a share of all writes to the sick member.
type etcdWriter struct {
	clients []*clientv3.Client
	value   string
	moves   atomic.Int32
}

func openEtcd(_ *loadSpec, addresses []string, value []byte) writer {
	w := &etcdWriter{value: string(value)}
	for _, address := range addresses {
		client, err := clientv3.New(clientv3.Config{Endpoints: []string{address}, Logger: zap.NewNop()})
		check(err)
		w.clients = append(w.clients, client)
	}
	return w
}

func (w *etcdWriter) write(key string) error {
	ctx, cancel := context.WithTimeout(clientv3.WithRequireLeader(context.Background()), etcdTimeout)
	defer cancel()
	moves := w.moves.Load()
	_, err := w.clients[int(moves)%len(w.clients)].Put(ctx, key, w.value)
	if err != nil {
		w.moves.CompareAndSwap(moves, moves+1)
	}
	return err
}

// These writers hold no lease.
func (w *etcdWriter) expirations() int { return 0 }

func (w *etcdWriter) connects() int { return int(w.moves.Load()) }
