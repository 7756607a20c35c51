/** Passes on the progress and the output of the first run that a worker makes of Linux servers, which may take minutes. */

import type { NodeId } from "../../protocol.ts";
import type { Prepared } from "../../run/prepared.ts";
import { fullName } from "../../worlds/scenario.ts";

export type FirstRunEvent =
  { readonly kind: "stage"; readonly text: string } | { readonly kind: "output"; readonly node: NodeId; readonly text: string };

/** A worker makes no pause in which its messages could be printed, so their number is limited. */
const maxLines = 10_000;

export class FirstRun {
  private readonly send: (event: FirstRunEvent) => void;
  private readonly seen = new Set<string>();
  private isCurrent = false;
  private lines = 0;

  constructor(send: (event: FirstRunEvent) => void) {
    this.send = send;
  }

  /** Called before every run. */
  begin({ scenario, world }: Prepared): void {
    this.isCurrent = world.policy.kind === "servers" && !this.seen.has(fullName(scenario));
    if (this.isCurrent) this.seen.add(fullName(scenario));
    this.lines = 0;
  }

  onStage(text: string): void {
    if (this.isCurrent) this.send({ kind: "stage", text });
  }

  onLine(line: string, node: NodeId): void {
    if (!this.isCurrent || this.lines++ > maxLines) return;
    const text = this.lines > maxLines ? `(only the first ${maxLines} lines are shown; \`seedquake replay\` records all)` : line;
    this.send({ kind: "output", node, text });
  }
}
