/** The state of the nodes at a moment, and which fields had just changed. */

import type { NodeState, TraceRecord } from "../../sim/model/trace.ts";
import { handlerOf } from "../html/handlers.ts";
import type { Diagram } from "../html/model.ts";
import { unpackState } from "../html/pack.ts";
import { json } from "../words/text.ts";

export interface Field {
  readonly name: string;
  /** Undefined if the field has just been removed. */
  readonly value: unknown;
  /** Set if this very event has changed it. The value is undefined if the field did not exist. */
  readonly changedFrom?: { readonly value: unknown };
}

export interface NodeNow {
  readonly node: string;
  /** "up", or the state that a fault has put the node in. */
  readonly life: "up" | "down" | "paused";
  readonly fields: readonly Field[];
}

export function statesOf({ states, trace }: Pick<Diagram, "states" | "trace">): NodeState[] {
  return states.map((state) => unpackState(state, trace.values));
}

/** The fields that a node has last reported, up to record `n`. */
function fieldsAt(node: string, states: readonly NodeState[], n: number): Map<string, unknown> {
  const fields = new Map<string, unknown>();
  for (const state of states) {
    if (state.n > n) break;
    if (state.node !== node) continue;
    if (state.first) fields.clear();
    for (const name of state.gone ?? []) fields.delete(name);
    for (const [name, value] of Object.entries(state.changed)) fields.set(name, value);
  }
  return fields;
}

/** The fields of a node after record `to`, with the changes since just before record `from`. */
export function fieldsBetween(node: string, states: readonly NodeState[], from: number, to: number): Field[] {
  const [before, after] = [fieldsAt(node, states, from - 0.5), fieldsAt(node, states, to)];
  return [...new Set([...after.keys(), ...before.keys()])].map((name) => {
    const [old, value] = [before.get(name), after.get(name)];
    return json(old) === json(value) ? { name, value } : { name, value, changedFrom: { value: old } };
  });
}

/** The nodes after record `n`. The changes of its whole handler are attributed to it. */
export function nodesAt(
  nodes: readonly string[],
  states: readonly NodeState[],
  records: readonly TraceRecord[],
  n: number,
): NodeNow[] {
  const life = new Map<string, NodeNow["life"]>();
  let handler = n;
  for (const record of records) {
    if (record.n > n) break;
    const { kind, node } = record;
    if (record.n === n) handler = handlerOf(record);
    if (kind === "crash") life.set(node, "down");
    else if (kind === "restart" || kind === "resume") life.set(node, "up");
    else if (kind === "pause") life.set(node, "paused");
  }
  return nodes.map((node) => {
    const now = life.get(node) ?? "up";
    return { node, life: now, fields: now === "down" ? [] : fieldsBetween(node, states, handler, n) };
  });
}
