/**
 * What stubs were sent, and what they responded. Without shared memory, a stub is a function from its commands to its responses, so all of that
 * forms a tree. At some places it has a checkpoint: a process in that state, which never runs and is only forked.
 */

import type { Batch } from "../stub/channel.ts";
import type { RealProcess } from "../stub/real-process.ts";

export interface TapeLimits {
  readonly stepBytes: number;
  /** The resident memory of the checkpoints, in which a page that several share counts for each. */
  readonly checkpointBytes: number;
  readonly checkpoints: number;
}

/** One round trip. */
export interface Step {
  readonly commands: Buffer;
  readonly expected: number;
  readonly response: Buffer;
}

/** A step is stored as three 32-bit numbers at these offsets, its commands, and its response. */
const header = { commandBytes: 0, responseBytes: 4, expected: 8, bytes: 12 } as const;
const segmentBytes = { min: 2 ** 14, max: 2 ** 18 } as const;
/** What so many runs have not used is dropped. */
const maxIdleRuns = 24;

/** Consecutive steps in one buffer, since an object for each would keep the garbage collector busy. */
class Segment {
  readonly from: Place | undefined;
  readonly bytes: Buffer;
  /** Both by the offset behind a step. */
  readonly branches = new Map<number, Set<Segment>>();
  readonly checkpoints = new Map<number, Checkpoint>();
  length = 0;
  /** Each stub begins at the root, so no segment was used later than the one that it branches from. */
  lastRun = 0;

  constructor(from: Place | undefined, capacity: number) {
    this.from = from;
    this.bytes = Buffer.allocUnsafeSlow(capacity);
  }

  startsWith(at: number, { bytes, length }: Batch): boolean {
    if (at >= this.length || this.bytes.readUInt32LE(at + header.commandBytes) !== length) return false;
    return this.bytes.compare(bytes, 0, length, at + header.bytes, at + header.bytes + length) === 0;
  }

  *steps(from: number, to: number): Iterable<Step> {
    const { bytes } = this;
    for (let at = from; at < to; ) {
      const middle = at + header.bytes + bytes.readUInt32LE(at + header.commandBytes);
      const end = middle + bytes.readUInt32LE(at + header.responseBytes);
      const expected = bytes.readInt32LE(at + header.expected);
      yield { commands: bytes.subarray(at + header.bytes, middle), expected, response: bytes.subarray(middle, end) };
      at = end;
    }
  }
}

/** The state of a stub after some steps. It is valid until the next run begins. */
export interface Place {
  segment: Segment;
  at: number;
}

interface Checkpoint extends Readonly<Place> {
  readonly process: RealProcess;
  readonly bytes: number;
}

export class Tape {
  /** What it holds now. */
  stepBytes = 0;
  checkpointBytes = 0;
  private readonly limits: TapeLimits;
  private readonly root = new Segment(undefined, 0);
  private readonly segments = new Set<Segment>();
  /** The least recently used comes first. */
  private readonly checkpoints = new Set<Checkpoint>();
  private run = 0;

  constructor(limits: TapeLimits) {
    this.limits = limits;
  }

  /** The place of a new stub. */
  start(): Place {
    return { segment: this.root, at: 0 };
  }

  /** Makes room for a run. The steps of the last one stay. */
  beginRun(): void {
    let oldest = this.run - maxIdleRuns;
    this.dropUsedBefore(oldest);
    while (this.stepBytes > 0.75 * this.limits.stepBytes && oldest < this.run) this.dropUsedBefore(++oldest);
    this.run++;
  }

  clear(): void {
    this.dropUsedBefore(Number.POSITIVE_INFINITY);
  }

  /** If these commands have followed `place` before, moves it behind them and returns their response. */
  follow(place: Place, batch: Batch): Buffer | undefined {
    if (!place.segment.startsWith(place.at, batch)) {
      const branches = place.segment.branches.get(place.at);
      const branch = branches && [...branches].find((segment) => segment.startsWith(0, batch));
      if (branch === undefined) return undefined;
      this.enter(place, branch);
    }
    const { bytes } = place.segment;
    const start = place.at + header.bytes + batch.length;
    place.at = start + bytes.readUInt32LE(place.at + header.responseBytes);
    return bytes.subarray(start, place.at);
  }

  /** Adds a step that `follow` has not found, and moves `place` behind it. Returns false if the tape is full. */
  append(place: Place, batch: Batch, expected: number, response: Buffer): boolean {
    const size = header.bytes + batch.length + response.length;
    const fits = place.at === place.segment.length && place.at + size <= place.segment.bytes.length;
    if (expected >= 2 ** 31 || (!fits && !this.branch(place, size))) return false;
    const { segment, at } = place;
    segment.bytes.writeUInt32LE(batch.length, at + header.commandBytes);
    segment.bytes.writeUInt32LE(response.length, at + header.responseBytes);
    segment.bytes.writeInt32LE(expected, at + header.expected);
    batch.bytes.copy(segment.bytes, at + header.bytes, 0, batch.length);
    segment.bytes.set(response, at + header.bytes + batch.length);
    segment.length += size;
    place.at += size;
    return true;
  }

  /** Keeps a fork of a process that is at `place`, unless it is too large. @throws StubError */
  addCheckpoint({ segment, at }: Place, process: RealProcess): void {
    const { limits, checkpoints } = this;
    const bytes = process.residentBytes;
    if (segment.checkpoints.has(at) || bytes > limits.checkpointBytes / 3) return;
    for (const oldest of checkpoints) {
      if (checkpoints.size < limits.checkpoints && this.checkpointBytes + bytes <= limits.checkpointBytes) break;
      this.dropCheckpoint(oldest);
    }
    const checkpoint = { segment, at, bytes, process: process.fork() };
    segment.checkpoints.set(at, checkpoint);
    checkpoints.add(checkpoint);
    this.checkpointBytes += bytes;
  }

  /** The last checkpoint before `place`, if there is one, and the steps from there. */
  pathTo(place: Place): { readonly checkpoint: RealProcess | undefined; readonly stretches: readonly Iterable<Step>[] } {
    const stretches: Iterable<Step>[] = [];
    for (let end: Place | undefined = place; end !== undefined; end = end.segment.from) {
      const { segment, at } = end;
      const start = Math.max(0, ...[...segment.checkpoints.keys()].filter((offset) => offset <= at));
      stretches.unshift(segment.steps(start, at));
      const checkpoint = segment.checkpoints.get(start);
      if (checkpoint === undefined) continue;
      this.checkpoints.delete(checkpoint);
      this.checkpoints.add(checkpoint);
      return { checkpoint: checkpoint.process, stretches };
    }
    return { checkpoint: undefined, stretches };
  }

  private enter(place: Place, segment: Segment): void {
    segment.lastRun = this.run;
    place.segment = segment;
    place.at = 0;
  }

  private branch(place: Place, minBytes: number): boolean {
    const { segment, at } = place;
    const grown = at === segment.length ? Math.min(2 * at, segmentBytes.max) : 0;
    const capacity = Math.max(minBytes, segmentBytes.min, grown);
    if (this.stepBytes + capacity > this.limits.stepBytes) return false;
    const branch = new Segment({ segment, at }, capacity);
    segment.branches.set(at, (segment.branches.get(at) ?? new Set<Segment>()).add(branch));
    this.segments.add(branch);
    this.stepBytes += capacity;
    this.enter(place, branch);
    return true;
  }

  private dropUsedBefore(run: number): void {
    for (const segment of this.segments) {
      if (segment.lastRun >= run) continue;
      const from = segment.from!;
      from.segment.branches.get(from.at)!.delete(segment);
      for (const checkpoint of segment.checkpoints.values()) this.dropCheckpoint(checkpoint);
      this.segments.delete(segment);
      this.stepBytes -= segment.bytes.length;
    }
  }

  private dropCheckpoint(checkpoint: Checkpoint): void {
    checkpoint.process.close();
    checkpoint.segment.checkpoints.delete(checkpoint.at);
    this.checkpoints.delete(checkpoint);
    this.checkpointBytes -= checkpoint.bytes;
  }
}
