/** The effects that a handler recorded, in the order written. */

import { callerOfSite, callSite } from "./sites.ts";

export const effectKind = {
  send: 1,
  setTimer: 2,
  cancelTimer: 3,
  disk: 4,
  sync: 5,
  fact: 6,
  goal: 7,
  log: 8,
  done: 9,
  die: 10,
  synced: 11,
  skipped: 12,
  terminated: 13,
  failedSync: 14,
  statement: 15,
  breach: 16,
  tellOperator: 17,
  delay: 18,
  step: 19,
  syncBegins: 20,
  flush: 21,
  flushEnds: 22,
} as const;

/** An effect that a mutation left out. It keeps its place among the other effects. */
export interface SkippedEffect {
  readonly kind: number;
  readonly subject: unknown;
  readonly detail: unknown;
  readonly number: number;
  readonly hash: number;
  /** Whether the run differs without the effect. Undefined if that is known only when the effect's turn comes. */
  readonly matters: boolean | undefined;
}

/**
 * A record that only the trace gets: a call that a fault has refused, or a line of the console. It is not an effect, because
 * crashes are placed by counting effects.
 */
export interface TraceNote {
  /** How many effects precede the note. */
  readonly after: number;
  readonly record:
    | { readonly kind: "disk"; readonly says: string; readonly by: string; readonly isRefusal: true }
    | { readonly kind: "log"; readonly message: string };
  readonly site: string | undefined;
}

/**
 * A list of effects as parallel arrays, which are used again for each handler. What the columns hold, by kind:
 *
 *     kind         subject             detail               number                      hash
 *     send         receiver (SimNode)  message              channel                     of the message
 *     setTimer     name                data                 elapsed us at which due     of the data
 *     cancelTimer  name                its OwnTimer, if any
 *     disk         DiskWrite           its caller           1 if joined to the previous of the value
 *     sync         name                Cover
 *     fact         name                data                                             of the data
 *     statement    Statement                                                            of the statement
 *     goal         name
 *     log          message             data                 1 if part of a flood        of the data
 *     done         outcome             output or reason                                 of the output
 *     die          DiskError that the handler did not catch
 *     synced       name; it took time  Cover                latest writes left out
 *     failedSync   name                which entries it loses, and by which fault
 *     breach       Breach: it ends the run
 *     tellOperator the response        the change                                       of the response
 *     delay        Delay               the DelayRule                                    of the line and the time
 *     step         the function that begins a fault at this step on the disk
 *     syncBegins   a sync begins that ends with `synced`
 *     flush        the Flush that begins
 *     flushEnds    nothing: it lets a crash fall before the sync that follows it, whose detail is the Flush
 *     terminated   the process that got SIGTERM has ended
 *     skipped      SkippedEffect: a mutation left it out
 */
export class Effects {
  readonly kinds: number[] = [];
  readonly subjects: unknown[] = [];
  readonly details: unknown[] = [];
  readonly numbers: number[] = [];
  readonly hashes: number[] = [];
  /** The line of source behind each effect; undefined without a trace. */
  sites: (string | undefined)[] | undefined = undefined;
  /** The notes that are not yet in the trace, in order. */
  notes: TraceNote[] | undefined = undefined;
  count = 0;
  /** The number of effects that were added in the whole run. */
  total = 0;
  /** How many effects of the same handler came before the first effect in this list. */
  base = 0;
  private earlierKinds: readonly number[] = [];

  /** The kinds of all effects of the handler, including the effects that came before this list. */
  kindsOfHandler(): number[] {
    return this.earlierKinds.concat(this.kinds.slice(0, this.count));
  }

  /** False when a mutation left the effect out. */
  add(kind: number, subject: unknown, detail: unknown, number: number, hash: number): boolean {
    const at = this.count++;
    this.total++;
    this.kinds[at] = kind;
    this.subjects[at] = subject;
    this.details[at] = detail;
    this.numbers[at] = number;
    this.hashes[at] = hash;
    if (this.sites === undefined) return true;
    const site = kind === effectKind.log && number === 1 ? undefined : callSite(kind);
    this.sites[at] = site;
    if (kind === effectKind.disk && site !== undefined) this.details[at] = callerOfSite(site);
    return true;
  }

  addRefusal(by: string, says: string): void {
    this.notes ??= [];
    this.notes.push({
      after: this.count,
      record: { kind: "disk", says, by, isRefusal: true },
      site: this.sites && callSite(effectKind.disk),
    });
  }

  /** Keeps at most `max` lines of one handler. */
  addPrinted(line: string, site: string | undefined, max: number): void {
    this.notes ??= [];
    if (this.notes.length > max) return;
    const message = this.notes.length < max ? line : `(the handler printed more than ${max} lines; the others are left out)`;
    this.notes.push({ after: this.count, record: { kind: "log", message }, site });
  }

  /** The lines of ctx.log and of the console, in the order written. */
  logLines(): string[] {
    const logged = this.kinds
      .slice(0, this.count)
      .flatMap((kind, i) => (kind === effectKind.log ? [{ at: i + 0.5, line: String(this.subjects[i]) }] : []));
    const printed = (this.notes ?? []).flatMap(({ after, record }) =>
      record.kind === "log" ? [{ at: after, line: record.message }] : [],
    );
    return [...logged, ...printed].sort((a, b) => a.at - b.at).map(({ line }) => line);
  }

  /** Keeps any fault from falling between a write to the disk and the effect before it. */
  joinToPrevious(at: number): void {
    if (this.kinds[at] === effectKind.disk) this.numbers[at] = 1;
  }

  isJoined(at: number): boolean {
    return at < this.count && this.kinds[at] === effectKind.disk && this.numbers[at] === 1;
  }

  clear(): void {
    this.count = 0;
    this.notes = undefined;
  }

  /**
   * Moves the effects at `places` to directly after the effect at `last`, which is not in `places`. The moved effects keep their
   * order.
   */
  delay(places: readonly number[], last: number): void {
    const columns: unknown[][] = [this.kinds, this.subjects, this.details, this.numbers, this.hashes];
    if (this.sites !== undefined) columns.push(this.sites);
    const [first] = places as readonly [number];
    for (const column of columns) {
      const between = column.slice(first, last + 1);
      const moved = between.filter((_, i) => places.includes(first + i));
      const others = between.filter((_, i) => !places.includes(first + i));
      column.splice(first, between.length, ...others, ...moved);
    }
  }

  /** Returns a function that puts the present effects back into the same arrays, after another handler has used the arrays. */
  save(): () => void {
    const { count, notes } = this;
    const columns: unknown[][] = [this.kinds, this.subjects, this.details, this.numbers, this.hashes];
    if (this.sites !== undefined) columns.push(this.sites);
    const copies = columns.map((column) => column.slice(0, count));
    return () => {
      for (const [i, copy] of copies.entries()) for (const [at, value] of copy.entries()) columns[i]![at] = value;
      Object.assign(this, { count, notes });
    };
  }

  /** Copies the effects from `start` on, so that they can be applied later. */
  rest(start: number): Effects {
    const copy = new Effects();
    for (let i = start; i < this.count; i++) {
      copy.add(this.kinds[i]!, this.subjects[i], this.details[i], this.numbers[i]!, this.hashes[i]!);
    }
    copy.sites = this.sites?.slice(start, this.count);
    copy.notes = this.notes?.map((note) => ({ ...note, after: note.after - start }));
    copy.base = this.base + start;
    copy.earlierKinds = this.earlierKinds.concat(this.kinds.slice(0, start));
    return copy;
  }
}

/** The number of a log effect: see `log`, `logInFlood` and `logEvent` of a context. */
export const logKind = { plain: 0, flood: 1, event: 2 } as const;
