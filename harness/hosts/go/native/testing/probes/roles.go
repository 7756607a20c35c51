// Servers for the tests of apps and faults.
package main

import (
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"syscall"
	"time"
)

func init() {
	// Forwards requests to the URL in its argument, once it has warmed up.
	probes["relay"] = func(args []string) {
		started, proxy := time.Now(), httputil.NewSingleHostReverseProxy(must(url.Parse(args[0])))
		fmt.Printf("greets with %s, and its token has %d letters\n", must(os.ReadFile("greeting.txt")), len(os.Getenv("TOKEN")))
		say("token", os.Getenv("TOKEN"))
		check(http.ListenAndServe(":8080", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if time.Since(started) < 3*time.Second {
				w.WriteHeader(http.StatusServiceUnavailable)
			} else {
				proxy.ServeHTTP(w, r)
			}
		})))
	}
	// Copies its first argument to its second.
	probes["copy"] = func(args []string) { check(os.WriteFile(args[1], must(os.ReadFile(args[0])), 0o644)) }
	// Prints the files in its other arguments on one line, and serves an empty register at its first.
	probes["show"] = func(args []string) {
		line := "has"
		for _, path := range args[1:] {
			line += " " + string(must(os.ReadFile(path)))
		}
		fmt.Println(line)
		check(http.ListenAndServe(args[0], http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, "null") })))
	}
	probes["echo"] = func([]string) {
		for listener := must(net.Listen("tcp", ":7")); ; {
			connection := must(listener.Accept())
			go io.Copy(connection, connection)
		}
	}
	// Uses its clocks, its disk and the echo server in its argument ten times a second, and prints whatever is unusual.
	probes["watch"] = func(args []string) {
		time.Sleep(10 * time.Millisecond)
		connection, file := must(net.Dial("tcp", args[0])), must(os.Create("/data/file"))
		attempt := func(name string, limit time.Duration, use func() error) {
			start := time.Now()
			var errno syscall.Errno
			if err := use(); errors.As(err, &errno) {
				say(name, "fails:", errno)
			} else if err != nil {
				say(name, "fails:", err)
			}
			monotonic, wall := time.Since(start), time.Now().Round(0).Sub(start.Round(0))
			if monotonic > limit {
				say(name, "is slow")
			}
			if (wall - monotonic).Abs() > 20*time.Millisecond {
				say("the clocks disagree")
			}
		}
		for buffer := make([]byte, 5000); ; {
			attempt("sleep", 120*time.Millisecond, func() error { time.Sleep(100 * time.Millisecond); return nil })
			attempt("write", time.Millisecond, func() error { _, err := file.Write(buffer); return err })
			attempt("sync", 20*time.Millisecond, file.Sync)
			attempt("read", time.Millisecond, func() error { _, err := os.ReadFile(file.Name()); return err })
			attempt("echo", 10*time.Millisecond, func() error {
				_, err := connection.Write(buffer[:1])
				if err == nil {
					_, err = connection.Read(buffer[:1])
				}
				return err
			})
		}
	}
}
