/**
 * Makes the planned edits, as a person would. A removal first reads its replica, since only an item that is shown can be removed. An edit
 * waits until its client is free, and until enough time has passed since an edit in another tab of its profile.
 */

import type { EditsRecording } from "../../check/edits/recording.ts";
import { stateOf } from "../../check/edits/states.ts";
import { finalRequestId } from "../../check/final-requests.ts";
import type { NodeId } from "../../protocol.ts";
import type { ClientOperation, Cluster } from "../../sim/index.ts";
import type { Op, PlannedOperation } from "../workload.ts";

interface Rules extends Pick<EditsRecording, "hasItems" | "hasCustomEdits"> {
  readonly apartUs: number;
}

export class Editor {
  private readonly cluster: Cluster;
  private readonly rules: Rules;
  /** By client: the edits that are due. The first one is under way. */
  private readonly queues = new Map<NodeId, PlannedOperation[]>();
  /** By profile: its latest edit. */
  private readonly latest = new Map<string, { readonly replica: NodeId; readonly atUs: number }>();
  /** By item: the number of its addition. */
  private readonly added = new Map<unknown, number>();
  /** Whether a read has shown the state before a custom edit. A scenario in which no edit changes it is inconclusive. */
  private hasFirstRead = false;

  constructor(cluster: Cluster, rules: Rules) {
    this.cluster = cluster;
    this.rules = rules;
  }

  offer(planned: PlannedOperation): void {
    this.cluster.at(planned.atUs, () => {
      const queue = this.queues.get(planned.client) ?? [];
      this.queues.set(planned.client, queue);
      if (queue.push(planned) === 1) this.begin(planned);
    });
  }

  private begin(planned: PlannedOperation): void {
    const { cluster } = this;
    const { id, client, op } = planned;
    const replica = op["replica"] as NodeId;
    const problem = this.findProblem(op);
    if (problem !== undefined)
      cluster.halt({ check: "cannot-host", sentence: `the operation ${id} of the plan ${problem}` }, "budget");
    else if (op.f === "remove" || (op.f === "custom-edit" && !this.hasFirstRead))
      this.inTurn(replica, () =>
        cluster.perform(client, finalRequestId(id, "read"), { f: "read", replica }, (read) => this.afterRead(planned, read)),
      );
    else this.make(planned);
  }

  /** Only a plan that was written by hand can have one. */
  private findProblem({ f, item, replica }: Op): string | undefined {
    const { servers } = this.cluster;
    if (!servers.includes(replica as NodeId))
      return `names the replica ${String(replica)}; expected one of ${servers.join(", ")}`;
    if (f === "add" && this.added.has(item)) return `adds ${String(item)} a second time; give each addition an item of its own`;
    const kind = f === "custom-edit" ? "custom" : "add";
    const isMixed = kind === "custom" ? this.rules.hasCustomEdits : this.rules.hasItems;
    return isMixed ? undefined : `needs a weight above 0 for ${kind} in the mix`;
  }

  /** A removal takes its planned item if that is shown, and otherwise the latest that is. Without any, it is left out. */
  private afterRead(planned: PlannedOperation, { outcome, output }: ClientOperation): void {
    if (planned.op.f !== "remove") {
      this.hasFirstRead ||= outcome === "ok";
      this.make(planned);
      return;
    }
    const state = outcome === "ok" ? stateOf(output, this.rules) : "";
    const shown = typeof state === "string" ? [] : state.items.filter((item) => this.added.has(item));
    const latest = shown.toSorted((a, b) => this.added.get(a)! - this.added.get(b)!).at(-1);
    const item = (shown.includes(planned.op["item"]) ? planned.op["item"] : latest) as string | undefined;
    // Another tab may have had its turn during a slow read. After a wait, the item might no longer be shown.
    if (item === undefined || this.turnAtUs(planned.op["replica"] as NodeId) > this.cluster.nowUs) this.next(planned.client);
    else this.make({ ...planned, op: { ...planned.op, item } });
  }

  private make({ id, client, op }: PlannedOperation): void {
    this.inTurn(op["replica"] as NodeId, () => {
      if (op.f === "add") this.added.set(op["item"], this.added.size);
      this.cluster.perform(client, id, op, () => this.next(client));
    });
  }

  private next(client: NodeId): void {
    const queue = this.queues.get(client)!;
    queue.shift();
    if (queue.length > 0) this.begin(queue[0]!);
  }

  /** Calls `act` as soon as a person could act at this replica, unless the faults have ended by then. */
  private inTurn(replica: NodeId, act: () => void): void {
    const { cluster } = this;
    if (cluster.healed) return;
    const atUs = this.turnAtUs(replica);
    if (atUs > cluster.nowUs) {
      cluster.at(atUs, () => this.inTurn(replica, act));
      return;
    }
    const profile = cluster.lives!.profileOf(replica);
    if (profile !== undefined) this.latest.set(profile, { replica, atUs: cluster.nowUs });
    act();
  }

  private turnAtUs(replica: NodeId): number {
    const profile = this.cluster.lives!.profileOf(replica);
    const latest = profile === undefined ? undefined : this.latest.get(profile);
    return latest === undefined || latest.replica === replica ? 0 : latest.atUs + this.rules.apartUs;
  }
}
