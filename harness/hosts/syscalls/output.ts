/** What a program prints: passes it on to its machine, and keeps the end of it to explain an exit. */

import type { PrintedLine } from "../machine/printed.ts";
import type { ProcessHost } from "../machine/process.ts";
import { LimitError } from "./limit-error.ts";
import { maxOutputBytes } from "./limits.ts";
import { LineOutput } from "./line-output.ts";

/** How many lines are kept. A fatal error may list every thread. */
const maxKeptLines = 20_000;
/** How many lines from before its last wait may still say why a process has failed. */
const earlierLines = 5;

export class Output {
  readonly stdout: LineOutput;
  readonly stderr: LineOutput;
  /** What the process has printed since it last waited, after a few earlier lines. */
  readonly lastLines: PrintedLine[] = [];
  /** Whether the lines are only kept, and not passed on. */
  isQuiet = false;
  protected readonly host: ProcessHost;
  private bytes = 0;
  /** How many of `lastLines` were printed before the last wait. */
  private earlierCount = 0;

  /** `onLine` gets the lines of the standard output, which are printed otherwise. */
  constructor(host: ProcessHost, onLine?: (line: string) => void) {
    this.host = host;
    this.stdout = onLine === undefined ? new LineOutput((line) => this.print(line), host.mask) : new LineOutput(onLine);
    this.stderr = new LineOutput((line) => this.print(line), host.mask);
  }

  /** What the process has printed since it last waited. */
  get newLines(): readonly PrintedLine[] {
    return this.lastLines.slice(this.earlierCount);
  }

  onWait(): void {
    if (this.lastLines.length > earlierLines) this.lastLines.splice(0, this.lastLines.length - earlierLines);
    this.earlierCount = this.lastLines.length;
  }

  /** Passes on the last lines, which may have no end. */
  flush(): void {
    this.stdout.flush();
    this.stderr.flush();
  }

  protected print(line: string): void {
    this.bytes += line.length + 1;
    if (this.bytes > maxOutputBytes)
      throw new LimitError(
        `${this.host.id} has printed more than ${maxOutputBytes / 2 ** 20} MiB, which is the limit for a simulated process; lower its log level`,
      );
    const masked = this.host.mask?.(line) ?? line;
    const isContinuation = this.stdout.isContinuation || this.stderr.isContinuation;
    if (this.lastLines.push({ masked, unmasked: line, isContinuation }) > 2 * maxKeptLines) {
      this.lastLines.splice(0, maxKeptLines);
      this.earlierCount = 0;
    }
    if (!this.isQuiet) this.host.print(line.replaceAll("\t", "  "), masked.replaceAll("\t", "  "));
  }
}
