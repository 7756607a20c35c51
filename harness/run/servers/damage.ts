/** Words what a standard disruption has done, with the figures of its row. */

import { rebootRow, type WriteCounts } from "../../check/servers/disruptions.ts";
import { countOf } from "../../text/count.ts";
import type { Run, Violation } from "../run.ts";
import type { FailedDisruption } from "./run.ts";

/** The verbs in the labels of the table, each with its past tense. */
const pastTenses = new Map([
  ["is", "was"],
  ["are", "were"],
  ["restarts", "restarted"],
  ["returns", "returned"],
  ["stays", "stayed"],
  ["falls", "fell"],
  ["stop", "stopped"],
  ["stops", "stopped"],
  ["start", "started"],
  ["starts", "started"],
  ["lose", "lost"],
  ["loses", "lost"],
]);

const subjects = new Map([
  ["primary", "the primary"],
  ["leader", "the leader"],
  ["server", "the server"],
  ["replica", "a replica"],
  ["follower", "a follower"],
  ["another", "another server"],
]);

/** "when the primary was cut off", or "during the rolling restart" for a label without a verb. */
export function occasionOf(label: string, conjunction: "when" | "after"): string {
  const [first = "", ...rest] = label.split(" ");
  if (!rest.some((word) => pastTenses.has(word))) return `${conjunction === "when" ? "during" : conjunction} the ${label}`;
  const predicate = rest.map((word) => pastTenses.get(word) ?? word);
  return [conjunction, subjects.get(first) ?? first, ...predicate].join(" ");
}

/** Returns "after db was cut off" or "after the rolling restart of web". */
function occasionOfService(label: string, service: string): string {
  const words = label.slice(`${service}: `.length).split(" ");
  const verb = words.findIndex((word) => pastTenses.has(word));
  if (verb < 0) return `after the ${words.join(" ")} of ${service}`;
  const subject = verb === 0 ? service : `${words[0]} replica of ${service}`;
  const predicate = words.slice(verb).map((word, i, all) => (all[i - 1] === "its" ? word : (pastTenses.get(word) ?? word)));
  return ["after", subject, ...predicate].join(" ");
}

/** "79 of 124 acknowledged writes were lost" */
export function describeLoss({ lost, acknowledged }: WriteCounts): string {
  return `${lost} of ${countOf(acknowledged, "acknowledged write")} ${lost === 1 ? "was" : "were"} lost`;
}

/** A sentence without a capital and a full stop. */
export function describeDamage({ row, damage }: FailedDisruption): string {
  if (row.service !== undefined) {
    const outage = row.resumption.kind === "never" ? "requests kept failing" : "the system did not recover";
    const what = damage === "loss" ? describeLoss(row.writes!) : damage === "sessions" ? "clients were logged out" : outage;
    // Its label says more than what has happened.
    if (row.resumption.kind === "untested")
      return `${what} in the row "${row.label}", which was not tested: ${row.resumption.reason}`;
    if (row.name === rebootRow.name) return `${what} after the host rebooted`;
    return `${what} ${occasionOfService(row.label, row.service)}`;
  }
  if (damage === "outage") return `the system did not recover ${occasionOf(row.label, "after")}`;
  return `${describeLoss(row.writes!)} ${occasionOf(row.label, "when")}`;
}

/** A checker's sentence without the name of the anomaly with which it begins, if it does. */
export function withoutAnomaly({ data }: Violation, sentence: string): string {
  const label = `${String(data?.["anomaly"])}: `;
  return sentence.startsWith(label) ? sentence.slice(label.length) : sentence;
}

/** Checkers call a write lost if one of the last reads lacks it, even if the others have it. */
export function withTrueAnomaly({ violation, writes }: Pick<Run, "violation" | "writes">, sentence: string): string {
  const isKept = violation!.code === "lost" && writes?.lost === 0 && writes.missed !== undefined;
  return isKept ? `incomplete read: ${withoutAnomaly(violation!, sentence)}` : sentence;
}

/** What a failing run has shown. A checker's sentence on a loss lists every value that was read. */
export function describeFailure(run: Pick<Run, "violation" | "disruption" | "writes">): string {
  const { violation, disruption } = run;
  if (disruption?.damage === "loss") return describeDamage(disruption);
  return withTrueAnomaly(run, violation!.sentence);
}
