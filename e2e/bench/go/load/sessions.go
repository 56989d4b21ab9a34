package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"
	"time"

	"github.com/go-zookeeper/zk"
	clientv3 "go.etcd.io/etcd/client/v3"
)

var openACL = zk.WorldACL(zk.PermAll)

// A session is one connection to one member, with the requests that ZooKeeper and etcd have in common.
type session interface {
	create(key string) error
	set(key string, value []byte) error
	get(key string) ([]byte, error)
	// watch returns a function that waits for the first write of the key after this call.
	watch(key string) func()
}

func (spec *loadSpec) address(number int) string {
	return fmt.Sprintf("127.0.0.1:%d", spec.Ports[number%len(spec.Ports)])
}

func openSession(spec *loadSpec, number int) session {
	if spec.Client != "etcd" {
		return zooKeeperSession{connect(spec, number), spec.value}
	}
	client, err := clientv3.New(clientv3.Config{Endpoints: []string{spec.address(number)}})
	check(err)
	return etcdSession{client, spec.value}
}

func connect(spec *loadSpec, number int) *zk.Conn {
	// By default, each connection allocates 3 MiB, which would be most of the cost of a short session.
	bufferBytes := 4096 + spec.PayloadBytes + 128*spec.Workload.Children
	conn, _, err := zk.Connect([]string{spec.address(number)}, 40*time.Second,
		zk.WithLogInfo(false), zk.WithDialer(spec.dial), zk.WithMaxConnBufferSize(bufferBytes), zk.WithMaxBufferSize(bufferBytes))
	check(err)
	if spec.Home != nil {
		check(conn.AddAuth("digest", []byte(spec.Home.Login)))
	}
	return conn
}

// connectSynced returns a session whose member has all earlier writes.
func connectSynced(spec *loadSpec, number int) *zk.Conn {
	conn := connect(spec, number)
	_, err := conn.Sync(spec.Root)
	check(err)
	return conn
}

// dial ignores the client's timeout of one second. The generator is paused for longer, and the first handshakes of a JVM take longer.
func (spec *loadSpec) dial(network, address string, _ time.Duration) (net.Conn, error) {
	if spec.TLS == nil {
		return net.Dial(network, address)
	}
	certificate, err := tls.X509KeyPair([]byte(spec.TLS.Cert), []byte(spec.TLS.Key))
	check(err)
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(spec.TLS.Ca))
	return tls.Dial(network, address, &tls.Config{RootCAs: roots, Certificates: []tls.Certificate{certificate}})
}

type zooKeeperSession struct {
	conn  *zk.Conn
	value []byte
}

func (s zooKeeperSession) create(key string) error {
	_, err := s.conn.Create(key, s.value, 0, openACL)
	return err
}

func (s zooKeeperSession) set(key string, value []byte) error {
	_, err := s.conn.Set(key, value, -1)
	return err
}

func (s zooKeeperSession) get(key string) ([]byte, error) {
	value, _, err := s.conn.Get(key)
	return value, err
}

func (s zooKeeperSession) watch(key string) func() {
	_, err := s.conn.Sync(key)
	check(err)
	_, _, events, err := s.conn.GetW(key)
	check(err)
	return func() { check((<-events).Err) }
}

type etcdSession struct {
	client *clientv3.Client
	value  []byte
}

// A put of a new key. A transaction that checks that the key is new would be closer to ZooKeeper's create, but slower.
func (s etcdSession) create(key string) error { return s.set(key, s.value) }

func (s etcdSession) set(key string, value []byte) error {
	_, err := s.client.Put(context.Background(), key, string(value))
	return err
}

// A serializable read is answered by the member alone, as every read of ZooKeeper is.
func (s etcdSession) get(key string) ([]byte, error) {
	reply, err := s.client.Get(context.Background(), key, clientv3.WithSerializable())
	if err != nil || len(reply.Kvs) == 0 {
		return nil, err
	}
	return reply.Kvs[0].Value, nil
}

// The linearizable read brings the member up to date. A watch from an older revision would wait for etcd's periodic catch-up.
func (s etcdSession) watch(key string) func() {
	watching, cancel := context.WithCancel(context.Background())
	_, err := s.client.Get(watching, key)
	check(err)
	replies := s.client.Watch(watching, key, clientv3.WithCreatedNotify())
	<-replies
	return func() {
		defer cancel()
		reply := <-replies
		check(reply.Err())
	}
}
