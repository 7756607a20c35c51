/** Damaged manifests are read or refused, and never crash the reader. */

import { createHash } from "node:crypto";
import { expect, it } from "vitest";
import { ImageError } from "../../../images/error.ts";
import { parseSource } from "./documents.ts";
import { identity, job, podsOf, read, store } from "./testing/samples.ts";

const rounds = process.env["SEEDQUAKE_ALL"] ? 2_000 : 60;
const values: readonly unknown[] = [
  null,
  "",
  0,
  -1,
  1.5,
  1e30,
  true,
  [],
  {},
  [null],
  [[]],
  "db",
  "__proto__",
  "constructor",
  "../x",
  "$(",
  "1e-99",
  { toString: 1 },
];
const pieces = [
  "\n",
  "\t",
  ": ",
  "- ",
  "&a ",
  "*a ",
  "!!set ",
  "!!binary ",
  "<<: ",
  "? ",
  "{",
  "]",
  '"',
  "---\n",
  "%YAML 1.2\n",
  "\0",
  "",
];

/** Returns integers below its argument. */
function generatorOf(seed: number): (bound: number) => number {
  let count = 0;
  return (bound) => createHash("sha256").update(`${seed} ${count++}`).digest().readUInt32LE() % bound;
}

function fieldsIn(value: unknown): [Record<string, unknown>, string][] {
  if (typeof value !== "object" || value === null) return [];
  return Object.entries(value).flatMap(([key, one]) => [[value as Record<string, unknown>, key], ...fieldsIn(one)]);
}

const objects = [...parseSource({ name: "", text: store, isRendered: false }).map(({ data }) => data), job("load")];

function withOtherFields(below: (bound: number) => number): object[] {
  const copy = structuredClone(objects);
  // Elsewhere than in its Secret, the password may be quoted.
  const fields = copy.flatMap(fieldsIn);
  const donors = fields
    .filter(([owner, key]) => !JSON.stringify(owner[key]).includes("correct-horse"))
    .map(([owner, key]) => [{ [key]: structuredClone(owner[key]) }, key] as const);
  for (let left = 1 + below(2); left > 0; left--) {
    const [[owner, key], [other, otherKey]] = [fields[below(fields.length)]!, donors[below(donors.length)]!];
    const value = below(2) === 0 ? values[below(values.length)] : other[otherKey];
    owner[below(5) === 0 ? otherKey : key] = structuredClone(value);
  }
  return copy;
}

function withOtherText(below: (bound: number) => number): string {
  const at = below(store.length);
  return store.slice(0, at) + pieces[below(pieces.length)] + store.slice(at + below(4));
}

it.each([
  ["fields", withOtherFields],
  ["text", withOtherText],
])("throws only ImageError for damaged %s", { timeout: 300_000 }, (_, damage) => {
  const outcomes = new Set<string>();
  for (let seed = 0; seed < rounds; seed++) {
    try {
      const manifests = read(damage(generatorOf(seed)), { ignore: seed % 4 === 0 ? ["prepare", "ports"] : [] });
      for (const container of podsOf(manifests).flatMap(({ containers }) => containers)) container.invocationIn(identity);
      outcomes.add("read");
    } catch (error) {
      if (!(error instanceof ImageError)) throw new Error(`seed ${seed}`, { cause: error });
      expect(error.message).not.toContain("correct-horse");
      outcomes.add("refused");
    }
  }
  expect(outcomes).toEqual(new Set(["read", "refused"]));
});
