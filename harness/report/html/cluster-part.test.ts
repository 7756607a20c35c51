import { expect, it } from "vitest";
import type { HolderPeriod } from "../../run/metrics/holders.ts";
import type { TracedRun } from "../../run/run.ts";
import { words } from "../testing/sample.ts";
import { clusterPart } from "./cluster-part.ts";

type Fields = Record<string, unknown>;

const send = (node: string, to: string) => ({ kind: "send", node, to, tcp: "data" });
const log = (node: string, message: string) => ({ kind: "log", node, message });

/** The records are 1 µs apart. */
function partOf(records: readonly Fields[], held: readonly HolderPeriod[] = [], states: readonly Fields[] = []) {
  const trace = records.map((record, i) => ({ n: i + 1, atUs: i, cause: i, ...record }));
  const run = { trace, states, history: [], goals: [] } as unknown as TracedRun;
  return clusterPart(run, ["a", "b", "c"], held, { ...words, describe: ({ f }) => f });
}

it("takes the leader from the logs, until another one is elected or it goes down", () => {
  const records = [log("a", "became leader in term 1"), log("b", "became leader in term 2"), { kind: "crash", node: "b" }, {}];
  const { leaders, down } = partOf(records, [], [{ n: 1, node: "b", changed: { process: "up" } }]);
  expect(leaders).toEqual([
    { node: "a", fromUs: 0, toUs: 1, label: "became leader in term 1" },
    { node: "b", fromUs: 1, toUs: 2, label: "became leader in term 2" },
  ]);
  expect(down).toEqual([{ node: "b", fromUs: 2, toUs: 3, label: "down" }]);
});

it("takes no failed election, and no report of another server's, for a server's own", () => {
  const records = [log("a", "a became leader"), log("b", "peer a became leader"), log("c", "failed before becoming leader"), {}];
  expect(partOf(records).leaders.map(({ node }) => node)).toEqual(["a"]);
});

it("does not call a server the likely leader that only responds to another", () => {
  const records = [send("a", "b"), send("a", "c"), send("b", "a"), send("c", "a"), {}];
  const held = ["a", "b", "c"].map((node, i) => ({ selector: "likely-leader", node, fromUs: i === 0 ? 0 : i + 1, toUs: i + 2 }));
  held.push({ selector: "likely leader", node: "c", fromUs: 0, toUs: 4 });
  expect(partOf(records, held)).toMatchObject({ source: "traffic", leaders: [{ node: "a" }] });
});

it("gives each success to the server that responded", () => {
  const operation = (op: string, from: string, outcome: string) => [
    { kind: "invoke", node: "c1", op, input: { f: "put" } },
    { kind: "deliver", node: "c1", from, tcp: "data" },
    { kind: "return", node: "c1", op, outcome },
  ];
  const { responses } = partOf([...operation("o1", "b", "ok"), ...operation("o2", "a", "fail"), ...operation("o3", "c", "ok")]);
  expect(responses.map(({ node, atUs }) => `${node} ${atUs}`)).toEqual(["b 2", "c 8"]);
});
