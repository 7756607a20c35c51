// The channel to the simulator: a socket on which the process sends calls, and one on which it receives commands. See protocol.ts.
// The process has one thread, so all state is global. Except where noted, this code runs on the system stack, which never moves.

package runtime

import (
	"internal/runtime/syscall/linux"
	"unsafe"
)

type seedquakeCallHeader struct {
	number uint32
	// How many bytes follow the header.
	length uint32
	// seedquakeCallerBlocks, seedquakeCallerAsync, or the goroutine that can be parked if the call has to wait.
	caller uintptr
	args   [6]uintptr
}

const seedquakeHeaderBytes = unsafe.Sizeof(seedquakeCallHeader{})

// Calls that have not been sent. An asynchronous call needs no response, so it waits here for the next call that does.
var seedquakeOut struct {
	used  uintptr
	bytes [seedquakeBatchBytes]byte
}

// Commands that have arrived. bytes[used:have] have not been read.
var seedquakeIn struct {
	have, used uintptr
	bytes      [1 << 16]byte
}

// How many responses have arrived.
var seedquakeResponses uint64

// A call to the real kernel. Returns the result, or a negated error number. It may run on any stack.
//
//go:nosplit
func seedquakeReal(number, a1, a2, a3, a4, a5, a6 uintptr) uintptr {
	result, _, errno := linux.RealSyscall6(number, a1, a2, a3, a4, a5, a6)
	if errno != 0 {
		return -errno
	}
	return result
}

// Reads or writes the channel, and ends the process if the simulator is gone.
func seedquakeTransfer(number, fd, address, length uintptr) uintptr {
	for {
		count := seedquakeReal(number, fd, address, length, 0, 0, 0)
		if int(count) > 0 {
			return count
		}
		if -count != _EINTR {
			seedquakeReal(seedquakeSys_exit_group, 0, 0, 0, 0, 0, 0)
		}
	}
}

func seedquakeFlush() {
	out := &seedquakeOut
	for done := uintptr(0); done < out.used; {
		done += seedquakeTransfer(seedquakeSys_write, seedquakeCalls, uintptr(unsafe.Pointer(&out.bytes))+done, out.used-done)
	}
	out.used = 0
}

// Adds a call to the batch. The caller then adds exactly call.length bytes with seedquakeAppend.
func seedquakeBegin(call *seedquakeCallHeader) {
	if seedquakeOut.used+seedquakeHeaderBytes+uintptr(call.length) > seedquakeBatchBytes {
		seedquakeFlush()
	}
	seedquakeAppend(uintptr(unsafe.Pointer(call)), seedquakeHeaderBytes)
}

func seedquakeAppend(address, length uintptr) {
	out := &seedquakeOut
	memmove(add(unsafe.Pointer(&out.bytes), out.used), unsafe.Pointer(address), length)
	out.used += length
}

// Adds a call that needs no response, with the bytes at this address.
func seedquakeSendAsync(number uint32, a1, a2, a3, address, length uintptr) {
	call := seedquakeCallHeader{number, uint32(length), seedquakeCallerAsync, [6]uintptr{a1, a2, a3}}
	seedquakeBegin(&call)
	seedquakeAppend(address, length)
}

func seedquakeReceive(address, length uintptr) {
	in := &seedquakeIn
	for length > 0 {
		if in.used == in.have {
			in.used, in.have = 0, seedquakeTransfer(seedquakeSys_read, seedquakeCommands, uintptr(unsafe.Pointer(&in.bytes)), uintptr(len(in.bytes)))
		}
		count := min(length, in.have-in.used)
		memmove(unsafe.Pointer(address), add(unsafe.Pointer(&in.bytes), in.used), count)
		address, length, in.used = address+count, length-count, in.used+count
	}
}

// Sends the batch, whose last call needs a response, and carries out commands until that response arrives.
func seedquakeAwaitResult() uintptr {
	seedquakeFlush()
	for {
		var command struct{ kind, a, b, c uintptr }
		seedquakeReceive(uintptr(noescape(unsafe.Pointer(&command))), unsafe.Sizeof(command))
		switch command.kind {
		case seedquakeCommand_result:
			seedquakeResponses++
			return command.a
		case seedquakeCommand_write:
			seedquakeReceive(command.a, command.b)
		case seedquakeCommand_read, seedquakeCommand_readText:
			length := command.b
			if command.kind == seedquakeCommand_readText {
				for length = 0; length < command.b && *(*byte)(unsafe.Pointer(command.a + length)) != 0; {
					length++
				}
			}
			seedquakeSendAsync(seedquakeSys_memory, 0, 0, 0, command.a, length)
			seedquakeFlush()
		case seedquakeCommand_fill:
			seedquakeFillMapping(command.a, command.b)
		case seedquakeCommand_clock:
			seedquakeSetClock(int64(command.a), int64(command.b)*1e9+int64(command.c))
		case seedquakeCommand_describe:
			seedquakeDescribe(command.a, command.b&0xff, command.b>>8, command.c)
		case seedquakeCommand_wake:
			gp := guintptr(command.a).ptr()
			gp.seedquakeResult = command.b
			seedquakePending.woken.push(gp)
		case seedquakeCommand_signal:
			seedquakePending.signals |= 1 << command.a
		case seedquakeCommand_seed:
			seedquakeSeed(getg().m, [4]uint64{uint64(command.a), uint64(command.b), uint64(command.c)})
		case seedquakeCommand_delays:
			seedquakeDelayEpoch = uint32(command.a)
		case seedquakeCommand_configure:
			seedquakeCPUs = int32(command.a)
			seedquakeSendsStacks = command.b != 0
		}
	}
}
