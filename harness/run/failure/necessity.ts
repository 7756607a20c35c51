/** Finds out why each part of a counterexample is needed, by running it once without that part. */

import { type Catalogue, faultOf, inWords, workloadOf } from "../../scenario/index.ts";
import { defaultBudgets } from "../../sim/model/budgets.ts";
import { formatShare, formatUs } from "../../text/units.ts";
import { describeWithMaintenance } from "../../workloads/servers/maintenance.ts";
import type { Prepared } from "../prepared.ts";
import type { Run, Violation } from "../run.ts";
import { runOnce } from "../simulate.ts";
import { withoutClient, withoutServers } from "./shrink/cluster.ts";
import { type Candidate, preparedFor, sameFailure } from "./shrink/search.ts";

/** What becomes of the violation without one part. */
export interface Need {
  /** "fault nap", "operation o3", "client c1", "node n2", "length of nap", "loss". */
  readonly part: string;
  /** For a fault, its duration or an operation: which of these the part is, and its id in the plan. */
  readonly kind?: "fault" | "duration" | "operation";
  readonly id?: string;
  readonly what: string;
  /** False: the same violation is there without it. */
  readonly needed: boolean;
  /** In a sentence without a stop: "no violation", "another violation, of liveness: ...". */
  readonly without: string;
}

interface Reduction extends Omit<Need, "needed" | "without"> {
  /** Undefined when the protocol does not do without it. */
  readonly candidate: Candidate | undefined;
}

/** Nothing is made shorter than this. */
const shortestUs = 1_000;
/** Parts beyond these are not tried: a story that was not made small has hundreds. */
const maxNeeds = 60;

/** The run that has the violation is that of this prepared explicit scenario. `finalRequests`: how many it has sent before the violation. */
export function necessity(prepared: Prepared, catalogue: Catalogue, violation: Violation, finalRequests = 0): readonly Need[] {
  const { explicit } = prepared.scenario;
  const whole: Candidate = { scenario: prepared.scenario, plan: explicit!.plan, networkSeed: explicit!.seed };
  return [...faults(whole, catalogue), ...operations(whole, catalogue), ...nodes(prepared, whole), ...noise(whole)]
    .slice(0, maxNeeds)
    .map(({ candidate, ...part }) => {
      if (candidate === undefined) return { ...part, needed: true, without: `${prepared.protocol.name} cannot run without it` };
      const run = runOnce(preparedFor(prepared, candidate), candidate.networkSeed, { budgets: defaultBudgets, reuses: "run" });
      const isReplaced = part.kind === "operation" && (run.finalRequests ?? 0) > finalRequests;
      const isSame = sameFailure(run.violation, violation);
      if (isReplaced && isSame) return { ...part, needed: true, without: "final requests take its place" };
      return { ...part, needed: !isSame, without: isSame ? "still fails" : verdict(run) };
    });
}

function verdict(run: Run): string {
  if (run.violation === undefined) return run.unknown === undefined ? "no violation" : `undecided: ${run.unknown}`;
  return `another violation, of ${run.violation.check}: ${run.violation.sentence}`;
}

function* faults(whole: Candidate, catalogue: Catalogue): Iterable<Reduction> {
  const { plan } = whole;
  for (const planned of plan.faults) {
    const { id, fault, params, forUs } = planned;
    const less = (left: typeof plan.faults): Candidate => ({ ...whole, plan: { ...plan, faults: left } });
    yield {
      part: `fault ${id}`,
      kind: "fault",
      id,
      what: inWords(faultOf(fault, catalogue).explicit(params) as object),
      candidate: less(plan.faults.filter((other) => other.id !== id)),
    };
    if (forUs === undefined || forUs < 2 * shortestUs) continue;
    const half = Math.floor(forUs / 2);
    yield {
      part: `length of ${id}`,
      kind: "duration",
      id,
      what: `${formatUs(forUs)}; tried with ${formatUs(half)}`,
      candidate: less(plan.faults.map((other) => (other.id === id ? { ...planned, forUs: half } : other))),
    };
  }
}

function* operations(whole: Candidate, catalogue: Catalogue): Iterable<Reduction> {
  const { plan, scenario } = whole;
  const describe = describeWithMaintenance(workloadOf(scenario, catalogue));
  for (const { id, client, op } of plan.operations) {
    const left = plan.operations.filter((other) => other.id !== id);
    yield {
      part: `operation ${id}`,
      kind: "operation",
      id,
      what: `${client}: ${describe(op, undefined)}`,
      candidate: { ...whole, plan: { ...plan, operations: left } },
    };
  }
}

function* nodes(prepared: Prepared, whole: Candidate): Iterable<Reduction> {
  const { servers, clients } = whole.scenario;
  for (const { id, role } of servers) {
    yield { part: `node ${id}`, what: role, candidate: withoutServers(prepared, whole, [id]) };
  }
  if (clients.length === 1) return;
  for (const client of clients)
    yield { part: `client ${client}`, what: "client", candidate: withoutClient(prepared, whole, client) };
}

function* noise(whole: Candidate): Iterable<Reduction> {
  const { weather: conditions } = whole.scenario;
  const under = (other: typeof conditions): Candidate => ({ ...whole, scenario: { ...whole.scenario, weather: other } });
  const { latency, lossPpm, duplicatePpm, links, ...rest } = conditions;
  const base = { ...rest, latency, lossPpm, duplicatePpm };
  if (links !== undefined) yield { part: "slow links", what: `${links.length} with custom latency`, candidate: under(base) };
  if (lossPpm > 0) yield { part: "loss", what: formatShare(lossPpm), candidate: under({ ...conditions, lossPpm: 0 }) };
  if (duplicatePpm > 0)
    yield { part: "doubling", what: formatShare(duplicatePpm), candidate: under({ ...conditions, duplicatePpm: 0 }) };
  if (latency.kind === "constant") return;
  const us = latency.kind === "heavy-tail" ? latency.medianUs : latency.minUs;
  yield {
    part: "varying delays",
    what: `${latency.kind}; tried with ${formatUs(us)} for every message`,
    candidate: under({ ...conditions, latency: { kind: "constant", us } }),
  };
}
