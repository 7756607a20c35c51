/** The row in which a server is killed while it starts, after it has begun to write to a dependency or a volume. */

import type { Params } from "../../../../faults/fault.ts";
import type { NodeId } from "../../../../protocol.ts";
import type { Service } from "../../../../worlds/servers/services.ts";
import { type Moment, momentsOf, StartLog } from "../services/start-log.ts";
import { isPod, stopWordOf } from "../stops.ts";
import { type Action, isExcluded, type Untested } from "./actions.ts";
import type { DisruptionRun } from "./disruption-run.ts";
import { restart } from "./restarts.ts";

/** A server may open its port before it loads the application, and a worker opens none. Their starts last this much longer, in µs. */
const lateStartUs = { listener: 1_000_000, worker: 5_000_000 } as const;
/** A worker may first sleep for this long, in µs, to let its dependencies start. */
const workerDelayUs = 30_000_000;
const pollUs = 100_000;

/** One undisturbed start shows the moments. Each further one is killed at one of them, and the last runs to its end. */
export function interruptStarts(run: DisruptionRun, { name, nodes }: Service): Action | Untested {
  const node = nodes.find((one) => run.permits(...killOf(run, one)));
  if (node === undefined) return isExcluded(name);
  const starts = new Starts(run, node);
  const { shortfall, ...rest } = starts.interrupt();
  starts.close();
  // The row still counts the writes that this restart has lost.
  return { servers: [node], ...rest, ...(shortfall !== undefined && { shortfall: `${shortfall}, so it was only restarted` }) };
}

/** A pod is deleted without a grace period, because a kill would spare its init containers. */
function killOf({ plan }: DisruptionRun, node: NodeId): [word: string, params: Params] {
  return isPod(plan, node) ? ["recreate", { nodes: [node], graceUs: 0 }] : ["kill", { nodes: [node], disk: "keep" }];
}

/** It sends no requests during a start, since their queries would pass for those of the start. */
class Starts {
  private readonly run: DisruptionRun;
  private readonly node: NodeId;
  private readonly fromUs: number;
  private readonly isListener: boolean;
  /** It belongs to the latest start. */
  private log: StartLog | undefined;

  constructor(run: DisruptionRun, node: NodeId) {
    this.run = run;
    this.node = node;
    this.fromUs = run.stage.nowUs;
    this.isListener = run.running.includes(node);
  }

  /** Returns why no start was interrupted, if none was. */
  interrupt(): Pick<Action, "shortfall" | "isNeedless"> {
    const { stage, list } = this.run;
    this.restart("in order");
    const startedUs = stage.nowUs;
    if (!this.awaitStart()) return { shortfall: `${this.node} was too slow to start` };
    const startUs = stage.nowUs - startedUs;
    const all = momentsOf(this.log!.counts);
    if (all.length === 0)
      return { shortfall: "its start gets no response from a dependency and changes no volume", isNeedless: true };
    const { count, skipped } = list.interruptedStarts!;
    const moments = all.slice(0, count).map((_, i) => all[(skipped + i) % all.length]!);
    return this.killAt(moments, 2 * startUs) > 0 ? {} : { shortfall: "its later starts did not repeat the writes of the first" };
  }

  close(): void {
    this.log?.close();
  }

  /** Returns how many of the moments came within `patienceUs` of a start. */
  private killAt(moments: readonly Moment[], patienceUs: number): number {
    let kills = 0;
    let isRunning = true;
    for (const moment of moments) {
      if (isRunning) this.restart("in order");
      this.run.stage.wait(patienceUs, () => this.log!.hasReached(moment));
      isRunning = !this.log!.hasReached(moment);
      // It may be waiting for a lock.
      if (isRunning && this.isStarting) break;
      if (isRunning) continue;
      this.restart("by a kill");
      kills++;
    }
    return kills;
  }

  private restart(how: "in order" | "by a kill"): void {
    const { run, node } = this;
    const onExit = (): void => {
      this.close();
      this.log = new StartLog(run.stage, node);
    };
    const orderly = stopWordOf(run.plan, node);
    const [word, params] = killOf(run, node);
    if (how === "in order" && run.allows(orderly, node)) restart(run, orderly, node, onExit);
    else restart(run, word, node, onExit, params);
    run.joinFaultsSince(this.fromUs);
  }

  private get isStarting(): boolean {
    const { stage } = this.run;
    return this.isListener ? !stage.isReady(this.node) : stage.orchestrator?.awaitsContainer?.(this.node) === true;
  }

  /** Returns false if the start does not end. */
  private awaitStart(): boolean {
    const { stage, list } = this.run;
    const untilUs = stage.nowUs + list.recoveryUs;
    while (this.isStarting && stage.nowUs < untilUs) stage.wait(pollUs);
    if (this.isStarting) return false;
    if (!this.isListener) stage.wait(workerDelayUs, () => Object.values(this.log!.counts).some((count) => count > 0));
    stage.wait(lateStartUs[this.isListener ? "listener" : "worker"]);
    return true;
  }
}
