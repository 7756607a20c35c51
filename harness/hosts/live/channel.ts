/**
 * Starts the supervisor of a run, and talks to it without returning to the event loop, since a run is one synchronous call.
 * Named pipes allow that. They also notify the supervisor when this side is gone, however it ended.
 */

import { closeSync, writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { jsonLine } from "../../text/json-line.ts";
import { openPipes, readPipe } from "../common/named-pipes.ts";
import { helperFile } from "./helpers.ts";
import { type Confinement, launch } from "./isolation/launch.ts";
import type { News, RunSpec, Turn } from "./orders.ts";

/** The supervisor may have another working directory. */
function withAbsolutePaths<Part extends Pick<RunSpec, "system">>(spec: Part): Part {
  const { system } = spec;
  return "command" in system ? spec : { ...spec, system: { ...system, from: resolve(system.from), root: resolve(system.root) } };
}

export class Channel {
  private readonly writes: number;
  private readonly reads: number;
  private readonly buffer = Buffer.allocUnsafe(1 << 16);
  private failure = "the process that supervises this run has ended";

  constructor(spec: RunSpec, confinement: Confinement) {
    const [orders, news] = openPipes();
    [this.writes, this.reads] = [orders.writes, news.reads];
    try {
      const stdio = ["ignore", "ignore", "inherit", orders.reads, news.writes] as const;
      launch(confinement, { args: [helperFile("supervisor")], stdio }).unref();
    } catch (error) {
      this.failure = (error as Error).message;
      return;
    } finally {
      closeSync(orders.reads);
      closeSync(news.writes);
    }
    try {
      writeFileSync(this.writes, `${jsonLine({ ...withAbsolutePaths(spec), old: spec.old && withAbsolutePaths(spec.old) })}\n`);
    } catch {
      // The supervisor has ended already, which the first exchange reports.
    }
  }

  /** Blocks until the supervisor responds. */
  exchange(turn: Turn): readonly News[] {
    const gone: readonly News[] = [{ kind: "failed", sentence: this.failure }];
    try {
      writeFileSync(this.writes, `${jsonLine(turn)}\n`);
    } catch {
      return gone;
    }
    const parts: Buffer[] = [];
    while (parts.at(-1)?.at(-1) !== 10) {
      const length = readPipe(this.reads, this.buffer);
      if (length === 0) return gone;
      parts.push(Buffer.from(this.buffer.subarray(0, length)));
    }
    return JSON.parse(Buffer.concat(parts).toString()) as News[];
  }

  /** Returns when no process, port or folder of the run is left. */
  close(): void {
    this.exchange({ orders: [], waitMs: 0, ends: true });
    closeSync(this.writes);
    closeSync(this.reads);
  }
}
