/** The story of an HTTP service that has not recovered. Its front only passes errors on, so the evidence is in the logs behind it. */

import type { RecordedOperation, TracedRun } from "../../../../run/run.ts";
import { errorsOf } from "../../../../run/servers/request-errors.ts";
import { describeEnd } from "../../../../text/exits.ts";
import { withLastingFaults } from "../../../cause/lasting-faults.ts";
import type { Cause, Stop } from "../../../cause/model.ts";
import { type Section, stallOf } from "../../../cause/stall/index.ts";
import type { CauseStep } from "../../../cause/step.ts";
import { hasFlood } from "../../../words/floods.ts";
import { count, cut, seconds, visible } from "../../../words/text.ts";
import { addressChangesIn } from "../../words/addresses.ts";
import { printerOf } from "../../words/containers.ts";
import { errorLines } from "../../words/service-cells.ts";
import { goroutineStory } from "../goroutines.ts";
import { stepAt } from "./clue.ts";
import { endOf } from "./focus.ts";
import { isRunning } from "./inspection.ts";
import { type Line, serverLines } from "./log-lines.ts";
import { withDamage } from "./lost-writes.ts";
import { firstFaultIn } from "./platform.ts";

const max = { lines: 6, linesPerNode: 3, length: 220, errors: 3, addresses: 2 } as const;
/** Many frameworks print an exception without a level. */
const problemWords = /err|exception|fail|refus|closed|lost|broken|reset|timed? ?out|unavailable/i;

const hasFailed = (request: RecordedOperation): boolean => request.outcome !== "ok" && Number.isFinite(endOf(request));

function isProblem({ level, text }: Line): boolean {
  return level === undefined ? problemWords.test(text) : level === "error" || level === "warning";
}

function formerAddressSentences({ activity, trace }: TracedRun): string[] {
  const sentences = (activity?.staleConnections ?? []).flatMap(({ node, address, port }) => {
    const owner = addressChangesIn(trace).findLast(({ previous }) => previous === address)?.node;
    if (owner === undefined || owner === node) return [];
    return `${node} last tried to reach ${owner} at its former address ${address}:${port}.`;
  });
  return sentences.slice(0, max.addresses);
}

/** A connection that is just being closed looks the same, so only those to a host that has lost power count. */
function halfOpenSentences({ activity, trace }: TracedRun): string[] {
  const lost = new Set(trace.flatMap((record) => (record.kind === "crash" && record.how === "power-cut" ? record.node : [])));
  const connections = (activity?.halfOpenConnections ?? []).filter(({ peer }) => lost.has(peer));
  const groups = [...Map.groupBy(connections, ({ node, peer }) => `${node} ${peer}`).values()];
  return groups.slice(0, max.addresses).map((same) => {
    const { node, peer } = same[0]!;
    const leftUs = Math.min(...same.map(({ leftUs = Number.POSITIVE_INFINITY }) => leftUs));
    const kernel = Number.isFinite(leftUs)
      ? `which TCP notices only in ${Math.ceil(leftUs / 60_000_000)} min`
      : "without TCP keep-alive";
    return `${node} still has ${count(same.length, "connection")} to the lost host of ${peer}, ${kernel}; check its read timeouts.`;
  });
}

/** Returns the lines since `fromUs` of each pattern that is new since the first fault, the most telling first. */
function rankNewLines(run: TracedRun, fromUs: number, healUs: number): Line[][] {
  const all = serverLines(run).filter(({ level }) => level !== "debug");
  const firstFault = firstFaultIn(run);
  // A service that starts before its database logs the same errors as one that has lost it.
  const healthy = all.filter((line) => line.record.n < firstFault && !(line.isOfFirstStart && isProblem(line)));
  const usual = new Set(healthy.map(({ pattern }) => pattern));
  const ofStart = new Set(all.flatMap(({ isOfFirstStart, pattern }) => (isOfFirstStart ? pattern : [])));
  const unusual = all.filter(({ record, pattern }) => record.atUs >= fromUs && !usual.has(pattern));
  const struck = new Set(run.trace.flatMap(({ kind, node, atUs }) => (kind === "crash" && atUs >= fromUs ? node : [])));
  const scoreOf = (same: readonly Line[]): number => {
    const last = same.at(-1)!;
    const isLasting = same.length > 1 && last.record.atUs >= healUs;
    // A server that a fault has stopped reports its shutdown and its start.
    if (!isLasting && struck.has(last.record.node)) return Number(last.level === "error" && !ofStart.has(last.pattern));
    if (isProblem(last)) return isLasting ? 4 : 3;
    const isHeading = last.text.endsWith(":");
    return isHeading || (last.level === "info" && !isLasting) ? 0 : 1 + Number(isLasting);
  };
  const groups = [...Map.groupBy(unusual, ({ record, pattern }) => `${record.node} ${pattern}`).values()];
  return groups.filter((same) => scoreOf(same) > 0).sort((a, b) => scoreOf(b) - scoreOf(a));
}

/** It quotes the last line of each pattern, because the first may only show the fault itself. */
function logSection(run: TracedRun, ranked: readonly Line[][]): Section {
  const byNode = Map.groupBy(ranked, (same) => same.at(-1)!.record.node);
  const best = new Set([...byNode.values()].flatMap((own) => own.slice(0, max.linesPerNode)));
  const shown = ranked.filter((same) => best.has(same)).slice(0, max.lines);
  shown.sort((a, b) => a[0]!.record.n - b[0]!.record.n);
  const lines = shown.map((same) => {
    const { record, text } = same.at(-1)!;
    const total = `${hasFlood(run.trace) ? "at least " : ""}${same.length}`;
    const repeats = same.length === 1 ? "" : ` (the last of ${total} such lines since ${seconds(same[0]!.record.atUs)} s)`;
    return `${seconds(record.atUs)} s, ${printerOf(record)}: ${cut(visible(text), max.length)}${repeats}`;
  });
  if (ranked.length > shown.length) lines.push(`and ${ranked.length - shown.length} more, which run.log has`);
  return { title: "Unusual log lines", lines };
}

function requestSection({ history, violation }: TracedRun, healUs: number): Section {
  const fromUs = Number(violation!.data?.["faultsEndUs"] ?? healUs);
  const ended = history.filter((one) => one.invokedAtUs >= fromUs && Number.isFinite(endOf(one)));
  const failed = ended.filter(hasFailed).length;
  return {
    title: `Since the last fault ended at ${seconds(fromUs)} s, ${failed} of ${count(ended.length, "request")} failed`,
    lines: errorLines({ failed, errors: errorsOf(ended).slice(0, max.errors) }),
  };
}

function failureStep({ trace }: TracedRun, request: RecordedOperation): CauseStep {
  const record = trace.find((one) => one.kind === "invoke" && one.op === request.id)!;
  const reason = cut(visible(errorsOf([request])[0]?.reason ?? "no response"), max.length);
  return stepAt(record, `sends a request that fails: ${reason}`, "operation");
}

/** Returns the nodes that have kept getting data since the heal, and have sent none. */
function silentNodes({ trace }: TracedRun, healUs: number): string[] {
  const data = trace.filter((one) => one.atUs >= healUs && (one.kind === "send" || one.kind === "deliver") && one.tcp === "data");
  const byNode = [...Map.groupBy(data, ({ node }) => node)];
  return byNode.flatMap(([node, own]) => (own.length > 1 && own.every(({ kind }) => kind === "deliver") ? node : []));
}

/** Moves the stop at the front to the running server against which there is most evidence, if any. */
function stopAtSuspect(run: TracedRun, front: Stop, ranked: readonly Line[][], healUs: number): Stop {
  const stale = (run.activity?.staleConnections ?? []).map(({ node }) => node);
  const problems = ranked.map((same) => same.at(-1)!).filter((line) => isProblem(line) && line.record.atUs >= healUs);
  const complaining = problems.map(({ record }) => record.node).filter((node) => node !== front.node);
  const nodes = [...stale, ...silentNodes(run, healUs), ...complaining].filter((node) => run.inspectableNodes?.includes(node));
  return nodes.map((node) => ({ ...front, node })).find((stop) => isRunning(run, stop)) ?? front;
}

function asSentence(text: string): string {
  return text.endsWith(".") ? text : `${text}.`;
}

/** Adds the last exit of the container that stays down. What the others log after that cannot explain it. */
function withLastExit(run: TracedRun, general: Cause): Cause {
  const own = run.trace.filter(({ node }) => node === run.violation!.data?.["node"]);
  const exit = own.findLast((record) => record.kind === "fact" && record.exit !== undefined);
  if (exit?.kind !== "fact") return general;
  const later = serverLines(run).flatMap(({ record }) => (record.atUs > exit.atUs ? record : []));
  const hasRestarted = own.some(({ kind, n }) => kind === "restart" && n > exit.n);
  if (hasRestarted || later.some(({ node }) => node === exit.node)) return general;
  const dropped = new Set(later.map(({ n }) => n));
  const steps = general.steps.filter(({ n }) => !dropped.has(n));
  const isShown = steps.some(({ who, atUs }) => who === exit.node && atUs === exit.atUs);
  if (!isShown) steps.push(stepAt(exit, visible(describeEnd(exit.exit!)), "fact"));
  return { ...general, steps: steps.sort((a, b) => a.atUs - b.atUs || a.n - b.n) };
}

/** The run of a service takes minutes, so all its stories count in seconds. */
export function serviceCause(run: TracedRun, general: Cause): Cause {
  const cause = causeOfFailure(run, general);
  const logged = new Set(serverLines(run).map(({ record }) => record.n));
  const steps = cause.steps.map((step) => ({
    ...step,
    time: `${seconds(step.atUs)} s`,
    // What a server has printed is quoted as it is.
    ...(!logged.has(step.n) && { text: inSeconds(step.text, laterMoment) }),
    ...(step.details && { details: step.details.map((detail) => inSeconds(detail, laterMoment)) }),
  }));
  const sections = cause.sections?.map((one) => ({ ...one, lines: one.lines.map((line) => inSeconds(line, firstMoment)) }));
  return { ...cause, steps, ...(sections && { sections }), timeUnit: "s" };
}

/** The general story names a moment in these ways. A duration has none of these words before it. */
const laterMoment = /(?<=\b(?:at|since|until) )(\d+)\.\d{3} ms\b/g;
const firstMoment = /^(\d+)\.\d{3} ms\b/;

function inSeconds(text: string, moment: RegExp): string {
  return text.replace(moment, (_, ms: string) => `${seconds(Number(ms) * 1_000)} s`);
}

/** If requests fail at the end, it keeps only the faults and the platform's events of the `general` story. */
function causeOfFailure(run: TracedRun, general: Cause): Cause {
  const { violation, trace, history, disruption } = run;
  if (violation?.code === "cannot-start") return withLastExit(run, general);
  const healUs = trace.find(({ kind }) => kind === "heal")?.atUs;
  const fromUs = disruption?.fromUs ?? trace[firstFaultIn(run) - 1]?.atUs ?? 0;
  const failures = history.filter((one) => hasFailed(one) && endOf(one) >= fromUs);
  const last = failures.at(-1);
  if (violation?.check !== "liveness" || healUs === undefined || last === undefined || endOf(last) < healUs) return general;

  const ranked = rankNewLines(run, fromUs, healUs);
  const addresses = formerAddressSentences(run);
  const { inspection } = general;
  const stop = inspection?.stop && stopAtSuspect(run, inspection.stop, ranked, healUs);
  const threads = goroutineStory(run, stop?.node ?? stallOf(run, [last])?.suspect);
  // The threads of a server that responds with errors are merely idle.
  const mayHang = threads.deadlocked !== undefined || (last.timedOut === true && addresses.length === 0);
  const logged = new Set(serverLines(run).map(({ record }) => record.n));
  const events = general.steps.filter(({ n, weight }) => weight !== "operation" && !logged.has(n));
  const sentence = withDamage(run, withLastingFaults(run, visible(violation.sentence)));
  const sections = [requestSection(run, healUs), logSection(run, ranked), ...(mayHang ? threads.sections : [])];
  return {
    ...general,
    inspection: inspection && { ...inspection, stop },
    headline: [asSentence(sentence), ...addresses, ...halfOpenSentences(run), threads.sentence].filter(Boolean).join(" "),
    steps: [...events, failureStep(run, failures[0]!)].sort((a, b) => a.atUs - b.atUs),
    sections: sections.filter(({ lines }) => lines.length > 0),
  };
}
