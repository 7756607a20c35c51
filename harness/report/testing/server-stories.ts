/** Builds runs of Linux servers from a few records, and renders their stories. */

import type { TracedRun } from "../../run/run.ts";
import { ServerTotals } from "../../run/servers/metrics/activity.ts";
import { hashText } from "../../sim/core/chance.ts";
import { parseLogLine, patternOf, restartPattern } from "../../text/log-lines.ts";
import type { Op } from "../../workloads/workload.ts";
import { storyFile } from "../failure/story.ts";
import { reportedRun } from "../reported-run.ts";
import type { Setting } from "../reporter.ts";
import { scenario, setting, words } from "./sample.ts";

export type Fields = Record<string, unknown>;

export const log = (message: string, node = "kv1") => ({ kind: "log", node, message });
export const begin = (id: string, fault: string) => ({ kind: "fault", node: "", phase: "begin", id, fault, what: fault });
export const crash = (by: string, fields: Fields = {}) => [
  begin(by, "power-cut"),
  { kind: "crash", node: "kv1", how: "power-cut", lost: 0, torn: 0, by, losses: [], ...fields },
  { kind: "restart", node: "kv1" },
];
export const delay = (by: string, line: string, forUs = 1_000) => [
  begin(by, "delay-thread"),
  { kind: "delay", node: "kv1", line, operation: "Lock", forUs, by },
];
export const invoke = (op: string, f: string, maintenance = false) => ({
  kind: "invoke",
  node: "c1",
  op,
  input: { f, maintenance },
});
export const respond = { kind: "send", node: "kv1", to: "c1", tcp: "data", fate: "sent", channel: "message", message: {} };
export const receive = (op: string, output?: unknown) => [
  { kind: "deliver", node: "c1", from: "kv1", tcp: "data", channel: "message", message: {} },
  { kind: "return", node: "c1", op, outcome: "ok", output },
];
export const operation = (op: string, f: string, output?: unknown) => [
  invoke(op, f, op.startsWith("m")),
  respond,
  ...receive(op, output),
];
export const many = (count: number, make: (i: number) => readonly Fields[]): Fields[] =>
  Array.from({ length: count }, (_, i) => make(i)).flat();

/** A run with these records, one every 10 ms. The finding names every operation but maintenance. Each passing run has printed `usual`. */
export function runOf(records: readonly Fields[], usual: readonly string[] = [], fields: Fields = {}): TracedRun {
  const trace = records.map((record, i): Fields & { atUs: number } => {
    const cause = record["kind"] === "deliver" ? records.slice(0, i).findLastIndex(({ kind }) => kind === "send") + 1 : 0;
    return { n: i + 1, atUs: 10_000 * i, cause, ...record };
  });
  const operations = trace
    .filter(({ kind }) => kind === "invoke")
    .map(({ op, input, atUs, node }) => {
      const end = trace.find((one) => one["kind"] === "return" && one["op"] === op);
      const { outcome = "info", output, reason, atUs: returnedAtUs = Number.POSITIVE_INFINITY }: Fields = end ?? {};
      return {
        id: op,
        client: node,
        reason,
        timedOut: reason === "timeout",
        input: input as Op,
        outcome,
        output,
        invoked: atUs,
        returned: returnedAtUs,
        invokedAtUs: atUs,
        returnedAtUs,
      };
    });
  const history = operations.filter(({ input }) => input["maintenance"] !== true);
  const totals = new ServerTotals();
  const logPatterns = usual.map((line) => hashText(line === restartPattern ? line : patternOf(parseLogLine(line))));
  for (let i = 0; i < 5; i++) totals.add({ facts: {}, logPatterns, workUs: 0 }, true);
  const faults = trace.filter(({ kind }) => kind === "fault");
  return {
    ...{ story: "servers", seed: 1, digest: "0", activity: {}, states: [], goals: ["leader"], effects: {}, trace, history },
    maintenance: operations.filter((one) => !history.includes(one)),
    violation: { check: "watches", atUs: trace.at(-1)!.atUs, sentence: "c1 missed a revision after 80 keys" },
    judgements: [{ check: "watches", evidence: { core: history.map((_, i) => i), anomalies: [{ values: [57] }] } }],
    plan: { operations: operations.map(({ id, input }) => ({ id, op: input })), faults },
    usualLogs: totals.usualLogs(),
    ...fields,
  } as unknown as TracedRun;
}

const describe = ({ f }: Op, result: unknown): string => (result === undefined ? f : `${f} -> ${result}`);
const serverSetting: Setting = { ...setting, words: () => ({ ...words, describe }) };

/** The story.txt of such a run. */
export function storyText(
  records: readonly Fields[],
  usual: readonly string[] = [],
  fields: Fields = {},
  failure?: Fields,
): string {
  const run = runOf(records, usual, fields);
  return storyFile.render(
    { ...reportedRun(scenario, run), ...(failure && { failure: { ...failure, run } as never }) },
    serverSetting,
  )!;
}

/** The steps and their details, without times and nodes. */
export function story(records: readonly Fields[], usual: readonly string[] = []): string[] {
  const steps = storyText(records, usual).split("\n\n")[2]!;
  return steps
    .split(/\n *(?:[\d.]+ ms {2}|- )/)
    .map((step) => step.replace(/\s+/g, " ").replace(/^.*? ms (?=kv)|^ ?(?:kv1|c1|fault)? /, ""));
}
