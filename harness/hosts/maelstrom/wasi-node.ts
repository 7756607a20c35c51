/** Connects a WebAssembly process to the wire of a Maelstrom node. */

import { stopAtCrash } from "../machine/crash-reports.ts";
import type { Overlay } from "../machine/disk/overlay.ts";
import { WasiProcess, type WasiProgram } from "../wasi/process.ts";
import { mayNodeExit, type NodeRuntime } from "./simulated-node.ts";

/** `threadIndex` must differ from that of every other node in the run. `program` and `overlay` are called at each start, as the version may have changed. */
export function wasiNode(
  threadIndex: number,
  program: () => WasiProgram,
  overlay: () => Overlay | undefined,
): NodeRuntime<WasiProcess> {
  return {
    write: (process, text) => process.write(text),
    machineOptions: (wire) => ({
      image: program().image,
      overlay,
      restartTimer: "restart",
      isExternal: true,
      launch: (host) =>
        new WasiProcess(host, program(), { threadIndex, onStart: () => wire.started(), onLine: (line) => wire.heard(line) }),
      supervisor(ended, { ctx }) {
        const { code, crash, followsDiskError, wasTerminating } = ended;
        if (mayNodeExit(ended, wasTerminating)) {
          if (followsDiskError === true && !wasTerminating) ctx.fact("exits after a disk error");
          if (!wasTerminating) wire.quit();
          return "restart";
        }
        if (crash !== undefined) {
          stopAtCrash(ctx, crash);
          // The run goes on only if the scenario allows the crash.
          wire.quit();
          return "restart";
        }
        wire.exited(code);
        // A removed server may exit with code 0.
        return code === 0 ? "finished" : "failed";
      },
    }),
  };
}
