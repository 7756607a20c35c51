/** Explains an invalid part of a history: the reason, the first wrong return, an order of all before it, and the core. */

import { countOf } from "../../text/count.ts";
import { type Columns, type Form, type Invalid, invalid, type SubsetSearch } from "../closed-forms/form.ts";
import { locate } from "../closed-forms/judge.ts";
import type { Operation } from "../history.ts";
import type { Model } from "../model.ts";
import { formatOperation, listStates } from "../sentences.ts";
import { bruteForce } from "./brute-force.ts";
import { minimalCore } from "./core.ts";
import { Names } from "./fingerprint.ts";
import { asPending, type FirstInvalidReturn, findFirstInvalidReturn } from "./first-invalid-return.ts";
import { Frontier, type Limits } from "./frontier.ts";

/** An explanation: worked out when one of these is first read, for it takes longer than the verdict. */
export interface Contradiction<O extends Operation> {
  readonly reason: string;
  readonly culprit: O;
  readonly longestPrefix: readonly O[] | undefined;
  readonly core: readonly O[];
}

const CORE_STEPS = 2_000_000;
/** A core up to this size is proved again by brute force. */
const PROVABLE = 8;
/** A witness up to this size is searched for a smaller core. */
const SEARCHABLE = 400;
/** The budget for locating the violation. */
const LOCATING_BUDGET = { steps: 2_000_000, configurations: 200_000 };
/** The budget for a search that only improves the explanation. */
const EXPLAINING_BUDGET = { steps: 20_000, configurations: 10_000 };
/** Up to this length, a search locates the contradiction if the closed form cannot. */
const SHORT = 200;

/** @param frontier has just judged `part` invalid; it is not to be used elsewhere until the explanation has been read */
export function explainBySearch<O extends Operation>(
  frontier: Frontier,
  part: readonly O[],
  model: Model,
  head: string,
  limits: Limits,
): Contradiction<O> {
  const names = new Names();
  const firstInvalid = memoize(() => findFirstInvalidReturn(frontier, part, model, limits, names));
  const core = memoize(() => {
    const { culprit, doomed } = firstInvalid();
    return verifyCore(minimalCore(part, culprit, model, CORE_STEPS, doomed, names), culprit, model);
  });
  return {
    get reason() {
      return `${head}${describeContradiction(part, firstInvalid(), model)}.`;
    },
    get culprit() {
      return firstInvalid().culprit;
    },
    get longestPrefix() {
      return firstInvalid().order;
    },
    get core() {
      return core();
    },
  };
}

function describeContradiction<O extends Operation>(
  part: readonly O[],
  { culprit, doomed, states }: FirstInvalidReturn<O>,
  model: Model,
): string {
  const around = part.filter(
    (other) =>
      other !== culprit && other.invoked < culprit.returned && (other.outcome === "info" || other.returned > culprit.invoked),
  );
  const explained = doomed
    ? "no operation that was invoked before it returned can produce that result"
    : around.length === 0
      ? "the operations before it cannot produce that result"
      : `no ordering with the ${countOf(around.length, "overlapping operation")} produces that result`;
  const where = states.length === 0 ? "" : ` (the state then is ${listStates(states, model)})`;
  return `${formatOperation(culprit, model)}: ${explained}${where}`;
}

/** The location of a contradiction, as found by the closed form or by a search of the operations that it does not cover. */
interface Location<O extends Operation> extends Pick<FirstInvalidReturn<O>, "culprit" | "order"> {
  readonly says: string;
  /** These contradict each other by themselves. */
  readonly among: readonly O[];
  /** True when that is the core. */
  readonly final: boolean;
}

/** @param found what the form says of all columns; undefined when searches found some of these `rest` contradictory */
export function explainByForm<O extends Operation>(
  form: Form,
  columns: Columns,
  found: Invalid | undefined,
  part: readonly O[],
  model: Model,
  head: string,
  rest: readonly (readonly number[])[] = [],
): Contradiction<O> {
  const work = memoize(() => locateContradiction(form, columns, found, part, model, rest));
  const core = memoize(() => {
    const { among, culprit, final } = work();
    if (final || among.length > SEARCHABLE) return verifyCore(among, culprit, model);
    const steps = Math.min(CORE_STEPS, Math.ceil((100 * CORE_STEPS) / among.length ** 2));
    return verifyCore(minimalCore(among, culprit, model, steps), culprit, model);
  });
  return {
    get reason() {
      const { says, culprit, order } = work();
      const where = formatOperation(culprit, model);
      const ends = order === undefined || says.includes(where) ? "" : `; the first unexplained result belongs to ${where}`;
      return `${head}${says}${ends}.`;
    },
    get culprit() {
      return work().culprit;
    },
    get longestPrefix() {
      return work().order;
    },
    get core() {
      return core();
    },
  };
}

function locateContradiction<O extends Operation>(
  form: Form,
  columns: Columns,
  found: Invalid | undefined,
  part: readonly O[],
  model: Model,
  rest: readonly (readonly number[])[],
): Location<O> {
  const known = found ?? findContradictionIn(rest, createSearch(part, model, LOCATING_BUDGET)(columns));
  const site = locate(form, columns, known, createSearch(part, model, EXPLAINING_BUDGET), found === undefined);
  const { finding, culprit: at, order } = site;
  const culprit = part[at]!;
  if (order === undefined && part.length <= SHORT) {
    const searched = searchUpToCulprit(part, culprit, model);
    if (searched !== undefined) return searched;
  }
  const says = finding.why((operation) => formatOperation(part[operation]!, model));
  const among = finding.witness.map((i) => part[i]!);
  return { culprit, order: order && pickInOrder(part, order), says, among, final: finding.final };
}

/** The contradiction that a search has found in one of the parts that were left to it. */
function findContradictionIn(rest: readonly (readonly number[])[], search: SubsetSearch): Invalid {
  for (const among of rest) {
    const searched = search(among);
    if (searched.verdict === "invalid") return searched.finding();
  }
  throw new Error("Two searches disagree on whether the history is invalid. This is a bug; please report it.");
}

function pickInOrder<T>(items: readonly T[], order: Int32Array): readonly T[] {
  const some = new Array<T>(order.length);
  for (let n = 0; n < order.length; n++) some[n] = items[order[n]!]!;
  return some;
}

/** Searches operations as they were at the end of some columns: those that had not returned by then are open. */
function createSearch(part: readonly Operation[], model: Model, limits: Limits): (columns: Columns) => SubsetSearch {
  return ({ ret, end }) =>
    (some) => {
      const judged: Operation[] = [];
      const numbers: number[] = [];
      for (const i of some) {
        const operation = part[i]!;
        if (ret[i] === end && model.readOnly?.(operation.input)) continue;
        judged.push(ret[i] === end ? asPending(operation) : operation);
        numbers.push(i);
      }
      const frontier = new Frontier();
      const verdict = frontier.judge(judged, model, limits);
      if (verdict === "valid") return { verdict, order: frontier.order().map((n) => numbers[n]!) };
      if (verdict === "unknown") return { verdict };
      const finding = () => {
        const words = describeContradiction(judged, findFirstInvalidReturn(frontier, judged, model, limits), model);
        return invalid(numbers, () => words);
      };
      return { verdict, finding };
    };
}

/** Up to the culprit, by search alone: where it goes wrong, and an order of all before. Undefined when that takes too long. */
function searchUpToCulprit<O extends Operation>(part: readonly O[], culprit: O, model: Model): Location<O> | undefined {
  const until = part.filter(({ invoked }) => invoked < culprit.returned);
  const frontier = new Frontier();
  if (frontier.judge(until, model, EXPLAINING_BUDGET) !== "invalid") return undefined;
  const firstInvalid = findFirstInvalidReturn(frontier, until, model, EXPLAINING_BUDGET);
  if (firstInvalid.order === undefined) return undefined;
  return { ...firstInvalid, says: describeContradiction(until, firstInvalid, model), among: until, final: false };
}

/** The core itself, after brute force has found no order for it, when it is small enough for that. */
function verifyCore<O extends Operation>(core: readonly O[], culprit: O, model: Model): readonly O[] {
  if (core.length > PROVABLE) return core;
  const until = core.map((one) => (one.returned <= culprit.returned ? one : asPending(one)));
  if (bruteForce(core, model) && bruteForce(until, model)) {
    throw new Error(
      `Brute force finds a valid ordering for the ${countOf(core.length, "operation")} reported as contradictory: ` +
        `${core.map((operation) => formatOperation(operation, model)).join("; ")}. This is a bug in the checker for "${model.name}"; please report it.`,
    );
  }
  return core;
}

function memoize<T>(work: () => T): () => T {
  let done: { readonly value: T } | undefined;
  return () => {
    done ??= { value: work() };
    return done.value;
  };
}
