/** Sends final requests to each server, and compares the responses with those of the system without faults. */

import type { Settled } from "../../../check/checkers/recording.ts";
import { finalRequestId } from "../../../check/final-requests.ts";
import type { NodeId } from "../../../protocol.ts";
import type { ClientOperation, Cluster } from "../../../sim/index.ts";
import { describeGroup, type GroupHealth, shortfallsOf } from "../../../sim/servers/health.ts";
import type { Op } from "../../../workloads/workload.ts";
import type { Setup } from "../../world.ts";
import { performAt, type RoundOptions, retryPauseUs } from "./directed.ts";

interface Target {
  readonly server: NodeId;
  /** "responds to read" and "performs read", for each kind of operation. */
  readonly abilities: Set<string>;
  /** By kind of operation, if the last try has failed. */
  readonly failures: Map<string, ClientOperation>;
}

const abilitiesFor = (kind: string): readonly [string, string] => [`responds to ${kind}`, `performs ${kind}`];

export class ComparedRound {
  private readonly setup: Setup;
  private readonly cluster: Cluster;
  private readonly options: RoundOptions;
  private readonly targets: readonly Target[];
  private readonly startUs: number;
  private sent = 0;

  constructor(setup: Setup, cluster: Cluster, options: RoundOptions) {
    this.setup = setup;
    this.cluster = cluster;
    this.options = options;
    this.startUs = cluster.nowUs;
    this.targets = cluster.routes.servers.map((server) => ({ server, abilities: new Set(), failures: new Map() }));
  }

  get failingServers(): readonly NodeId[] {
    return this.targets.flatMap(({ server, failures }) => (failures.size > 0 ? server : []));
  }

  /** What the servers have done. */
  get health(): GroupHealth {
    return describeGroup(this.targets.map(({ abilities }) => abilities));
  }

  run(): void {
    const { cluster } = this;
    for (const one of this.targets) this.sendTo(one);
    // The first attempt may fail on a connection that a fault has broken, so every failure is retried once.
    let due = this.targets.filter(({ failures }) => failures.size > 0);
    for (let pauseUs: number = retryPauseUs.min; due.length > 0; pauseUs = Math.min(2 * pauseUs, retryPauseUs.max)) {
      cluster.linger(pauseUs);
      const isLong = pauseUs === retryPauseUs.max;
      const isLast =
        cluster.nowUs - this.startUs >= this.options.patienceUs || (isLong && this.options.hasViolation?.() === true);
      for (const one of due) this.sendTo(one, new Set(one.failures.keys()));
      if (isLast || cluster.stop !== undefined) return;
      due = [...new Set(this.lacking().map(({ one }) => one))];
    }
  }

  result(): Settled {
    const lacking = this.cluster.stop === undefined ? this.lacking() : [];
    // Of several that lack an ability which only some must have, one that had it is more likely the broken one.
    const found = lacking.find(({ one, kind }) => this.hasSucceeded(one.server, kind)) ?? lacking[0];
    if (found === undefined) return { waitingClients: [] };
    const { id, op, client, timedOut } = found.one.failures.get(found.kind)!;
    const { size, counts } = this.setup.healthy!.responses!;
    const count = counts[abilitiesFor(found.kind)[timedOut ? 0 : 1]] ?? 0;
    const asking = this.setup.workload.describe(op as Op, undefined);
    return {
      waitingClients: [{ client: client.id, asking, server: found.one.server, sinceUs: this.startUs }],
      failedRequest: { id, forUs: this.options.patienceUs, healthy: { count, size } },
    };
  }

  /** The failures that keep the system from matching its description. A server with damaged files may refuse to work. */
  private lacking(): { readonly one: Target; readonly kind: string }[] {
    const healthy = this.setup.healthy?.responses;
    const present = this.targets.filter(({ server }) => !this.cluster.damagedServers.has(server));
    const abilities = present.map((one) => one.abilities);
    const shortfalls = healthy === undefined ? [] : shortfallsOf(healthy, abilities);
    return present.flatMap((one) => {
      const isNeeded = (ability: string): boolean => shortfalls.includes(ability) && !one.abilities.has(ability);
      return [...one.failures.keys()].filter((kind) => abilitiesFor(kind).some(isNeeded)).map((kind) => ({ one, kind }));
    });
  }

  /** Sends the operations of these kinds. After a timeout the rest of its kind is left out, since each would take as long. */
  private sendTo({ server, abilities, failures }: Target, kinds?: ReadonlySet<string>): void {
    const client = this.setup.scenario.clients[0]!;
    failures.clear();
    for (const op of this.options.nextOperations(server)) {
      if (kinds?.has(op.f) === false || failures.get(op.f)?.timedOut === true || this.cluster.stop !== undefined) continue;
      const operation = performAt(this.cluster, server, client, finalRequestId(client, this.options.name, this.sent++), op);
      if (operation === undefined) return;
      const [responds, performs] = abilitiesFor(op.f);
      if (!operation.timedOut) abilities.add(responds);
      if (operation.outcome === "ok") abilities.add(performs);
      else failures.set(op.f, operation);
    }
  }

  private hasSucceeded(server: NodeId, kind: string): boolean {
    const { operations, routes } = this.cluster;
    return operations.some((one) => one.outcome === "ok" && (one.op as Op).f === kind && routes.of(one)?.server === server);
  }
}
