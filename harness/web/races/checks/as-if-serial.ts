/**
 * as-if-serial: the app is its own specification. A run must give the responses, and leave the state, of some ordering in which the same
 * app takes its requests one at a time.
 */

import type { Checker, Finding } from "../../../check/checkers/checker.ts";
import type { Recording } from "../../../check/checkers/recording.ts";
import type { Reruns } from "../../../check/checkers/reruns.ts";
import { describeJob } from "../../../text/jobs.ts";
import { notTested, withoutLevel } from "../../../text/notes.ts";
import { GeneratedValues } from "../compare/generated-values.ts";
import { judgeHazard } from "../hazards/replay.ts";
import { isJobOf } from "../runner/background.ts";
import { scriptOf } from "../runner/script.ts";
import { ScriptedRunner } from "../runner/scripted-runner.ts";
import { callOf, executionOf, isScheduled } from "../runner/sequence.ts";
import { type SearchResult, searchOf } from "../search/search.ts";
import { ranksFindings, type Settings } from "../settings.ts";
import { undecidedFindings } from "./accepted.ts";
import { type Explanation, explanationOf } from "./explanation.ts";
import { type Observed, observe, withoutExempt } from "./observed.ts";
import { SerialChecker } from "./serial-checker.ts";
import { impactOf, severityOf } from "./severity.ts";
import { judgeTolerated } from "./tolerated.ts";
import { asIfSerialName, describeVerdict, violationOf } from "./verdicts.ts";

export const asIfSerial: Checker = {
  name: asIfSerialName,
  demands: "Requests give the responses, and leave the state, of some ordering in which the same app takes them one at a time.",
  judge(recording, reruns) {
    if (reruns === undefined)
      return {
        verdict: "unknown",
        code: "too-hard-to-check",
        sentence: "as-if-serial needs the app, and cannot judge a history alone",
      };
    const search = reruns.isDrawn ? searchOf(reruns) : undefined;
    if (search !== undefined && reruns.operations.length === 0) return withoutRequests(search);
    const about = aboutSearch(search);
    const withSearch = (finding: Finding): Finding => ({
      ...about,
      ...finding,
      notes: [...about.notes, ...(finding.notes ?? [])],
      observations: [...about.observations, ...(finding.observations ?? [])],
    });
    const hazard = judgeHazard(recording, reruns);
    if (hazard !== undefined) return withSearch(hazard);
    // Other checkers report unfinished runs.
    if (recording.settled === undefined || recording.settled.waitingClients.length > 0) return { ...about, verdict: "valid" };
    const ran = recording.readings?.jobs?.names ?? [];
    const absent = reruns.operations
      .map(callOf)
      .find((call) => call.job !== undefined && !ran.some((name) => isJobOf(call, name)));
    if (absent !== undefined) {
      const sentence = `the plan starts ${describeJob(absent.f)}, which never ran; it needs \`also: [background]\`, and if its code has moved, the new line in \`f\``;
      return { ...about, verdict: "unknown", code: "not-answered", sentence };
    }
    const key = JSON.stringify(["verdict", recording.digest, reruns.operations, reruns.isDrawn]);
    const { finding, core } = reruns.keep(key, () => judgeRun(recording, reruns, search));
    const places = core.map((id) => recording.history.findIndex((one) => one.id === id)).filter((place) => place >= 0);
    return {
      ...withSearch(finding),
      ...(places.length > 0 && { evidence: () => ({ culprit: places.at(-1)!, core: places }) }),
    };
  },
};

function aboutSearch(search: SearchResult | undefined) {
  const { notes = [], observations = [] } = search ?? {};
  return { notes, observations, ...(search && { coverage: search.coverage, unreached: search.unreached }) };
}

/** The first reason that the search knows becomes part of the sentence. */
function withoutRequests(search: SearchResult): Finding {
  const unsent = search.unreached.length === 0 ? search.observations.find(({ code }) => code === "unsent-requests") : undefined;
  const [why, ...notes] = unsent === undefined ? search.notes : [unsent.text, ...search.notes];
  return {
    ...aboutSearch(search),
    verdict: "unknown",
    code: "not-answered",
    sentence: `no request that changes something succeeded${why === undefined ? "" : `; ${withoutLevel(why)}`}`,
    notes,
    observations: search.observations.filter((one) => one !== unsent),
  };
}

export function observedIn(recording: Recording, reruns: Reruns): Observed {
  return observe(reruns.operations, executionOf(recording, reruns.firstFaultUs(recording)));
}

interface Judged {
  readonly finding: Finding;
  /** The ids in the history of the operations that show a violation. */
  readonly core: readonly string[];
}

type Remarks = Required<Pick<Finding, "notes" | "observations">>;

function violated(observed: Observed, explanation: Explanation, remarks: Remarks): Judged {
  const { causes, witness } = explanation;
  const core = [...causes.filter((one) => one !== witness), ...(witness === undefined ? [] : [witness])];
  return {
    finding: { verdict: "invalid", violation: violationOf(observed, explanation), ...remarks },
    core: core.map(({ operation }) => operation.id),
  };
}

/** What is not compared, by the rules of the search and by those that this run has added. */
function remarksOnValues(search: SearchResult | undefined, evidence: GeneratedValues): Remarks {
  const known = new Set(search?.rules.map(([place]) => place));
  const all = [search?.rules, [...evidence.rules].filter(([place]) => !known.has(place))].map(
    (rules) => new GeneratedValues(rules),
  );
  return { notes: all.flatMap((values) => values.notes()), observations: all.flatMap((values) => values.observations()) };
}

function judgeRun(recording: Recording, reruns: Reruns, search: SearchResult | undefined): Judged {
  const settings = reruns.settings as Settings;
  const { operations } = reruns;
  // A finding is checked without what the search has learned, as its replay will be.
  const learned = isScheduled(operations) ? undefined : search;
  const runner = new ScriptedRunner(reruns, search?.rewinds);
  const evidence = new GeneratedValues(learned?.rules);
  const checker = new SerialChecker(runner, evidence, { isThorough: true, checksRewinding: search === undefined });
  const observed = withoutExempt(observedIn(recording, reruns), settings);
  const verdict = runner.run(
    checker.check(observed, function* () {
      const execution = yield () => observedIn(reruns.again(scriptOf(settings, operations, true)), reruns).execution;
      return withoutExempt(observe(operations, execution), settings);
    }),
  );
  const remarks = remarksOnValues(search, evidence);
  const adding = ({ notes = [], observations = [] }: Partial<Remarks>): Remarks => ({
    notes: [...remarks.notes, ...notes],
    observations: [...remarks.observations, ...observations],
  });
  const passed = (more: Partial<Remarks>): Judged => ({ finding: { verdict: "valid", ...adding(more) }, core: [] });
  const tableRoles = search?.tableRoles ?? {};
  if (verdict.kind === "explained") {
    const { failure, ...more } = runner.run(judgeTolerated(observed, verdict.by.tolerated, checker, { tableRoles }));
    if (failure === undefined) return passed(more);
    return violated(observed, failure.explanation, adding({ observations: [{ ...failure.observation, hasDecided: true }] }));
  }
  // Jobs run freely here, and the serial orderings do not put them at every place where they may have run.
  if (verdict.kind === "violated" && verdict.dependsOnJobs === true && !isScheduled(operations))
    return passed({
      notes: [notTested("the outcome of some runs with random timing, because it depends on when background work runs")],
    });
  const explanation = verdict.kind === "violated" ? explanationOf(observed, verdict.attempts) : undefined;
  if (explanation === undefined) {
    const code = verdict.kind === "too-many-orderings" ? "too-hard-to-check" : "differs-from-itself";
    return { finding: { verdict: "unknown", code, sentence: describeVerdict(verdict), ...remarks }, core: [] };
  }
  if (verdict.kind === "violated" && ranksFindings(settings)) {
    const impact = runner.run(impactOf(observed, verdict.attempts, checker));
    const severity = severityOf(impact, tableRoles);
    if (severity !== "wrong-data" && settings.allow!.includes(severity))
      return passed({ observations: undecidedFindings([{ f: explanation.code, sentence: explanation.sentence, impact }]) });
  }
  return violated(observed, explanation, remarks);
}
