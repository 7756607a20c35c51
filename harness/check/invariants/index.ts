/** Builds an `Invariant` from its one-line form. Scenarios and protocols both use it. */

import type { Invariant, ReportViolation } from "../../protocol.ts";
import { describeDifference } from "./difference.ts";
import { type BreachCode, monitorOf } from "./monitors.ts";
import { type InvariantShape, invariantName, invariantSentence, perOf } from "./shapes.ts";
import { describeSighting, type Sighting, textOf } from "./sightings.ts";

export type { BreachCode, InvariantShape, Sighting };

/** The texts that an invariant may override. `Data` is the data of the fact. */
export interface InvariantWording<Data> extends Partial<Pick<Invariant, "name" | "states" | "lemma">> {
  /** The sentence, code and data of a violation, from the two events that contradict each other. */
  tell?(earlier: Sighting<Data>, later: Sighting<Data>, code: BreachCode): Parameters<ReportViolation>;
}

/** Builds an invariant from the form that a scenario's key `invariants` takes: `invariant({ "at-most-one": "leader", per: "term" })`. */
export function invariant<Data = Readonly<Record<string, unknown>>>(
  shape: InvariantShape,
  { tell, ...wording }: InvariantWording<Data> = {},
): Invariant {
  return {
    name: invariantName(shape),
    states: invariantSentence(shape),
    ...("never" in shape && { never: true }),
    ...wording,
    monitor: (cluster, fail) =>
      monitorOf(shape, cluster, {
        kept() {},
        broken(code, earlier, later) {
          if (tell !== undefined) fail(...tell(earlier as Sighting<Data>, later as Sighting<Data>, code));
          else if ("equal-at-end" in shape) {
            const { sentence, field } = describeDifference(shape["equal-at-end"], earlier, later);
            fail(sentence, code, { node: later.node, other: earlier.node, field });
          } else fail(sentenceOf(shape, code, earlier, later), code, dataOf(earlier, later));
        },
      }),
  };
}

/** With these fields, a report finds both facts in the trace. */
function dataOf(earlier: Sighting, later: Sighting): Record<string, string | number | undefined> {
  const ofLater = { node: later.node, fact: later.fact, factAtMs: later.atMs };
  return { ...ofLater, other: earlier.node, otherFact: earlier.fact, otherFactAtMs: earlier.atMs };
}

function sentenceOf(shape: InvariantShape, code: BreachCode, earlier: Sighting, later: Sighting): string {
  if ("one-at-a-time" in shape && code === "missing") {
    const { profile } = later.data;
    const who = profile === undefined ? "no node" : `no tab of ${profile}`;
    return `${who} had ${shape["one-at-a-time"]} ${shape.is ?? true} at the end, although all faults have ended.`;
  }
  if ("one-at-a-time" in shape && (shape.at === "end" || later.fact !== undefined)) {
    const when = shape.at === "end" ? "at the end, although all faults have ended" : "at once";
    return `${earlier.node} and ${later.node} both had ${shape["one-at-a-time"]} ${later.value} ${when}: ${describeSighting(earlier)}, and ${describeSighting(later)}.`;
  }
  if ("one-at-a-time" in shape)
    return `${earlier.node} and ${later.node} both had ${textOf(later.data)} at ${Math.round(later.atMs)} ms; ${earlier.node} had had it since ${Math.round(earlier.atMs)} ms.`;
  const first = describeSighting(earlier);
  if (code === "stated") return `${first}.`;
  if (code === "missing" && "after" in shape)
    return `${first}, but no matching "${shape.eventually}" followed${shape.by === "all" ? ` at ${later.node}` : ""}, although all faults have ended.`;
  if ("before" in shape) {
    const same = perOf(shape).length === 0 ? "" : ` with the same ${perOf(shape).join(" and ")}`;
    const who = earlier === later ? "no node" : "no majority";
    const last = earlier === later ? "" : `; last, ${first}`;
    return `${describeSighting(later)}, when ${who} had recorded "${shape.always}"${same}${last}.`;
  }
  if (code === "forgotten") return `${first} and sent a message, but after a restart ${describeSighting(later)}.`;
  return `${first}, and then ${describeSighting(later)}.`;
}
