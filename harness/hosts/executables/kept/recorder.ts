/** Records the round trips of a dynamic loader, and keeps a fork of its process when it has relocated the program. */

import { wordIn, writeWord } from "../../syscalls/abi/structures.ts";
import { type Batch, isBusy, responses } from "../stub/channel.ts";
import { reportLayout } from "../stub/protocol.ts";
import type { Interceptor, Stub } from "../stub/stub.ts";
import type { Patch, StartValues } from "./start-values.ts";

/** One round trip, without the `StartValues`. */
export interface LoaderStep {
  readonly commands: Buffer;
  readonly expected: number;
  readonly response: Buffer;
}

export interface KeptProcess {
  readonly steps: readonly LoaderStep[];
  /** It is in the state after the last step, and never runs. */
  readonly stub: Stub;
  readonly patches: readonly Patch[];
  isDropped: boolean;
}

/** A longer recording is given up. */
const maxRecordedBytes = 2 ** 20;

export class Recorder implements Interceptor {
  private readonly stub: Stub;
  private readonly values: StartValues;
  private readonly onKept: (kept: KeptProcess) => void;
  private readonly steps: LoaderStep[] = [];
  private recordedBytes = 0;
  /** The commands of a run that a tick has interrupted, until `endBusyRun`. */
  private interrupted: Buffer | undefined;

  constructor(values: StartValues, onKept: (kept: KeptProcess) => void) {
    this.stub = values.thread.memory.stub;
    this.values = values;
    this.onKept = onKept;
  }

  exchange(batch: Batch, expected: number, into: Buffer): number {
    const length = this.stub.process.exchange(batch, expected, into);
    if (this.interrupted !== undefined) return length;
    const commands = this.values.normalize(batch, expected);
    if (isBusy(expected, into)) this.interrupted = commands;
    else this.record(commands, expected, into.subarray(0, length));
    return length;
  }

  endBusyRun(report: Buffer): void {
    if (this.interrupted !== undefined) this.record(this.interrupted, responses.report, report);
    this.interrupted = undefined;
  }

  /** The loader of glibc relocates itself last, and then protects its own data. No constructor has run by then. */
  onCall(): void {
    const { memory, rip, call } = this.values.thread;
    const isInLoader = (address: number): boolean => address >= memory.loader.start && address < memory.loader.end;
    if (!isInLoader(rip)) this.detach();
    else if (call?.entry.name === "mprotect" && isInLoader(call.args[0])) this.keep();
  }

  detach(): void {
    this.stub.interceptor = undefined;
  }

  private record(commands: Buffer, expected: number, received: Buffer): void {
    const response = Buffer.from(received);
    if (expected === responses.report) {
      writeWord(response, reportLayout.nowNs, wordIn(response, reportLayout.nowNs) - this.values.startNs);
      writeWord(response, reportLayout.ticks, 0);
    }
    this.steps.push({ commands, expected, response });
    this.recordedBytes += commands.length + response.length;
    if (this.recordedBytes > maxRecordedBytes) this.detach();
  }

  private keep(): void {
    this.detach();
    const patches = this.values.findPatches();
    if (patches !== undefined) this.onKept({ steps: this.steps, stub: this.stub.fork(), patches, isDropped: false });
  }
}
