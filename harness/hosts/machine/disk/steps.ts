/** Names the steps of a process on its disk by the call, the file and the step before: "db starting: rename *.tmp after sync *.tmp". */

import type { DiskUse } from "../../../sim/servers/disk-steps.ts";
import type { Mask } from "../../../text/secrets.ts";

/** A file's name without what differs between the files of one kind: numbers, hexadecimal ids, and the random letters of mkstemp(3). */
export function kindOfFile(path: string): string {
  const name = /[^/]*\/?$/.exec(path.replace(/ \(\d+\)/g, ""))![0];
  const isRandom = (word: string): boolean => word.length >= 6 && /[a-z\d][A-Z]|[A-Z]{2}[a-z]|\d[a-z]/.test(word);
  const general = name.replace(/[A-Za-z\d]+/g, (word) => (isRandom(word) ? "*" : word.replace(/^(?=.*\d)[\da-f]+$|\d+/gi, "*")));
  return general.replace(/\*(?:[-_]?\*)+/g, "*");
}

/** Scenarios name steps, so a secret that comes through whole stays until the results are masked. */
function kindWithoutFragments(path: string, mask: Mask | undefined): string {
  const kind = kindOfFile(path);
  if (mask === undefined) return kind;
  const masked = kindOfFile(mask(path));
  return mask(kind) === masked ? kind : masked;
}

/** The most data is pending inside a sync, so a power cut there can leave the most states. */
const syncWeight = 3;
const send = "send";

export class StepNames {
  /** It hears of each call on the disk, whatever its step is called. */
  onUse: ((use: DiskUse) => void) | undefined;
  private readonly pass: (step: string, weight: number) => void;
  private readonly kinds = new Map<string, string>();
  /** The kinds of file that were written since their last sync. */
  private readonly written = new Set<string>();
  private readonly mask: Mask | undefined;
  private previous: string | undefined;

  /** `pass` is called before each step, with its name and its share of the faults. */
  constructor(pass: (step: string, weight: number) => void, mask?: Mask) {
    this.pass = pass;
    this.mask = mask;
  }

  onCall(call: string, path: string): void {
    const kind = this.kinds.get(path) ?? kindWithoutFragments(path, this.mask);
    this.kinds.set(path, kind);
    this.onUse?.(call === "sync" ? "sync" : "change");
    const isFlush = call === "sync" && this.written.delete(kind);
    if (call === "write" || call === "store") this.written.add(kind);
    this.take(`${call} ${kind}`, isFlush ? syncWeight : 1);
  }

  /** The first send after a step is a step too: a crash before it leaves a change that nobody has heard of. */
  onSend(): void {
    if (this.previous !== undefined && this.previous !== send) this.take(send, 1);
  }

  private take(step: string, weight: number): void {
    this.pass(this.previous === undefined ? step : `${step} after ${this.previous}`, weight);
    this.previous = step;
  }
}
