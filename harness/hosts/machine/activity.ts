/** Counts what the machines of a run with complete servers do: their facts, the patterns of their log lines, the code that ran, and their work. */

import { hashText } from "../../sim/core/chance.ts";
import type { ServerActivity } from "../../sim/model/servers.ts";
import { parseLogLine, patternOf } from "../../text/log-lines.ts";

/** The usual CPU time of each, in µs. The first is that of a NATS cluster. */
const costUs = { event: 120, start: 20_000 } as const;

class ActivityCounter {
  private readonly facts = new Map<string, number>();
  private readonly failedMaintenance = new Map<string, number>();
  private readonly patterns = new Set<string>();
  private readonly blocks = new Map<string, Buffer>();
  private workUs = 0;

  onLine(line: string): void {
    this.patterns.add(patternOf(parseLogLine(line)));
  }

  /** A fact that never occurs is listed with 0. */
  declare(name: string): void {
    this.facts.set(name, 0);
  }

  onFact(name: string): void {
    this.facts.set(name, (this.facts.get(name) ?? 0) + 1);
  }

  onMaintenance(name: string, hasSucceeded: boolean): void {
    if (hasSucceeded) this.onFact(name);
    else this.failedMaintenance.set(name, (this.failedMaintenance.get(name) ?? 0) + 1);
  }

  onStart(): void {
    this.workUs += costUs.start;
  }

  /** For a process whose work is far more than its events suggest. The amount must follow from the run, and not from a clock. */
  addWork(us: number): void {
    this.workUs += us;
  }

  /** A bit for each block of a program's code, which its processes set when the block has run. */
  blocksOf(program: string, count: number): Uint8Array {
    if (!this.blocks.has(program)) this.blocks.set(program, Buffer.alloc(Math.ceil(count / 8)));
    return this.blocks.get(program)!;
  }

  result(events: number): ServerActivity {
    const reached = [...this.blocks].map(([program, bits]) => [program, bits.toString("base64")] as const);
    return {
      ...(reached.length > 0 && { reached: Object.fromEntries(reached) }),
      facts: Object.fromEntries(this.facts),
      ...(this.failedMaintenance.size > 0 && { failedMaintenance: Object.fromEntries(this.failedMaintenance) }),
      logPatterns: [...this.patterns].map(hashText),
      workUs: this.workUs + events * costUs.event,
    };
  }
}

/** The counter of the current run; undefined unless its world has complete servers. */
export let activity: ActivityCounter | undefined;

/** Begins or ends the counting for a run. */
export function countActivity(isOn: boolean): ActivityCounter | undefined {
  activity = isOn ? new ActivityCounter() : undefined;
  return activity;
}
