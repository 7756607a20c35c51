/** Stands in for a dynamic loader while it gets the recorded commands, and then forks the kept process. */

import { wordIn, writeWord } from "../../syscalls/abi/structures.ts";
import { type Batch, CommandQueue, isBusy, responses } from "../stub/channel.ts";
import { commands, maxReportBytes, reportLayout } from "../stub/protocol.ts";
import type { Interceptor, Stub } from "../stub/stub.ts";
import type { KeptProcess } from "./recorder.ts";
import type { StartValues } from "./start-values.ts";

const resume = new CommandQueue();
resume.add(commands.resume);

export class Replayer implements Interceptor {
  private readonly stub: Stub;
  private readonly values: StartValues;
  private readonly kept: KeptProcess;
  private readonly onMismatch: () => void;
  /** The commands of the steps so far, which no process has received. */
  private readonly withheld: Buffer[] = [];

  constructor(values: StartValues, kept: KeptProcess, onMismatch: () => void) {
    this.stub = values.thread.memory.stub;
    this.values = values;
    this.kept = kept;
    this.onMismatch = onMismatch;
  }

  exchange(batch: Batch, expected: number, into: Buffer): number {
    const { kept, values, withheld } = this;
    const step = kept.isDropped ? undefined : kept.steps[withheld.length];
    if (step?.expected !== expected || !step.commands.equals(values.normalize(batch, expected))) {
      this.detach();
      return this.stub.process.exchange(batch, expected, into);
    }
    withheld.push(Buffer.from(batch.bytes.subarray(0, batch.length)));
    into.set(step.response);
    if (expected === responses.report) writeWord(into, reportLayout.nowNs, values.startNs + wordIn(into, reportLayout.nowNs));
    return step.response.length;
  }

  onCall(): void {
    const { stub, kept } = this;
    if (this.withheld.length < kept.steps.length) return;
    stub.interceptor = undefined;
    stub.process.forkFrom(kept.stub.process);
    for (const { address, bytesFor } of kept.patches) stub.write(address, bytesFor(this.values));
  }

  /** Lets a new process catch up. The simulator has already handled its responses. */
  detach(): void {
    const { process, group } = this.stub;
    this.stub.interceptor = undefined;
    if (!this.kept.isDropped) this.onMismatch();
    for (const [i, bytes] of this.withheld.entries()) {
      const { expected } = this.kept.steps[i]!;
      const response = Buffer.allocUnsafe(Math.max(expected, maxReportBytes));
      let length = process.exchange({ bytes, length: bytes.length }, expected, response);
      if (!isBusy(expected, response)) continue;
      while (isBusy(expected, response)) length = process.exchange(resume, expected, response);
      group.channel.endBusyRun?.(response.subarray(0, length));
    }
  }
}
