// Command loopback measures what TCP over the loopback interface costs with plain system calls, without a runtime's event loop.
// `loopback BYTES` prints the round trip time of a small message, and the CPU time to send and receive BYTES, as JSON.
package main

import (
	"encoding/json"
	"log"
	"net"
	"os"
	"strconv"
	"syscall"
	"time"
)

const (
	duration = 150 * time.Millisecond
	// Fits into the buffers of the sockets, so that one thread can send it and then receive it.
	chunkBytes = 32 * 1024
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

// descriptor turns a connection into a blocking descriptor that Go's poller does not watch.
func descriptor(conn net.Conn) int {
	defer conn.Close()
	file := must(conn.(*net.TCPConn).File())
	defer file.Close()
	return must(syscall.Dup(int(file.Fd())))
}

func send(fd int, bytes []byte) {
	for len(bytes) > 0 {
		bytes = bytes[must(syscall.Write(fd, bytes)):]
	}
}

func receive(fd int, bytes []byte) {
	for len(bytes) > 0 {
		bytes = bytes[must(syscall.Read(fd, bytes)):]
	}
}

// meanUs repeats an action, and returns its mean duration in microseconds.
func meanUs(action func()) float64 {
	start, count := time.Now(), 0
	for ; time.Since(start) < duration; count++ {
		action()
	}
	return float64(time.Since(start).Microseconds()) / float64(count)
}

func main() {
	messageBytes := must(strconv.Atoi(os.Args[1]))
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	near := descriptor(must(net.Dial("tcp", listener.Addr().String())))
	far := descriptor(must(listener.Accept()))
	buffer := make([]byte, chunkBytes)
	// The thread never waits, so its time is CPU time.
	messageCpuUs := meanUs(func() {
		for rest := messageBytes; rest > 0; rest -= chunkBytes {
			send(near, buffer[:min(rest, chunkBytes)])
			receive(far, buffer[:min(rest, chunkBytes)])
		}
	})
	go func() {
		for echo := make([]byte, 100); ; {
			receive(far, echo)
			send(far, echo)
		}
	}()
	roundTripUs := meanUs(func() {
		send(near, buffer[:100])
		receive(near, buffer[:100])
	})
	must(os.Stdout.Write(must(json.Marshal(map[string]float64{"messageCpuUs": messageCpuUs, "roundTripUs": roundTripUs}))))
}
