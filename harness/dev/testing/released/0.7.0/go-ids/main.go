// Hands out increasing ids over HTTP, and stores the last one in a file. The variable BUG selects a bug.
package main

import (
	"encoding/binary"
	"fmt"
	"net"
	"os"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func nextID(counter *os.File) uint64 {
	stored := make([]byte, 8)
	counter.ReadAt(stored, 0)
	id := binary.BigEndian.Uint64(stored) + 1
	if os.Getenv("BUG") == "truncates" {
		counter.Truncate(0)
		counter.Sync()
	}
	counter.WriteAt(binary.BigEndian.AppendUint64(nil, id), 0)
	counter.Sync()
	return id
}

func main() {
	must(0, os.Chdir(os.Args[1]))
	_, err := os.Stat("counter")
	isRestart := err == nil
	if isRestart && os.Getenv("BUG") == "starts" {
		fmt.Fprintln(os.Stderr, "the counter file already exists")
		os.Exit(1)
	}
	counter := must(os.OpenFile("counter", os.O_RDWR|os.O_CREATE, 0o600))
	must(os.Open(".")).Sync()
	listener := must(net.Listen("tcp", ":8080"))
	for {
		client := must(listener.Accept())
		if _, err := client.Read(make([]byte, 1024)); err == nil {
			if isRestart && os.Getenv("BUG") == "crash" {
				panic("the counter was not loaded")
			}
			fmt.Fprintf(client, "HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 8\r\n\r\n%8d", nextID(counter))
		}
		client.Close()
	}
}
