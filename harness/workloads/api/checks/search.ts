/** Searches for an order in which the app, taking one request at a time, gives the answers of a run. Learns on the way what is volatile. */

import type { Reruns } from "../../../check/checkers/reruns.ts";
import type { Answer } from "../call.ts";
import type { Settings } from "../settings.ts";
import { type Difference, placeOf, type Rules } from "./compare.ts";
import { compareAnswers, compareOutcomes, idsOf, type Mismatch, mismatchOf, rulesOf } from "./match.ts";
import { type Asked, isAsked, type Observed, type Step } from "./observed.ts";
import { ordersOf } from "./orders.ts";
import { type Manner, type Pace, runSerially, type Serial } from "./serial.ts";

/** An order that does not explain the run. */
export interface Attempt {
  readonly order: readonly Step[];
  readonly serial: Serial;
  readonly mismatch: Mismatch;
}

export interface Result {
  /** The order that explains the run, if one was found. */
  readonly order?: readonly Step[];
  readonly attempts: readonly Attempt[];
  /** The budget ended before all orders were tried. */
  readonly isOpen: boolean;
}

/** For one judgement: different serial runs, and begins of orders that are looked at. */
export const budget = { runs: 100, begins: 300_000 } as const;
/** Orders without restarts are cheaper, so this many of them come first. */
const mostWithoutRestarts = 6;

const keyOf = (steps: readonly Step[]): string =>
  steps.map((step) => (isAsked(step) ? step.id : `${step.node}@${step.fromUs}`)).join();

export class Search {
  /** The places that differed between two runs of one order, and are no longer compared. */
  readonly volatile = new Set<string>();
  /** What differed between two runs of one order, and is more than a name or a number. */
  readonly unsteady: Difference[] = [];
  readonly rules: Rules;
  private readonly reruns: Reruns;
  private readonly runs = new Set<string>();
  private readonly checked = new Set<string>();
  private begins = 0;

  constructor(reruns: Reruns, observed: Observed) {
    this.reruns = reruns;
    this.rules = rulesOf(observed, reruns.settings as Settings, this.volatile);
  }

  /** Tries all orders at one pace. */
  explain(observed: Observed, pace: Pace): Result {
    for (;;) {
      const known = this.volatile.size;
      const result = this.tryOrders(observed, pace, known);
      if (result.order !== undefined || this.volatile.size === known) return result;
    }
  }

  /** Runs an order again in another manner. Returns what differs, and with `learns` sorts it into volatile and unsteady. */
  repeat(observed: Observed, { order, serial }: Attempt, manner: Manner, learns: boolean): Difference[] {
    const again = this.run(order, observed.last, manner);
    const ids = idsOf(serial.answers.values(), again.answers.values(), this.rules);
    const compare = (asked: Asked, one: Answer | undefined, other: Answer | undefined): Difference[] => {
      const { f } = asked.call;
      if (one === undefined || other === undefined)
        return one === other ? [] : [{ f, field: "", kind: "status", found: one?.status, expected: other?.status }];
      if (one.status === 429 || other.status === 429) return [];
      return asked.fate === "last" ? compareAnswers(f, one, other, this.rules, ids) : compareOutcomes(f, one, other, this.rules);
    };
    // What a read changes by reading, such as whether it came from a cache, is volatile whatever it is.
    for (const asked of learns ? observed.last.filter(({ id }) => again.firstReads.has(id)) : []) {
      for (const one of compare(asked, again.firstReads.get(asked.id), again.answers.get(asked.id)))
        if (one.kind === "value") this.volatile.add(placeOf(one));
    }
    const requests = [...order.filter(isAsked).filter(({ fate }) => fate !== "read"), ...observed.last];
    const differences = requests.flatMap((asked) => compare(asked, serial.answers.get(asked.id), again.answers.get(asked.id)));
    if (!learns) return differences;
    // Where the app takes another course, its numbers differ for that reason, and not because they are volatile.
    if (differences.every(isVolatile)) for (const one of differences) this.volatile.add(placeOf(one));
    else this.unsteady.push(...differences.filter((one) => !isVolatile(one)));
    return differences;
  }

  run(order: readonly Step[], last: readonly Asked[], manner: Manner): Serial {
    this.runs.add(JSON.stringify([keyOf(order), manner, last.length]));
    return runSerially(this.reruns, order, last, manner);
  }

  /** Ends early when more is known to be volatile than `known` places, since orders that were ruled out may fit now. */
  private tryOrders(observed: Observed, pace: Pace, known: number): Result {
    const attempts: Attempt[] = [];
    const dead: string[] = [];
    const isOver = (): boolean => this.runs.size >= budget.runs || this.begins >= budget.begins || this.volatile.size > known;
    const isDead = (begin: readonly Step[]): boolean => {
      this.begins++;
      const key = `${keyOf(begin)},`;
      return isOver() || dead.some((other) => key.startsWith(other));
    };
    const { requests, restarts, last } = observed;
    const plain = ordersOf<Step>(requests, isDead);
    function* all(): Generator<readonly Step[]> {
      for (let i = 0; i < mostWithoutRestarts && restarts.length > 0; i++) {
        const { value, done } = plain.next();
        if (done !== true) yield value;
      }
      yield* ordersOf<Step>([...requests, ...restarts], isDead);
    }
    for (const order of all()) {
      const serial = this.run(order, last, { pace });
      const mismatch = mismatchOf(observed, order, serial, this.rules);
      if (mismatch === undefined) return { order, attempts, isOpen: false };
      const attempt = { order, serial, mismatch };
      attempts.push(attempt);
      if (mismatch.steps <= order.length) dead.push(`${keyOf(order.slice(0, mismatch.steps))},`);
      const places = mismatch.differences
        .filter(isVolatile)
        .map(placeOf)
        .filter((place) => !this.checked.has(place));
      for (const place of places) this.checked.add(place);
      if (places.length > 0) this.repeat(observed, attempt, { pace, variation: 1 }, true);
      if (isOver()) break;
    }
    return { attempts, isOpen: isOver() };
  }
}

/** A number or a name may differ in each run. A word such as "declined" says what happened. */
function isVolatile({ kind, found, expected }: Difference): boolean {
  const isWord = (value: unknown): boolean =>
    typeof value === "string" && /^(?:[a-z_ -]*[aeiou][a-z_ -]*|[A-Z_]{7,})$/.test(value);
  return (
    kind === "value" &&
    typeof found === typeof expected &&
    /^(?:string|number)$/.test(typeof found) &&
    !(isWord(found) && isWord(expected))
  );
}
