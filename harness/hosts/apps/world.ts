/** Hosted apps as a world: the simulator, with a machine on each node that runs the app's own code. */

import type { Recording } from "../../check/checkers/recording.ts";
import { defaultEpochMs } from "../../sim/index.ts";
import { countRoundTrips } from "../../worlds/reasons.ts";
import { appCapabilities, type Setup, type World } from "../../worlds/world.ts";
import { learnFromTrace, masked } from "../common/masked-recording.ts";
import { beginRunSecrets } from "../common/run-secrets.ts";
import { realRoundTrips } from "../executables/stub/real-process.ts";
import { reusingProcesses } from "../executables/tape/reuse.ts";
import { datagramType } from "../machine/network/segment.ts";
import { withObservations } from "../machine/observed.ts";
import { confirmingDeadlocks } from "./deadlocks.ts";
import { HostedRun } from "./hosted-run.ts";
import type { Hosting } from "./hosting.ts";
import { noRecovery, type RecoveryResult } from "./lifetime/result.ts";
import { confirmStall, type RunOnce } from "./stalls.ts";

const connections = "an app uses connections, which deliver every byte once and in order";
const killOrCut = "an app crashes in one of two ways: its process is killed, or its machine loses power; write kill or power-cut";

const refused: Readonly<Record<string, string>> = {
  crash: killOrCut,
  "crash-loop": killOrCut,
  corrupt: `${connections}: nothing is corrupted in transit`,
  equivocate: "the messages of an app cannot be forged; remove the item",
  replay: `${connections}: nothing is sent again`,
  resubmit: "the app's own file decides when its clients retry; remove the item",
  "half-open": "for a half-open connection in an app, use disconnect with heard: one, or a partition with direction: out",
  operate: "the fault operate is not supported for apps; remove it",
};

/** TCP delivers every byte once and in order, so these faults affect only UDP. In an app without UDP they have no effect. */
function withDatagramFaults(faults: Setup["faults"]): Setup["faults"] {
  const limited = new Map(faults);
  for (const word of ["duplicate", "reorder"]) {
    const fault = faults.get(word);
    if (fault === undefined) continue;
    limited.set(word, { ...fault, begin: (world, id, params) => fault.begin(world, id, { ...params, types: [datagramType] }) });
  }
  return limited;
}

function withWatch(recording: Recording, { watchedUs, undisturbedUs = 0 }: RecoveryResult): Recording {
  const { activity } = recording;
  if (activity === undefined || watchedUs === undefined) return recording;
  return { ...recording, activity: { ...activity, watchedUs, wholeWatchUs: undisturbedUs + watchedUs } };
}

export function worldOfApp(hosting?: Hosting): World {
  const runOnce: RunOnce = (given, plan, seed, options) => {
    let hosted: HostedRun | undefined;
    let recovery = noRecovery;
    const onRecovery = (result: RecoveryResult): void => {
      recovery = result;
    };
    const setup = { ...given, onRecovery, shortWait: options.shortWait };
    const earlierTrips = realRoundTrips();
    let recording: Recording;
    try {
      recording = reusingProcesses(world, options.reuses, () => {
        if (hosted !== undefined) options.onRestart?.();
        recovery = noRecovery;
        beginRunSecrets();
        hosted = new HostedRun(setup, plan, seed, options, hosting);
        return withObservations(() => hosted!.run());
      });
    } finally {
      countRoundTrips(realRoundTrips() - earlierTrips);
    }
    const { followsShortTimeout, hasSkippedWrongly } = hosted!;
    return { recording: withWatch(recording, recovery), recovery, followsShortTimeout, hasSkippedWrongly };
  };
  const run: World["run"] = (setup, plan, seed, options) => {
    const recording = confirmStall(runOnce, { ...setup, faults: withDatagramFaults(setup.faults) }, plan, seed, options);
    learnFromTrace(recording);
    if (hosting === undefined || hosting.secrets.isEmpty) return recording;
    const names = setup.scenario.servers.flatMap(({ id, role }) => [id, role]);
    return masked(recording, hosting.secrets.mask, names);
  };
  const world: World = {
    ...appCapabilities,
    supportsMonitor: true,
    epochMs: defaultEpochMs,
    repeats: true,
    takesTimeToStart: hosting !== undefined,
    refuses: (fault) => (Object.hasOwn(refused, fault) ? refused[fault] : undefined),
    run: confirmingDeadlocks(run),
  };
  return world;
}

export const hostedWorld: World = worldOfApp();
