/** Says which clients and servers of a stalled app have worked since the faults ended, and which errors they had. */

import { evidenceOf } from "../../../run/evidence.ts";
import type { RecordedOperation, TracedRun } from "../../../run/run.ts";
import type { Activity } from "../../cause/stall/activity.ts";
import { times } from "../../cause/stall/messages.ts";
import { hasFlood } from "../../words/floods.ts";
import { count, cut, ms, visible } from "../../words/text.ts";
import { servicesIn } from "../words/containers.ts";
import { endOf } from "./linux/focus.ts";
import { serverLines } from "./linux/log-lines.ts";
import { responseTo } from "./linux/responses.ts";

const max = { errors: 5, loggedErrors: 3, length: 140 } as const;

export interface SinceHeal {
  readonly title: string;
  readonly lines: readonly string[];
  /** Follows the headline, if the suspect has served other clients, and still responds to those that wait. */
  readonly sentence: string | undefined;
}

const listOf = (nodes: readonly string[]): string => [...new Set(nodes)].sort().join(", ");
const clientsOf = (operations: readonly RecordedOperation[]): string => listOf(operations.map(({ client }) => client));

/** `operations`: those of these clients since the heal. */
function clientLine(operations: readonly RecordedOperation[]): string {
  const successes = operations.filter(({ outcome }) => outcome === "ok");
  const lastUs = successes.reduce((last, { returnedAtUs }) => Math.max(last, returnedAtUs), 0);
  const last = successes.length === 0 ? "" : `, the last at ${ms(lastUs)} ms`;
  return `${clientsOf(operations)}: ${successes.length} of ${count(operations.length, "operation")} succeeded${last}`;
}

/** One line for the servers that have done the same. `served`: the successful operations, by the server that responded. */
function serverStates(
  { run, servers, clients }: Activity,
  healN: number,
  served: ReadonlyMap<unknown, RecordedOperation[]>,
): string[] {
  const sends = run.trace
    .slice(healN)
    .filter((record) => record.kind === "send")
    .filter(({ tcp = "data" }) => tcp === "data");
  const stateOf = (server: string): string => {
    const process = run.states.findLast(({ node, changed }) => node === server && "process" in changed)?.changed["process"];
    const end = process === "down" ? "; not running at the end" : "";
    if (served.has(server)) return `responded to successful operations of ${clientsOf(served.get(server)!)}${end}`;
    const own = sends.filter(({ node, to }) => node === server && to !== server);
    const receivers = new Set(own.map(({ to }) => (clients.has(to) ? "clients" : "other servers")));
    if (receivers.size === 0) return `sent no data${end}`;
    return `sent data ${receivers.size === 1 ? "only " : ""}to ${[...receivers].sort().join(" and ")}${end}`;
  };
  const services = servicesIn(run.trace);
  const own = [...servers].filter((server) => !services.has(server));
  return [...Map.groupBy(own, stateOf)].map(([state, nodes]) => `${listOf(nodes)}: ${state}`);
}

interface Problem {
  readonly node: string;
  readonly text: string;
  /** Equal for those that differ only in their values. */
  readonly pattern: string;
}

/** The most frequent first. `file` has those that are left out. */
function errorLines(problems: readonly Problem[], verb: string, maxLines: number, file: string): string[] {
  const byText = Map.groupBy(problems, ({ text }) => text);
  const distinct = byText.size <= maxLines ? byText : Map.groupBy(problems, ({ pattern }) => pattern);
  const groups = [...distinct.values()].sort((a, b) => b.length - a.length);
  const lines = groups.slice(0, maxLines).map((same) => {
    const { text } = same[0]!;
    const often = same.every((one) => one.text === text) ? times(same.length) : `${same.length} errors such as`;
    return `${listOf(same.map(({ node }) => node))} ${verb} ${often}: ${cut(visible(text.trimEnd()), max.length)}`;
  });
  if (groups.length > maxLines) lines.push(`and ${count(groups.length - maxLines, "other error")}, which ${file} has`);
  return lines;
}

function errorsSince(run: TracedRun, healN: number, operations: readonly RecordedOperation[]): string[] {
  const received = operations.flatMap((operation): Problem[] => {
    const { client, reason, sentTo } = operation;
    if (reason === undefined || !Number.isFinite(endOf(operation))) return [];
    const text = sentTo === undefined ? reason : `(asking ${sentTo}) ${reason}`;
    return [{ node: client, text, pattern: reason.replace(/\d+/g, "") }];
  });
  const logged = serverLines(run)
    .filter(({ level, record }) => level === "error" && record.n > healN)
    .map(({ record, text, pattern }) => ({ node: record.node, text, pattern }));
  return [
    ...errorLines(received, "got", max.errors, "report.html"),
    ...errorLines(logged, hasFlood(run.trace) ? "logged at least" : "logged", max.loggedErrors, "run.log"),
  ];
}

/** Whether the last operation of a client that has ended timed out, although this server sent it data meanwhile. */
function ignoresData({ trace }: TracedRun, operations: readonly RecordedOperation[], client: string, server: string): boolean {
  const last = operations.findLast((one) => one.client === client && Number.isFinite(endOf(one)));
  if (last?.timedOut !== true) return false;
  const during = trace.filter(({ node, atUs }) => node === client && last.invokedAtUs < atUs && atUs < endOf(last));
  return during.some((record) => record.kind === "deliver" && record.from === server && record.tcp === "data");
}

/** Undefined if the run has ended before its heal. `suspect`: the server that a waiting client asked last. */
export function sinceHeal(activity: Activity, suspect: string | undefined): SinceHeal | undefined {
  const { run } = activity;
  const heal = run.trace.find(({ kind }) => kind === "heal");
  if (heal === undefined) return undefined;
  const operations = run.history.filter((operation) => endOf(operation) >= heal.atUs);
  const successes = operations.filter(({ outcome }) => outcome === "ok");
  const served = Map.groupBy(successes, (operation) => responseTo(run, operation)?.node);
  const { operations: last } = evidenceOf(run.violation!, run);
  const waiting = new Set(last.map(({ client }) => client));
  const successful = new Set(successes.map(({ client }) => client));
  const groups = Map.groupBy(operations, ({ client }) => `${waiting.has(client)} ${successful.has(client)}`);
  const others = (served.get(suspect ?? "") ?? []).filter(({ client }) => !waiting.has(client));
  const isDeaf = others.length > 0 && [...waiting].every((client) => ignoresData(run, operations, client, suspect!));
  const advice = `the cause may be in the client library of ${listOf([...waiting])}, which got data and yet timed out`;
  return {
    title: `Since the heal at ${ms(heal.atUs)} ms`,
    lines: [
      ...[...groups.values()].map(clientLine),
      ...serverStates(activity, heal.n, served),
      ...errorsSince(run, heal.n, operations),
    ],
    sentence: !isDeaf ? undefined : `It has served other clients since the heal (${clientsOf(others)}), so ${advice}.`,
  };
}
