/** Learns by trial how each operation of a schema is sent with success: which values it takes, from which responses, and after which writes. */

import { notTested } from "../../../text/notes.ts";
import { isRead, isServerError, pathOf } from "../call.ts";
import type { Experiment } from "../runner/runner.ts";
import { findSenders } from "./accounts/senders.ts";
import {
  awaitedProducersOf,
  type Bindings,
  bindingChoicesOf,
  hasLiteralId,
  kindOfSlot,
  originOf,
  otherTargetsOf,
  type Source,
  templateOf,
  valueVariantsOf,
} from "./bindings.ts";
import { dependsOn, type RequestTemplate, SequenceBuilder } from "./builder.ts";
import { withChangingValues } from "./inputs/changing-values.ts";
import type { Endpoint } from "./openapi.ts";
import { outputsOf } from "./outputs.ts";
import { addInitialValues, addProducer, type MutableKnowledge } from "./producers.ts";
import { activityOf, hasEffect, type Trial, type Trials } from "./trials.ts";

export interface Explored {
  /** A trial for each template that succeeded. */
  readonly successes: readonly Trial[];
  /** By operation, for those that never succeeded: the most informative trial. One that the budget did not reach is missing. */
  readonly failures: ReadonlyMap<string, Trial>;
  readonly notes: readonly string[];
}

/** Each pass can make every chain of requests one longer. */
const maxPasses = 8;
const maxRelated = 8;
/** Per operation. A list of countries would otherwise use up the budget. */
const maxValueVariants = 24;

/** The writes that may have to come before this one, the likeliest first. */
export function relatedTo(template: RequestTemplate, all: readonly RequestTemplate[]): RequestTemplate[] {
  const parts = pathOf(template).split("/");
  const sharedParts = (other: RequestTemplate): number => {
    const at = pathOf(other)
      .split("/")
      .findIndex((part, i) => part !== parts[i]);
    return at < 0 ? parts.length + 1 : at;
  };
  const sharesSource = (other: RequestTemplate): boolean =>
    template.sources.some((source) => [source, ...source.sources].some((one) => dependsOn(other, one)));
  const score = (other: RequestTemplate): number => (sharesSource(other) ? 5 : 0) + sharedParts(other);
  const needs = (one: RequestTemplate): boolean => one === template || [...one.sources, ...one.after].some(needs);
  // Among equals, the latest has come furthest in a chain.
  return all
    .filter((other) => !isRead(other) && !other.f.startsWith("DELETE ") && !template.sources.includes(other) && !needs(other))
    .reverse()
    .sort((a, b) => score(b) - score(a))
    .slice(0, maxRelated);
}

/** `known`: successful trials of the sign-up and the log-in. `variesInputs`: the scenario has `also: [inputs]`. */
export function* explore(
  trials: Trials,
  endpoints: readonly Endpoint[],
  knowledge: MutableKnowledge,
  known: readonly Trial[],
  variesInputs: boolean,
): Experiment<Explored> {
  const successes: Trial[] = [];
  const failures = new Map<string, Trial>();
  const notes: string[] = [];
  const templates = (): Bindings[] => successes.map(({ added }) => added.template as Bindings);
  const templatesFor = ({ f }: Endpoint): Bindings[] => templates().filter((one) => one.f === f);
  const keep = (trial: Trial): void => {
    const template = trial.added.template as Bindings;
    template.outputs = outputsOf(template.f, trial.response!, template.endpoint.title);
    if (templatesFor(template.endpoint).length === 0) addProducer(knowledge, template);
    successes.push(trial);
  };

  /** Keeps a successful trial, after choosing its senders and values that change something. */
  function* refineAndKeep(success: Trial): Experiment<void> {
    const trial = yield* findSenders(trials, success);
    keep(variesInputs && trial.added.template.base === undefined ? yield* withChangingValues(trials, trial, knowledge) : trial);
  }

  /** Tries the template in the states that other writes lead to: after each of them, after all of them, and on another user's resources. */
  function* attemptInOtherStates(template: Bindings, needsEffect = false): Experiment<Trial | undefined> {
    const related = relatedTo(template, templates());
    const together = templates().filter((one) => related.includes(one) && one.base === undefined && one.f !== template.f);
    // The last member of a team cannot leave, so there must be a second.
    const twice = template.sources.filter((one) => !isRead(one) && one.sources.length > 0).map((one) => [one, one]);
    const states = [[], ...related.map((one) => [one]), ...(together.length > 1 ? [together] : []), ...twice];
    const hasOwner = trials.user !== undefined && template.sources.length > 0;
    for (const after of states) {
      for (const buildsOnOthers of hasOwner ? [false, true] : [false]) {
        if (trials.isExhausted) return undefined;
        Object.assign(template, { after, buildsOnOthers });
        const trial = yield* trials.attempt(template);
        if (needsEffect) {
          if (trial.succeeded && hasEffect(activityOf(trial))) return trial;
        } else if (trial.succeeded) return after.length > 1 ? yield* trials.minimize(template, trial) : trial;
      }
    }
    return undefined;
  }

  /** Keeps the first choice of bindings that succeeds. */
  function* learn(
    endpoint: Endpoint,
    bindingChoices: readonly (readonly Source[])[],
    triesStates: boolean,
    base?: Bindings,
  ): Experiment<boolean> {
    for (const [i, bindings] of bindingChoices.entries()) {
      if (trials.isExhausted) return false;
      const trial = yield* trials.attempt(templateOf(endpoint, bindings, knowledge, base));
      if (trial.succeeded) {
        yield* refineAndKeep(trial);
        return true;
      }
      const earlier = failures.get(endpoint.f);
      if (i === 0 && (earlier === undefined || !hasLiteralId(endpoint, bindings))) failures.set(endpoint.f, trial);
      const cannotSucceed =
        trial.execution.stop !== undefined || trial.response?.status === 405 || trial.response?.status === 501;
      if (cannotSucceed) return false;
      if (trial.response?.status === 401 && i >= 2) break;
    }
    // After another write, a literal id may name what that write created.
    for (const bindings of triesStates ? bindingChoices.filter((one) => !hasLiteralId(endpoint, one)).slice(0, 2) : []) {
      const trial = yield* attemptInOtherStates(templateOf(endpoint, bindings, knowledge, base));
      if (trial === undefined) continue;
      yield* refineAndKeep(trial);
      return true;
    }
    return false;
  }

  /** Further templates for a write that has succeeded: with each value that its schema lists, and on resources of another origin. */
  function* vary(first: Bindings): Experiment<void> {
    const { endpoint, bindings } = first;
    const variants = valueVariantsOf(endpoint, bindings, variesInputs);
    if (variants.length > maxValueVariants)
      notes.push(
        notTested(
          `${variants.length - maxValueVariants} of the allowed values of ${endpoint.f}, because only ${maxValueVariants} are tried; put those that matter first in \`enum\``,
        ),
      );
    for (const other of variants.slice(0, maxValueVariants)) {
      const template = Object.assign(templateOf(endpoint, other, knowledge, first), {
        after: first.after,
        buildsOnOthers: first.buildsOnOthers === true,
      });
      const trial = yield* trials.attempt(template);
      if (trial.succeeded) yield* refineAndKeep(trial);
      else if (!isServerError(trial.response)) yield* learn(endpoint, [other], true, first);
    }
  }

  function* retarget({ endpoint, bindings }: Bindings): Experiment<void> {
    const others = bindingChoicesOf(endpoint, knowledge).filter(
      (one) => !hasLiteralId(endpoint, one) && originOf(one) !== "" && originOf(one) !== originOf(bindings),
    );
    yield* learn(endpoint, others.slice(0, 1), false);
    for (const other of otherTargetsOf(endpoint, bindings, knowledge)) yield* learn(endpoint, [other], true);
  }

  /** A write such as "unfollow" succeeds in any state, and changes something only in some. */
  function* findEffect(trial: Trial): Experiment<void> {
    const template = trial.added.template as Bindings;
    const { after, buildsOnOthers } = template;
    const better = yield* attemptInOtherStates(template, true);
    if (better === undefined) Object.assign(template, { after, buildsOnOthers });
    else successes[successes.indexOf(trial)] = better;
  }

  for (const trial of known) keep(trial);
  const hasNoParameters = ({ slots }: Endpoint): boolean => slots.every((slot) => slot.in !== "path");
  const isWaiting = (endpoint: Endpoint): boolean =>
    awaitedProducersOf(endpoint, knowledge).some((producer) => endpoints.some(({ f }) => f === producer));
  const reads = endpoints.filter(isRead);
  for (const endpoint of reads.filter(hasNoParameters)) {
    const [bindings] = bindingChoicesOf(endpoint, knowledge);
    // What is there before any user has signed up has the same ids in every run.
    const builder = new SequenceBuilder();
    builder.send(templateOf(endpoint, bindings!, knowledge), undefined);
    const open = yield* trials.send(builder);
    if (open.succeeded)
      addInitialValues(knowledge, outputsOf(endpoint.f, open.response!, endpoint.title), open.added.template, true);
    if (!isWaiting(endpoint) && (yield* learn(endpoint, [bindings!], false)) && !open.succeeded)
      addInitialValues(knowledge, templates().at(-1)!.outputs, templates().at(-1)!, false);
  }
  const writes = endpoints.filter((one) => !isRead(one)).sort((a, b) => rankOf(a) - rankOf(b));
  const isDeletion = ({ f }: Endpoint): boolean => f.startsWith("DELETE ");
  const inOrder = [...writes.filter((one) => !isDeletion(one)), ...reads, ...writes.filter(isDeletion)];
  // At first an operation waits for the producers of its links. An id from an example is the last resort: it may fit by chance.
  for (const phase of endpoints.some(isWaiting) ? ["links", "guesses", "literals"] : ["guesses", "literals"]) {
    const allowsLiterals = phase === "literals";
    for (let pass = 0, count = -1; pass < maxPasses && successes.length > count; pass++) {
      count = successes.length;
      for (const endpoint of inOrder.filter((one) => templatesFor(one).length === 0)) {
        if (phase === "links" && isWaiting(endpoint)) continue;
        const bindingChoices = bindingChoicesOf(endpoint, knowledge).filter(
          (bindings) => allowsLiterals || !hasLiteralId(endpoint, bindings),
        );
        if ((yield* learn(endpoint, bindingChoices, pass > 0 || allowsLiterals)) && !isRead(endpoint))
          yield* vary(templates().at(-1)!);
      }
      // The first pass tries no other states, so a second follows in any case.
      if (pass === 0 && !allowsLiterals) count = -1;
    }
  }
  for (const endpoint of writes) {
    const [first] = templatesFor(endpoint);
    if (first !== undefined && !known.some(({ added }) => added.template === first)) yield* retarget(first);
  }
  const effective = new Set(successes.filter((one) => hasEffect(activityOf(one))).map(({ added }) => added.template.f));
  for (const trial of effective.size === 0 ? [] : successes.filter((one) => !known.includes(one))) {
    const { template } = trial.added;
    const isNeeded = templates().some(({ sources, after }) => sources.includes(template) || after.includes(template));
    if (!isRead(template) && !effective.has(template.f) && template.base === undefined && !isNeeded) yield* findEffect(trial);
  }
  for (const { f } of templates()) failures.delete(f);
  return { successes, notes, failures };
}

/** Operations that need no id from another come first. */
function rankOf(endpoint: Endpoint): number {
  const needs = endpoint.slots.filter(
    (slot) => slot.in === "path" || (slot.isRequired && kindOfSlot(endpoint, slot).field === "id"),
  );
  return needs.length + (endpoint.f.startsWith("POST ") ? 0 : 0.5);
}
