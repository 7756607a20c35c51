/** The changes to Go's standard library with which the simulator schedules the goroutines of a module. guest/scheduling.ts has their imports. */

import { delayPoints } from "../../go/delays/edits.ts";
import { adding, type Change, replacing } from "../../go/overlay.ts";
import { schedulingModule, stopAndPrintErrno } from "../messages.ts";

const imported = (name: string, declaration: string): string =>
  `\n//go:wasmimport ${schedulingModule} ${name}\n//go:noescape\nfunc ${declaration}\n`;

/** What points.go needs from a target. The guest keeps `seedquakeDelayEpoch` up to date once it knows its address. */
const targetFunctions = `package runtime

import "unsafe"
${imported("report_site", "seedquakeNewSite(id uint32, file unsafe.Pointer, length, line, operation uint32, epoch unsafe.Pointer)")}
${imported("ask_delay", "seedquakeAskDelay(id, passes uint32) int32")}
${imported("begin_goroutines", "seedquakeBeginGoroutines()")}
${imported("end_goroutines", "seedquakeEndGoroutines()")}
func seedquakeReportSite(id uint32, file string, line, operation uint32) {
	seedquakeNewSite(id, unsafe.Pointer(unsafe.StringData(file)), uint32(len(file)), line, operation, unsafe.Pointer(&seedquakeDelayEpoch))
}

// The guest charges time for system calls instead.
func seedquakeCountSteps(uint32) {}

func seedquakeReportGoroutines() {
	seedquakeBeginGoroutines()
	seedquakePrintGoroutines()
	seedquakeEndGoroutines()
}
`;

export const delays: Change = {
  loss: `${delayPoints.loss}, \`tolerated\` has no delay-thread, and stories do not show which goroutines wait`,
  edits: {
    ...delayPoints.edits,
    "runtime/seedquake_target.go": adding(() => targetFunctions),
    "runtime/netpoll_wasip1.go": replacing([
      [/\terrno := poll_oneoff\(.*/, `$&; if errno == ${stopAndPrintErrno} { seedquakeReportGoroutines(); exit(0) }`],
    ]),
    "runtime/proc.go": replacing([[/fatal\("all goroutines are asleep/, "seedquakeReportGoroutines(); $&"]]),
  },
};

/** A call that syncs only begins to do so. Its goroutine then sleeps, and finishes the sync. */
const syncFunctions = `package runtime

import "unsafe"
${imported("take_sync", "seedquakeTakeSync(id unsafe.Pointer) uint32")}
${imported("finish_sync", "seedquakeFinishSync(id uint32)")}
//go:linkname seedquakeAwaitSync
func seedquakeAwaitSync() {
	var id uint32
	if us := seedquakeTakeSync(unsafe.Pointer(&id)); us > 0 {
		timeSleep(int64(us) * 1000)
		seedquakeFinishSync(id)
	}
}
`;

export const concurrentSyncs: Change = {
  loss: "no other goroutine runs during a sync",
  edits: {
    "runtime/seedquake_sync.go": adding(() => syncFunctions),
    // A write syncs if its file was opened with O_SYNC.
    "syscall/fs_wasip1.go": replacing(
      ["fd_sync", "fd_write", "fd_pwrite"].map((call) => [new RegExp(`\\terrno := ${call}\\(.*`), "$&; seedquakeAwaitSync()"]),
      "\n//go:linkname seedquakeAwaitSync runtime.seedquakeAwaitSync\nfunc seedquakeAwaitSync()\n",
    ),
  },
};
