/** One run on real processes, from the start of their supervisor until nothing of them is left. */

import { availableParallelism, loadavg } from "node:os";
import type { Recording } from "../../check/checkers/recording.ts";
import type { Protocol } from "../../protocol.ts";
import type { Plan } from "../../scenario/scenario.ts";
import { defaultBudgets } from "../../sim/index.ts";
import type { ClusterOptions } from "../../sim/options.ts";
import { simulate } from "../simulated.ts";
import type { Setup, WorldOptions } from "../world.ts";
import type { LiveCluster } from "./cluster.ts";
import type { Cast } from "./orders.ts";
import { Remote } from "./remote.ts";

/** What a kind of system puts into its runs. */
export interface Staging {
  readonly what: Cast["what"];
  nodes(remote: Remote): Pick<Protocol, "create" | "createClient">;
  cluster(options: ClusterOptions, remote: Remote): LiveCluster;
}

/** A server may print many lines at once, and each is an effect of its node. */
const budgets = { ...defaultBudgets, effects: 1_000_000 };
/** A machine counts as overloaded with so many waiting processes for each core, or when it stood still for so long. */
const overload = { load: 2, lateMs: 1_000 };

export function runLive(setup: Setup, plan: Plan, seed: number, { beat }: WorldOptions, staging: Staging): Recording {
  const { servers, clients, policy, options } = setup.scenario;
  if (process.platform === "win32") {
    const sentence = "real processes need signals and named pipes, which Windows lacks; run this under WSL";
    const stop = { family: "budget", check: "cannot-host", sentence, atUs: 0 } as const;
    return { history: [], trace: [], effects: new Map(), digest: "0".repeat(16), events: 0, healAtUs: 0, endUs: 0, stop };
  }
  const asked = policy.role ?? setup.protocol.roles[0]!.name;
  const env = options as Cast["env"];
  const remote = new Remote({ what: staging.what, servers, clients, asked, timeoutMs: policy.timeoutMs, env });
  let cluster: LiveCluster | undefined;
  try {
    // No code of the user's runs in this thread, so it needs no traps.
    const protocol = { ...setup.protocol, ...staging.nodes(remote), surround: () => () => {} };
    const create = (given: ClusterOptions): LiveCluster => {
      cluster = staging.cluster(given, remote);
      return cluster;
    };
    const how = { trace: true, sites: false, budgets, ...(beat && { beat }) };
    const recording = simulate({ ...setup, protocol }, plan, seed, how, { finalReads: true, cluster: create });
    return { ...recording, overloaded: overloadOf(cluster!) };
  } finally {
    remote.close();
  }
}

export function overloadOf({ lateMs }: Pick<LiveCluster, "lateMs">): string | undefined {
  const [load, cores] = [loadavg()[0]!, availableParallelism()];
  if (lateMs > overload.lateMs) return `the machine stalled for ${Math.round(lateMs)} ms`;
  return load > overload.load * cores ? `the machine was overloaded (a load of ${load.toFixed(1)} on ${cores} cores)` : undefined;
}
