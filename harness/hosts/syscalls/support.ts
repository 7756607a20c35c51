/**
 * The form of the table of system calls. Each call, flag, option and path has a degree of support, from which the observations and the
 * reference are generated:
 * - full: as on Linux. A seeded test compares it with the real kernel.
 * - partial: it works, and the note says how it differs.
 * - missing: it fails, an observation names it, and a program that dies of it gets no verdict.
 * - absent: it fails as it does on real systems that lack it. Most programs are prepared for that, so it is not observed.
 *   One that dies of it gets no verdict: see absent.ts.
 *
 * Whatever the table does not list is missing.
 */

import type { ErrorName } from "./failure.ts";
import type { Handler, Task } from "./task.ts";

export type Degree = "full" | "partial" | "missing" | "absent";

export interface Support {
  readonly degree: Degree;
  /** A sentence. */
  readonly note?: string | undefined;
}

export interface SystemCall<T extends Task = Task> extends Support {
  /** A missing or absent call needs none. */
  readonly handler?: Handler<T>;
  /** The error of such a call. Default: ENOSYS. */
  readonly error?: ErrorName;
  /** The flags and options that its handler checks. */
  readonly features?: readonly Features[];
}

/** By the name of the call. */
export type CallTable<T extends Task = Task> = Readonly<Record<string, SystemCall<T>>>;

export function full<T extends Task = Task>(handler: Handler<T>, ...features: Features[]): SystemCall<T> {
  return { degree: "full", handler, features };
}

export function partial<T extends Task = Task>(note: string, handler: Handler<T>, ...features: Features[]): SystemCall<T> {
  return { degree: "partial", note, handler, features };
}

export function missing(note?: string, error: ErrorName = "ENOSYS"): SystemCall {
  return { degree: "missing", note, error };
}

export function absent(note: string, error: ErrorName = "ENOSYS"): SystemCall {
  return { degree: "absent", note, error };
}

/** The same entry for each of these calls, whose names are separated by spaces. */
export function each<T extends Task = Task>(names: string, call: SystemCall<T>): CallTable<T> {
  return Object.fromEntries(names.split(" ").map((name) => [name, call]));
}

/** Constants by their names in Linux. */
type Constants = Readonly<Record<string, number>>;

export interface FeatureOptions {
  /** For a supported constant, a note makes it partial. */
  readonly notes?: Readonly<Record<string, string>>;
  readonly missing?: Constants;
  readonly absent?: Constants;
  /** The bits that Linux ignores, apart from those that are listed. Only for Flags. */
  readonly ignored?: number;
  /** The error for what is not supported. Default: EINVAL. */
  readonly error?: ErrorName;
}

export interface Feature extends Support {
  readonly name: string;
  readonly value: number;
}

/** The values that one argument of a call may have. */
export abstract class Features {
  /** The call, as messages name it. */
  readonly subject: string;
  readonly all: readonly Feature[];
  private readonly error: ErrorName;

  constructor(subject: string, supported: Constants, options: FeatureOptions) {
    const { notes = {}, error = "EINVAL" } = options;
    const list = (degree: Degree, constants: Constants = {}): Feature[] =>
      Object.entries(constants).map(([name, value]) => {
        const note = notes[name];
        return { name, value, note, degree: degree === "full" && note !== undefined ? "partial" : degree };
      });
    this.subject = subject;
    this.error = error;
    this.all = [...list("full", supported), ...list("missing", options.missing), ...list("absent", options.absent)];
  }

  /** Fails the call unless the value is supported. */
  abstract check(task: Task, value: number): void;

  protected refuse({ kernel, tid }: Task, feature: Feature | undefined, unknown: string): never {
    if (feature?.degree === "absent") return kernel.absent(tid, `${this.subject} with ${feature.name}`, this.error);
    return kernel.unsupported(`${this.subject} with ${feature?.name ?? unknown}`, this.error);
  }
}

const hex = (value: number): string => `0x${(value >>> 0).toString(16)}`;

/** The value of `ignored` for a call that does not validate its flags. */
export const otherBits = ~0;

/** An argument that combines bits. */
export class Flags extends Features {
  private readonly supportedBits: number;
  private readonly ignoredBits: number;

  constructor(subject: string, supported: Constants, options: FeatureOptions = {}) {
    super(subject, supported, options);
    this.supportedBits = Object.values(supported).reduce((bits, value) => bits | value, 0);
    this.ignoredBits = this.all.reduce((bits, { value }) => bits & ~value, options.ignored ?? 0);
  }

  /** Returns the flags without the bits that Linux ignores. */
  check(task: Task, flags: number): number {
    let others = flags & ~this.supportedBits;
    if (others === 0) return flags;
    others &= ~this.ignoredBits;
    if (others === 0) return flags & this.supportedBits;
    const feature = this.all.find(({ value }) => (value & others) !== 0);
    return this.refuse(task, feature, `the flags ${hex(others)}`);
  }
}

/** An argument that selects one command or option. */
export class Choices extends Features {
  private readonly supportedValues: ReadonlySet<number>;

  constructor(subject: string, supported: Constants, options: FeatureOptions = {}) {
    super(subject, supported, options);
    this.supportedValues = new Set(Object.values(supported));
  }

  check(task: Task, choice: number): void {
    if (this.supportedValues.has(choice)) return;
    const feature = this.all.find(({ value }) => value === choice);
    this.refuse(task, feature, `the value ${hex(choice)}`);
  }
}
