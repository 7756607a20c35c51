/** Defines a custom workload in a few lines: operations that start at random times, all equally often. */

import * as fc from "fast-check";
import { z } from "zod";
import type { Model } from "../check/model.ts";
import { finish, mix } from "../sim/index.ts";
import { json } from "../text/data.ts";
import { arbitraryOf, GeneratedOperation, type WithArbitraries } from "./generated-values.ts";
import { checkTimed, finalRequestNumber, generateTimed, type Timed, timed, withinUs } from "./timed.ts";
import type { Op, PlannedOperation, Workload } from "./workload.ts";

export interface SimpleWorkload<State, Input extends Op, Output> {
  readonly name: string;
  readonly doc: string;
  /**
   * The operations by name. `n` is unique and grows within a run, so it can serve as a value that is written once. A fast-check
   * arbitrary may stand for any value, or for the whole operation: `() => ({ f: "put", text: fc.string() })`. The arbitrary must
   * generate JSON values. The values of a failure are shrunk.
   */
  readonly operations: Readonly<Record<string, (n: number) => Input | WithArbitraries<NoInfer<Input>>>>;
  /** Judges the responses; without a model only the protocol's invariants judge. */
  readonly model?: Model<State, Input, Output>;
}

/** Which operation a plan has at its place `n`. */
type Choice = { readonly f: string; readonly kind: number; readonly n: number };

/**
 * Creates a workload from a list of operations. In a scenario, write `./mine.ts: { operations: 30, within: 3s }`. After the heal
 * every client requests each operation once, with its simplest values.
 */
export function simpleWorkload<State, Input extends Op, Output>(simple: SimpleWorkload<State, Input, Output>): Workload<Timed> {
  const { name, doc, operations, model } = simple;
  const kinds = Object.values(operations);
  if (kinds.length === 0) throw new Error(`the workload "${name}": expected at least one operation, found none`);
  const generatorOf = (template: unknown, kind: number): GeneratedOperation | undefined => {
    const arbitrary = arbitraryOf(template);
    return (
      arbitrary && new GeneratedOperation(arbitrary, `the operation "${Object.keys(operations)[kind]}" of the workload "${name}"`)
    );
  };
  const planOf = ({ op: { kind, n }, ...planned }: PlannedOperation & { op: Choice }): PlannedOperation => {
    const template = kinds[kind]!(n);
    const generator = generatorOf(template, kind);
    if (generator === undefined) return { ...planned, op: template as Op };
    // The time is random already. A further random number would change the runs of workloads without arbitraries.
    const seed = finish(mix(mix(n, kind), planned.atUs));
    return { ...planned, op: generator.generate(seed), origin: { kind, n, seed, path: [] } };
  };
  return {
    name,
    doc,
    schema: z.strictObject(timed),
    withinUs,
    check: checkTimed,
    draw: (settings, clients) =>
      generateTimed(settings, clients, fc.nat({ max: kinds.length - 1 }), (n, kind): Choice => ({ f: "", kind, n })).map(
        (choices) => (choices as (PlannedOperation & { op: Choice })[]).map(planOf),
      ),
    probes: (_settings, client, round) =>
      kinds.map((make, kind) => {
        const template = make(finalRequestNumber(client, round));
        return generatorOf(template, kind)?.simplest() ?? (template as Op);
      }),
    ...(model === undefined ? {} : { model: model as unknown as Model<unknown, Op, unknown> }),
    simpler: () => [],
    *shrinkValues({ origin, ...planned }) {
      if (origin === undefined) return;
      const { kind, n, seed, path } = origin;
      let index = 0;
      for (const op of generatorOf(kinds[kind]!(n), kind)?.shrink(seed, path) ?? [])
        yield { ...planned, op, origin: { ...origin, path: [...path, index++] } };
    },
    history: (op, result) => ({ f: op.f, value: result ?? argumentsOf(op), ok: true }),
    describe: (op, result) =>
      [
        op.f,
        ...(argumentsOf(op) === null ? [] : [text(argumentsOf(op))]),
        ...(result === undefined ? [] : ["->", text(result ?? "ok")]),
      ].join(" "),
  };
}

/** The arguments of an operation, apart from its name: null, its only field, or all of its fields. */
function argumentsOf({ f: _name, ...rest }: Op): unknown {
  const fields = Object.values(rest);
  return fields.length > 1 ? rest : (fields[0] ?? null);
}

/** A string is quoted unless it is made of words, as it might otherwise be invisible or read as part of the sentence. */
function text(value: unknown): string {
  return typeof value === "string" && /^\w+(?:[ ./:-]\w+)*$/.test(value) ? value : (json(value) ?? "undefined");
}
