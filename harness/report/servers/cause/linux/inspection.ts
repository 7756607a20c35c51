/** Chooses the node and the moment at which a debugger or a shell shows most of a failure. Both need a process that is running then. */

import type { RecordedOperation, TracedRun } from "../../../../run/run.ts";
import type { TraceRecord } from "../../../../sim/model/trace.ts";
import type { Inspection, Stop } from "../../../cause/model.ts";
import type { RecordOf } from "../../../words/events.ts";
import { ms } from "../../../words/text.ts";
import { containerOf, isContainerEnd, isPod, platformEventOf, servicesIn } from "../../words/containers.ts";
import { type Focus, focusOf, type Suspects } from "./focus.ts";
import { recordsUntilResponse, responseTo } from "./responses.ts";

/** A message that arrived longer before a failure is seldom what the node was acting on. */
const maxReactionUs = 100_000;

const isData = (record: TraceRecord): record is RecordOf<"deliver"> =>
  record.kind === "deliver" && (record.tcp ?? "data") === "data";

const isProcessEnd = (record: TraceRecord): boolean =>
  record.kind === "crash" || (record.kind === "fact" && record.exit !== undefined);

/** Whether the node has a process, and is not paused, after all events up to this time. */
export function isRunning({ trace, states }: TracedRun, { node, container, atUs }: Stop): boolean {
  const state = states.findLast((one) => one.node === node && "process" in one.changed && trace[one.n - 1]!.atUs <= atUs);
  const own = trace.filter((record) => record.node === node && record.atUs <= atUs);
  const isUp = state?.changed["process"] === "up" && !own.some(({ kind, n }) => kind === "crash" && n >= state.n);
  if (!(isPod(trace, node) ? runsContainer(own, container) : isUp)) return false;
  return own.findLast(({ kind }) => kind === "pause" || kind === "resume" || kind === "restart")?.kind !== "pause";
}

/** `own`: the records of a pod so far. They do not say which container is the main one, so without a name all of them must run. */
function runsContainer(own: readonly TraceRecord[], name: string | undefined): boolean {
  const running = new Map<string, boolean>();
  for (const record of own) {
    const { change, isInit, container = containerOf(record) } = platformEventOf(record) ?? {};
    if (record.kind === "crash" && record.how !== "kill") for (const known of running.keys()) running.set(known, false);
    if (container === undefined || (name === undefined ? isInit === true : container !== name)) continue;
    if (change === "started") running.set(container, true);
    else if (running.has(container) && isContainerEnd(record)) running.set(container, false);
  }
  return running.size > 0 && [...running.values()].every(Boolean);
}

/** The records of a node before `last`, since its process began. */
function recordsOfProcess({ trace }: TracedRun, last: TraceRecord): TraceRecord[] {
  const own = trace.slice(0, last.n - 1).filter(({ node }) => node === last.node);
  return own.slice(own.findLastIndex(isProcessEnd) + 1);
}

const before = ({ node, atUs }: TraceRecord, event: string): Stop => ({ node, atUs: atUs - 1, when: `just before ${event}` });

function stopsAtResponse(run: TracedRun, operation: RecordedOperation | undefined, noun = "request"): Stop[] {
  const response = operation && responseTo(run, operation);
  if (operation === undefined || response === undefined) return [];
  const { client } = operation;
  const sender = response.kind === "send" ? response.to : client;
  const ofProcess = new Set(recordsOfProcess(run, response));
  const request = recordsUntilResponse(run, operation).find((one) => ofProcess.has(one) && isData(one) && one.from === sender);
  const last = before(response, `it responded to ${client}`);
  return request === undefined ? [last] : [before(request, `it received the ${noun} of ${client}`), last];
}

/**
 * A read only reveals that an acknowledged write was lost or duplicated, so it is too late for a debugger. But if a later read returns the
 * missing value, nothing was lost, and the stale read is the place to look.
 */
function stopsAtDamagedWrite(run: TracedRun, { named }: Suspects): Stop[] {
  const { check, atUs } = run.violation!;
  const { name, values = [] } = run.judgements?.find((one) => one.check === check)?.evidence?.anomalies?.[0] ?? {};
  if (name !== "lost" && name !== "duplicated") return [];
  const write = named.find(({ input, outcome }) => outcome === "ok" && "value" in input && values.includes(input["value"]));
  if (write === undefined) return [];
  const showsValue = ({ input, output }: RecordedOperation): boolean =>
    input["key"] === write.input["key"] && Array.isArray(output) && output.includes(write.input["value"]);
  if (name === "lost" && run.history.some((one) => one.returnedAtUs > atUs && showsValue(one))) return [];
  return stopsAtResponse(run, write, `${name} write`);
}

/** The first crash that has lost data since the finding's first operation began. One on a server of the finding is preferred. */
function lossyCrashOf({ trace }: TracedRun, { fromUs, toUs, nodes }: Focus): TraceRecord | undefined {
  const crashes = trace.filter(
    (record) => record.kind === "crash" && (record.losses ?? []).length > 0 && fromUs < record.atUs && record.atUs <= toUs,
  );
  return crashes.find(({ node }) => nodes.has(node)) ?? crashes[0];
}

/** `failure`: the record of a node's exit, or of the last thing that it did before the violation. */
function stopsAtFailure(run: TracedRun, failure: TraceRecord): Stop[] {
  const earlier = recordsOfProcess(run, failure);
  const event = isProcessEnd(failure) ? "its process ended" : "the violation";
  const input = earlier.findLast(isData);
  const stops: Stop[] = [];
  if (input !== undefined && failure.atUs - input.atUs <= maxReactionUs)
    stops.push(before(input, `it received data from ${input.from} (the last before ${event})`));
  if (isProcessEnd(failure)) stops.push(before(failure, event));
  return stops.map((stop) => (containerOf(failure) === undefined ? stop : { ...stop, container: containerOf(failure) }));
}

/** A debugger follows a node into its next process, so the start that fails is reached from the crash before it. */
function stopsBeforeRestart({ trace, violation }: TracedRun, node: string | undefined): Stop[] {
  const crashes = trace.filter((record) => record.kind === "crash" && record.node === node && record.atUs <= violation!.atUs);
  return crashes
    .reverse()
    .map((crash) => before(crash, `it went down at ${ms(crash.atUs)} ms (GDB stops again at its next start)`));
}

/** The record at which the node that the violation names has failed. Undefined for a node that is only stuck. */
function failureOf({ trace, violation }: TracedRun, node: string): TraceRecord | undefined {
  const { atUs, code, check } = violation!;
  if (check === "liveness" || check === "deadlock") return undefined;
  const own = trace.filter((record) => record.node === node && record.atUs <= atUs && record.kind !== "violation");
  const end = own.findLast(isProcessEnd);
  if (end?.kind === "fact" && (end.atUs === atUs || code === "cannot-start")) return end;
  const last = own.at(-1);
  return last?.atUs === atUs && code !== "cannot-start" ? last : undefined;
}

/** Undefined unless the run has executables and repeats. */
export function inspectionOf(run: TracedRun, finding: Suspects): Inspection | undefined {
  const { trace, violation } = run;
  const inspectableNodes = (run.inspectableNodes ?? []).filter((node) => !servicesIn(trace).has(node));
  if (inspectableNodes.length === 0) return undefined;
  const focus = focusOf(run, finding);
  const { suspect } = focus;
  const cannotStart = violation!.code === "cannot-start";
  const isStall = violation!.check === "liveness";
  const lastNamed = finding.named.toSorted((a, b) => a.returnedAtUs - b.returnedAtUs).at(-1);
  const failure = suspect === undefined ? undefined : failureOf(run, suspect);
  const endUs = Math.max(0, violation!.atUs - 1);
  // If the server that has failed is not running, another one would mislead.
  const nodes = inspectableNodes.includes(suspect!) ? [suspect!] : inspectableNodes;
  const stops = [
    ...(isStall ? [] : stopsAtResponse(run, finding.wrong ?? lastNamed)),
    ...(failure === undefined ? [] : stopsAtFailure(run, failure)),
    ...nodes.map((node) => ({ node, atUs: endUs, when: "just before the violation" })),
    ...(cannotStart ? stopsBeforeRestart(run, suspect) : []),
  ];
  const isPossible = (one: Stop): boolean => inspectableNodes.includes(one.node) && isRunning(run, one);
  const lateStop = stops.find(isPossible);
  const stop = stopsAtDamagedWrite(run, finding).find(isPossible) ?? lateStop;
  const crash = finding.named.length > 0 && !isStall ? lossyCrashOf(run, focus) : undefined;
  if (crash !== undefined) return { stop, disks: before(crash, `${crash.node} went down at ${ms(crash.atUs)} ms`) };
  const hasDiskFault = trace.some(({ kind, atUs }) => (kind === "crash" || kind === "disk") && atUs <= violation!.atUs);
  if (lateStop === undefined || cannotStart) return { stop, disks: { atUs: endUs } };
  if (!hasDiskFault) return { stop, disks: undefined };
  return { stop, disks: stop === lateStop ? { atUs: stop.atUs } : { atUs: endUs, when: "just before the violation" } };
}
