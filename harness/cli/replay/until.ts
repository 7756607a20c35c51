/** replay --until: shows a run up to a moment with the state of every node, or pauses a debugger there. */

import inspector from "node:inspector";
import { isDeepStrictEqual } from "node:util";
import { ThisThread } from "../../campaign/executors/this-thread.ts";
import { timeline } from "../../report/index.ts";
import { wordsOf } from "../../report/reporter.ts";
import type { TracedRun } from "../../run/run.ts";
import { scenarioOfSeed } from "../../run/seeds.ts";
import type { Heartbeat, RunWatcher } from "../../run/simulate.ts";
import { protocolOf, worldOf } from "../../scenario/catalogue.ts";
import type { Catalogue } from "../../scenario/index.ts";
import { didYouMean } from "../../text/suggest.ts";
import { formatUs } from "../../text/units.ts";
import type { Scenario } from "../../worlds/scenario.ts";
import { setting } from "../setting.ts";
import { complain, exit, out, paint } from "../terminal.ts";
import { UsageError } from "../usage.ts";
import { watchHandlers } from "./breakpoints.ts";
import type { NativeStop } from "./delve.ts";
import { type Moment, momentOf } from "./moment.ts";

const addressForm = /^(?:(.+):)?(\d+)$/;

/** `whole`: the run to its end. For a debugger it is made again in this thread. */
export async function replayUntil(
  scenario: Scenario,
  whole: TracedRun,
  catalogue: Catalogue,
  until: string,
  inspect: string | true | undefined,
): Promise<number> {
  const moment = momentOf(until, whole);
  if (inspect !== undefined) return replayInDebugger(scenario, whole, catalogue, moment, inspect);
  const trace = whole.trace.filter(({ n }) => n <= moment.last);
  const words = wordsOf(scenario, setting(catalogue, ""));
  const { violation: _later, ...before } = whole;
  for (const line of timeline({ ...before, trace }, scenario, words)) out(line);
  out("");
  out(`states at ${formatUs(moment.atUs)}, after record ${moment.last} of ${whole.trace.length}`);
  for (const { id } of scenarioOfSeed(scenario, whole.seed).servers)
    out(`  ${id}  ${JSON.stringify(stateOf(whole, id, moment.last))}`);
  return exit.asExpected;
}

/** The state of a node at that moment. */
function stateOf({ states }: TracedRun, node: string, last: number): Readonly<Record<string, unknown>> {
  let state: Record<string, unknown> = {};
  for (const change of states) {
    if (change.node !== node || change.n > last) continue;
    if (change.first) state = {};
    Object.assign(state, change.changed);
    for (const field of change.gone ?? []) delete state[field];
  }
  return state;
}

/** Waits for a debugger of this process. Returns what pauses it at the moment. */
function openInspector(address: string | true, atUs: number, pause: () => void): Heartbeat {
  const [, host, port] = addressForm.exec(address === true ? "9229" : address) ?? [];
  if (port === undefined || Number(port) > 65_535)
    throw new UsageError(
      `--inspect-brk ${String(address)}: expected a port, or host:port, such as 127.0.0.1:9229`,
      "option-value",
    );
  complain(
    `waiting for a debugger; it will pause at ${formatUs(atUs)} (chrome://inspect, or: node inspect ${host ?? "127.0.0.1"}:${port})`,
    "waiting-for-debugger",
  );
  inspector.open(Number(port), host, true);
  let stopped = false;
  return (_event, _node, nowUs) => {
    if (stopped || nowUs < atUs) return;
    stopped = true;
    pause();
  };
}

/** For gdb or Delve. Undefined if the node that is meant runs JavaScript. @throws UsageError */
async function prepareNativeStop(
  scenario: Scenario,
  whole: TracedRun,
  catalogue: Catalogue,
  moment: Moment,
  target: string | true,
): Promise<NativeStop | undefined> {
  const { goPrograms, executableRoles = [] } = worldOf(protocolOf(scenario, catalogue));
  const { servers } = scenarioOfSeed(scenario, whole.seed);
  const executables = servers.flatMap(({ id, role }) => (executableRoles.includes(role) ? id : []));
  const named = target === true ? moment.node : target;
  if (named !== undefined && executables.includes(named))
    return (await import("./core-files.ts")).prepareCoreFiles(named, moment.atUs);
  if (goPrograms !== undefined) return (await import("./delve.ts")).prepareDelve(scenario, whole, catalogue, moment, target);
  if (target === true || executables.length === 0) return undefined;
  throw new UsageError(
    `--inspect-brk ${target}: expected a node that is an executable, or the address of an inspector; ${didYouMean(target, executables)}`,
    "option-value",
  );
}

/** Makes the run again in this thread, which has no watchdog. */
async function replayInDebugger(
  scenario: Scenario,
  whole: TracedRun,
  catalogue: Catalogue,
  moment: Moment,
  target: string | true,
): Promise<number> {
  const { watched, pause, cancel, hasPaused } = watchHandlers(catalogue);
  const isAddress = target !== true && addressForm.test(target);
  const native = isAddress ? undefined : await prepareNativeStop(scenario, whole, catalogue, moment, target);
  const beat = native?.beat ?? openInspector(target, moment.atUs, pause);
  // A strategy may first make other runs to choose the plan.
  let isMeant = false;
  const watcher: RunWatcher = {
    begins(_prepared, _seed, plan) {
      isMeant = isDeepStrictEqual(plan, whole.plan);
    },
    beat(...event) {
      if (isMeant) beat(...event);
    },
    ends() {
      cancel();
      native?.onRunEnd();
    },
  };
  const again = await new ThisThread(watched, { watcher }).submit({
    kind: "trace",
    scenario,
    seed: whole.seed,
    seeksNearest: false,
  });
  native?.checkAttached();
  if (native === undefined && !hasPaused())
    out(`the debugger did not pause: none of your JavaScript ran at or after ${formatUs(moment.atUs)}; choose an earlier moment`);
  out(
    again.digest === whole.digest
      ? `${paint("green", "the same run")}: digest ${again.digest}`
      : "the run was different under the debugger",
  );
  return again.digest === whole.digest ? exit.asExpected : exit.ours;
}
