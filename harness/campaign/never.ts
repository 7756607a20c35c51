/**
 * Distinguishes a check of the form "this never happens", which passes when it observes nothing, from a check that had no input.
 */

import type { ClusterView, Invariant } from "../protocol.ts";
import type { Prepared } from "../run/prepared.ts";
import type { SilentCheck } from "../sim/index.ts";
import { closest } from "../text/suggest.ts";

/** `stated`: the facts that the nodes did state. A name that is close to one of them, or to a declared one, is taken for a misspelling. */
export function holdsBySilence(prepared: Prepared, { check, waitsFor }: SilentCheck, stated: readonly string[]): boolean {
  const invariant = prepared.invariants.find(({ name }) => name === check);
  if (invariant?.never === true) return true;
  const declared = prepared.protocol.goals ?? [];
  const isMisspelt = (name: string): boolean => !declared.includes(name) && closest(name, [...stated, ...declared]) !== undefined;
  if (invariant === undefined || waitsFor.length === 0 || waitsFor.some(isMisspelt)) return false;
  return waitsFor.every((name) => samples.every((value) => failsAt(prepared, invariant, name, value)));
}

/** A monitor that compares what it is told accepts at least one of these. */
const samples: readonly unknown[] = [0, 1, "text", true];

/** Whether a new monitor fails at the first fact, goal or message of this name, when every field of it has this value. */
function failsAt({ scenario }: Prepared, invariant: Invariant, name: string, value: unknown): boolean {
  const nodes = scenario.servers.map(({ id }) => id);
  const role = (node: string): string => scenario.servers.find(({ id }) => id === node)?.role ?? "client";
  const view: ClusterView = { nodes, spares: [], role, options: scenario.options };
  const [node = ""] = nodes;
  const source = { node, from: node, to: node, atMs: 0, elapsedMs: 0, punctualMs: 0 };
  const data = new Proxy(
    {},
    { get: (_, key) => (typeof key === "symbol" || key in Object.prototype ? Reflect.get({}, key) : value) },
  ) as never;
  let failed = false;
  try {
    const { facts, messages, receives, goals } = invariant.monitor(view, () => {
      failed = true;
    });
    (facts?.[name] ?? messages?.[name] ?? receives?.[name])?.(data, source);
    goals?.[name]?.(source);
  } catch {
    // It expects other data, so it judges what it is told.
  }
  return failed;
}
