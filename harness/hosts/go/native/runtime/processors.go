// What a program sees of a machine with several processors, although its process has one thread: their number, and other goroutines
// that run around its system calls.

package runtime

import "unsafe"

// What NumCPU and GOMAXPROCS return. Until the process is configured, they return the real number of Ps, which is 1.
var seedquakeCPUs, seedquakeMaxProcs int32

// `procs` is what the runtime has read from the variable GOMAXPROCS, if that is set.
func seedquakeInitMaxProcs(procs int32) {
	seedquakeMaxProcs = seedquakeCPUs
	if seedquakeCPUs > 0 && sched.customGOMAXPROCS {
		seedquakeMaxProcs = procs
	}
}

// Stands in for GOMAXPROCS.
func seedquakeSetMaxProcs(n int) int {
	previous := int(seedquakeMaxProcs)
	if n > 0 {
		seedquakeMaxProcs = int32(n)
	}
	return previous
}

// One system call in this many is followed by another goroutine, if one can run.
const seedquakeCallsPerSwitch = 4

func seedquakeMaybeSwitch() {
	if cheaprandn(seedquakeCallsPerSwitch) == 0 && (!runqempty(getg().m.p.ptr()) || !sched.runq.empty()) {
		// The goroutine takes a random place in the run queue.
		goyield()
	}
}

// How far the caller of a system call is looked for. A response through net/http and crypto/tls takes about 20 frames.
const seedquakeMaxFrames = 64

// The delay point of a system call. It belongs to the innermost caller outside the standard library, such as the line with os.ReadFile
// or json.Encoder.Encode. A goroutine of the standard library has no such caller.
//
//go:noinline
func seedquakeCallPoint() {
	// A pointer, so that it is adjusted when the stack moves.
	frame := (*seedquakeFrame)(unsafe.Pointer(getfp()))
	for range seedquakeMaxFrames {
		// Assembly may have used the register for something else.
		if at, stack := uintptr(unsafe.Pointer(frame)), getg().stack; at < stack.lo || at+unsafe.Sizeof(*frame) > stack.hi {
			return
		}
		site := seedquakeSiteAt(frame.returnPC)
		if site.pc == 0 && !seedquakeAddCallSite(site, frame.returnPC) {
			return
		}
		if site.id != 0 {
			seedquakePass(site)
			return
		}
		frame = frame.caller
	}
}

// What a frame pointer points to.
type seedquakeFrame struct {
	caller   *seedquakeFrame
	returnPC uintptr
}

// Only the simulator knows which files belong to the standard library. The site gets no id if all functions inlined at pc do.
func seedquakeAddCallSite(site *seedquakeSite, pc uintptr) bool {
	function := findfunc(pc)
	if !function.valid() || !seedquakeReserveSite(site, pc) {
		return false
	}
	for unwinder, frame := newInlineUnwinder(function, pc-1); frame.valid(); frame = unwinder.next(frame) {
		file, line := unwinder.fileLine(frame)
		if seedquakeSendText(seedquakeCallerBlocks, seedquakeSys_site, uintptr(seedquakeSiteCount), uintptr(line), seedquakeOperationCall, file) != 0 {
			site.id = seedquakeSiteCount
			break
		}
	}
	return true
}
