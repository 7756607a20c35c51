/** The standard output or error of a program, which the simulator reads line by line. */

import { StringDecoder } from "node:string_decoder";
import { O_WRONLY, S_IFIFO } from "./abi/files.ts";
import { fail } from "./failure.ts";
import { maxDataBytes } from "./limits.ts";
import { OpenFile, type Status } from "./open-file.ts";

export class LineOutput extends OpenFile {
  /** During `onLine`: whether that line began in the same write that ended the line before it. */
  isContinuation = false;
  private isPartialContinuation = false;
  private readonly decoder = new StringDecoder();
  private readonly onLine: (line: string) => void;
  private partial = "";

  constructor(onLine: (line: string) => void) {
    super();
    this.onLine = onLine;
  }

  override get isReadable(): boolean {
    return false;
  }
  override get writableBytes(): number {
    return maxDataBytes;
  }
  override get flags(): number {
    return O_WRONLY;
  }
  override read(): Buffer {
    return fail("EBADF");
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
    if (this.partial.length > maxDataBytes) this.flush();
    return bytes.length;
  }

  /** Passes on a last line that has no end. */
  flush(): void {
    const { partial } = this;
    this.partial = "";
    if (partial !== "") this.onLine(partial);
  }

  status(): Status {
    return { mode: S_IFIFO | 0o600 };
  }
}
