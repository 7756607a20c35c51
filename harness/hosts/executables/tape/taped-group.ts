/**
 * A group needs no processes for as long as its requests are on the tape. At the first new one it copies the last checkpoint, repeats the steps
 * from there, and goes on for real. The simulator cannot tell the difference.
 */

import { printing } from "../../machine/printing.ts";
import { wordIn } from "../../syscalls/abi/structures.ts";
import { maxBusySeconds } from "../limits.ts";
import { type Batch, type Channel, CommandQueue, isBusy, operations, responses, StubError } from "../stub/channel.ts";
import { commands, maxReportBytes, registers, reportLayout, tickMs } from "../stub/protocol.ts";
import { RealGroup } from "../stub/real-group.ts";
import { FileReads } from "./file-reads.ts";
import type { Step } from "./steps.ts";
import type { Place, Tape } from "./tape.ts";

/** What the groups of one run share. */
export interface TapedRun {
  readonly tape: Tape;
  /** Which new steps are added to the tape. */
  records: "run" | "boot" | "nothing";
  readonly groups: Set<TapedGroup>;
  /** What has happened that might not have without the tape. The run then does not count. */
  failure: string | undefined;
}

/** Repeating fewer steps is cheaper than a checkpoint. */
const minSteps = 100;
/** While a whole run is recorded, a checkpoint follows so many steps. A large group has fewer, since its pages are copied after each. */
const stepsPerCheckpoint = { min: 1_000, perByte: 1 / 8_192, perDescriptor: 200 } as const;
/** A tick of computing takes as long as so many steps. */
const stepsPerTick = 300;

const resume = new CommandQueue();
resume.add(commands.resume);
/** The simulator may still need the last report while steps are repeated. */
const inbox = Buffer.allocUnsafeSlow(maxReportBytes);

/** Leaves out what differs between equal runs: CPU time, and the flags and unused state that the real kernel saves. @throws StubError */
function verify(expected: number, recorded: Buffer, actual: Buffer): void {
  const isEqual = (from: number, to: number): boolean => recorded.compare(actual, from, to, from, to) === 0;
  let matches = recorded.length === actual.length;
  if (expected === responses.report) matches &&= isEqual(0, reportLayout.ticks) && isEqual(reportLayout.ticks + 8, actual.length);
  else matches &&= isEqual(0, expected === responses.context ? 8 * registers.flags : actual.length);
  if (!matches) throw new StubError("it behaved differently with the same input, so the program may not be deterministic");
}

export class TapedGroup implements Channel {
  private readonly run: TapedRun;
  /** The executable of stubs. */
  private readonly executable: string;
  private readonly reads = new FileReads();
  /** Undefined once it has left the tape. */
  private place: Place | undefined;
  private real: RealGroup | undefined;
  /** The commands of a run that a tick has interrupted, until `endBusyRun`. */
  private interrupted: Batch | undefined;
  /** The real steps since the last checkpoint. */
  private steps = 0;
  private maxSteps: number = stepsPerCheckpoint.min;

  constructor(run: TapedRun, executable: string) {
    this.run = run;
    this.executable = executable;
    this.place = run.tape.start();
    run.groups.add(this);
  }

  residentBytesOf(stub: number): number {
    return this.real?.residentBytesOf(stub) ?? 0;
  }

  exchange(batch: Batch, expected: number, into: Buffer): number {
    if (expected === operations.remove) this.reads.forget(batch.target);
    const isReplaying = this.real === undefined && this.place !== undefined;
    const known = isReplaying ? this.run.tape.follow(this.place!, batch, expected) : undefined;
    if (known === undefined) {
      try {
        return this.exchangeForReal(batch, expected, into);
      } catch (error) {
        this.fail(error);
      }
    }
    const response = expected === operations.readFile ? this.reads.decode(batch, known) : known;
    into.set(response);
    if (expected === responses.report) into.writeUInt32LE(0, reportLayout.ticks);
    return response.length;
  }

  endBusyRun(report: Buffer): void {
    const { interrupted } = this;
    this.interrupted = undefined;
    if (interrupted !== undefined) this.guarded(() => this.record(interrupted, responses.report, report));
  }

  leaveTape(): void {
    this.guarded(() => this.realGroup());
    this.place = undefined;
  }

  /** Keeps its present state for later runs, if that saves them work. @throws StubError */
  addCheckpoint(): void {
    const { place, real } = this;
    if (place === undefined || real === undefined || this.steps < minSteps) return;
    this.steps = 0;
    this.guarded(() => {
      this.run.tape.addCheckpoint(place, real);
      const { min, perByte, perDescriptor } = stepsPerCheckpoint;
      this.maxSteps = Math.max(min, real.residentBytes * perByte, real.descriptors * perDescriptor);
    });
  }

  close(): void {
    this.run.groups.delete(this);
    this.place = undefined;
    this.real?.close();
  }

  private guarded<T>(work: () => T): T {
    try {
      return work();
    } catch (error) {
      this.fail(error);
    }
  }

  private fail(error: unknown): never {
    this.run.failure ??= (error as Error).message;
    throw error;
  }

  private exchangeForReal(batch: Batch, expected: number, into: Buffer): number {
    const length = this.realGroup().exchange(batch, expected, into);
    // After a fork, Linux merges fewer neighbouring mappings, and may refuse an mremap that it would have allowed.
    if (expected === responses.word && wordIn(into, 0) < 0) throw new StubError("the real mremap has failed");
    if (this.run.records === "nothing") this.place = undefined;
    if (this.place === undefined) return length;
    if (isBusy(expected, into)) {
      this.steps += stepsPerTick;
      this.interrupted ??= {
        target: batch.target,
        bytes: Buffer.from(batch.bytes.subarray(0, batch.length)),
        length: batch.length,
      };
    }
    if (this.interrupted !== undefined) return length;
    const response = into.subarray(0, length);
    this.record(batch, expected, expected === operations.readFile ? this.reads.encode(batch, response) : response);
    return length;
  }

  private record(batch: Batch, expected: number, response: Buffer): void {
    const { place, run } = this;
    if (place === undefined) return;
    // A real call may have failed for a passing reason, such as a lack of memory.
    if (expected === responses.report && response.readUInt32LE(reportLayout.failure) !== 0)
      throw new StubError("a real call has failed");
    const known = run.tape.follow(place, batch, expected);
    if (known !== undefined) verify(expected, known, response);
    else if (!run.tape.append(place, batch, expected, response)) this.place = undefined;
    if (expected !== operations.readFile && ++this.steps >= this.maxSteps && run.records === "run") this.addCheckpoint();
  }

  private realGroup(): RealGroup {
    if (this.real !== undefined) return this.real;
    if (this.place === undefined) throw new Error("a command was sent to a stub that is closed");
    const { checkpoint, stretches } = this.run.tape.pathTo(this.place);
    this.real = checkpoint?.copy() ?? new RealGroup(this.executable);
    for (const stretch of stretches) for (const step of stretch) this.repeat(this.real, step);
    // Where one run has left the tape, others are likely to.
    this.addCheckpoint();
    return this.real;
  }

  private repeat(real: RealGroup, { batch, expected, response }: Step): void {
    if (expected === operations.readFile) return;
    const into = expected > inbox.length ? Buffer.allocUnsafe(expected) : inbox;
    let length = real.exchange(batch, expected, into);
    resume.target = batch.target;
    for (let ticks = 0; isBusy(expected, into) && ticks * tickMs < maxBusySeconds * 1_000; ticks++) {
      this.steps += stepsPerTick;
      printing.onProgress();
      length = real.exchange(resume, expected, into);
    }
    this.steps++;
    printing.onProgress();
    verify(expected, response, into.subarray(0, length));
  }
}
