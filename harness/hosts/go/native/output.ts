/** What a Go process prints, with what its runtime prints wherever descriptor 2 leads. */

import { panicIn } from "../../machine/go-panic.ts";
import { formOf } from "../../machine/printed.ts";
import { Output } from "../../syscalls/output.ts";

const maxRuntimeLength = 2_000_000;

/** A line of a Go stack trace with the arguments of a call, or with the registers of a frame. */
const frameLine = /^\S{1,500}\([0-9a-fx{}?,._ ]*\)$| sp=0x[0-9a-f]+ /;

/** The kernel chooses the addresses of the initial stack, which has the program's arguments, at random. They must not reach the trace. */
function withoutRandomAddresses(line: string): string {
  return frameLine.test(line) ? line.replace(/\b0x7[0-9a-f]{11}\b/g, "0x7xxxxxxxxxxx") : line;
}

export class GoOutput extends Output {
  /** The end of what Go's runtime has printed. */
  private runtimeText = "";

  onRuntimeOutput(bytes: Buffer): void {
    this.runtimeText += bytes.toString();
    if (this.runtimeText.length > 2 * maxRuntimeLength) this.runtimeText = this.runtimeText.slice(-maxRuntimeLength);
  }

  /** Called at the exit. Also prints a panic that the program has sent elsewhere. */
  override flush(): void {
    super.flush();
    const lines = this.runtimeText.trimEnd().split("\n");
    const isHidden = panicIn(lines, []) !== undefined && panicIn(formOf(this.lastLines, "unmasked"), []) === undefined;
    if (isHidden) for (const line of lines) this.print(line);
  }

  protected override print(line: string): void {
    super.print(withoutRandomAddresses(line));
  }
}
