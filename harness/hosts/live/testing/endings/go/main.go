// The same server as server.c.
package main

import (
	"net"
	"os"
	"os/signal"
	"strconv"
	"syscall"
	"time"
)

var nowhere *int

func end() {
	switch os.Getenv("ENDING") {
	case "segfault":
		*nowhere = 1
	case "abort":
		panic("it gives up")
	case "hang":
		time.Sleep(time.Hour)
	}
	code, _ := strconv.Atoi(os.Getenv("ENDING"))
	os.Exit(code)
}

func isFirst(marker string) bool { return os.Mkdir(os.Args[3]+"/"+marker, 0o700) == nil }

func main() {
	when, due := os.Getenv("WHEN"), "request"
	if !isFirst("started") {
		due = "request-after-restart"
		if when == "each-restart" {
			end()
		}
	}
	if when == "sigterm" {
		signals := make(chan os.Signal, 1)
		signal.Notify(signals, syscall.SIGTERM)
		go func() { <-signals; end() }()
	}
	listener, _ := net.Listen("tcp", os.Args[1]+":"+os.Args[2])
	for {
		client, _ := listener.Accept()
		text := make([]byte, 256)
		length, _ := client.Read(text)
		if length > 0 && when == due && isFirst("ended") {
			end()
		}
		client.Write(text[:length])
		client.Close()
	}
}
