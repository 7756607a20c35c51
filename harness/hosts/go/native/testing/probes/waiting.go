// Calls on sockets, FIFOs and timers that wait. Each goes to a socket of this process.
package main

import (
	"encoding/binary"
	. "syscall"
	"time"
)

// Repeats a call that a signal of Go's runtime has interrupted.
func uninterrupted(try func() (int, error)) (int, error) {
	for {
		if count, err := try(); err != EINTR {
			return count, err
		}
	}
}

func listenOnLoopback(backlog int) (int, Sockaddr) {
	fd := must(Socket(AF_INET, SOCK_STREAM, 0))
	check(Bind(fd, &SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}}))
	check(Listen(fd, backlog))
	return fd, must(Getsockname(fd))
}

func tcpPair(prepare func(fd int)) [2]int {
	server, address := listenOnLoopback(1)
	client := must(Socket(AF_INET, SOCK_STREAM, 0))
	prepare(server)
	prepare(client)
	check(Connect(client, address))
	accepted, _, err := Accept(server)
	return [2]int{client, must(accepted, err)}
}

func soon(work func()) { time.AfterFunc(10*time.Millisecond, work) }

func init() {
	probes["socket-timeouts"] = func([]string) {
		for _, ends := range [][2]int{must(Socketpair(AF_UNIX, SOCK_STREAM, 0)), tcpPair(func(int) {})} {
			receive := func(length int) {
				say(uninterrupted(func() (int, error) {
					count, _, err := Recvfrom(ends[0], make([]byte, length), MSG_WAITALL)
					return count, err
				}))
			}
			must(Write(ends[1], []byte("ab")))
			soon(func() { must(Write(ends[1], []byte("cdef"))) })
			receive(5)
			check(SetsockoptTimeval(ends[0], SOL_SOCKET, SO_RCVTIMEO, &Timeval{Usec: 30_000}))
			start := time.Now()
			receive(5)
			receive(5)
			say(time.Since(start) > 40*time.Millisecond)
			check(SetsockoptTimeval(ends[0], SOL_SOCKET, SO_SNDTIMEO, &Timeval{Usec: 30_000}))
			var err error
			for err == nil || err == EINTR {
				_, err = Write(ends[0], make([]byte, 1<<20))
			}
			say(err)
		}
	}
	probes["closed-while-waiting"] = func([]string) {
		old, next := must(Socketpair(AF_UNIX, SOCK_STREAM, 0)), tcpPair(func(int) {})
		check(SetNonblock(next[0], true))
		read := func(fd int) {
			bytes := make([]byte, 8)
			count, err := Read(fd, bytes)
			say(string(bytes[:max(0, count)]), err)
		}
		time.AfterFunc(time.Second, func() {
			check(Dup2(next[0], old[0]))
			check(Close(next[0]))
			must(Write(next[1], []byte("next")))
			time.Sleep(10 * time.Millisecond)
			must(Write(old[1], []byte("old")))
		})
		read(old[0])
		read(old[0])
		read(old[1])
	}
	probes["needs-sctp"] = func(args []string) {
		_, err := Socket(AF_INET, SOCK_STREAM, IPPROTO_SCTP)
		if args[0] == "falls-back" {
			must(Socket(AF_INET, SOCK_STREAM, 0))
		}
		check(err)
	}
	probes["backlog"] = func([]string) {
		server, address := listenOnLoopback(1)
		var clients []int
		connected := func() (count int) {
			for _, fd := range clients {
				if _, err := Getpeername(fd); err == nil {
					count++
				}
			}
			return count
		}
		for range 3 {
			clients = append(clients, newSocketOf(AF_INET))
			say(Connect(clients[len(clients)-1], address))
			time.Sleep(10 * time.Millisecond)
		}
		say(connected(), Connect(clients[0], address), Connect(clients[0], address), Connect(clients[2], address))
		var info TCPInfo
		length := int32(SizeofTCPInfo)
		must(call(SYS_GETSOCKOPT, uintptr(server), IPPROTO_TCP, TCP_INFO, pointer(&info), pointer(&length)))
		say(info.State, info.Unacked, info.Sacked)
		Accept(server)
		check(SetNonblock(clients[2], false))
		say(Connect(clients[2], address), connected())
	}
	probes["small-buffers"] = func([]string) {
		ends := tcpPair(func(fd int) {
			check(SetsockoptInt(fd, SOL_SOCKET, SO_SNDBUF, 50_000))
			check(SetsockoptInt(fd, SOL_SOCKET, SO_RCVBUF, 50_000))
		})
		check(SetNonblock(ends[0], true))
		sent := 0
		for range 40 {
			time.Sleep(5 * time.Millisecond)
			count, _ := Write(ends[0], make([]byte, 40_000))
			sent += max(0, count)
		}
		say(sent > 50_000, sent < 400_000)
		check(SetNonblock(ends[0], false))
		go func() {
			for range 10 {
				must(Write(ends[0], make([]byte, 100_000)))
			}
			Close(ends[0])
		}()
		for count := 1; count > 0; sent -= count {
			count = must(Read(ends[1], make([]byte, 30_000)))
		}
		say(sent)
	}
	probes["timers"] = func([]string) {
		timer, bytes := must(call(SYS_TIMERFD_CREATE, 1, 0)), make([]byte, 8)
		set := func(flags uintptr, interval, value int64) {
			must(call(SYS_TIMERFD_SETTIME, uintptr(timer), flags, pointer(&[2]Timespec{{Nsec: interval}, {Nsec: value}})))
		}
		expirations := func() uint64 {
			must(Read(timer, bytes))
			return binary.LittleEndian.Uint64(bytes)
		}
		set(1, 0, 1)
		say(expirations())
		set(0, 5e6, 5e6)
		time.Sleep(30 * time.Millisecond)
		say(expirations() >= 5, expirations() >= 1)
		epoll := must(EpollCreate1(0))
		check(EpollCtl(epoll, EPOLL_CTL_ADD, timer, &EpollEvent{Events: EPOLLIN | edgeTriggered}))
		for _, delay := range []int64{20e6, 0} {
			set(0, 0, delay)
			left := Timeval{Sec: delay / 1e6, Usec: 20_000}
			say(uninterrupted(func() (int, error) {
				var readable FdSet
				readable.Bits[0] = 1 << epoll
				return call(SYS_SELECT, 64, pointer(&readable), 0, 0, pointer(&left))
			}))
			say(left.Sec > 0, left.Nano() <= delay*1000+10e6)
		}
	}
	probes["blocking-fifo"] = func(args []string) {
		name := args[0] + "/fifo"
		check(Mkfifo(name, 0o600))
		soon(func() {
			say("writer")
			fd := must(Open(name, O_WRONLY, 0))
			must(Write(fd, []byte("abc")))
			Close(fd)
		})
		fd := must(Open(name, O_RDONLY, 0))
		for range 2 {
			say(Read(fd, make([]byte, 8)))
		}
	}
}
