import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { ConsistencyResult } from "../check/anomaly.ts";
import type { RecordedOperation } from "../check/checkers/recording.ts";
import { finalRequestId } from "../check/final-requests.ts";
import { checkRecords } from "../check/weak/appends.ts";
import { checkTotalQueue } from "../check/weak/delivery.ts";
import { checkConvergence } from "../check/weak/replicas.ts";
import { workloads } from "./index.ts";
import type { LostWrites, Op } from "./workload.ts";

type Step = Partial<RecordedOperation> & { readonly input: Op };

/** The steps run one after another, at the positions 0 to 5, 10 to 15 and so on, with the ids o1, o2 and so on. */
const historyOf = (steps: readonly Step[]): readonly RecordedOperation[] =>
  steps.map((step, i) => ({
    id: `o${i + 1}`,
    client: "c1",
    process: i,
    outcome: "ok",
    output: undefined,
    invoked: 10 * i,
    returned: 10 * i + 5,
    invokedAtUs: 0,
    returnedAtUs: 0,
    ...step,
  }));

const find = (name: string, ...steps: readonly Step[]): LostWrites | undefined =>
  workloads.find((workload) => workload.name === name)!.findLostWrites!(historyOf(steps));

const finalRequest = (step: Step): Step => ({ ...step, id: finalRequestId(step.client ?? "c1", "last", 0, 0) });
const at = (replica: string, step: Step): Step => finalRequest({ ...step, input: { ...step.input, replica } });
const read = (output: unknown, more: Partial<Step> = {}): Step => ({ input: { f: "read" }, output, ...more });
const send = (key: string, value: number, offset: number): Step => ({ input: { f: "send", key, value }, output: offset });
const poll = (output: unknown, k1 = 0): Step => ({ input: { f: "poll", offsets: { k1, k2: 0 } }, output });
const enqueue = (value: number): Step => ({ input: { f: "enqueue", value } });
const drain = (output: unknown): Step => ({ input: { f: "drain" }, output });
const txn = (...steps: readonly (readonly unknown[])[]): Step => ({
  input: { f: "txn", value: steps.map(([f, key, value]) => [f, key, f === "r" ? null : value]) },
  output: steps,
});

it("counts losses only where no later write hides them", () => {
  expect(workloads.filter(({ findLostWrites }) => findLostWrites !== undefined).map(({ name }) => name)).toEqual(
    "broadcast events g-set jobs kafka key-value lin-kv list-append records set-full total-queue txn-list-append".split(" "),
  );
});

it("key-value: counts the markers, which the final reads cover", () => {
  const { markerWrite, finalReads } = workloads.find(({ name }) => name === "key-value")!;
  const operations = [markerWrite!(1), { f: "write", key: "x", value: 1 }, markerWrite!(2), markerWrite!(3)];
  const kept = operations[0]!;
  const reads = [0, 1]
    .flatMap((nth) => finalReads!({ keys: 1 }, nth, { clients: 2, operations }))
    .map((input) => finalRequest({ input, output: input["key"] === kept["key"] ? kept["value"] : null }));
  const found = find("key-value", ...operations.map((input) => ({ input })), ...reads);
  expect(found).toEqual({ acknowledged: ["o1", "o3", "o4"], lost: ["o3", "o4"] });
});

describe.each([
  ["set-full", "add"],
  ["g-set", "add"],
  ["broadcast", "broadcast"],
  ["records", "append"],
])("%s", (name, f) => {
  const add = (value: number, more: Partial<Step> = {}): Step => ({ input: { f, value }, ...more });
  const lost = (...steps: readonly Step[]): readonly string[] | undefined => find(name, ...steps)?.lost;

  it("counts only writes that were acknowledged before the read began", () => {
    const others = [add(3, { outcome: "info" }), add(4, { outcome: "fail" }), add(5, { returned: 52 })];
    expect(find(name, add(1), add(2), ...others, read([2]), add(6))).toEqual({ acknowledged: ["o1", "o2"], lost: ["o1"] });
  });

  it("has no result without a read that covers a write", () => {
    expect(find(name, read([]), add(1), read(undefined, { outcome: "info" }), read("no list"))).toBeUndefined();
  });

  it("counts a value that was read before it vanished, but not one that came back", () => {
    expect(lost(add(1), add(2), read([1]), read([2]))).toEqual(["o1"]);
    expect(lost(add(1), at("n1", read([])), finalRequest(read([1])))).toEqual([]);
    expect(lost(add(1), read([1], { returned: 27 }), read([]))).toEqual([]);
  });

  it("does not take a lagging replica for a loss", () => {
    expect(lost(add(1), add(2), at("n1", read([1])), at("n2", read([])))).toEqual(["o2"]);
    expect(lost(add(1), finalRequest(read([1], { sentTo: "n1" })), finalRequest(read([], { sentTo: "n2" })))).toEqual([]);
    expect(lost(add(1), read([1], { client: "c2" }), read([]))).toEqual([]);
    expect(find(name, add(1), at("n1", read([1])), finalRequest(add(2)), finalRequest(read([])))).toEqual({
      acknowledged: ["o1"],
      lost: [],
    });
  });

  it("lets no earlier round of reads hide a loss", () => {
    const round = (values: readonly number[]): readonly Step[] => [at("n1", read(values)), at("n2", read(values))];
    expect(lost(add(1), ...round([1]), ...round([]))).toEqual(["o1"]);
    expect(lost(add(1), read([1], { client: "c2" }), finalRequest(read([])))).toEqual(["o1"]);
    expect(lost(add(1), ...round([1]), add(2), finalRequest(read([])))).toEqual(["o1", "o4"]);
  });
});

it("kafka: a poll covers its own key, from its offset to its last message", () => {
  const sends = [send("k1", 1, 0), send("k1", 2, 1), send("k1", 3, 2), send("k1", 4, 3), send("k2", 5, 0)];
  const polled = { k1: [[2, 3]], k2: [] };
  expect(find("kafka", ...sends, poll(polled, 1))).toEqual({ acknowledged: ["o2", "o3"], lost: ["o2"] });
  expect(find("kafka", ...sends, poll({ k2: [[0, 9]] }))).toEqual({ acknowledged: ["o5"], lost: ["o5"] });
  expect(find("kafka", ...sends, poll({ k2: [[1, 5]] }))?.lost).toEqual([]);
  expect(find("kafka", ...sends, poll({}), poll(null), poll({ k1: [7] }))).toBeUndefined();
});

it("list-append: counts each committed transaction once, if one of its keys was read", () => {
  const writes = [
    txn(["append", "k1", 1], ["append", "k1", 2]),
    txn(["append", "k1", 3], ["append", "k2", 4]),
    txn(["append", "k1", 5]),
    txn(["append", "k3", 6]),
    { ...txn(["append", "k1", 7]), output: false },
  ];
  const aborted = { ...txn(["r", "k3", null]), output: false };
  expect(find("list-append", ...writes, txn(["r", "k1", [3, 5]], ["r", "k2", null]), aborted)).toEqual({
    acknowledged: ["o1", "o2", "o3"],
    lost: ["o1", "o2"],
  });
  const twice = txn(["r", "k1", []], ["r", "k1", []]);
  expect(find("list-append", writes[2]!, { ...txn(["r", "k1", [5]]), client: "c2" }, twice)?.lost).toEqual([]);
});

it("total-queue: only a drain with a known outcome shows a loss", () => {
  const before = [enqueue(1), enqueue(2), enqueue(3), { input: { f: "dequeue" }, output: 1 }];
  expect(find("total-queue", ...before, drain([3]), enqueue(4))).toEqual({ acknowledged: ["o1", "o2", "o3"], lost: ["o2"] });
  expect(find("total-queue", ...before)).toBeUndefined();
  expect(find("total-queue", ...before, { ...drain(undefined), outcome: "info" }, drain([]))).toBeUndefined();
  expect(find("total-queue", ...before, drain([]), { ...drain(undefined), outcome: "fail" })).toBeUndefined();
});

it.each([
  ["events", (value: number): Op => ({ f: "emit", key: "k1", value }), read([["k1", 2, 7]])],
  ["jobs", (job: number): Op => ({ f: "submit", job }), { input: { f: "done" }, output: [2] }],
])("%s: only a read after the settle time shows a loss", (name, write, rows) => {
  const writes = [{ input: write(1) }, { input: write(2) }];
  const expected = { acknowledged: ["o1", "o2"], lost: ["o1"] };
  expect(find(name, ...writes, finalRequest(rows))).toBeUndefined();
  expect(find(name, ...writes, at("n1", rows))).toEqual(expected);
  expect(find(name, ...writes, at("n1", rows), { input: write(3) }, finalRequest(rows))).toEqual(expected);
});

describe("random histories", () => {
  /** Each write has the number of replicas, out of two, that keep it in the end. */
  const arbitrary = fc.array(
    fc.record({ outcome: fc.constantFrom("ok", "ok", "info", "fail"), copies: fc.nat(2), isRead: fc.boolean() }),
    { maxLength: 12 },
  );
  type Fates = typeof arbitrary extends fc.Arbitrary<infer T> ? T : never;
  const forms: Readonly<Record<string, readonly [(value: number) => Step, (values: readonly number[]) => Step]>> = {
    "set-full": [(value) => ({ input: { f: "add", value } }), read],
    records: [(value) => ({ input: { f: "append", value } }), read],
    "total-queue": [enqueue, drain],
    "list-append": [(value) => txn(["append", "k1", value]), (values) => txn(["r", "k1", values])],
    kafka: [(value) => send("k1", value, value), (values) => poll({ k1: [...values, 99].map((value) => [value, value]) })],
    jobs: [(job) => ({ input: { f: "submit", job } }), (output) => ({ input: { f: "done" }, output })],
  };

  function stepsOf(name: string, fates: Fates, replicas: readonly number[], readsEarly: boolean): readonly Step[] {
    const [write, readAll] = forms[name]!;
    const kept = (copies: number): number[] =>
      fates.flatMap((one, i) => (one.outcome !== "fail" && one.copies >= copies ? [i] : []));
    const workload = fates.flatMap(({ outcome, isRead }, i): Step[] => [
      { ...write(i), id: `w${i}`, outcome },
      ...(isRead && readsEarly ? [{ ...readAll(kept(0).filter((value) => value <= i)), client: `c${i % 3}` }] : []),
    ]);
    return [...workload, ...replicas.map((copies) => at(`n${copies}`, readAll(kept(copies))))];
  }

  it.each(Object.keys(forms))("%s: finds the acknowledged writes that no replica has kept", (name) => {
    const property = fc.property(arbitrary, fc.constantFrom([1, 2], [2, 1]), (fates, replicas) => {
      const ids = (most: number): string[] =>
        fates.flatMap((one, i) => (one.outcome === "ok" && one.copies <= most ? [`w${i}`] : []));
      const found = find(name, ...stepsOf(name, fates, replicas, name !== "total-queue"));
      expect(found).toEqual(ids(2).length === 0 ? undefined : { acknowledged: ids(2), lost: ids(0) });
    });
    fc.assert(property, { seed: 1 });
  });

  it.each<[string, (history: readonly RecordedOperation[]) => ConsistencyResult]>([
    ["set-full", (history) => checkConvergence(history, "set")],
    ["records", checkRecords],
    ["total-queue", checkTotalQueue],
  ])("%s: agrees with its checker", (name, check) => {
    const property = fc.property(arbitrary, (fates) => {
      const steps = stepsOf(name, fates, [1], false);
      const anomaly = check(historyOf(steps)).anomalies.find((one) => one.name === "lost");
      expect(find(name, ...steps)?.lost.length ?? 0).toBe(anomaly?.count ?? 0);
    });
    fc.assert(property, { seed: 1 });
  });
});
