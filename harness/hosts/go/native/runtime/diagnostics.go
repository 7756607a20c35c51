// Passes panics and stacks to the simulator in calls of their own, because a program may send its standard error anywhere.

package runtime

import "unsafe"

// True once the process only lists its goroutines.
var seedquakeIsListing bool

// Called with all that the runtime prints. Returns whether it must also be written to the standard error.
//
//go:nosplit
func seedquakeCopyOutput(data *byte, length int32) bool {
	seedquakeEnter(seedquakeCallerAsync, seedquakeSys_runtimeOutput, &[6]uintptr{3: uintptr(unsafe.Pointer(data)), 4: uintptr(length)})
	return !seedquakeIsListing
}

func seedquakeListGoroutinesAndExit() {
	seedquakeIsListing = true
	seedquakePrintGoroutines()
	exit(0)
}

// Called by net/http when it has recovered the panic of a handler. `describe` returns the text that an unrecovered panic would print.
//
//go:linkname seedquakeReportRecovered
func seedquakeReportRecovered(describe func() string) {
	seedquakeSendText(seedquakeCallerAsync, seedquakeSys_recovered, 0, 0, 0, describe())
}
