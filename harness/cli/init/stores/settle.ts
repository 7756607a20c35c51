/** Turns a guess about a store into what a start has shown. */

import type { Observation } from "../../../run/servers/observe.ts";
import { hasCopy } from "../../../sim/servers/port-scan.ts";
import { corrected, type SeenServices, seenServicesOf } from "./corrections.ts";
import { connectOf, type Entry } from "./entry.ts";
import { neededBy } from "./needed.ts";
import type { Observer } from "./observing.ts";
import type { Recognized } from "./recognize.ts";
import type { DescribedService, Stack } from "./stack.ts";

/** What varies between the scenarios for one store. */
export interface Draft {
  readonly entry: Entry;
  /** The names of the services that run. */
  readonly kept: readonly string[];
  /** Those among them that were taken for servers, and never listened. They may have set the others up, so they still run. */
  readonly idle: readonly string[];
  readonly date: string | undefined;
  readonly hasFailover: boolean;
}

export interface Settled {
  readonly draft: Draft;
  /** What was seen, and what is still needed. */
  readonly lines: readonly string[];
  /** "late": the time was up before the clients were ready. */
  readonly outcome: "works" | "fails" | "late";
}

export interface Subject {
  readonly stack: Pick<Stack, "hostsOf" | "nodesOf">;
  readonly services: readonly DescribedService[];
  readonly store: Pick<Recognized, "servers" | "proxies">;
  textOf(draft: Draft): string;
}

/** Each further start follows a correction of the port, of TLS or of the date. */
const maxStarts = 3;

/** A failed start advises a date if a server has read a certificate that is not valid yet. */
const dateAdvisedIn = (problem: readonly string[] = []): string | undefined =>
  /"date: ([\d-]{10})"/.exec(problem.join("\n"))?.[1];

/** A service that might have been a job, and has turned out to be a server of something else, is left out. */
function keptAfter({ services, store }: Subject, { entry, kept, idle }: Draft, seen: SeenServices): string[] {
  const responding = [...seen].flatMap(([name, { ports }]) => (ports.some(({ role }) => role !== undefined) ? name : []));
  const known = services.flatMap((service): DescribedService[] => {
    if (!kept.includes(service.name)) return [];
    const { ports = [], isFinished = false } = seen.get(service.name) ?? {};
    return [{ ...service, isJob: service.isJob ?? (isFinished || (ports.length > 0 ? false : undefined)) }];
  });
  return neededBy([...store.servers, ...idle, ...responding, ...entry.hosts.map(({ name }) => name)], known);
}

function describeRoles({ scan }: Observation): string[] {
  const byRole = new Map<string, string[]>();
  for (const [node, { ports }] of Object.entries(scan)) {
    const roles = ports.flatMap(({ role, isSentinel }) => (isSentinel ? "Sentinel" : role === "none" ? "no copy" : (role ?? [])));
    for (const role of new Set(roles)) byRole.set(role, [...(byRole.get(role) ?? []), node]);
  }
  return byRole.size === 0 ? [] : [`saw ${[...byRole].map(([role, nodes]) => `${nodes.join(", ")} (${role})`).join("; ")}`];
}

function describeTakeover({ scan, hasTakeover, isLate }: Observation): string[] {
  if (hasTakeover === true) return ["saw writes go on while the leader was cut off, so `supports` has failover"];
  if (Object.values(scan).filter(({ ports }) => ports.some(hasCopy)).length < 2) return [];
  const why =
    hasTakeover === false
      ? "no server took over while the leader was cut off"
      : isLate
        ? "the time was up before a takeover was seen"
        : "no takeover could be tried";
  return [`note: ${why}; if one should happen, add failover to \`supports\``];
}

/** The scan also has the Services of Kubernetes, which are not among `nodes`. */
function failureLines({ scan, problem: [first, ...rest] = [] }: Observation, nodes: readonly string[]): string[] {
  const listening = Object.entries(scan).flatMap(([node, { ports }]) =>
    ports.length === 0 || !nodes.includes(node)
      ? []
      : `${node} listens on ${ports.map(({ port, isTls }) => `${port}${isTls ? " (TLS)" : ""}`).join(", ")}`,
  );
  return [
    `still needed: correct \`connect\` or the set-up, since ${first ?? "the servers do not listen where `connect` says"}`,
    ...[...rest, ...listening].map((line) => `  ${line}`),
  ];
}

/** More time does not help if one of these is no server. */
function lateLines({ hosts }: Entry, seen: SeenServices): string[] {
  const silent = hosts.flatMap(({ name }) => (seen.get(name)?.ports.length === 0 ? name : []));
  if (silent.length === 0 || silent.length === hosts.length) return [];
  return [`note: only ${silent.join(", ")} did not listen yet; remove from \`connect\` any service that is not a server`];
}

/** One start is enough unless it shows that the guess cannot work. */
export async function settle(subject: Subject, guess: Draft, observe: Observer): Promise<Settled> {
  const { stack, store } = subject;
  const tried = new Set<string>();
  const keyOf = ({ entry, date }: Draft): string => `${connectOf(entry, stack)} ${date}`;
  for (let draft = guess; ;) {
    tried.add(keyOf(draft));
    const observation = await observe(subject.textOf(draft));
    if ("refusal" in observation) return { draft, lines: [`still needed: ${observation.refusal}`], outcome: "fails" };
    const { scan, isReady, isLate, problem, hasTakeover: hasFailover = false } = observation;
    const seen = seenServicesOf(scan, draft.kept, stack);
    if (isLate && !isReady) return { draft, lines: lateLines(draft.entry, seen), outcome: "late" };
    const entry = corrected(draft.entry, store.proxies, seen, observation);
    const idle = [...draft.idle, ...draft.entry.hosts.flatMap(({ name }) => (seen.get(name)?.isIdle === true ? name : []))];
    const next = { ...draft, entry, idle, date: dateAdvisedIn(problem) ?? draft.date };
    if (isReady && problem === undefined) {
      // Any of the services may have brought the takeover about.
      const kept = hasFailover ? draft.kept : keptAfter(subject, next, seen);
      const lines = [...describeRoles(observation), ...describeTakeover(observation)];
      return { draft: { ...next, kept, hasFailover }, lines, outcome: "works" };
    }
    const nodes = draft.kept.flatMap((name) => stack.nodesOf(name));
    if (tried.has(keyOf(next)) || tried.size === maxStarts)
      return { draft, lines: failureLines(observation, nodes), outcome: "fails" };
    draft = next;
  }
}
