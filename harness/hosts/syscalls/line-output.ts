/** The standard output or error of a program, which the simulator reads line by line. */

import { StringDecoder } from "node:string_decoder";
import type { Mask } from "../../text/secrets.ts";
import { maxDataBytes } from "./limits.ts";
import { StandardOutput } from "./standard-output.ts";

/** No piece of a secret is longer. */
const maxSecretLength = 4_096;

/** Where a long text may be cut, so that `mask` still finds each secret, also one whose end is yet to be written. */
function safeCutOf(text: string, mask: Mask): number {
  const last = text.length - maxSecretLength;
  const start = Math.max(0, last - 2 * maxSecretLength);
  const whole = mask(text.slice(start));
  for (let cut = last; cut > last - maxSecretLength; cut--)
    if (mask(text.slice(start, cut)) + mask(text.slice(cut)) === whole) return cut;
  return last;
}

export class LineOutput extends StandardOutput {
  /** During `onLine`: whether that line began in the same write that ended the line before it. */
  isContinuation = false;
  private isPartialContinuation = false;
  private readonly decoder = new StringDecoder();
  private readonly onLine: (line: string) => void;
  private readonly mask: Mask | undefined;
  private partial = "";

  /** `mask`: what the lines will be masked with. */
  constructor(onLine: (line: string) => void, mask?: Mask) {
    super();
    this.mask = mask;
    this.onLine = onLine;
  }

  /** A line that is longer than one write may be is passed on in parts. */
  override write(bytes: Buffer): number {
    const lines = this.decoder.write(bytes).split("\n");
    lines[0] = this.partial + lines[0];
    this.partial = lines.pop()!;
    for (const [i, line] of lines.entries()) {
      this.isContinuation = i > 0 || this.isPartialContinuation;
      this.onLine(line);
    }
    this.isContinuation = false;
    if (lines.length > 0) this.isPartialContinuation = this.partial !== "";
    if (this.partial.length > maxDataBytes) this.flush(this.mask && safeCutOf(this.partial, this.mask));
    return bytes.length;
  }

  /** Passes on a last line that has no end, or so many of its characters. */
  flush(length = this.partial.length): void {
    const partial = this.partial.slice(0, length);
    this.partial = this.partial.slice(length);
    if (partial !== "") this.onLine(partial);
  }
}
