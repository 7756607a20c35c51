/** Writes an explicit scenario as a file: a counterexample that can be replayed. */

import { writtenAllowance } from "../../observations/allow.ts";
import type { Protocol } from "../../protocol.ts";
import type { RunInputs } from "../../sim/servers/inputs.ts";
import { definedFields, unlessEmpty } from "../../text/fields.ts";
import { flow } from "../../text/flow.ts";
import { formatShare, formatUs } from "../../text/units.ts";
import type { Scenario } from "../../worlds/scenario.ts";
import { startOffsetsOf } from "../../worlds/start-offsets.ts";
import { type Catalogue, clusterOf, faultOf, protocolOf, workloadOf, worldOf } from "../catalogue.ts";
import { isHidden } from "../explicit.ts";
import { explicitOld } from "../servers/old.ts";
import { explicitPlatform } from "../servers/platform.ts";
import { currentFormat } from "../stored/format.ts";
import { replacePathsWithNames } from "../user-modules.ts";
import { isBound } from "../values/limits.ts";
import { explicitMoment } from "../values/moments.ts";
import { explicitNetwork } from "../values/network.ts";
import { explicitOptions } from "../values/options.ts";

/**
 * Text that `loadScenario` reads back as the same scenario. `comment`: lines for the top of the file, such as what was violated.
 * `pathOf`: how to write the path of a user's file, given its path from the working directory; unchanged by default.
 */
export function writeExplicit(
  scenario: Scenario,
  catalogue: Catalogue,
  comment: readonly string[] = [],
  pathOf: (path: string) => string = (path) => path,
): string {
  const { explicit } = scenario;
  if (explicit === undefined) throw new Error(`${scenario.file} has no plan; only an explicit scenario can be written`);
  const { plan } = explicit;
  const protocol = protocolOf(scenario, catalogue);
  const { name, settings } = scenario.workload;
  const lines = commentLines(comment);
  const modules = Object.values(catalogue.own?.names ?? {}).flatMap((names) => Object.values(names));
  const paths = Object.fromEntries(modules.map((path) => [path, pathOf(path)]));
  const write = (value: unknown): string => flow(replacePathsWithNames(value, paths));
  const add = (key: string, value: unknown): void => {
    if (value !== undefined) lines.push(`${key}: ${write(value)}`);
  };
  const list = (key: string, items: readonly unknown[]): void => {
    if (items.length === 0) lines.push(`${key}: []`);
    else lines.push(`${key}:`, ...items.map((item) => `  - ${write(item)}`));
  };
  const { runs, programHash } = worldOf(protocol);
  add("format", currentFormat);
  add("edition", scenario.edition);
  add("violated", scenario.violated);
  add("found-in", scenario.foundIn && definedFields(scenario.foundIn));
  add("description", scenario.description);
  const platformOf = (app: string): object | undefined => {
    const keys = catalogue.own?.platformApps?.[app];
    return keys && explicitPlatform(keys, pathOf);
  };
  for (const [key, value] of Object.entries(platformOf(scenario.protocol) ?? { [runs]: scenario.protocol })) add(key, value);
  add("program-hash", programHash);
  add("supports", unlessEmpty(supportsOf(scenario)));
  if (scenario.args !== undefined) lines.push(`args: ${flow(scenario.args)}`);
  add("mutant", scenario.mutant);
  add("mutation", scenario.mutation);
  if (Object.keys(scenario.options).length > 0)
    add(runs === "protocol" ? "options" : "env", explicitOptions(scenario.options, protocol));
  const { old } = scenario;
  add("old", old && explicitOld(old, protocol, explicitOptions(old.options, protocolOf(old, catalogue)), platformOf(old.file)));
  add("nodes", explicitNodes(scenario, protocol));
  add("spare", explicitSpares(scenario, protocol.roles.length === 1));
  add("clients", explicitClients(scenario));
  lines.push("workload:", `  ${write(name)}: ${write(settings)}`);
  add("network", explicitNetwork(scenario.weather, plan.streamTimeoutUs ?? scenario.streamTimeoutUs, scenario.hasReliableLinks));
  add("disk", scenario.disk);
  add("start", scenario.start);
  add("date", scenario.date?.written);
  add("observe", scenario.observe && explicitObserve(scenario.observe.written.observe, pathOf));
  add("alerts", scenario.observe?.written.alerts);
  add("settle", formatUs(scenario.settleUs));
  if (scenario.check.length > 0) add("check", scenario.check);
  if (scenario.invariants !== undefined) list("invariants", scenario.invariants);
  const bounds = scenario.limits.filter(isBound).map(({ figure, most }) => [figure, formatUs(most)]);
  if (bounds.length > 0) add("limits", Object.fromEntries(bounds));
  add("allow", scenario.allow?.map(writtenAllowance));
  add("known-assertions", scenario.knownAssertions);
  add("known-findings", scenario.knownFindings);
  add("expect", scenario.expect.kind === "valid" ? "valid" : { violation: scenario.expect.check });
  for (const [key, value] of Object.entries(runKeysOf(scenario, catalogue))) add(key, value);
  list("faults", explicitFaults(plan, scenario, catalogue));
  list("plan", plan.operations.map(explicitOperation));
  if (scenario.inputs !== undefined) lines.push(...inputLines(scenario.inputs));
  return `${lines.join("\n")}\n`;
}

function commentLines(comment: readonly string[]): string[] {
  return comment.flatMap((text) => text.split("\n")).map((line) => `# ${line.replace(/[\p{C}\u2028\u2029]/gu, "")}`.trimEnd());
}

/** What the seed has decided, apart from the faults and operations. */
function runKeysOf(scenario: Scenario, catalogue: Catalogue): Record<string, unknown> {
  const { plan, seed } = scenario.explicit!;
  return {
    seed,
    "boot-seed": plan.bootSeed,
    "skip-starts": plan.skipsStarts,
    "start-offsets": explicitOffsets(scenario, catalogue),
    "health-checks": plan.healthChecks,
    ending: plan.ending,
    watch: plan.watch,
    "final-round": plan.finalRound,
    "final-edits-after": plan.finalEditsAfterUs === undefined ? undefined : formatUs(plan.finalEditsAfterUs),
    heal: formatUs(plan.healAtUs),
  };
}

function explicitOffsets(scenario: Scenario, catalogue: Catalogue): object | undefined {
  const { plan, seed } = scenario.explicit!;
  const [protocol, workload] = [protocolOf(scenario, catalogue), workloadOf(scenario, catalogue)];
  const offsets = startOffsetsOf({ scenario, protocol, workload }, plan, seed);
  return offsets && Object.fromEntries(Object.entries(offsets).map(([node, us]) => [node, formatUs(us)]));
}

/** The entries of `supports` that a single run depends on. */
function supportsOf({
  membership,
  toleratesDamage,
  toleratesFailover,
  toleratesHostFailure,
  toleratesMaintenance,
  toleratesRecreation,
}: Scenario): unknown[] {
  return [
    membership && "membership",
    toleratesDamage && "damaged-files",
    toleratesFailover && "failover",
    toleratesHostFailure && "host-failure",
    toleratesMaintenance && "maintenance",
    toleratesRecreation && "recreation",
  ].filter(Boolean);
}

/** One file a line, so that a diff of two counterexamples shows what has changed. */
function inputLines({ processor, programs, files }: RunInputs): string[] {
  const entries = Object.entries(files).map(([path, hash]) => `    ${flow(path)}: ${JSON.stringify(hash)}`);
  return [
    "inputs:",
    `  processor: ${flow(processor)}`,
    ...(programs === undefined ? [] : [`  programs: ${flow(programs)}`]),
    entries.length === 0 ? "  files: {}" : "  files:",
    ...entries,
  ];
}

type Explicit = NonNullable<Scenario["explicit"]>["plan"];

/** Every role, also one without nodes: a role that is not written would get its default number. */
function explicitNodes({ servers }: Scenario, { roles }: Protocol): unknown {
  const members = servers.filter(({ spare }) => spare === undefined);
  if (roles.length === 1) return byRole(members, true);
  return { ...Object.fromEntries(roles.map(({ name }) => [name, 0])), ...(byRole(members, false) as object) };
}

function explicitSpares({ servers }: Scenario, alone: boolean): unknown {
  const found = servers.filter(({ spare }) => spare === true);
  return found.length === 0 ? undefined : byRole(found, alone);
}

function byRole(servers: Scenario["servers"], alone: boolean): unknown {
  if (alone) return servers.map(({ id }) => id);
  const roles = [...new Set(servers.map(({ role }) => role))];
  return Object.fromEntries(roles.map((role) => [role, servers.filter((server) => server.role === role).map(({ id }) => id)]));
}

function explicitClients({ clients, policy }: Scenario): unknown {
  const us = (ms: number): string => formatUs(Math.round(ms * 1_000));
  return {
    names: clients,
    target: policy.target,
    role: policy.role,
    try: us(policy.tryMs),
    timeout: us(policy.timeoutMs),
    retry: policy.retry,
    impatient: policy.impatientPpm === undefined ? undefined : formatShare(policy.impatientPpm),
  };
}

function explicitFaults(plan: Explicit, scenario: Scenario, catalogue: Catalogue): unknown[] {
  const cluster = clusterOf(scenario, catalogue);
  return plan.faults.map(({ id, fault, atUs, moment, forUs, params }) => {
    const item = faultOf(fault, catalogue).explicit(params, cluster) as object;
    const when = moment === undefined ? { at: formatUs(atUs) } : explicitMoment(moment);
    return { name: id, ...item, ...when, for: forUs === undefined ? undefined : formatUs(forUs) };
  });
}

function explicitOperation(planned: Explicit["operations"][number]): unknown {
  const { id, client, atUs, op, via } = planned;
  return { id, client, at: formatUs(atUs), ...(via !== undefined && { via }), ...(isHidden(planned) ? { op } : op) };
}

/** `rules` is a list of files, or else the rules themselves. */
function explicitObserve(observe: object, pathOf: (path: string) => string): object {
  const { rules, alertmanager } = observe as { readonly rules?: unknown; readonly alertmanager?: string };
  return {
    ...observe,
    ...(Array.isArray(rules) && { rules: rules.map((path: string) => pathOf(path)) }),
    ...(alertmanager !== undefined && { alertmanager: pathOf(alertmanager) }),
  };
}
