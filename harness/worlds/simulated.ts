/** The simulator as a world for protocols. Pure and synchronous: the same seed gives the same run. */

import type { Recording } from "../check/checkers/recording.ts";
import { withShownMessages } from "./message-names.ts";
import { policies } from "./policy.ts";
import { endsWhenReady } from "./purpose.ts";
import type { Plan } from "./scenario.ts";
import { Simulation } from "./simulation.ts";
import type { Setup, World, WorldOptions } from "./world.ts";

/** The faults of apps, and what a protocol has in their place. */
const insteadOf: Readonly<Record<string, string>> = {
  "bad-response": "loss or hold",
  "late-start": "crash, with at: 0s",
  "fail-over": "crash",
  kill: "crash",
  "power-cut": "crash",
  terminate: "crash",
  "sync-error": "lost-sync",
};

export const simulated: World = {
  runs: "protocol",
  nodeKind: "handlers",
  policy: policies.protocol,
  supportsMonitor: true,
  repeats: true,
  compareVersions: () => ({}),
  refuses: (fault) =>
    Object.hasOwn(insteadOf, fault)
      ? `${fault} is for apps, whose processes run on machines; write ${insteadOf[fault]}`
      : undefined,
  run: simulate,
};

/** The protocols that have used promises and Node's own resources in one run, if only to print. Watching them changes nothing in a run. */
const withResources = new WeakSet<object>();

function simulate(setup: Setup, plan: Plan, seed: number, options: WorldOptions): Recording {
  const { trace, observer, survey, step } = options;
  // Those who follow a run must not see it twice.
  const watchesResources = trace === true || (observer ?? survey ?? step) !== undefined || withResources.has(setup.protocol);
  const run = new Simulation(setup, plan, seed, options);
  const release = run.cluster.watchPromises(watchesResources);
  let recording: Recording;
  let hasMissedResources: boolean;
  try {
    recording = run.perform(() => withDecodedMessages(play(run), setup, run));
  } finally {
    hasMissedResources = release();
  }
  if (!hasMissedResources) return recording;
  withResources.add(setup.protocol);
  return simulate(setup, plan, seed, options);
}

function withDecodedMessages(recording: Recording, { protocol, scenario }: Setup, { cluster }: Simulation): Recording {
  if (protocol.decodeMessage === undefined || recording.trace.length === 0) return recording;
  const servers = scenario.servers.map(({ id }) => id);
  return {
    ...recording,
    trace: withShownMessages(recording.trace, servers, protocol.decodeMessage.bind(protocol), cluster.binaryMessages),
  };
}

function play(run: Simulation): Recording {
  run.boot();
  if (endsWhenReady(run.purpose)) return run.record();
  run.start();
  run.runPlan();
  if (run.awaitsHeal) {
    run.heal();
    run.settleMembership();
    run.sendFinalRequests({ isHosted: false });
  }
  run.end();
  return run.record();
}
