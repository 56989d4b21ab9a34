// Prints a znode with go-zookeeper. support/secure-clients.ts describes the environment variables.
package main

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"log"
	"net"
	"os"
	"time"

	"github.com/go-zookeeper/zk"
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func dialer(server string) zk.Dialer {
	if os.Getenv("TLS_CA") == "" {
		return net.DialTimeout
	}
	ca, err := os.ReadFile(os.Getenv("TLS_CA"))
	check(err)
	certificate, err := tls.LoadX509KeyPair(os.Getenv("TLS_KEY_STORE"), os.Getenv("TLS_KEY_STORE"))
	check(err)
	// The library resolves names itself, and passes IP addresses to the dialer.
	host, _, err := net.SplitHostPort(server)
	check(err)
	config := &tls.Config{ServerName: host, RootCAs: x509.NewCertPool(), Certificates: []tls.Certificate{certificate}}
	config.RootCAs.AppendCertsFromPEM(ca)
	return func(network, address string, timeout time.Duration) (net.Conn, error) {
		return tls.DialWithDialer(&net.Dialer{Timeout: timeout}, network, address, config)
	}
}

func main() {
	server := os.Getenv("SERVER")
	client, _, err := zk.Connect([]string{server}, 30*time.Second, zk.WithDialer(dialer(server)))
	check(err)
	defer client.Close()
	if digest := os.Getenv("DIGEST"); digest != "" {
		check(client.AddAuth("digest", []byte(digest)))
	}
	data, _, err := client.Get(os.Getenv("ZNODE"))
	check(err)
	fmt.Println(string(data))
}
