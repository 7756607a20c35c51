/** Describes a scenario as an English paragraph: what happens in it, what is checked, and what it would prove. */

import { linearizability } from "../../check/checkers/linearizable.ts";
import { invariant } from "../../check/invariants/index.ts";
import type { NetworkConditions } from "../../sim/model/fault-target.ts";
import { countOf } from "../../text/count.ts";
import { listWords } from "../../text/lists.ts";
import { formatRange, formatShare, formatUs } from "../../text/units.ts";
import type { FaultItem, Limit, MomentRange, RangeUs, Scenario } from "../../worlds/scenario.ts";
import { transportOf } from "../../worlds/world.ts";
import { builtInInvariantsOf, type Catalogue, faultOf, protocolOf, workloadOf } from "../catalogue.ts";
import { isCount, limitName } from "../values/limits.ts";

export function why(scenario: Scenario, catalogue: Catalogue): string {
  return [
    describeCluster(scenario, catalogue),
    ...describeZones(scenario),
    describeWorkload(scenario, catalogue),
    describeNetwork(scenario.weather),
    ...describeConnections(scenario, catalogue),
    ...describeFaults(scenario, catalogue),
    describeHeal(scenario, catalogue),
    describeChecks(scenario, catalogue),
    describeExpectation(scenario),
  ].join(" ");
}

function describeCluster(scenario: Scenario, catalogue: Catalogue): string {
  const { protocol, mutant } = scenario;
  const servers = scenario.servers.filter(({ spare }) => spare === undefined);
  const spare = scenario.servers.length - servers.length;
  const roles = [...new Set(servers.map(({ role }) => role))];
  const counted = (role: string): number => servers.filter((server) => server.role === role).length;
  const { roles: all, mutants } = protocolOf(scenario, catalogue);
  const some = (role: string, noun: string): string =>
    `${scenario.fewest?.[role] === undefined ? "" : `${scenario.fewest[role]} to `}${countOf(counted(role), noun)}`;
  const members = all.length === 1 ? some(all[0]!.name, "node") : listWords(roles.map((role) => some(role, role)));
  const nodes = spare === 0 ? members : `${members}, with ${countOf(spare, "spare")} in addition,`;
  const run = servers.length === 1 ? "runs" : "run";
  if (mutant === undefined) return `${capitalize(nodes)} ${run} ${protocol}.`;
  const breaks = mutants.find(({ name }) => name === mutant)?.breaks.replace(/\.$/, "");
  return `${capitalize(nodes)} ${run} the mutant ${mutant} of ${protocol}: ${breaks}.`;
}

function describeZones({ zones }: Scenario): string[] {
  if (zones === undefined) return [];
  const all = Object.entries(zones).map(([zone, nodes]) => `${zone} (${nodes.join(", ")})`);
  return [`They are in ${all.length === 1 ? "the zone" : "the zones"} ${listWords(all)}.`];
}

function describeWorkload(scenario: Scenario, catalogue: Catalogue): string {
  const { clients, extraClients, explicit } = scenario;
  const { name, settings } = scenario.workload;
  const more = extraClients === undefined ? "" : ` (${clients.length + extraClients.length} in some runs)`;
  const many = `${countOf(clients.length, "client")}${more}`;
  if (explicit !== undefined) {
    return `${capitalize(many)} ${clients.length === 1 ? "does" : "do"} exactly the ${countOf(explicit.plan.operations.length, "operation")} of its plan; seed ${explicit.seed} decides message delays and losses.`;
  }
  const { within: _within, ...others } = settings as Readonly<Record<string, unknown>>;
  const withinUs = workloadOf(scenario, catalogue).withinUs(settings);
  return `${capitalize(many)} ${clients.length === 1 ? "runs" : "run"} the workload ${name} for ${formatUs(withinUs)} (${describeSettings(others)}).`;
}

/** { keys: 3, mix: { read: 5 } } as "keys 3, mix (read 5)". */
function describeSettings(value: object): string {
  return Object.entries(value)
    .map(([key, field]) => {
      if (Array.isArray(field)) return `${key} ${field.flat().join(", ")}`;
      return typeof field === "object" && field !== null ? `${key} (${describeSettings(field)})` : `${key} ${String(field)}`;
    })
    .join(", ");
}

function describeNetwork({ latency, lossPpm, duplicatePpm }: NetworkConditions): string {
  const lost = [
    ...(lossPpm === 0 ? [] : [`${formatShare(lossPpm)} are lost`]),
    ...(duplicatePpm === 0 ? [] : [`${formatShare(duplicatePpm)} arrive twice`]),
  ];
  return `Messages take ${describeLatency(latency)}${lost.length === 0 ? ", and none is lost" : `; ${listWords(lost)}`}.`;
}

function describeConnections(scenario: Scenario, catalogue: Catalogue): string[] {
  const { streamTimeoutUs, hasReliableLinks } = scenario;
  if (transportOf(protocolOf(scenario, catalogue), scenario) !== "stream") return [];
  if (hasReliableLinks === true && streamTimeoutUs === undefined)
    return ["Servers use connections, which retransmit lost messages and never time out."];
  const after = streamTimeoutUs === undefined ? "" : ` of ${formatUs(streamTimeoutUs)}`;
  return [`Servers use connections, which retransmit lost messages and break after an idle timeout${after}.`];
}

function describeLatency(latency: NetworkConditions["latency"]): string {
  switch (latency.kind) {
    case "constant":
      return formatUs(latency.us);
    case "uniform":
      return describeRange(latency);
    case "exponential":
      return `at least ${formatUs(latency.minUs)} and ${formatUs(latency.meanUs)} more on average`;
    case "heavy-tail":
      return `${formatUs(latency.medianUs)} in the median and sometimes up to ${formatUs(latency.maxUs)}`;
  }
}

function describeFaults({ faults }: Scenario, catalogue: Catalogue): string[] {
  if (faults.length === 0) return ["There are no faults."];
  const first = (item: FaultItem): boolean => faults.find(({ fault }) => fault === item.fault) === item;
  return faults.map((item) => {
    const { [item.fault]: target, ...own } = item.item as Readonly<Record<string, unknown>>;
    const more = Object.keys(own).length === 0 ? "" : ` (${describeSettings(own)})`;
    const what = `${item.fault} ${typeof target === "object" ? describeSettings({ "": target }).trim() : String(target)}${more}`;
    const named = item.id.startsWith(`${item.fault}-`) ? `The fault ${what}` : `The fault ${item.id}, ${what},`;
    const length = item.for === undefined ? "" : ` and lasts ${describeRange(item.for)}`;
    const doc = first(item) ? ` ${capitalize(item.fault)}: ${uncapitalize(faultOf(item.fault, catalogue).doc)}` : "";
    return `${named} happens ${describeTiming(item)}${length}.${doc}`;
  });
}

function describeTiming({ when }: FaultItem): string {
  if ("at" in when)
    return when.at.maxUs === 0
      ? "from the start"
      : when.at.minUs === when.at.maxUs
        ? `at ${formatUs(when.at.minUs)}`
        : `once, between ${formatUs(when.at.minUs)} and ${formatUs(when.at.maxUs)}`;
  if ("every" in when) return `repeatedly, every ${describeRange(when.every)}`;
  if ("enumerate" in when) return `${when.enumerate.place} every effect of its target, one effect for each run`;
  return describeMoment(when.moment);
}

const happenings = {
  send: (name: string) => `${name} is sent`,
  receive: (name: string) => `${name} arrives`,
  write: (name: string) => `${name} is written to disk`,
  sync: () => "the disk is synced",
  reply: (name: string) => `the response ${name} is sent`,
  timer: (name: string) => `the timer ${name} fires`,
  fact: (name: string) => `the fact ${name} is recorded`,
  sql: (name: string) => `a database runs ${name}`,
  command: (name: string) => `Redis runs ${name}`,
  effect: () => "any effect happens",
  order: (name: string) => `the order ${name} is acted on`,
  restart: () => "a restart happens",
  start: () => "the run starts",
  step: (name: string) => `the step on disk "${name}" is taken`,
  transfer: () => "a large transfer arrives",
} as const;

function describeMoment({ place, what, name, by, nth, quietUs, delayUs, fromUs }: MomentRange): string {
  const where = by === undefined ? "" : ` at ${by}`;
  const which =
    nth.min === nth.max
      ? nth.min === 1
        ? "for the first time"
        : `for the ${ordinal(nth.min)} time`
      : `for the ${ordinal(nth.min)} to ${ordinal(nth.max)} time`;
  const atOnce = place === "when" ? "when" : `just ${place}`;
  const start = delayUs === undefined ? atOnce : `${formatUs(delayUs)} after`;
  const gap = quietUs === undefined ? "" : ` after a gap of at least ${formatUs(quietUs)}`;
  return `${start} ${happenings[what](name ?? "anything")}${where} ${which}${gap}${fromUs === undefined ? "" : ` from ${formatUs(fromUs)} on`}`;
}

function describeHeal(scenario: Scenario, catalogue: Catalogue): string {
  const { settleUs, faults } = scenario;
  const then = faults.length === 0 ? "At the end" : "Then all faults end:";
  const demand = workloadOf(scenario, catalogue).isLocal ? "the replicas must agree" : "every client must get a response";
  return `${then} ${demand} within ${formatUs(settleUs)}.`;
}

function describeChecks(scenario: Scenario, catalogue: Catalogue): string {
  const { invariants } = protocolOf(scenario, catalogue);
  const { name } = scenario.workload;
  const builtIn = scenario.check.includes("invariants") ? [] : builtInInvariantsOf(protocolOf(scenario, catalogue));
  const checks = [...new Set([...scenario.check, ...builtIn.map((one) => one.name)])].flatMap((check) => {
    const own = workloadOf(scenario, catalogue).checkers?.find((checker) => checker.name === check);
    if (own !== undefined) return [`${check} (${uncapitalize(own.demands).replace(/\.$/, "")})`];
    if (check === linearizability)
      return [
        `linearizability (the responses match one sequential ordering of all operations that respects real time, with the model of ${name})`,
      ];
    const stated = check === "invariants" ? invariants : invariants.filter((invariant) => invariant.name === check);
    return stated.map((invariant) => `${invariant.name} (${uncapitalize(invariant.states).replace(/\.$/, "")})`);
  });
  for (const { name, states } of (scenario.invariants ?? []).map((shape) => invariant(shape)))
    checks.push(`${name} (${uncapitalize(states).replace(/\.$/, "")})`);
  if (checks.length === 0) return "Only liveness is checked.";
  return `The runs are checked for ${listWords(checks)}.`;
}

function describeExpectation(scenario: Scenario): string {
  const { expect, runs, explicit } = scenario;
  if (expect.kind === "violation") {
    const which =
      { any: "any violation", invariants: "a violation of some invariant" }[expect.check] ?? `a violation of ${expect.check}`;
    return explicit === undefined
      ? `The expected result is ${which} within ${countOf(expect.within, "run")}.`
      : `The expected result is ${which}.`;
  }
  if (explicit !== undefined) return "No violation is expected.";
  return `No violation is expected in ${countOf(runs, "run")}${describeRequirements(scenario)}.`;
}

/** The conditions under which a campaign without a violation counts as a proof. */
function describeRequirements({ require, reach, faults, limits }: Scenario): string {
  const needs = [
    ...(require.answeredPpm === 0 ? [] : [`${formatShare(require.answeredPpm)} of the operations are answered`]),
    ...(faults.length === 0 ? [] : [faults.length === 1 ? "the fault has an effect" : "each of the faults has an effect"]),
    ...reach.map((goal) => `some run reaches "${goal}"`),
  ];
  const shown = needs.length === 0 ? "" : `; the result counts only if ${listWords(needs)}`;
  return limits.length === 0 ? shown : `${shown}; the limits are ${listWords(limits.map(describeLimit))}`;
}

function describeLimit(limit: Limit): string {
  if (limit.rows !== undefined) return `${limitName(limit)} [${limit.rows.join(", ")}]`;
  return `${limitName(limit)} ${isCount(limit.figure) ? String(limit.most) : formatUs(limit.most)}`;
}

function describeRange(range: RangeUs): string {
  return range.minUs === range.maxUs ? formatUs(range.minUs) : formatRange(range).replace("..", " to ");
}

function ordinal(n: number): string {
  const teen = n % 100 >= 11 && n % 100 <= 13;
  return `${n}${teen ? "th" : (["th", "st", "nd", "rd"][n % 10] ?? "th")}`;
}

function capitalize(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

/** A sentence as part of another one. Names in capitals stay. */
function uncapitalize(text: string): string {
  return /^[A-Z][a-z ]/.test(text) ? text.charAt(0).toLowerCase() + text.slice(1) : text;
}
