/**
 * as-if-serial: the app is its own specification. A run must give the answers, and leave the state, of some order in which the same app takes
 * its requests one at a time (Burckhardt et al., Line-Up, PLDI 2010). Every doubt ends as "unknown", never as a violation.
 */

import { type Checker, type Finding, valid } from "../../../check/checkers/checker.ts";
import type { Recording } from "../../../check/checkers/recording.ts";
import type { Reruns } from "../../../check/checkers/reruns.ts";
import { type Call, describeCall } from "../call.ts";
import { surveyOf } from "../requests/survey.ts";
import { scriptOf } from "../script.ts";
import { isListed, type Settings, staleForUs } from "../settings.ts";
import { placeOf } from "./compare.ts";
import { compareAnswers, idsOf } from "./match.ts";
import { type Observed, observe, overlaps } from "./observed.ts";
import { notesOnReads } from "./reads.ts";
import { type Attempt, budget, type Result, Search } from "./search.ts";
import { describeUnsteady, explanationOf } from "./sentences.ts";

/**
 * How often the closest order is repeated with other seeds before a violation is stated. A plan that is shrunk or replayed comes from one
 * that has been through all of them.
 */
const repetitions = { drawn: 10, given: 2 } as const;

export const asIfSerial: Checker = {
  name: "as-if-serial",
  demands: "Requests give the answers, and leave the state, of some order in which the same app takes them one at a time.",
  judge(recording, reruns) {
    if (reruns === undefined)
      return {
        verdict: "unknown",
        code: "too-hard-to-check",
        sentence: "as-if-serial needs the app, and cannot judge a history alone",
      };
    const notes = reruns.isDrawn ? surveyOf(reruns).notes : [];
    if (reruns.isDrawn && reruns.operations.length === 0) {
      const sentence = `no request that changes something was answered with success${notes.length === 0 ? "" : `; ${notes[0]}`}`;
      return { verdict: "unknown", code: "not-answered", sentence, notes: notes.slice(1) };
    }
    // The contract and liveness speak of a run that did not come to its end.
    if (recording.settled === undefined || recording.settled.unanswered.length > 0) return { verdict: "valid", notes };
    const observed = withoutExempt(observe(recording, reruns), reruns.settings as Settings);
    const search = new Search(reruns, observed);
    const usual = search.explain(observed, "usual");
    const finding = usual.order === undefined ? findingOf(recording, reruns, observed, search, usual) : valid;
    const torn = usual.order !== undefined && reruns.isDrawn ? notesOnReads(observed, usual.order, search) : [];
    const learned = [...search.volatile].map(
      (place) =>
        `${place.replace(/ \.(.*)/, (_, field) => (field === "" ? "" : `: ${field}`))} differs from run to run, and is not compared`,
    );
    return { ...finding, notes: [...notes, ...learned, ...torn] };
  },
};

/** Nothing is known of the state once an operation that need not be atomic has been interrupted. */
function withoutExempt(observed: Observed, { exempt }: Settings): Observed {
  const { requests, restarts } = observed;
  const isBroken = (one: (typeof requests)[number]): boolean =>
    one.fate === "lost" || one.answer?.status === 503 || requests.some((other) => overlaps(one, other));
  const first = requests.find((one) => isListed(exempt, one.call.f) && isBroken(one));
  if (first === undefined) return observed;
  const isBefore = ({ guessUs }: { readonly guessUs: number }): boolean => guessUs < first.fromUs;
  return {
    requests: requests.filter((one) => isBefore(one) && one.call.group !== (first.call.group ?? -1)),
    restarts: restarts.filter(isBefore),
    last: [],
  };
}

const closestOf = (attempts: readonly Attempt[], { requests, last }: Observed): Attempt => {
  const progress = ({ order, mismatch: { asked, steps, differences } }: Attempt): number =>
    (asked.fate === "last"
      ? requests.length + last.indexOf(asked)
      : order.slice(0, steps - 1).filter((step) => !step.isOptional && "call" in step).length) +
    (differences.length > 0 ? 0.5 : 0);
  return attempts.reduce((best, one) => (progress(one) > progress(best) ? one : best));
};

/** `tried`: the orders at the usual pace, none of which explains the run. */
function findingOf(recording: Recording, reruns: Reruns, observed: Observed, search: Search, tried: Result): Finding {
  const settings = reruns.settings as Settings;
  const explains = (result: Result): boolean => result.order !== undefined;
  let usual = tried;
  const tooMany: Finding = {
    verdict: "unknown",
    code: "too-hard-to-check",
    sentence: `none of ${budget.runs} orders of the requests explains the run, and there are more; with fewer \`groups\` or fewer faults all can be tried`,
  };
  if (usual.isOpen) return tooMany;

  const first = closestOf(usual.attempts, observed);
  const known = search.volatile.size;
  for (
    let variation = 1;
    variation <= repetitions[reruns.isDrawn ? "drawn" : "given"] && search.unsteady.length === 0;
    variation++
  )
    search.repeat(observed, first, { pace: "usual", variation }, true);
  if (search.volatile.size > known) usual = search.explain(observed, "usual");
  if (explains(usual)) return valid;
  const closest = closestOf(usual.attempts, observed);
  const results = [usual];

  // A cache may be stale until its time is up, and the job of a killed worker waits for another, so the run is made again with longer waits.
  const hasQueue = observed.requests.some(({ answer }) => answer?.status === 202);
  let late = observed;
  if ((hasQueue || closest.mismatch.asked.fate === "last") && staleForUs(settings) > 0) {
    const again = withoutExempt(
      observe(reruns.again(scriptOf(settings, reruns.operations, staleForUs(settings))), reruns),
      settings,
    );
    if (hasQueue || hasChanged(observed, again, search)) {
      late = hasQueue ? again : { ...observed, last: again.last };
      results.push(search.explain(late, "usual"));
      if (results.some(explains)) return valid;
    }
  }
  const timed = (["hasty", "patient"] as const).flatMap((pace) => {
    const differences = search.repeat(observed, closest, { pace }, false);
    const isWorthIt = pace === "hasty" ? hasQueue : late !== observed;
    return differences.length > 0 || isWorthIt ? [{ pace, differences }] : [];
  });
  for (const { pace } of timed) {
    const result = search.explain(pace === "patient" ? late : observed, pace);
    if (explains(result)) return valid;
    results.push(result);
  }

  const blamed = usual.attempts.flatMap(({ mismatch }) => mismatch.differences.map(placeOf));
  const byChance = (["low", "high"] as const).flatMap((leaning) =>
    search.repeat(observed, closest, { pace: "usual", leaning }, false),
  );
  const unsteady =
    search.unsteady[0] ??
    [...timed.flatMap(({ differences }) => differences), ...byChance].find((one) => blamed.includes(placeOf(one)));
  if (unsteady !== undefined) return { verdict: "unknown", code: "differs-from-itself", sentence: describeUnsteady(unsteady) };
  if (results.some(({ isOpen }) => isOpen)) return tooMany;
  const failed = usual.attempts.find(({ serial: { answers, stop }, mismatch: { asked } }) => {
    const answer = answers.get(asked.id);
    if (answer === undefined) return answers.has(asked.id) || stop !== undefined;
    return answer.status === 429 && !observed.requests.some((other) => overlaps(asked, other));
  });
  if (failed !== undefined) {
    const { id, operation } = failed.mismatch.asked;
    const why =
      failed.serial.stop ??
      `${describeCall(operation.input as Call)} got ${failed.serial.answers.get(id)?.status ?? "no answer"}`;
    return {
      verdict: "unknown",
      code: "differs-from-itself",
      sentence: `the app fails when it takes the requests one at a time, so there is nothing to compare with: ${why}`,
    };
  }
  const explanation = explanationOf(Number.isFinite(reruns.firstFaultUs(recording)), observed, closest, usual.attempts);
  if (explanation === undefined) {
    const [
      difference = {
        f: closest.mismatch.asked.call.f,
        field: "",
        kind: "status",
        found: undefined,
        expected: undefined,
      } as const,
    ] = closest.mismatch.differences;
    return { verdict: "unknown", code: "differs-from-itself", sentence: describeUnsteady(difference) };
  }
  const { sentence, code, involved } = explanation;
  const { operation } = closest.mismatch.asked;
  const placeIn = (one: typeof operation): number => recording.history.indexOf(one);
  return {
    verdict: "invalid",
    violation: {
      family: "checker",
      check: asIfSerial.name,
      sentence,
      code,
      atUs: Math.max(...involved.map((one) => one.guessUs), operation.returnedAtUs),
    },
    evidence: () => ({
      culprit: placeIn(operation),
      core: [...new Set([...involved.map((one) => one.operation), operation])].map(placeIn),
    }),
  };
}

function hasChanged({ last }: Observed, again: Observed, { rules }: Search): boolean {
  const ids = idsOf(
    last.map(({ answer }) => answer),
    again.last.map(({ answer }) => answer),
    rules,
  );
  return last.some(({ id, call, answer }) => {
    const other = again.last.find((one) => one.id === id)?.answer;
    return answer !== undefined && other !== undefined && compareAnswers(call.f, answer, other, rules, ids).length > 0;
  });
}
