/** The strings that stand for values, and their way through each kind of operation. */

import { deflateSync } from "node:zlib";
import { expect, it } from "vitest";
import { workloads } from "../index.ts";
import type { Op } from "../workload.ts";
import { type LargeValueOptions, paddedWorkloads, padValues } from "./large-values.ts";

/** Returns what `operate` got, and what the workload gets for its `result`. */
async function perform(workload: string, op: Op, result?: unknown, random = 5, options: LargeValueOptions = {}) {
  let sent = op;
  const operate = (given: Op): unknown => {
    sent = given;
    return result;
  };
  const returned = await padValues(operate, options)(op, { run: { workload, random } });
  return { sent, returned };
}

async function textOf(value: number, random?: number, options?: LargeValueOptions): Promise<string> {
  const { sent } = await perform("register", { f: "write", value }, null, random, options);
  return sent["value"] as string;
}

const textsOf = (random: number, options?: LargeValueOptions): Promise<string[]> =>
  Promise.all(Array.from({ length: 100 }, (_, value) => textOf(value, random, options)));
const longest = (texts: readonly string[]): number => Math.max(...texts.map(({ length }) => length));

it("writes printable values that compress badly, of which only some runs have long ones", async () => {
  const runs = await Promise.all(Array.from({ length: 8 }, (_, random) => textsOf(random)));
  expect(runs.flat().filter((text) => !/^\d+-[\dA-Za-z]{6,}$/.test(text))).toEqual([]);
  expect(runs.filter((texts) => longest(texts) <= 100)).toHaveLength(2);
  expect(longest(runs.flat())).toBeGreaterThan(65_536);
  const all = runs[7]!.join("");
  expect(deflateSync(all).length).toBeGreaterThan(0.7 * all.length);
  expect(longest(await textsOf(7, { maxBytes: 32 }))).toBe(32);
});

type Value = (number: number) => unknown;

it.each<[string, (v: Value) => [Op, unknown]]>([
  ["key-value", (v) => [{ f: "cas", key: "k1", from: v(1), to: v(2) }, true]],
  ["cells", () => [{ f: "write", key: "k1", value: null }, "OK"]],
  ["register", (v) => [{ f: "read" }, v(1)]],
  ["register", () => [{ f: "read" }, null]],
  ["records", (v) => [{ f: "read" }, [v(1), v(2)]]],
  ["records", () => [{ f: "compact", maintenance: true }, "done"]],
  ["total-queue", (v) => [{ f: "drain" }, [v(2)]]],
  ["kafka", (v) => [{ f: "send", key: "k1", value: v(1) }, 2]],
  ["kafka", (v) => [{ f: "poll", offsets: { k1: 0 } }, { k1: [[2, v(1)]] }]],
  ["watch", () => [{ f: "watch", from: 2 }, null]],
  ["watch", (v) => [{ f: "poll" }, [{ revision: 2, key: "k1", value: v(1) }, { progress: 2 }]]],
  ["list-append", (v) => [{ f: "txn", value: [["r", "k1", null]] }, [["r", "k1", [v(1), v(2)]]]]],
  ["rw-register", (v) => [{ f: "txn", value: [["w", "k1", v(1)]] }, false]],
])("converts the values of %s, and nothing else (%#)", async (workload, example) => {
  const texts = await textsOf(5);
  const [op, returned] = example((number) => number);
  const [sent, result] = example((number) => texts[number]);
  expect(await perform(workload, op, result)).toEqual({ sent, returned });
});

it("describes each kind of damage", async () => {
  const text = await textOf(17);
  const read = async (result: unknown): Promise<unknown> => (await perform("register", { f: "read" }, result)).returned;
  expect(await read(Buffer.from(text))).toBe(17);
  expect(await read(text.slice(0, 5))).toBe(`damaged value: the value 17 ends after 5 of its ${text.length} bytes`);
  expect(await read(`${text}\n`)).toContain('continues with "\\n"');
  expect(await read(`${text.slice(0, 4)}\0${text.slice(5)}`)).toContain("at offset 4");
  expect(await read(text.replace("17", "16"))).toContain("damaged value: the value 16 has");
  expect(await read("")).toContain("as no written value does");
  expect(await read(17)).toContain("expected the string that was written, found 17");
});

it("rejects wrong options, and names only workloads that exist", () => {
  for (const options of [{ maxBytes: 8 }, { maxBytes: "1kB" }, { max: 100 }, 100])
    expect(() => padValues(() => null, options as LargeValueOptions)).toThrow("expected { maxBytes }");
  expect(workloads.map(({ name }) => name)).toEqual(expect.arrayContaining([...paddedWorkloads]));
});
