/** Writes core files of an executable's processes at a moment of a replay, and prints the commands that open them in gdb. */

import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { runningProcesses } from "../../hosts/apps/native/processes.ts";
import { writeCoreFile } from "../../hosts/executables/debug/core-file.ts";
import { ExecutableProcess } from "../../hosts/executables/process.ts";
import type { Thread } from "../../hosts/executables/tasks/tasks.ts";
import { argument } from "../../report/words/names.ts";
import { formatUs } from "../../text/units.ts";
import { out } from "../terminal.ts";
import { UsageError } from "../usage.ts";
import type { NativeStop } from "./delve.ts";

/** Of a pod, all containers that run then are saved. A node that is down at the moment is saved after its next start. The first crash or panic after that gets a core file too. */
export function prepareCoreFiles(node: string, momentUs: number): NativeStop {
  const commands: string[] = [];
  let folder: string | undefined;
  let hasCrashed = false;
  function save(thread: Thread, place: string, name: string, when: string): void {
    folder ??= mkdtempSync(join(tmpdir(), "seedquake-core-"));
    const path = join(folder, `${place.replace("/", "-")}-${name}.core`);
    const { executable, movedLibraries } = writeCoreFile(path, thread);
    const folders = [...new Set(movedLibraries.map((library) => dirname(library)))].join(":");
    const options = folders === "" ? [] : ["-iex", argument(`set solib-search-path ${folders}`)];
    const words = [...options, argument(executable ?? thread.process.executable), argument(path)];
    commands.push(`${place}, process ${thread.process.pid} (${thread.name}), ${when}:`, `  gdb ${words.join(" ")}`);
  }
  return {
    beat(_event, _node, atUs) {
      if (atUs < momentUs || folder !== undefined) return;
      for (const [id, process, container] of runningProcesses()) {
        if (id !== node || !(process instanceof ExecutableProcess)) continue;
        const place = container === "" ? node : `${node}/${container}`;
        for (const thread of process.inspector.mainThreads)
          save(thread, place, String(thread.process.pid), `at ${formatUs(atUs)}`);
        process.inspector.watchCrashes((thread) => {
          if (!hasCrashed) save(thread, place, "crash", "at its next crash");
          hasCrashed = true;
        });
      }
    },
    onRunEnd() {},
    checkAttached() {
      if (folder === undefined)
        throw new UsageError(
          `--until: ${node} had no process from ${formatUs(momentUs)} to the end of the run; choose an earlier moment`,
          "until",
        );
      for (const line of commands) out(line);
    },
  };
}
