/** The files in which both halves of the benchmark save their measurements. */

import { appendFileSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Disruption, DisruptionName } from "../../../check/servers/disruptions.ts";

/** One disruption on real containers. */
export interface Measurement {
  readonly name: DisruptionName;
  /** The tries count from 1. */
  readonly attempt: number;
  readonly beganAt: string;
  /** This is the longest interruption in µs, or null if writes never resumed. */
  readonly interruptedUs: number | null;
  /** Docker spent so much of that interruption on starting containers, in µs. */
  readonly startUs: number;
  readonly acknowledged: number;
  /** It is null if the cluster did not recover. */
  readonly lost: number | null;
  /** The computer's cores were busy for this share of the time, from 0 to 1. */
  readonly busy: number;
  readonly loadAverage: number;
}

/** The results of one system. */
export class Results {
  private readonly prefix: string;

  constructor(folder: string, system: string) {
    this.prefix = join(folder, system);
  }

  addReal(measurement: Measurement): void {
    appendFileSync(`${this.prefix}.real.jsonl`, `${JSON.stringify(measurement)}\n`);
  }

  setSimulated(rows: readonly Disruption[]): void {
    writeFileSync(`${this.prefix}.simulated.jsonl`, rows.map((row) => `${JSON.stringify(row)}\n`).join(""));
  }

  addLog(name: string, text: string): void {
    appendFileSync(`${this.prefix}.${name}.log`, `${text}\n`);
  }

  get real(): Measurement[] {
    return this.read("real");
  }

  get simulated(): Disruption[] {
    return this.read("simulated");
  }

  private read<Line>(half: string): Line[] {
    const file = `${this.prefix}.${half}.jsonl`;
    const lines = existsSync(file) ? readFileSync(file, "utf8").split("\n") : [];
    return lines.filter(Boolean).map((line) => JSON.parse(line));
  }
}
