/** Servers and a cluster whose course a test writes down, without any simulation. */

import type { NodeId } from "../../../../protocol.ts";
import type { Stop } from "../../../../sim/model/budgets.ts";
import type { Ability } from "../../../../sim/servers/health.ts";
import type { Program } from "../../../machine/process.ts";
import { starts } from "../../../machine/restart-invariant.ts";
import { listening, type PresentAbility, runningPrograms } from "../abilities.ts";
import type { WatchedCluster, WatchedServer } from "../servers.ts";
import { Stability } from "../stability.ts";

export const second = 1_000_000;
const stepUs = 100_000;

export class FakeServer implements WatchedServer {
  readonly id: NodeId;
  readonly role: string;
  readonly stability = new Stability();
  readonly clientPort: Ability = listening(7000);
  readonly openedPorts = new Set<string>();
  readonly lastLine = undefined;
  isFinished = false;
  hasProcess = true;
  ports: number[] = [];
  processes: Program[];

  /** The role is the name without its number. */
  constructor(id: NodeId, ports: readonly number[] = [7000], program = "db") {
    this.id = id;
    this.role = id.replace(/\d+$/, "");
    this.processes = [{ name: program, isForked: false, isIncidental: false }];
    this.listen(...ports);
    this.stability.onStart(0);
  }

  get programs(): string[] {
    return [...new Set(this.processes.map(({ name }) => name))];
  }

  /** Replaces its ports. */
  listen(...ports: number[]): void {
    this.ports = ports;
    for (const port of ports) this.openedPorts.add(listening(port).name);
  }

  withChild(name: string, isIncidental = false): this {
    this.processes.push({ name, isForked: true, isIncidental });
    return this;
  }

  abilities(): PresentAbility[] {
    return [...this.ports.map((port) => listening(port)), ...runningPrograms(this.processes)];
  }
}

/** Its facts go to the real invariant `starts`, whose violation stops it. */
export class FakeCluster implements WatchedCluster {
  nowUs = 0;
  events = 0;
  eventsPerSecond = 0;
  stop: Stop | undefined;
  readonly gone = new Set<NodeId>();
  readonly damagedServers = new Set<NodeId>();
  readonly operator = undefined;
  private readonly actions = new Map<number, () => void>();

  at(seconds: number, action: () => void): void {
    this.actions.set(seconds * second, action);
  }

  isGone(id: NodeId): boolean {
    return this.gone.has(id);
  }

  runWhile(untilUs: number, condition: () => boolean): void {
    while (this.stop === undefined && condition() && this.nowUs < untilUs) {
      this.nowUs += stepUs;
      this.events += (this.eventsPerSecond * stepUs) / second;
      if (this.actions.has(this.nowUs)) this.events++;
      this.actions.get(this.nowUs)?.();
    }
  }

  stateFact(node: NodeId, name: string, data: object = {}): void {
    const monitor = starts.monitor(undefined as never, (sentence, code, data) => {
      this.stop = { family: "invariant", check: starts.name, sentence, code, data, atUs: this.nowUs } as Stop;
    });
    monitor.facts![name]!(data as never, { node, atMs: this.nowUs / 1_000 } as never);
  }
}
