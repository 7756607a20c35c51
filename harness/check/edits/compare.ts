/** Compares the replicas with each other and with the saved edits. The end phase uses it to see when to stop, and the checker for its verdict. */

import type { NodeId } from "../../protocol.ts";
import type { RecordedOperation } from "../checkers/operations.ts";
import type { Comparison, EditsRecording } from "./recording.ts";
import { savedAtUs } from "./saved.ts";
import { type Difference, findDifference, type ReplicaState, stateOf } from "./states.ts";

/** A successful read of a comparison. */
export interface Reading extends ReplicaState {
  readonly replica: NodeId;
  readonly read: RecordedOperation;
}

/** What is wrong with the replicas. `edit`: the operation that it is about. */
export type Problem =
  | { readonly name: "malformed"; readonly replica: NodeId; readonly read: RecordedOperation; readonly expected: string }
  | { readonly name: "unresponsive"; readonly replicas: readonly NodeId[] }
  | {
      readonly name: "invented" | "repeated";
      readonly item: unknown;
      readonly at: Reading;
      readonly edit?: RecordedOperation | undefined;
    }
  | {
      readonly name: "lost" | "revived";
      readonly item: string;
      readonly at: Reading;
      readonly edit: RecordedOperation;
      readonly savedAtUs: number;
    }
  | {
      readonly name: "diverged";
      readonly item: string;
      readonly having: readonly Reading[];
      readonly lacking: readonly Reading[];
      readonly edit: RecordedOperation;
      /** `edit` is then the addition. Either of the two may be the one that has not reached all replicas. */
      readonly unsavedRemoval?: RecordedOperation;
    }
  | { readonly name: "unequal"; readonly one: Reading; readonly other: Reading; readonly difference: Difference };

/** The operations that concern one item. Removals that certainly did not happen are left out. */
interface Edits {
  readonly addition: RecordedOperation;
  readonly removals: RecordedOperation[];
}

/** The gravest problem, or undefined if the replicas agree and hold every saved edit. */
export function compareReplicas(
  history: readonly RecordedOperation[],
  recording: EditsRecording,
  comparison: Comparison,
): Problem | undefined {
  const readings: Reading[] = [];
  const unresponsive: NodeId[] = [];
  for (const [replica, id] of Object.entries(comparison.reads)) {
    const read = history.findLast((one) => one.id === id);
    const state = read?.outcome === "ok" ? stateOf(read.output, recording) : undefined;
    if (typeof state === "string") return { name: "malformed", replica, read: read!, expected: state };
    if (state === undefined) unresponsive.push(replica);
    else readings.push({ ...state, replica, read: read! });
  }
  if (unresponsive.length > 0) return { name: "unresponsive", replicas: unresponsive };
  const edits = editsByItem(history);
  return findSurplus(readings, edits) ?? findMissing(readings, edits, recording, comparison) ?? findUnequal(readings);
}

function editsByItem(history: readonly RecordedOperation[]): ReadonlyMap<unknown, Edits> {
  const edits = new Map<unknown, Edits>();
  for (const operation of history) {
    const { f, item } = operation.input;
    if (f === "add") edits.set(item, { addition: operation, removals: [] });
    else if (f === "remove" && operation.outcome !== "fail") edits.get(item)?.removals.push(operation);
  }
  return edits;
}

function findSurplus(readings: readonly Reading[], edits: ReadonlyMap<unknown, Edits>): Problem | undefined {
  let repeated: Problem | undefined;
  for (const at of readings) {
    const seen = new Set<unknown>();
    for (const item of at.items) {
      const edit = edits.get(item)?.addition;
      if (edit === undefined || edit.outcome === "fail") return { name: "invented", item, at, edit };
      if (seen.has(item)) repeated ??= { name: "repeated", item, at, edit };
      seen.add(item);
    }
  }
  return repeated;
}

/** An edit that some replicas have is not lost, whether or not it was saved. They have then diverged. */
function findMissing(
  readings: readonly Reading[],
  edits: ReadonlyMap<unknown, Edits>,
  recording: EditsRecording,
  { atUs }: Comparison,
): Problem | undefined {
  const sets = readings.map(({ items }) => new Set(items));
  const compared = readings.map(({ replica }) => replica);
  const found: Partial<Record<Problem["name"], Problem>> = {};
  for (const [item, { addition, removals }] of edits as ReadonlyMap<string, Edits>) {
    const having = readings.filter((_, i) => sets[i]!.has(item));
    if (having.length > 0 && having.length < readings.length) {
      const lacking = readings.filter((reading) => !having.includes(reading));
      const saved = removals.find((removal) => savedAtUs(removal, recording, compared) <= atUs);
      const unsaved = saved === undefined && removals.length > 0 && { unsavedRemoval: removals[0]! };
      found.diverged ??= { name: "diverged", item, having, lacking, edit: saved ?? addition, ...unsaved };
      continue;
    }
    const name = having.length > 0 ? "revived" : "lost";
    // Even a removal that is not saved may be the reason why the item is gone.
    for (const edit of name === "revived" ? removals : removals.length === 0 ? [addition] : []) {
      const sinceUs = savedAtUs(edit, recording, compared);
      const at = readings.find(({ replica }) => replica === edit.input["replica"]) ?? readings[0]!;
      if (sinceUs <= atUs) found[name] ??= { name, item, at, edit, savedAtUs: sinceUs };
    }
  }
  return found.lost ?? found.revived ?? found.diverged;
}

function findUnequal([one, ...others]: readonly Reading[]): Problem | undefined {
  for (const other of others) {
    const difference = findDifference(one!.rest, other.rest);
    if (difference !== undefined) return { name: "unequal", one: one!, other, difference };
  }
  return undefined;
}
