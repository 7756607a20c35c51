/** Connects a WebAssembly process to the wire of a Maelstrom node. */

import { reportCrash } from "../machine/supervisor.ts";
import { emptyDisk, WasiProcess, type WasiProgram } from "../wasi/process.ts";
import type { NodeRuntime } from "./simulated-node.ts";

/** `threadIndex` must differ from that of every other node in the run. `program` is called at each start, as the version may have changed. */
export function wasiNode(threadIndex: number, program: () => WasiProgram): NodeRuntime<WasiProcess> {
  return {
    write: (process, text) => process.write(text),
    machineOptions: (wire) => ({
      image: emptyDisk,
      restartTimer: "restart",
      launch: (host) =>
        new WasiProcess(host, program(), { threadIndex, onStart: () => wire.started(), onLine: (line) => wire.heard(line) }),
      // A node may end only after SIGTERM or a disk error, and may crash only on purpose after a disk error.
      supervisor({ code, crash, followsDiskError, wasTerminating }, { ctx }) {
        const isExcused = followsDiskError === true && crash?.isAccidental !== true;
        if (isExcused && !wasTerminating) ctx.fact("exits after a disk error");
        if (isExcused || (wasTerminating && crash === undefined)) return "restart";
        if (crash === undefined) wire.exited(code);
        else reportCrash(ctx, crash);
        return "failed";
      },
    }),
  };
}
