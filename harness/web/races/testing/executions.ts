/** Builds executions from plain data, and compares them as the serial checker does. */

import { inSimulation, type RequestStep, type Snapshot } from "../../../check/checkers/instruments.ts";
import type { Call } from "../call.ts";
import { type Mismatch, mismatchOf } from "../checks/match.ts";
import { observe } from "../checks/observed.ts";
import { Comparer } from "../compare/comparer.ts";
import { GeneratedValues } from "../compare/generated-values.ts";
import type { Experiment } from "../runner/runner.ts";
import type { Execution } from "../runner/sequence.ts";
import type { Settings } from "../settings.ts";

/** All requests overlap, except those with `last`. Their ids are "o1", "o2" and so on. */
export interface SketchedRequest extends Partial<Call> {
  readonly status?: number;
  readonly gets?: unknown;
  /** The table in which it commits a change. */
  readonly commits?: string;
}

/** A name that begins with "redis " is that of a Redis key, and one that begins with "POST " that of an outgoing call. */
type Tables = Readonly<Record<string, readonly object[]>>;

export interface Sketch {
  /** Undefined stands for a request that is left out. */
  readonly requests?: readonly (SketchedRequest | undefined)[];
  readonly tables?: Tables;
  readonly tablesAfterReads?: Tables;
  readonly state?: Partial<Snapshot>;
  readonly hasFault?: boolean;
}

function snapshotOf(tables: Tables, { state }: Sketch): Snapshot {
  const entries = Object.entries(tables).map(([name, rows]) => {
    const kind = name.startsWith("redis ") ? "command" : name.startsWith("POST ") ? "call" : "sql";
    return [name, { kind, key: kind === "sql" ? "id" : undefined, rows: rows.map((row) => JSON.stringify(row)) }];
  });
  return { clockMs: 0, tables: Object.fromEntries(entries), omitted: {}, hasDatabase: true, can: inSimulation, ...state };
}

export function executionOf(sketch: Sketch): Execution {
  const { requests = [], tables = {}, tablesAfterReads = tables } = sketch;
  const [attempts, activities] = [new Map(), new Map()];
  for (const [i, request] of requests.entries()) {
    if (request === undefined) continue;
    const { status = 200, gets, commits, f = "POST /orders", ...call } = request;
    const [id, invokedAtUs] = [`o${i + 1}`, call.last === true ? 10 : 0];
    const input = { f, url: f.split(" ")[1], ...call };
    attempts.set(id, { id, input, outcome: "ok", output: { status, body: gets }, invokedAtUs, returnedAtUs: invokedAtUs + 5 });
    const steps: Partial<RequestStep>[] =
      commits === undefined ? [] : [{ verb: "UPDATE", reads: [], writes: [commits], commits: true }];
    activities.set(id, { steps });
  }
  return {
    attempts,
    activities,
    state: snapshotOf(tables, sketch),
    stateAfterReads: snapshotOf(tablesAfterReads, sketch),
    tookMs: 1_000,
    restarts: [],
    firstFaultUs: sketch.hasFault === true ? 0 : Number.POSITIVE_INFINITY,
  };
}

/** Learns from repetitions of `serial`. Returns the evidence, and what differs by more than a generated value. */
export function learnFrom(serial: Sketch, repeat: (variation: number) => Sketch) {
  const evidence = new GeneratedValues();
  function* repeated(variation: number): Experiment<Execution> {
    return yield () => executionOf(repeat(variation));
  }
  const learning = evidence.learnByRepeating(executionOf(serial), repeated, () => false);
  let next = learning.next();
  while (next.done !== true) next = learning.next((next.value as () => Execution)());
  return { evidence, unsteady: next.value };
}

/** `repeat`: the serial execution under a variation. By default, a repetition changes nothing. */
export function mismatchBetween(
  found: Sketch,
  serial: Sketch,
  repeat: (variation: number) => Sketch = () => serial,
  settings: Settings = {},
): Mismatch {
  const [execution, expected] = [executionOf(found), executionOf(serial)];
  const plan = [...execution.attempts].map(([id, { input }]) => ({ id, client: "c1", atUs: 0, op: input }));
  const observed = observe(plan, execution);
  // The checker tries orderings without a request only if that request is optional.
  const order = observed.requests.filter(({ id, isOptional }) => !isOptional || expected.attempts.has(id));
  return mismatchOf(observed, order, expected, new Comparer(settings, learnFrom(serial, repeat).evidence), settings);
}
