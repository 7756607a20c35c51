/** The check `upgrade` of the workload `api`: each version alone is the specification for the two together. */

import type { Checker, Finding } from "../../../check/checkers/checker.ts";
import type { Recording } from "../../../check/checkers/recording.ts";
import type { Reruns } from "../../../check/checkers/reruns.ts";
import type { Observation } from "../../../observations/observation.ts";
import { upgradeCheck } from "../../../sim/model/rollout.ts";
import { notTested } from "../../../text/notes.ts";
import { type Call, describeCall, isRead } from "../call.ts";
import { attemptsIn } from "../runner/sequence.ts";
import type { Settings } from "../settings.ts";
import { type Attempts, type Deviation, deviationsOf, hasFailed, newFieldGaps } from "./compare.ts";
import { discoveryOf } from "./plan.ts";
import { upgradeScript } from "./script.ts";

/** A difference in the data is confirmed with this many runs of single versions, which show what is random or depends on time. */
const confirmingRuns = 6;

export const acrossVersions: Checker = {
  name: upgradeCheck,
  demands: "During and after an upgrade, no request fails, and no read returns other data, where both versions alone agree.",
  judge(recording, reruns) {
    if (reruns?.upgrade === undefined)
      return { verdict: "unknown", code: "too-hard-to-check", sentence: "this check needs both versions of the app" };
    const { problem, ...about } = reruns.isDrawn ? describeRequests(reruns) : { notes: [], observations: [], problem: undefined };
    const baselines: Attempts[] = [];
    const finding =
      reruns.upgrade.isAlone || reruns.operations.length === 0 ? undefined : findViolation(recording, reruns, baselines);
    if (finding !== undefined) return { ...finding, ...about };
    if (problem !== undefined) return { verdict: "unknown", code: "not-exercised", sentence: problem, ...about };
    if (Number.isFinite(reruns.firstFaultUs(recording))) {
      const gap = notTested("the responses after another fault, except for a 5xx at the end; keep a case without other faults");
      return { verdict: "valid", ...about, notes: [...about.notes, gap] };
    }
    const gaps =
      baselines.length === 0
        ? []
        : newFieldGaps(attemptsIn(recording.history), baselines[0]!, baselines[1]!, reruns.settings as Settings);
    return { verdict: "valid", ...about, observations: [...about.observations, ...gaps] };
  },
};

/** The first deviation among `actual`, which may be the beginning of a run. Fills `baselines`, with old and new in turn. */
function findDeviation(
  actual: Attempts,
  reruns: Reruns,
  firstFaultUs: number,
  baselines: Attempts[] = [],
): Deviation | undefined {
  const { operations, upgrade } = reruns;
  const settings = reruns.settings as Settings;
  const addBaseline = (like: Attempts): void => {
    const variation = baselines.length;
    const script = upgradeScript(settings, operations, { like, variation });
    baselines.push(attemptsIn(upgrade!.runAlone(variation % 2 === 0 ? "old" : "new", script, variation + 1).history));
  };
  // A server may still have been working in the background.
  const persists = (id: string): boolean => {
    const until = operations.slice(0, operations.findIndex((one) => one.id === id) + 1);
    const { history } = reruns.again(upgradeScript(settings, until, { settlesBefore: id }));
    const patient = new Map([...actual, ...attemptsIn(history)]);
    return [...deviationsOf(patient, baselines, settings, Number.POSITIVE_INFINITY)].some((one) => one.id === id);
  };
  addBaseline(actual);
  addBaseline(actual);
  const refuted = new Set<string>();
  for (;;) {
    const suspect = [...deviationsOf(actual, baselines, settings, firstFaultUs)].find(({ id }) => !refuted.has(id));
    if (suspect === undefined || suspect.kind === "server-error") return suspect;
    const confirming = baselines.filter((baseline) => baseline.has(suspect.id)).length;
    if (confirming < confirmingRuns && baselines.length < 3 * confirmingRuns) addBaseline(upTo(actual, suspect.id));
    else if (persists(suspect.id)) return suspect;
    else refuted.add(suspect.id);
  }
}

const upTo = (attempts: Attempts, id: string): Attempts => new Map([...attempts].slice(0, [...attempts.keys()].indexOf(id) + 1));

/** `baselines` receives the runs of single versions that the whole run was compared with. */
function findViolation(recording: Recording, reruns: Reruns, baselines: Attempts[]): Finding | undefined {
  // Without a change of version, the run is one of a single version itself.
  if (recording.versionChanges?.length === 0) return undefined;
  const [actual, firstFaultUs] = [attemptsIn(recording.history), reruns.firstFaultUs(recording)];
  // Most failures are a 5xx, which the requests up to it decide.
  const [failed] = [...actual].find(([, one]) => hasFailed(one) && one.returnedAtUs < firstFaultUs) ?? [];
  const found =
    (failed === undefined ? undefined : findDeviation(upTo(actual, failed), reruns, firstFaultUs)) ??
    findDeviation(actual, reruns, firstFaultUs, baselines);
  if (found === undefined) return undefined;
  const operation = actual.get(found.id)!;
  const { input, invokedAtUs, returnedAtUs, infoAtUs } = operation;
  const version =
    recording.versionChanges?.findLast(({ node, atUs }) => node === input["host"] && atUs <= invokedAtUs)?.to ?? "old";
  const sentence = `${describeCall(input as Call, 60)} to ${input["host"]} (${version} version) ${found.text}`;
  const culprit = recording.history.indexOf(operation);
  return {
    verdict: "invalid",
    violation: {
      family: "checker",
      check: upgradeCheck,
      code: found.kind,
      data: { field: found.field ?? "" },
      sentence,
      atUs: infoAtUs ?? returnedAtUs,
    },
    evidence: () => ({ core: [culprit], culprit }),
  };
}

/** Which operations the test has. `problem`: why it cannot pass. */
function describeRequests(reruns: Reruns): {
  readonly notes: readonly string[];
  readonly observations: readonly Observation[];
  readonly problem: string | undefined;
} {
  const [old, current] = [discoveryOf(reruns, "old"), discoveryOf(reruns, "new")];
  const [before, after] = [old, current].map(({ known }) => new Set(known.map(({ template }) => template.f))) as [
    Set<string>,
    Set<string>,
  ];
  const all = [...new Set([...before, ...after, ...current.unreached.keys()])];
  const shared = all.filter((f) => before.has(f) && after.has(f));
  const notes = [
    `${shared.length} of ${all.length} operations succeed with both versions`,
    notTested('races, because this scenario has "old"; search for them in a case without it'),
    ...all.flatMap((f) => {
      if (after.has(f)) return before.has(f) ? [] : `${f} succeeds only with the new version`;
      return notTested(
        `${f}, because it never succeeded${before.has(f) ? " with the new version" : ""}: ${current.unreached.get(f) ?? "it has no such operation"}`,
      );
    }),
    ...current.notes,
  ];
  const { observations } = current;
  const broken = current.broken.map(({ added }) => added.template.f).find((f) => before.has(f));
  if (broken !== undefined)
    return { notes, observations, problem: `${broken} fails with the new version alone: ${current.unreached.get(broken)}` };
  const writes = all.filter((f) => !isRead({ f }) && !current.authentication.has(f) && (before.has(f) || !after.has(f)));
  const tested = writes.filter((f) => shared.includes(f)).length;
  const isEnough = shared.length > 0 && tested * 1_000_000 >= writes.length * reruns.upgrade!.exercisedPpm;
  return {
    notes,
    observations,
    problem: isEnough ? undefined : `only ${tested} of ${writes.length} write operations succeed with both versions`,
  };
}
