// The entry points through which every system call of the program, and of its runtime, reaches the simulator.

package runtime

import "unsafe"

// The call in progress, and its result. They are global, so that passing them to the system stack needs no closure.
var (
	seedquakeCall   seedquakeCallHeader
	seedquakeResult uintptr
)

// Arguments may be addresses on the goroutine's stack, so that stack must not move before the call returns.
//
//go:nosplit
func seedquakeEnter(caller, number uintptr, args *[6]uintptr) uintptr {
	seedquakeCall.number, seedquakeCall.length, seedquakeCall.caller, seedquakeCall.args = uint32(number), 0, caller, *args
	systemstack(seedquakeServe)
	return seedquakeResult
}

// A call of the runtime's own. If it has to wait, the whole process does.
//
//go:nosplit
func seedquakeAsk(number, a1, a2, a3 uintptr) uintptr {
	return seedquakeEnter(seedquakeCallerBlocks, number, &[6]uintptr{a1, a2, a3})
}

// The second result is the register RDX, in which the kernel leaves the third argument.
//
//go:nosplit
func seedquakeSplit(result, a3 uintptr) (r1, r2, errno uintptr) {
	if -result < 4096 && result != 0 {
		return ^uintptr(0), 0, -result
	}
	return result, a3, 0
}

// Stands in for syscall.RawSyscall6.
//
//go:linkname seedquakeRawSyscall internal/runtime/syscall/linux.simulatedSyscall6
//go:nosplit
func seedquakeRawSyscall(number, a1, a2, a3, a4, a5, a6 uintptr) (r1, r2, errno uintptr) {
	return seedquakeSplit(seedquakeEnter(seedquakeCallerBlocks, number, &[6]uintptr{a1, a2, a3, a4, a5, a6}), a3)
}

// Stands in for syscall.Syscall6. A call that has to wait, such as fsync, parks only its goroutine. The simulator
// wakes that with the result, or to make the call again.
//
//go:linkname seedquakeSyscall syscall.simulatedSyscall6
//go:nosplit
func seedquakeSyscall(number, a1, a2, a3, a4, a5, a6 uintptr) (r1, r2, errno uintptr) {
	gp := getg()
	caller, args := uintptr(seedquakeCallerBlocks), [6]uintptr{a1, a2, a3, a4, a5, a6}
	if seedquakeCanPark() {
		caller = uintptr(unsafe.Pointer(gp))
	}
	interleaves := caller != seedquakeCallerBlocks
	if interleaves {
		before := gp.stack
		seedquakeCallPoint()
		seedquakeAdjustArguments(&args, before)
	}
	result := seedquakeEnter(caller, number, &args)
	for int(result) == seedquakeParked {
		before := gp.stack
		seedquakePark()
		if result = gp.seedquakeResult; int(result) != seedquakeParked {
			break
		}
		seedquakeAdjustArguments(&args, before)
		result = seedquakeEnter(caller, number, &args)
	}
	seedquakeCountSteps(seedquakeStepsPerCall)
	if interleaves {
		seedquakeMaybeSwitch()
	}
	return seedquakeSplit(result, args[2])
}

// Corrects the arguments that are addresses on the goroutine's stack, which may have moved.
//
//go:nosplit
func seedquakeAdjustArguments(args *[6]uintptr, before stack) {
	for i := range args {
		if before.lo <= args[i] && args[i] < before.hi {
			args[i] += getg().stack.hi - before.hi
		}
	}
}

// Answers a call here if its result is known already, and sends it otherwise.
func seedquakeServe() {
	call := &seedquakeCall
	args := &call.args
	seedquakeSendChangedPages()
	if seedquakeSendsStacks {
		seedquakeSendStack(call)
	}
	switch call.number {
	case seedquakeSys_read:
		if args[0] < seedquakeMaxDescriptors && seedquakeDescriptors[args[0]].flags&seedquakeFlag_empty != 0 && args[2] > 0 {
			seedquakeResult = seedquakeReadBuffered(args[0], args[1], args[2])
			return
		}
	case seedquakeSys_fsync, seedquakeSys_fdatasync:
		if call.caller != seedquakeCallerBlocks {
			call.caller |= seedquakeCallerAsync
			seedquakeBegin(call)
			seedquakeResult = seedquakeError(-seedquakeParked)
			return
		}
	case seedquakeSys_write, seedquakeSys_pwrite64, seedquakeSys_sendto:
		buffer := [1]seedquakeBuffer{{args[1], args[2]}}
		seedquakeResult = seedquakeSendBytes(call, buffer[:])
		return
	case seedquakeSys_writev, seedquakeSys_pwritev:
		seedquakeResult = seedquakeSendBytes(call, (*[1024]seedquakeBuffer)(unsafe.Pointer(args[1]))[:min(args[2], 1024)])
		return
	case seedquakeSys_mmap, seedquakeSys_mremap, seedquakeSys_munmap, seedquakeSys_madvise, seedquakeSys_mprotect:
		seedquakeResult = seedquakeServeMemory(call)
		return
	case seedquakeSys_site, seedquakeSys_runtimeOutput, seedquakeSys_recovered:
		call.length = uint32(min(args[4], seedquakeMaxDataBytes))
		seedquakeBegin(call)
		seedquakeAppend(args[3], uintptr(call.length))
		if call.caller == seedquakeCallerBlocks {
			seedquakeResult = seedquakeAwaitResult()
		}
		return
	}
	seedquakeBegin(call)
	seedquakeResult = seedquakeAwaitResult()
}

// Reads from a descriptor that has nothing but its read-ahead buffer.
func seedquakeReadBuffered(fd, address, length uintptr) uintptr {
	descriptor := &seedquakeDescriptors[fd]
	count := min(length, uintptr(descriptor.to-descriptor.from))
	if count == 0 {
		return seedquakeError(_EAGAIN)
	}
	memmove(unsafe.Pointer(address), unsafe.Pointer(&seedquakeReadAhead[fd][descriptor.from]), count)
	descriptor.from += uint16(count)
	seedquakeSendAsync(seedquakeSys_consumed, fd, count, 0, 0, 0)
	return count
}

func seedquakeError(errno uintptr) uintptr {
	return -errno
}

// struct iovec.
type seedquakeBuffer struct{ address, length uintptr }

// Sends a call with the bytes that it writes. A write of at most writableBytes cannot fail, so it is asynchronous.
func seedquakeSendBytes(call *seedquakeCallHeader, buffers []seedquakeBuffer) uintptr {
	total := uintptr(0)
	for _, buffer := range buffers {
		total = min(total+buffer.length, seedquakeMaxDataBytes)
	}
	call.length = uint32(total)
	fd := call.args[0]
	isStream := call.number == seedquakeSys_write || call.number == seedquakeSys_writev
	isAsync := isStream && total > 0 && fd < seedquakeMaxDescriptors && uintptr(seedquakeDescriptors[fd].writableBytes) >= total
	if isAsync {
		seedquakeDescriptors[fd].writableBytes -= call.length
		call.caller = seedquakeCallerAsync
	}
	seedquakeBegin(call)
	left := total
	for _, buffer := range buffers {
		count := min(buffer.length, left)
		seedquakeAppend(buffer.address, count)
		left -= count
	}
	if isAsync {
		return total
	}
	return seedquakeAwaitResult()
}

//go:nosplit
func exit(code int32) {
	seedquakeAsk(seedquakeSys_exit_group, uintptr(code), 0, 0)
}

// The runtime sleeps only to let other threads go on, and there are none.
//
//go:nosplit
func usleep(usec uint32) {}

// Makes one of the calls whose data is a text.
func seedquakeSendText(caller, number, a1, a2, a3 uintptr, text string) uintptr {
	return seedquakeEnter(caller, number, &[6]uintptr{a1, a2, a3, uintptr(unsafe.Pointer(unsafe.StringData(text))), uintptr(len(text))})
}

func seedquakeReportSite(id uint32, file string, line, operation uint32) {
	seedquakeSendText(seedquakeCallerAsync, seedquakeSys_site, uintptr(id), uintptr(line), uintptr(operation), file)
}

//go:nosplit
func seedquakeAskDelay(id, passes uint32) int32 {
	return int32(seedquakeAsk(seedquakeSys_delay, uintptr(id), uintptr(passes), 0))
}
