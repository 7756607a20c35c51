/** Stops a replay until Delve has attached to the real process of a Go node. */

import { createHash } from "node:crypto";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { allowDebugger, runningGoProcesses } from "../../hosts/apps/go/machines.ts";
import { ourCacheFolder } from "../../hosts/common/cache.ts";
import type { GoSources } from "../../hosts/go/delays/sites.ts";
import { findSourceFolders } from "../../hosts/go/source-folders.ts";
import { argument } from "../../report/words/names.ts";
import type { TracedRun } from "../../run/run.ts";
import { scenarioOfSeed } from "../../run/seeds.ts";
import type { Heartbeat } from "../../run/simulate.ts";
import { type Catalogue, protocolOf, worldOf } from "../../scenario/catalogue.ts";
import { didYouMean } from "../../text/suggest.ts";
import { formatUs } from "../../text/units.ts";
import type { Scenario } from "../../worlds/scenario.ts";
import { complain } from "../terminal.ts";
import { UsageError } from "../usage.ts";

const pollMs = 50;

export interface NativeStop {
  /** Call it before each event of the run. It blocks at the moment. */
  readonly beat: Heartbeat;
  onRunEnd(): void;
  /** @throws UsageError if the run has ended without a stop */
  checkAttached(): void;
}

/**
 * `target` names the node. Without one, it is that of the moment's record, or else any Go node. A node that is down at the moment stops at
 * its next start. Returns undefined if the record belongs to a server that is no Go program.
 * @throws UsageError
 */
export async function prepareDelve(
  scenario: Scenario,
  whole: TracedRun,
  catalogue: Catalogue,
  moment: { readonly atUs: number; readonly node?: string },
  target: string | true,
): Promise<NativeStop | undefined> {
  const { goRoles = [], goPrograms = [] } = worldOf(protocolOf(scenario, catalogue));
  const { servers, clients } = scenarioOfSeed(scenario, whole.seed);
  // A program beyond those of the roles is the client.
  const hasGoClient = goPrograms.length > goRoles.length;
  const nodes = [...servers.flatMap(({ id, role }) => (goRoles.includes(role) ? id : [])), ...(hasGoClient ? clients : [])];
  if (target !== true && !nodes.includes(target))
    throw new UsageError(
      `--inspect-brk ${target}: expected a node that runs a Go program, or the address of an inspector; ${didYouMean(target, nodes)}`,
      "option-value",
    );
  const named = target === true ? moment.node : target;
  if (servers.some(({ id }) => id === named && !nodes.includes(id))) return undefined;
  const wanted = named !== undefined && nodes.includes(named) ? [named] : nodes;
  const old = scenario.old && worldOf(protocolOf(scenario.old, catalogue)).goPrograms;
  const initFile = await writeInitFile([...(old ?? []), ...goPrograms], dirname(resolve(scenario.protocol)));
  let reachedUs: number | undefined;
  let hasAttached = false;
  function stopIfRunning(): void {
    if (hasAttached || reachedUs === undefined) return;
    const running = runningGoProcesses().flatMap(([node, { realPid }]) =>
      wanted.includes(node) && realPid !== undefined ? [{ node, pid: realPid }] : [],
    );
    if (running.length === 0) return;
    hasAttached = true;
    const commands = running.map(({ node, pid }) => `\n  ${node}: dlv attach ${pid} --init ${argument(initFile)}`).join("");
    const which = running.length > 1 ? " to one node" : "";
    complain(
      `waiting for Delve at ${formatUs(reachedUs)}; attach it${which} in another terminal:${commands}`,
      "waiting-for-debugger",
    );
    const sleeper = new Int32Array(new SharedArrayBuffer(4));
    while (running.every(({ pid }) => isUntraced(pid))) Atomics.wait(sleeper, 0, 0, pollMs);
  }
  allowDebugger(stopIfRunning);
  return {
    beat(_event, _node, atUs) {
      if (atUs < moment.atUs) return;
      reachedUs = atUs;
      stopIfRunning();
    },
    onRunEnd() {
      reachedUs = undefined;
    },
    checkAttached() {
      if (hasAttached) return;
      throw new UsageError(
        `--until: ${wanted.join(", ")} had no process from ${formatUs(moment.atUs)} to the end of the run; choose an earlier moment`,
        "until",
      );
    },
  };
}

/** A process that was killed from outside ends the wait too. */
function isUntraced(pid: number): boolean {
  const status = readFileSync(`/proc/${pid}/status`, "utf8");
  return /^TracerPid:\s*0$/m.test(status) && !/^State:\s*Z/m.test(status);
}

/** Writes the commands with which Delve finds the source files, and returns the path of that file. */
async function writeInitFile(programs: readonly GoSources[], from: string): Promise<string> {
  const cache = join(ourCacheFolder(), "go", `delve-${createHash("sha256").update(from).digest("hex").slice(0, 8)}`);
  mkdirSync(cache, { recursive: true });
  const folders = new Map<string, string>();
  for (const program of programs) for (const rule of await findSourceFolders(program, from, cache)) folders.set(...rule);
  // Delve takes the first rule that matches.
  const rules = [...folders].sort(([a], [b]) => b.length - a.length);
  const file = join(cache, "init");
  writeFileSync(
    file,
    rules.map((rule) => `config substitute-path ${rule.map((one) => JSON.stringify(one)).join(" ")}\n`).join(""),
  );
  return file;
}
