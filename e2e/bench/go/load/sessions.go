package main

import (
	"context"
	"time"

	"github.com/go-zookeeper/zk"
	clientv3 "go.etcd.io/etcd/client/v3"
)

type zooKeeperSession struct {
	conn  *zk.Conn
	value []byte
}

func openZooKeeper(address string, value []byte) (session, error) {
	conn, _, err := zk.Connect([]string{address}, 40*time.Second, zk.WithLogInfo(false))
	return zooKeeperSession{conn, value}, err
}

func (s zooKeeperSession) create(key string) error {
	_, err := s.conn.Create(key, s.value, 0, zk.WorldACL(zk.PermAll))
	return err
}

func (s zooKeeperSession) set(key string) error {
	_, err := s.conn.Set(key, s.value, -1)
	return err
}

func (s zooKeeperSession) get(key string) (int, error) {
	value, _, err := s.conn.Get(key)
	return len(value), err
}

type etcdSession struct {
	client *clientv3.Client
	value  string
}

func openEtcd(address string, value []byte) (session, error) {
	client, err := clientv3.New(clientv3.Config{Endpoints: []string{address}})
	return etcdSession{client, string(value)}, err
}

// A put of a new key. A transaction that checks that the key is new would be closer to ZooKeeper's create, but slower.
func (s etcdSession) create(key string) error { return s.set(key) }

func (s etcdSession) set(key string) error {
	_, err := s.client.Put(context.Background(), key, s.value)
	return err
}

// A serializable read is answered by the member alone, as every read of ZooKeeper is.
func (s etcdSession) get(key string) (int, error) {
	reply, err := s.client.Get(context.Background(), key, clientv3.WithSerializable())
	if err != nil || len(reply.Kvs) == 0 {
		return 0, err
	}
	return len(reply.Kvs[0].Value), nil
}
