/** The checker of the workload `edits`: after the faults, the replicas agree and hold every saved edit. */

import { shortened } from "../../text/data.ts";
import { notTested } from "../../text/notes.ts";
import { show } from "../anomaly.ts";
import { type Checker, type Finding, valid } from "../checkers/checker.ts";
import { anomalyEvidence } from "../checkers/consistency.ts";
import type { RecordedOperation, Recording } from "../checkers/recording.ts";
import { compareReplicas } from "./compare.ts";
import { type Circumstances, describeProblem, describeSilence } from "./describe.ts";
import { replicaOf, savedAtUs } from "./saved.ts";
import { findDifference } from "./states.ts";

const name = "keeps-edits";

export const keepsEdits: Checker = {
  name,
  demands:
    "Within the settle time, all replicas agree. They have every saved addition, no item whose removal was saved, and no repeated or invented item.",
  needs: {
    what: "an edit that counts as saved and shows in a read",
    otherwise:
      "see that the glue responds to edits, that a read returns what they change, and that `saved` can be met, as `at-close` is only if a replica is terminated or reloaded",
    isIn: hasSavedEdit,
  },
  judge(recording, reruns) {
    const hasFaults = (reruns?.firstFaultUs(recording) ?? 0) < Number.POSITIVE_INFINITY;
    const finding = judge(recording, { hasFaults, plansFaults: reruns?.plansFaults ?? true });
    const notes = [...noteUnusedEdits(recording), ...noteSingleReplica(recording)];
    return notes.length === 0 ? finding : { ...finding, notes };
  },
};

function judge(recording: Recording, faults: Pick<Circumstances, "hasFaults" | "plansFaults">): Finding {
  const { history, edits, exceeded, endUs } = recording;
  if (edits?.comparison === undefined) return valid;
  const problem = compareReplicas(history, edits, edits.comparison);
  if (problem === undefined) return valid;
  if (problem.name === "malformed") {
    const sentence = `${problem.replica} responded to a read with ${show(problem.read.output)}; ${problem.expected}`;
    return { verdict: "unknown", sentence, code: "history-event" };
  }
  const circumstances = { history, edits, comparison: edits.comparison, ...faults };
  if (problem.name === "unresponsive" && history.every(({ outcome }) => outcome !== "ok"))
    return { verdict: "unknown", sentence: describeSilence(problem.replicas, circumstances), code: "not-answered" };
  const { code, sentence, operations, data } = describeProblem(problem, circumstances);
  if (exceeded !== undefined && (code === "unresponsive" || code === "diverged"))
    return { verdict: "unknown", sentence: `${sentence} But ${exceeded}`, code: "beyond-what-it-bears" };
  const atUs = Math.min(endUs, Math.max(edits.comparison.atUs, ...operations.map(({ returnedAtUs }) => returnedAtUs)));
  const values = "item" in problem ? { values: [problem.item] } : {};
  return {
    verdict: "invalid",
    violation: { family: "checker", check: name, sentence: `${code}: ${sentence}`, code, data, atUs },
    evidence: () =>
      anomalyEvidence([{ name: code, sentence, operations: operations.map((one) => history.indexOf(one)), ...values }]),
  };
}

/** Without items, replicas that always return the same value would agree too. So some read must differ from another. */
function hasSavedEdit({ history, edits }: Recording): boolean {
  if (edits?.comparison === undefined) return false;
  const { atUs, reads } = edits.comparison;
  const compared = Object.keys(reads);
  const isSaved = (kind: string): boolean =>
    history.some((one) => one.input.f === kind && savedAtUs(one, edits, compared) <= atUs);
  const [first, ...others] = history.filter(({ input, outcome }) => input.f === "read" && outcome === "ok");
  const rest = ({ output }: RecordedOperation): unknown => (edits.hasItems ? { ...Object(output), items: [] } : output);
  if (!edits.hasCustomEdits) return isSaved("add");
  return isSaved("custom-edit") && others.some((other) => findDifference(rest(first!), rest(other)) !== undefined);
}

function noteSingleReplica({ edits }: Recording): string[] {
  const profiles = new Set(Object.values(edits?.profiles ?? {})).size;
  if (profiles === 1 && edits?.hasOtherServers === true)
    return [notTested("synchronization through a server, because all tabs share one profile; give their role `profiles: 2`")];
  if (edits?.replicaCount !== 1) return [];
  return [
    notTested(`synchronization, because there is only one replica; give its role more \`${profiles === 0 ? "nodes" : "tabs"}\``),
  ];
}

function noteUnusedEdits({ history }: Recording): string[] {
  const listing = history.findLast(({ input, outcome }) => input.f === "list-custom-edits" && outcome === "ok");
  if (!Array.isArray(listing?.output) || listing.output.length === 0) return [];
  const names = shortened(listing.output.join(", "), 100);
  return [
    `the custom edits of ${replicaOf(listing)} (${names}) were not made; to make them, write mix: { custom: 1 } under edits`,
  ];
}
