/** Checks a history for linearizability against a model, and returns a verdict with its reason. */

import { countOf } from "../text/count.ts";
import type { Form } from "./closed-forms/form.ts";
import { groupByKey, judgeClosed } from "./closed-forms/judge.ts";
import { formOf } from "./closed-forms/registry.ts";
import type { Operation } from "./history.ts";
import type { Model } from "./model.ts";
import { allowingNullItems } from "./models/containers.ts";
import { plainModel } from "./plain-model.ts";
import { type Contradiction, explainByForm, explainBySearch } from "./search/contradiction.ts";
import { Frontier, type Limits } from "./search/frontier.ts";
import { sortByInvocation } from "./search/order.ts";
import { witnessOrder } from "./search/witness.ts";
import { formatOperation } from "./sentences.ts";

/** How much work each independent part of a history may take. Work is counted, so that verdicts are the same on every machine. */
export interface LinearizabilityBudget {
  /** The maximum number of model steps tried, windows passed and memo entries examined. Default: 10,000,000. */
  readonly steps?: number;
  /**
   * The maximum number of configurations to remember. Each takes six to eight words, or more when very many operations are open.
   * Default: 2,000,000.
   */
  readonly configurations?: number;
  /** The approximate memory limit for the states of the model, in bytes. Default: 500,000,000. */
  readonly stateBytes?: number;
  /**
   * Called periodically. Returning true ends the search without a verdict. This is for callers with a clock; a simulated run has
   * no clock.
   */
  readonly stop?: () => boolean;
  /**
   * "auto" (the default) uses a closed form where there is one, and searches the rest; "closed" leaves the rest unknown; "search"
   * only searches.
   */
  readonly engine?: "auto" | "closed" | "search";
}

/** The verdict and its explanation. The operations in it are the objects of the history, not copies. */
export interface LinearizabilityResult<O extends Operation = Operation> {
  /** "unknown" when a budget ended the search. */
  readonly verdict: "valid" | "invalid" | "unknown";
  /** The reason for the verdict, as a complete sentence. */
  readonly reason: string;
  /** The part (key) that is invalid or unknown, when the model splits histories. */
  readonly part?: string;
  /** The algorithm that decided: "zones", "frontier", or "frontier (values repeat)" with the reason why the closed form did not apply. */
  readonly engine: string;
  /** The number of steps, summed over all parts that were judged. */
  readonly steps: number;
  /** How many operations were judged: all except failed operations and crashed reads. */
  readonly operations: number;
  /** When invalid: the first operation to return that nothing explains. */
  readonly culprit?: O;
  /**
   * When invalid: an order that explains every operation that returned before the culprit. If a closed form decided, the order is
   * computed when it is first read, and is undefined if that takes too long.
   */
  readonly longestPrefix?: readonly O[] | undefined;
  /**
   * When invalid: the smallest set of operations that contradict each other whatever the outcomes of the other operations, in
   * order of invocation. The set is 1-minimal, unless the search for it ran out of its separate budget. It is computed when it is
   * first read.
   */
  readonly core?: readonly O[];
  /** When valid: an order that explains everything, computed at each call; undefined when that takes too long. */
  witness?(): readonly O[] | undefined;
}

const STEPS = 10_000_000;
const CONFIGURATIONS = 2_000_000;
/** Parts with fewer operations are searched first: that is faster than setting up the columns of a closed form. */
const SMALL = 48;

/** Memory that the last call used and the next may use again; it holds nothing that a verdict could depend on. */
let idle: Frontier | undefined;

/**
 * Checks whether some ordering of the operations respects real time and agrees with the model.
 *
 * Failed operations did not happen. Crashed operations ("info") may have taken effect at any time after their invocation, or
 * never.
 *
 * @throws HistoryError when the history is malformed
 */
export function checkLinearizable<O extends Operation>(
  history: readonly O[],
  anyModel: Model<unknown, O["input"], O["output"]>,
  budget: LinearizabilityBudget = {},
): LinearizabilityResult<O> {
  const model = allowingNullItems(plainModel(anyModel), history);
  const parts = splitIntoParts(sortByInvocation(history), model);
  const limits: Limits = {
    steps: budget.steps ?? STEPS,
    configurations: budget.configurations ?? CONFIGURATIONS,
    stateBytes: budget.stateBytes,
    stop: budget.stop,
  };
  const judge = new Judge<O>(model, limits, budget.engine ?? "auto");
  let operations = 0;
  for (const part of parts.values()) operations += part.length;
  let found: LinearizabilityResult<O> | undefined;
  for (const [name, part] of parts) {
    const result = judge.part(name, part, operations);
    if (result === undefined || (result.verdict === "unknown" && found !== undefined)) continue;
    found = result;
    if (result.verdict === "invalid") break;
  }
  judge.release();
  if (found !== undefined) return found;
  const where = model.partition === undefined || (parts.size === 1 && parts.has("")) ? "" : ` on ${countOf(parts.size, "key")}`;
  const reason = `${countOf(operations, "operation")}${where}: an ordering that respects real time explains every result.`;
  const witness = () => witnessOrder(parts.values(), model, judge.form, limits);
  return { verdict: "valid", reason, engine: judge.engine, steps: judge.steps, operations, witness };
}

/** Judges the parts of one history, one after the other. */
class Judge<O extends Operation> {
  /** The number of steps, summed over all parts so far. */
  steps = 0;
  readonly #model: Model;
  readonly #limits: Limits;
  readonly form: Form | undefined;
  readonly #choice: "auto" | "closed" | "search";
  #frontier: Frontier | undefined;
  readonly #engines = new Set<string>();

  constructor(model: Model, limits: Limits, choice: "auto" | "closed" | "search") {
    this.#model = model;
    this.#limits = limits;
    this.#choice = choice;
    this.form = choice === "search" ? undefined : formOf(model);
    this.#frontier = idle;
    idle = undefined;
  }

  /** The algorithms that decided the parts so far. */
  get engine(): string {
    return this.#engines.size === 0 ? "frontier" : [...this.#engines].join(", ");
  }

  /** Releases the history, and keeps the scratch memory for the next call. */
  release(): void {
    if (this.#frontier?.release() === true) idle = this.#frontier;
  }

  /** Returns the result for a part that is invalid or undecided, and undefined for a valid part. */
  part(name: string, part: readonly O[], operations: number): LinearizabilityResult<O> | undefined {
    const model = this.#model;
    const { form } = this;
    const head = model.partition === undefined || name === "" ? "" : `key ${name}: `;
    const common = { ...(model.partition !== undefined && { part: name }), operations };
    if (form === undefined || (this.#choice === "auto" && part.length < SMALL)) {
      const result = this.#searched(part, head, common, "");
      if (result?.verdict !== "unknown" || form === undefined) return result;
    }
    const { finding, columns } = judgeClosed(part, model, form);
    this.steps += part.length;
    if (finding.verdict === "valid") {
      this.#engines.add(form.name);
      return undefined;
    }
    if (finding.verdict === "invalid") {
      const found = explainByForm(form, columns!, finding, part, model, head);
      return invalidResult(found, { ...common, engine: form.name, steps: this.steps });
    }
    const why = ` (${finding.why})`;
    if (this.#choice === "closed") {
      const reason = `${head}undecided, because the closed form "${form.name}" does not cover it: ${finding.why}. Allow a search.`;
      return { ...common, verdict: "unknown", reason, engine: form.name, steps: this.steps };
    }
    if (finding.rest === undefined || columns === undefined) return this.#searched(part, head, common, why);
    this.#engines.add(form.name);
    const groups = groupByKey(finding.rest, (i) => form.part?.(part[i]!.input) ?? "");
    let undecidedRest: LinearizabilityResult<O> | undefined;
    for (const rest of groups) {
      const some = rest.map((i) => part[i]!);
      const result = this.#searched(some, head, common, why);
      if (result?.verdict === "invalid") {
        return invalidResult(explainByForm(form, columns, undefined, part, model, head, groups), {
          ...common,
          engine: result.engine,
          steps: this.steps,
        });
      }
      undecidedRest ??= result;
    }
    return undecidedRest;
  }

  #searched(
    part: readonly O[],
    head: string,
    common: Pick<LinearizabilityResult, "part" | "operations">,
    why: string,
  ): LinearizabilityResult<O> | undefined {
    this.#frontier ??= new Frontier();
    const frontier = this.#frontier;
    const verdict = frontier.judge(part, this.#model, this.#limits);
    this.steps += frontier.steps;
    const engine = (frontier.patient ? "frontier, fewest crashed operations first" : "frontier") + why;
    if (verdict === "valid") {
      this.#engines.add(`frontier${why}`);
      return undefined;
    }
    const all: CommonFields = { ...common, engine, steps: this.steps };
    if (verdict === "unknown") return { verdict, reason: head + describeUndecided(frontier, part, this.#model), ...all };
    // The explanation still needs this frontier, so it must not be reused.
    this.#frontier = undefined;
    return invalidResult(explainBySearch(frontier, part, this.#model, head, this.#limits), all);
  }
}

/** Each part of the explanation is computed when it is first read. */
function invalidResult<O extends Operation>(found: Contradiction<O>, common: CommonFields): LinearizabilityResult<O> {
  return {
    ...common,
    verdict: "invalid",
    get reason() {
      return found.reason;
    },
    get culprit() {
      return found.culprit;
    },
    get longestPrefix() {
      return found.longestPrefix;
    },
    get core() {
      return found.core;
    },
  };
}

/** The independent parts, each in order of invocation, in order of their first operation. */
function splitIntoParts<O extends Operation>(ordered: readonly O[], model: Model): ReadonlyMap<string, readonly O[]> {
  const parts = new Map<string, O[]>();
  for (const operation of ordered) {
    if (operation.outcome === "fail") continue;
    if (operation.outcome === "info" && model.readOnly?.(operation.input)) continue;
    const name = model.partition === undefined ? "" : model.partition(operation.input);
    const part = parts.get(name);
    if (part === undefined) parts.set(name, [operation]);
    else part.push(operation);
  }
  return parts;
}

type CommonFields = Pick<LinearizabilityResult, "part" | "engine" | "operations" | "steps">;

function describeUndecided(frontier: Frontier, part: readonly Operation[], model: Model): string {
  const { operation, returning, crashed } = frontier.stuck();
  const stuck = part[operation];
  const all = part.filter(({ outcome }) => outcome === "info");
  const others = [
    ...(crashed > 0 ? [describeCrashed(all.slice(0, crashed))] : []),
    ...(returning > 1 ? [countOf(returning - 1, "other operation")] : []),
  ];
  const where =
    stuck === undefined
      ? `${countOf(all.length, "crashed operation")} (of ${part.length} operations) may take effect at any later time`
      : `none of the orderings tried explains ${formatOperation(stuck, model)}` +
        (others.length === 0 ? "" : `, which ${others.join(" and ")} ${crashed + returning === 2 ? "overlaps" : "overlap"}`);
  return `undecided, because ${frontier.exhausted} (${frontier.steps} steps): ${where}. Allow more time, memory or steps, or let fewer operations crash on one key.`;
}

/** "14 crashed writes", or "14 crashed operations" when they are of several kinds. */
function describeCrashed(crashed: readonly Operation[]): string {
  const names = new Set(
    crashed.map(({ input }) => (typeof input === "object" && input !== null ? (input as { f?: unknown }).f : undefined)),
  );
  const [name] = names;
  return countOf(crashed.length, names.size === 1 && typeof name === "string" ? `crashed ${name}` : "crashed operation");
}
