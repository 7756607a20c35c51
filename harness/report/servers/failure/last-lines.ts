/** What a node printed last before it failed or got stuck. A server that exits often logs the reason only there. */

import type { TracedRun } from "../../../run/run.ts";
import type { TraceRecord } from "../../../sim/model/trace.ts";
import { countOf } from "../../../text/count.ts";
import { shortenedInMiddle } from "../../../text/data.ts";
import { repeatsMessage } from "../../cause/repeated-logs.ts";
import { visible } from "../../words/text.ts";
import { withNodeNames } from "../words/addresses.ts";
import { containerOf, isOfPlatform, platformEventOf, withContainer } from "../words/containers.ts";
import { lastWritesOf } from "./last-writes.ts";
import { stackTracesOf } from "./stack-traces.ts";
import { connectionStates, isStuck } from "./stuck.ts";
import { linesOfWrongReplica, unusualLines } from "./unusual-lines.ts";

const maxLines = 5;
const longest = 300;
const maxNodes = 3;
const maxContainers = 2;
const maxStuckNodes = 5;

/**
 * Of the node that a violation of the contract or a failed start names, or of the processes that are down while clients get no response. If
 * something got stuck in an app, of its other processes too, with the state of their connections. Of a wrong replica and
 * the nodes that a failed invariant names, only the unusual lines.
 */
export function lastLinesOf(run: TracedRun): string[] {
  const failed = failedNodes(run);
  const isOfInvariant = run.violation?.family === "invariant" && failed.length === 0 && !isStuck(run);
  if (isOfInvariant && (run.story === "app" || run.story === "program")) return unusualLines(run);
  if (run.violation?.check === "keeps-edits" && failed.length === 0 && !isStuck(run)) return linesOfWrongReplica(run);
  // The story of Linux servers chooses their log lines by evidence, and they have too many connections to list.
  if (!isStuck(run) || run.story === "servers") {
    const traces = stackTracesOf(run, failed);
    const stacks = [...traces].flatMap(([node, lines]) => ["", `stack trace of ${node}:`, ...lines]);
    return [...failed.flatMap((node) => printedLines(run, node, traces.get(node))), ...stacks];
  }
  const states = connectionStates(run);
  const clients = run.history.map(({ client }) => client);
  const databases = run.trace.flatMap((record) =>
    record.kind === "statement" && record.from !== record.node ? [record.node] : [],
  );
  const excluded = new Set([...clients, ...databases, ""]);
  const printing = run.trace.flatMap((record) => (isOfProgram(record) && !excluded.has(record.node) ? [record.node] : []));
  // A process that has lost a peer for good, or whose statement keeps failing, is the likeliest cause.
  const isSuspect = (node: string): boolean => states.get(node)!.isSuspect;
  const nodes = [...new Set([...failed, ...[...states.keys()].filter(isSuspect), ...states.keys(), ...printing])];
  const omitted = nodes.slice(maxStuckNodes);
  return [
    ...lastWritesOf(run),
    ...nodes
      .slice(0, maxStuckNodes)
      .flatMap((node) => [
        ...(states.has(node) ? ["", `${node} at the end:`, ...states.get(node)!.lines.map((line) => `  ${line}`)] : []),
        ...printedLines(run, node),
      ]),
    ...(omitted.length === 0 ? [] : ["", `not shown: ${omitted.join(", ")}; see run.log`]),
  ];
}

/** Only the time and chance could have let them succeed, but the reader must know of them. */
export function skippedStartsOf({ trace }: TracedRun): string[] {
  const nodes = trace.flatMap((record) => (platformEventOf(record)?.change === "skipped" ? record.node : []));
  if (nodes.length === 0) return [];
  const starts = `${countOf(nodes.length, "start")} of ${[...new Set(nodes)].join(", ")}`;
  return ["", `seedquake skipped ${starts}; to make all, remove \`skip-starts\` from the counterexample`];
}

/** Of a pod, the output of the container that has exited since the last fault, or else of those that printed last. */
function shownContainers(own: readonly TraceRecord[]): (string | undefined)[] {
  const printing = own.flatMap((record) => (record.kind === "log" && record.event?.kind === "output" ? record.event : []));
  const end = own.findLast((record) => record.kind === "crash" || (record.kind === "fact" && record.exit !== undefined));
  const exited = end && containerOf(end);
  if (exited !== undefined && printing.length > 0) return [exited];
  // An init container has finished if another one has printed after it.
  const latest = printing.toReversed().flatMap(({ container, isInit }, i) => (isInit && i > 0 ? [] : container));
  return latest.length === 0 ? [undefined] : [...new Set(latest)].slice(0, maxContainers);
}

/** Whether it is a line that the program has logged. The machine logs broken connections and opened ports. */
function isOfProgram(record: TraceRecord): boolean {
  return record.kind === "log" && record.event?.kind !== "break" && record.event?.kind !== "listen";
}

/** `shown`: lines to leave out. */
function printedLines(run: TracedRun, node: string, shown: readonly string[] = []): string[] {
  const { violation, trace } = run;
  const own = trace.filter((record) => record.node === node);
  const logs = own
    .filter((record) => record.kind === "log")
    .filter((record) => isOfProgram(record) && !repeatsMessage(trace, record) && !isOfPlatform(record));
  const printed = violation?.data?.["printed"];
  return shownContainers(own).flatMap((container) => {
    const lines = logs
      .filter((record) => containerOf(record) === container)
      .flatMap(({ n, message, more = [] }) => [String(message), ...more].map((line) => ({ n, line })));
    // The lines of the handler that ended the run are not in the trace.
    if (typeof printed === "string") lines.push(...printed.split("\n").map((line) => ({ n: trace.length, line })));
    const last = lastOf(run, lines, shown);
    return last.length === 0 ? [] : ["", `${withContainer({ node, container })} printed last:`, ...last];
  });
}

/** A line that is repeated is shown once, so that a retry loop does not hide what came before it. */
function lastOf(
  run: TracedRun,
  lines: readonly { readonly n: number; readonly line: string }[],
  shown: readonly string[],
): string[] {
  const runs: { readonly n: number; readonly line: string; times: number }[] = [];
  for (const { n, line } of lines) {
    if (line.trim() === "") continue;
    if (shown.length > 0 && (/^\s/.test(line) || shown.includes(`  ${visible(line)}`))) continue;
    if (runs.at(-1)?.line === line) runs.at(-1)!.times++;
    else runs.push({ n, line, times: 1 });
  }
  return lastWithHeading(runs).map(
    ({ n, line, times }) =>
      `  ${visible(shortenedInMiddle(withNodeNames(run, line, n), longest))}${times > 1 ? ` (${times} times)` : ""}`,
  );
}

/** The last lines. If they begin among the frames of a stack, the line above those comes first, since it has the error. */
export function lastWithHeading<Entry extends { readonly line: string }>(entries: readonly Entry[]): Entry[] {
  const start = Math.max(0, entries.length - maxLines);
  const heading = entries.findLastIndex(({ line }, i) => i <= start && /^\S/.test(line));
  return entries.filter((_, i) => i === heading || i >= start);
}

function failedNodes({ violation, states }: TracedRun): readonly string[] {
  const node = violation?.data?.["node"];
  if (violation?.family === "liveness") {
    if (typeof node === "string") return [node];
    const last = new Map(
      states.filter(({ changed }) => "process" in changed).map(({ node, changed }) => [node, changed["process"]]),
    );
    return [...last.keys()].filter((node) => last.get(node) === "down").slice(0, maxNodes);
  }
  return typeof node === "string" && (violation?.family === "contract" || violation?.code === "cannot-start") ? [node] : [];
}
