// Sends the stack of each possible delay, and of each system call that may change a file or send bytes. go/native/stacks.ts reads it.
// The run must be the same without this, so nothing here allocates, counts a step or leaves a random number used.

package runtime

import "unsafe"

var seedquakeSendsStacks bool

// For each frame a line with its function, its file and its line number, separated by tabs.
var seedquakeStack struct {
	used  int
	bytes [8192]byte
}

const seedquakeMaxCallers = 24

func seedquakeSendStack(call *seedquakeCallHeader) {
	mp := getg().m
	// A call that the filter has trapped runs on the signal stack, and its goroutine has not saved its frame pointer.
	if getg() != mp.g0 || mp.curg == nil || (call.number >= seedquakeSys_start && call.number != seedquakeSys_delay) {
		return
	}
	switch call.number {
	case seedquakeSys_read, seedquakeSys_pread64, seedquakeSys_mmap, seedquakeSys_munmap, seedquakeSys_madvise:
		return
	}
	// The cache of line numbers evicts its entries at random.
	random, cache := mp.cheaprand, mp.pcvalueCache
	seedquakeStack.used = 0
	gp, frames := mp.curg, 0
	for fp := gp.sched.bp; gp.stack.lo <= fp && fp+16 <= gp.stack.hi && frames < seedquakeMaxCallers; frames++ {
		seedquakeAddFrames(*(*uintptr)(unsafe.Pointer(fp + 8)))
		fp = *(*uintptr)(unsafe.Pointer(fp))
	}
	mp.cheaprand, mp.pcvalueCache = random, cache
	seedquakeSendAsync(seedquakeSys_stack, 0, 0, 0, uintptr(unsafe.Pointer(&seedquakeStack.bytes)), uintptr(seedquakeStack.used))
}

// Adds the function with this return address, after those that were inlined into it.
func seedquakeAddFrames(pc uintptr) {
	function := findfunc(pc - 1)
	if !function.valid() {
		return
	}
	for unwinder, frame := newInlineUnwinder(function, pc-1); frame.valid(); frame = unwinder.next(frame) {
		var digits [20]byte
		file, line := unwinder.fileLine(frame)
		name, number := unwinder.srcFunc(frame).name(), itoa(digits[:], uint64(line))
		stack := &seedquakeStack
		if stack.used+len(name)+len(file)+len(number)+3 > len(stack.bytes) {
			return
		}
		for _, text := range [...]string{name, "\t", file, "\t"} {
			stack.used += copy(stack.bytes[stack.used:], text)
		}
		stack.used += copy(stack.bytes[stack.used:], number)
		stack.used += copy(stack.bytes[stack.used:], "\n")
	}
}
