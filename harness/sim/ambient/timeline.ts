/** The marks and measures of one node. Node's own timeline reads the real clock, and would be shared by all nodes and runs. */

import type { RealCall } from "../contract/guards.ts";
import type { AmbientClock } from "./clock.ts";

interface Entry {
  readonly name: string;
  readonly entryType: string;
  readonly startTime: number;
}

type Options = Readonly<Record<string, unknown>>;

const { PerformanceMark } = globalThis as unknown as { readonly PerformanceMark: new (...args: unknown[]) => Entry };
const clearRealMeasures = performance.clearMeasures.bind(performance);

export class Timeline {
  private readonly clock: AmbientClock;
  private entries: Entry[] = [];

  constructor(clock: AmbientClock) {
    this.clock = clock;
  }

  /** The arguments for a PerformanceMark, with the node's time unless the arguments contain a time. */
  withTime(args: unknown[]): unknown[] {
    const options = args[1] as Options | undefined;
    return args.length === 0 ? args : [args[0], { ...options, startTime: options?.["startTime"] ?? this.nowMs() }];
  }

  mark(args: unknown[]): Entry {
    return this.add(new PerformanceMark(...this.withTime(args)));
  }

  /** Gives Node's function only numbers, so that it reads neither its clock nor its marks. */
  measure([name, first, endMark]: unknown[], real: RealCall): Entry {
    const options = (typeof first === "object" && first !== null ? first : { start: first }) as Options;
    const { duration, detail } = options;
    let [start, end] = [options["start"], endMark ?? options["end"]].map((mark) => this.timeOf(mark));
    if (duration === undefined || start === undefined) end ??= this.nowMs();
    if (duration === undefined) start ??= 0;
    const entry = real(name, { start, end, duration, detail }) as Entry;
    clearRealMeasures(entry.name);
    return this.add(entry);
  }

  find(name: unknown, type: unknown): Entry[] {
    return this.entries.filter((entry) => matches(entry, name, type)).sort((one, other) => one.startTime - other.startTime);
  }

  clear(name: unknown, type: string): void {
    this.entries = this.entries.filter((entry) => !matches(entry, name, type));
  }

  private add(entry: Entry): Entry {
    this.entries.push(entry);
    return entry;
  }

  private nowMs(): number {
    return this.clock.elapsedUs() / 1000;
  }

  private timeOf(mark: unknown): unknown {
    if (mark === undefined || typeof mark === "number") return mark;
    const found = this.entries.findLast((entry) => matches(entry, mark, "mark"));
    if (found === undefined) throw new DOMException(`The "${mark}" performance mark has not been set`, "SyntaxError");
    return found.startTime;
  }
}

function matches(entry: Entry, name: unknown, type: unknown): boolean {
  return (name === undefined || entry.name === `${name}`) && (type === undefined || entry.entryType === type);
}
