import { expect, it } from "vitest";
import type { HolderPeriod } from "../../../run/metrics/holders.ts";
import type { TracedRun } from "../../../run/run.ts";
import { words } from "../../testing/sample.ts";
import { clusterPart, withoutLeaders } from "./cluster-part.ts";

type Fields = Record<string, unknown>;

const send = (node: string, to: string) => ({ kind: "send", node, to, tcp: "data" });
const log = (node: string, message: string) => ({ kind: "log", node, message });

/** The records are 1 µs apart. */
function partOf(
  records: readonly Fields[],
  held: readonly HolderPeriod[] = [],
  states: readonly Fields[] = [],
  fields: Fields = {},
) {
  const trace = records.map((record, i) => ({ n: i + 1, atUs: i, cause: i, ...record }));
  const run = { trace, states, history: [], goals: [], ...fields } as unknown as TracedRun;
  return clusterPart(run, ["a", "b", "c"], held, { ...words, describe: ({ f }) => f });
}

it("takes the leader only from the roles, until it reports another one or goes down", () => {
  const changes = [
    { atUs: 0, node: "a", role: "primary" },
    { atUs: 0, node: "b", role: "replica", follows: "a" },
    { atUs: 1, node: "b", role: "primary" },
    { atUs: 2, node: "a", role: "replica", follows: "b" },
  ];
  const records = [log("c", "became leader in term 1"), {}, {}, { kind: "crash", node: "b" }, {}];
  const held = [{ selector: "leader", node: "c", fromUs: 0, toUs: 4 }];
  const states = [{ n: 1, node: "b", changed: { process: "up" } }];
  const { source, leaders, down } = partOf(records, held, states, { roles: { initial: {}, changes } });
  expect([source, ...leaders]).toEqual([
    "roles",
    { node: "a", fromUs: 0, toUs: 2, label: "primary" },
    { node: "b", fromUs: 1, toUs: 3, label: "primary" },
  ]);
  expect(down).toEqual([{ node: "b", fromUs: 3, toUs: 4, label: "down" }]);
  expect(partOf(records, held)).toMatchObject({ source: "facts", leaders: [{ node: "c" }] });
});

it("draws a restarted container as running, and as the primary that it still is", () => {
  const serverStates = ["ready", "down", "unready", "ready"].map((state, atUs) => ({ node: "a", state, atUs }));
  const roles = { initial: {}, changes: [{ atUs: 0, node: "a", role: "primary" }] };
  const states = [{ n: 1, node: "a", changed: { process: "up" } }];
  const { down, unready, leaders } = partOf([{}, { kind: "crash", node: "a" }, {}, {}, {}], [], states, { serverStates, roles });
  const periods = [...down, ...unready, ...leaders].map(({ label, fromUs, toUs }) => `${label} ${fromUs}-${toUs}`);
  expect(periods).toEqual(["down 1-2", "not ready 2-3", "primary 0-1", "primary 2-4"]);
});

it("guesses no leader from log lines or from traffic", () => {
  const records = [log("a", "became leader in term 1"), send("a", "b"), send("a", "c"), {}];
  const held = ["likely-leader", "likely leader"].map((selector) => ({ selector, node: "a", fromUs: 0, toUs: 4 }));
  expect(partOf(records, held)).toMatchObject({ source: "none", leaders: [] });
  expect(withoutLeaders([...held, { ...held[0]!, selector: "lock" }])).toMatchObject([{ selector: "lock" }]);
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
