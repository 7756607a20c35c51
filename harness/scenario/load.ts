/** Loads scenarios from YAML text, or reports everything that is wrong with it. Pure: the caller reads the file. */

import { invariant } from "../check/invariants/index.ts";
import { shapes } from "../faults/sides.ts";
import { targetNames } from "../faults/target.ts";
import type { Mutant } from "../protocol.ts";
import { operators, parseMutation } from "../sim/index.ts";
import { definedFields } from "../text/fields.ts";
import { closest, didYouMean } from "../text/suggest.ts";
import { parseDuration, parseShare } from "../text/units.ts";
import type { Workload } from "../workloads/workload.ts";
import { askedRole, fullName, type Scenario, type ScenarioHead, type ScenarioName } from "../worlds/scenario.ts";
import { type System, transportOf, type World } from "../worlds/world.ts";
import { type Variant, variants } from "./cases.ts";
import { type Catalogue, clusterOf, workloadOf, worldOf } from "./catalogue.ts";
import {
  checkNames,
  compileClients,
  compileExtraClients,
  compileFewest,
  compilePolicy,
  compileServers,
  compileSpares,
  compileZones,
  numberingOf,
} from "./cluster.ts";
import { checkClaim } from "./docs/claims.ts";
import { isExplicit, readPlan } from "./explicit.ts";
import { compileItems, type ReadItem, readItem } from "./items.ts";
import { compileChecks, compileExpectation, compileGoals, namesOnlyBuiltInChecks } from "./judge.ts";
import { topLevelKeys } from "./keys.ts";
import { findMutant, suggestMutant } from "./mutant-names.ts";
import { withMembers } from "./plan/sizes.ts";
import { keyLocations, otherFileKeys } from "./problems/hints.ts";
import { matchSchema } from "./problems/match-schema.ts";
import {
  describeValue,
  formatProblem,
  type Path,
  type Report,
  ScenarioError,
  type ScenarioProblem,
} from "./problems/problems.ts";
import { type ScenarioFile, scenarioSchema } from "./schema.ts";
import { compileDate, dateNotes } from "./servers/date.ts";
import { diskModel, firstStart } from "./servers/disk.ts";
import { checkDisruptionLimits, limitsOwnLoad, systemFactsOf } from "./servers/disruption-limits.ts";
import { compileEnvironment, environmentNotes } from "./servers/environment.ts";
import { checkHostFailure, checkReboot } from "./servers/host-failure.ts";
import { withPlatformApp } from "./servers/platform-app.ts";
import { compileArguments, readProgramKeys } from "./servers/program.ts";
import { checkRecreation, untestedAddresses } from "./servers/recreation.ts";
import { compileRoundTrip, compileServices, withServiceChecks } from "./servers/services.ts";
import { isMarkedExplicit } from "./stored/format.ts";
import { migrateLimits } from "./stored/in-context.ts";
import { migrate } from "./stored/migrate.ts";
import { readYaml, type Yaml } from "./text/yaml.ts";
import { readTolerated, toleratedWord } from "./tolerated.ts";
import { replacePathsWithNames, writtenPaths } from "./user-modules.ts";
import { compileAllow } from "./values/allow.ts";
import { compileInvariants } from "./values/invariants.ts";
import { compileLimits } from "./values/limits.ts";
import { changingRole } from "./values/membership.ts";
import { compileNetwork, reliableLinks, streamTimeout } from "./values/network.ts";
import { checkNamedFaults, compileObservation, type ObserveContext } from "./values/observe.ts";
import { compileOptions, openOptions } from "./values/options.ts";
import { longestOutage } from "./values/outage.ts";
import { compileOld, readImpliedUpgrade } from "./values/versions.ts";

/** For a text that is not the id of a mutation. */
export const mutationExpected = `expected the id of a mutation, as \`seedquake mutate\` prints it, such as no-sync@mine/queue.ts:88 (${operators.join(", ")})`;

/** Each run of an upgrade under the workload `api` sends every request at every step, so few are needed. */
const upgradeRuns = 12;
const defaultSettleUs = 3_000_000;
/** With more errors than this, the file is probably not a scenario. */
const maxProblems = 50;

/** The value of `mutant:` that means the correct protocol, for cases and matrices that return to it. */
export const noMutant = "none";

/** The only scenario of a file. @throws ScenarioError when the file has several scenarios, or an error */
export function loadScenario(text: string, file: string, catalogue: Catalogue): Scenario {
  const [first, ...others] = loadScenarios(text, file, catalogue);
  if (others.length === 0) return first!;
  const names = [first!, ...others].map((scenario) => scenario.case).join(", ");
  const message = `expected one scenario, found the cases ${names}; choose one with --case.`;
  throw new ScenarioError([{ file: first!.file, line: first!.line, column: 1, code: "which-case", message }]);
}

/** All scenarios of a file, one for each case. @throws ScenarioError, and nothing else, when the file has an error */
export function loadScenarios(text: string, file: string, catalogue: Catalogue): readonly Scenario[] {
  const path = file.replaceAll("\\", "/");
  const read = readYaml(text);
  if (!("data" in read)) {
    throw new ScenarioError(read.map((flaw) => ({ file: path, ...flaw, message: formatProblem([], flaw.message) })));
  }

  const names = catalogue.own?.names[file] ?? {};
  const stored = replacePathsWithNames(read.data, names);
  const migrated = migrate(stored, {
    text,
    workloads: catalogue.workloads,
    system: () => systemNamedBy(stored, names, catalogue),
  });
  const pathsAsWritten = writtenPaths(names);
  const asWritten = (at: Path): Path => pathsAsWritten(migrated.origin(at));
  const yaml: Yaml = { data: migrated.data, position: (at, part) => read.position(asWritten(at), part) };

  const problems: ScenarioProblem[] = [];
  const reported = new Set<string>();
  const report: Report = (at, code, message, part = "value") => {
    if (problems.length >= maxProblems) return;
    const problem = { file: path, ...yaml.position(at, part), code, message: formatProblem(asWritten(at), message) };
    // An error outside of the cases is found again in each of them.
    const key = JSON.stringify(problem);
    if (!reported.has(key)) problems.push(problem);
    reported.add(key);
  };
  const reportIn: ObserveContext["reportIn"] = (other, { line, column, message }) => {
    if (problems.length < maxProblems)
      problems.push({ file: other, line, column, code: "rule-file", message: formatProblem([], message) });
  };
  const stop = (): void => {
    const inOrder = problems.toSorted((a, b) => a.line - b.line || a.column - b.column);
    if (problems.length > 0) throw new ScenarioError(inOrder);
  };
  for (const { path: at, message } of migrated.conflicts) report(at, "either-or", message, "key");
  const data = readKeys(yaml.data, report);
  const all = data === undefined ? [] : variants(data, report);
  // A case looks for its faults without success when their key is misspelt.
  if (data !== undefined && problems.length > 0) reportMisspeltKeys(data, report);
  stop();
  const withApps = all.flatMap((written) => withPlatformApp(written, names, report) ?? []);
  stop();
  const forms = withApps.map((written) => {
    const variant = withClientDefaults(withChosenChecks(withProtocol(written, report), catalogue), catalogue);
    const here: Report = (at, code, message, part) => report(variant.origin(at), code, message, part);
    return { variant, here, form: readForm(variant.data, catalogue, here) };
  });
  stop();
  const scenarios = forms.map(({ variant, here, form }) => {
    const { file: written, items } = form!;
    const explicit = isExplicit(written, here);
    const scenario = compile(written, items, explicit, path, variant, catalogue, yaml, here, reportIn);
    stop();
    if (!explicit) return scenario;
    const plan = readPlan(written, variant.data["plan"], scenario, catalogue, here);
    stop();
    return {
      ...scenario,
      ...definedFields({ edition: written.edition, violated: written.violated, foundIn: written["found-in"] }),
      explicit: { seed: written.seed!, plan },
      ...(written.inputs && { inputs: written.inputs }),
    };
  });
  checkClaim(scenarios, report);
  stop();
  return scenarios;
}

/** The system of a file without cases. Errors are left to the later steps. */
function systemNamedBy(data: unknown, names: Readonly<Record<string, string>>, catalogue: Catalogue): System | undefined {
  const ignore: Report = () => {};
  const variant = withPlatformApp(variants(Object(data), ignore)[0]!, names, ignore);
  const name = variant && withProtocol(variant, ignore).data["protocol"];
  return catalogue.protocols.find((system) => system.name === name);
}

/** An app or a program is a protocol that is named by its path: from here on it goes by that name. */
function withProtocol(variant: Variant, report: Report): Variant {
  const { app, program, ...data } = variant.data;
  if (app === undefined && program === undefined) return variant;
  const key = program === undefined ? "app" : "program";
  const [first, second] = Object.entries({ "a protocol": data["protocol"], "an app": app, "a program": program }).flatMap(
    ([what, value]) => (value === undefined ? [] : what),
  );
  if (second !== undefined)
    report(
      variant.origin([key]),
      "either-or",
      `a scenario has either ${first} or ${second}, found both; remove one of the two`,
      "key",
    );
  return {
    ...variant,
    data: { ...data, protocol: program ?? app },
    origin: (path) => variant.origin(path[0] === "protocol" ? [key, ...path.slice(1)] : path),
  };
}

/** A key `check` that names only built-in checks has the same meaning as none. */
function withChosenChecks(variant: Variant, catalogue: Catalogue): Variant {
  const { check, ...data } = variant.data;
  const system = catalogue.protocols.find(({ name }) => name === data["protocol"]);
  return system !== undefined && namesOnlyBuiltInChecks(check, system) ? { ...variant, data } : variant;
}

/** Without a workload, the keys that the app's built-in client suggests apply. With one, the client may weaken its default check. */
function withClientDefaults(variant: Variant, catalogue: Catalogue): Variant {
  const system: System | undefined = catalogue.protocols.find(({ name }) => name === variant.data["protocol"]);
  const { defaults = system?.defaults, checks = {} } = system?.builtInClient ?? {};
  if (defaults === undefined) return variant;
  const { workload } = variant.data;
  if (workload === undefined) return { ...variant, data: { ...defaults, ...variant.data } };
  const check = Object.entries(checks).find(([name]) => Object.hasOwn(Object(workload), name))?.[1];
  return check === undefined ? variant : { ...variant, data: { check: [check, "invariants"], ...variant.data } };
}

/** Such operations would all fail, and the run would pass without them. */
function refuseUnsupportedOperations({ builtInClient }: System, workload: string, settings: unknown, report: Report): void {
  if (builtInClient === undefined) return;
  const { mix = {} } = Object(settings);
  for (const [f, need] of Object.entries(builtInClient.unsupportedOperations)) {
    if (!(mix[f] > 0)) continue;
    const message = `the workload ${workload} has the operation ${f}, for which the ${builtInClient.name} client needs ${need}; add that, or give the workload a \`mix\` without ${f}`;
    report(["workload", workload], "workload-not-served", message, "key");
  }
}

/** A file with a valid form: every key is known, and every value has the expected type. */
interface Form {
  readonly file: ScenarioFile;
  readonly items: readonly ReadItem[];
}

type Keys = Readonly<Record<string, unknown>>;

function readKeys(data: unknown, report: Report): Keys | undefined {
  if (data === undefined || data === null) {
    report([], "not-a-scenario", 'this file is empty; a scenario needs at least "protocol" and "workload"');
    return undefined;
  }
  if (typeof data !== "object" || Array.isArray(data)) {
    report(
      [],
      "not-a-scenario",
      `expected the keys of a scenario, such as "protocol" and "workload", found ${describeValue(data)}`,
    );
    return undefined;
  }
  for (const key of Object.keys(data))
    if (otherFileKeys.has(key)) report([key], "not-a-scenario", otherFileKeys.get(key)!, "key");
  return Object.fromEntries(Object.entries(data).filter(([key]) => !otherFileKeys.has(key)));
}

function reportMisspeltKeys(data: Keys, report: Report): void {
  for (const key of Object.keys(data).slice(0, maxProblems)) {
    const meant = topLevelKeys.includes(key) ? undefined : closest(key, topLevelKeys);
    if (meant !== undefined) report([key], "unknown-key", `unknown key; did you mean "${meant}"?`, "key");
  }
}

export function readForm(known: Keys, catalogue: Catalogue, report: Report): Form | undefined {
  const hint = keyLocations(catalogue);
  const file = matchSchema(scenarioSchema(catalogue), known, [], report, hint);
  requireOneWorkload(known["workload"], catalogue, report);
  const raw: unknown = known["faults"];
  const system = catalogue.protocols.find(({ name }) => name === known["protocol"]);
  const items = (Array.isArray(raw) ? raw : []).map((item, i) =>
    item === toleratedWord ? undefined : readItem(item, ["faults", i], catalogue.faults, report, hint, system),
  );
  return file && { file, items: items.filter((item) => item !== undefined) };
}

function requireOneWorkload(raw: unknown, { workloads }: Catalogue, report: Report): void {
  if (typeof raw !== "object" || raw === null || Array.isArray(raw)) return;
  const names = Object.keys(raw);
  if (names.length === 0) {
    const all = workloads.map(({ name }) => name).join(", ");
    report(["workload"], "wrong-value", `expected a workload with its settings (one of ${all}), found an empty map`);
  }
  if (names.length > 1) {
    report(
      ["workload", names[1]!],
      "either-or",
      `a scenario has one workload, found ${names.join(" and ")}; remove one of them`,
      "key",
    );
  }
}

function compile(
  file: ScenarioFile,
  items: readonly ReadItem[],
  explicit: boolean,
  path: string,
  variant: Variant,
  catalogue: Catalogue,
  yaml: Yaml,
  report: Report,
  reportIn: ObserveContext["reportIn"],
): Scenario {
  const protocol = catalogue.protocols.find(({ name }) => name === file.protocol)!;
  const [serving, stated] = Object.entries(file.workload)[0]!;
  const options = { ...compileOptions(file.options, protocol, report), ...compileEnvironment(file.env, protocol, report) };
  const old = compileOld(file, protocol, options, catalogue, report);
  const workload = workloadOfFile(file, protocol, old, catalogue);
  const world = worldOf(protocol);
  // Scenarios of Go servers were released with fixed keys, and their servers may rely on those.
  const hasServerDefaults = (world.executableRoles ?? []).length > 0 && !explicit;
  const written = Object(Object(variant.data["workload"])[serving]);
  const settings = (hasServerDefaults ? workload.forServers?.(stated, written) : undefined) ?? stated;
  const [runs, usualSettleUs] = [world.runs, workload.settleUs ?? world.settleUs ?? defaultSettleUs];
  const writtenAs = ["app", "program"].find((key) => variant.origin(["protocol"]).includes(key)) ?? "protocol";
  if (writtenAs !== runs)
    report(
      ["protocol"],
      "unknown-name",
      `${protocol.name} is ${runs === "app" ? "an" : "a"} ${runs}; write ${runs}: ${protocol.name}`,
      "key",
    );
  const lineOf = (at: Path): number => yaml.position(variant.origin(at), "key").line;

  refuseUnservedWorkload(protocol, workload, { name: serving, settings }, old, report);
  for (const problem of workload.check(settings))
    report(["workload", serving, ...problem.path], problem.code ?? "wrong-value", problem.message);
  const members = compileServers(file, protocol, report);
  const changing = changingRole(file, items, protocol, catalogue, report);
  const cluster = {
    protocol: protocol.name,
    servers: [...members, ...compileSpares(file, protocol, members, changing, report)],
    ...claimsOf(file),
    ...reliableLinks(file.network, world, report),
    ...compileServices(file, protocol, members),
    ...(changing && { membership: changing.name }),
    clients: compileClients(file, report),
    policy: compilePolicy(file, protocol, members, report),
  };
  checkNames(cluster.servers, cluster.clients, report);
  const { fewest } = compileFewest(file, protocol);
  // What names a node must fit every run, so it is checked against the smallest cluster.
  const { servers: always } = withMembers(cluster, fewest ?? {});
  const everybody = [...always.map(({ id }) => id), ...cluster.clients];
  const taken = [...protocol.roles.map((role) => role.name), ...Object.keys(protocol.selectors ?? {}), ...targetNames, ...shapes];
  const zoned = compileZones(file, everybody, taken, report);
  const read = (written: string) =>
    catalogue.readBeside?.(path, written) ?? `${written} cannot be read, because this catalogue has no file access`;
  const dated = compileDate(file, protocol, world, report);
  const epochMs = dated.date?.epochMs ?? world.epochMs;
  const observe = compileObservation(file, { cluster, epochMs, read, report, reportIn });
  if (observe !== undefined && !world.supportsMonitor)
    report(
      ["observe"],
      "does-not-go-together",
      "the monitor is a simulated node, and this scenario runs real processes; remove the key",
      "key",
    );
  const placed = { ...cluster, ...(zoned && { zones: zoned }), ...(observe && { observe }), ...(old && { old }) };
  const settle = compileSettle(file, usualSettleUs, world, report);
  const check = compileChecks(withServiceChecks(file, protocol, report), protocol, workload, catalogue, report);
  const oneLiners = compileInvariants(file, protocol, check, workload.script === undefined, report);
  const ownInvariants = oneLiners.map((shape) => invariant(shape));
  const mutant = mutantOf(file, protocol.mutants, report);

  // Without servers, or without the old version, there is nothing to target. That has been reported already.
  const targets = clusterOf({ ...placed, servers: always, options }, catalogue);
  const withinUs = workload.withinUs(settings);
  const hasTargets = always.length > 0 && (file.old === undefined || old !== undefined);
  const implied = hasTargets ? readImpliedUpgrade(file, items, catalogue, targets, withinUs, report) : [];
  const tolerated = hasTargets ? readTolerated(file, items, catalogue, targets, withinUs, report) : undefined;
  for (const checkClaim of [checkRecreation, checkHostFailure, checkReboot]) checkClaim(file, protocol, targets, report);
  checkDisruptionLimits(file, world, workload, systemFactsOf(protocol, cluster.services), report);
  const aimed = tolerated === undefined ? [] : [...items, ...implied, ...tolerated.items];
  const faults = compileItems(aimed, worldOf(protocol), targets, withinUs, explicit, report, lineOf);
  if (observe !== undefined && !explicit) checkNamedFaults(observe, faults, report);
  // Own clients may depend on their number, and limits and alerts are about the load that the scenario states.
  const isLoadOpen =
    faults.some(({ isOptional }) => isOptional === true) &&
    !limitsOwnLoad(file) &&
    protocol.createClient === undefined &&
    (workload.script ?? workload.driver) === undefined &&
    [file.strategy, observe, old, zoned].every((key) => key === undefined);
  const extraClients = isLoadOpen ? compileExtraClients(file, cluster.servers) : undefined;
  const notes = [...notesOf(file, protocol, cluster), ...readProgramKeys(file, protocol, world, report)];
  return {
    ...headOf(path, file, variant),
    ...(file.claim === undefined ? {} : { claim: file.claim }),
    ...(notes.length > 0 && { notes }),
    ...notesOnPassOf(tolerated?.notes, untestedAddresses(file, aimed, targets)),
    ...placed,
    ...(worldOf(protocol).isLive && { live: true }),
    ...(fewest === undefined ? {} : { fewest }),
    ...(extraClients && { fewest: fewest ?? {}, extraClients }),
    ...(mutant === undefined ? {} : { mutant }),
    ...mutationOf(file, report),
    options,
    ...compileArguments(file.args, world, report),
    ...(explicit || old ? {} : openOptions(file.options, protocol)),
    workload: { name: serving, settings },
    ...networkOf(file, protocol, cluster, report),
    ...diskModel(file, worldOf(protocol), report),
    ...firstStart(file, worldOf(protocol), report),
    ...dated,
    faults,
    ...longestOutage(file, faults, catalogue, report),
    ...settle,
    check,
    ...(oneLiners.length === 0 ? {} : { invariants: oneLiners }),
    ...compileExpectation(
      old && workload.script && !explicit && typeof file.expect !== "object" ? { ...file, runs: file.runs ?? upgradeRuns } : file,
      [...check, ...ownInvariants.map(({ name }) => name)],
      mutant !== undefined,
      { ...protocol, invariants: [...protocol.invariants, ...ownInvariants] },
      catalogue,
      report,
    ),
    require: {
      answeredPpm: file.require?.answered === undefined ? 0 : parseShare(file.require.answered)!,
      ...(file.require?.exercised !== undefined && { exercisedPpm: parseShare(file.require.exercised)! }),
    },
    ...compileGoals(file, protocol, report),
    ...knownOf(file, report),
    limits: compileLimits(migrateLimits(file, workload, report), check, report, upgradesSimulatedApp(file, protocol)),
    // The rollout follows the requests, so dry runs and delayed messages would add only cost.
    ...(old && workload.script && !explicit && { strategy: "random" as const }),
    ...(file.strategy === undefined ? {} : { strategy: file.strategy }),
    line: variant.name === undefined ? lineOf(["protocol"]) : lineOfCase(variant.name, yaml),
  };
}

function compileSettle(
  { settle }: ScenarioFile,
  usualUs: number,
  { hasCompleteServers }: World,
  report: Report,
): Pick<Scenario, "settleUs" | "hasDefaultSettle"> {
  if (settle === undefined) return { settleUs: usualUs, ...(hasCompleteServers === true && { hasDefaultSettle: true }) };
  const settleUs = parseDuration(settle)!;
  if (settleUs === 0) report(["settle"], "wrong-range", `expected a duration above 0, found ${settle}`);
  return { settleUs };
}

function workloadOfFile(file: ScenarioFile, system: System, old: Scenario["old"], catalogue: Catalogue): Workload {
  const [name, settings] = Object.entries(file.workload)[0]!;
  return workloadOf({ workload: { name, settings }, ...(old && { old }), ...compileRoundTrip(file, system) }, catalogue);
}

function knownOf(file: ScenarioFile, report: Report): Pick<Scenario, "allow" | "knownAssertions" | "knownFindings"> {
  const { "known-assertions": knownAssertions, "known-findings": knownFindings } = file;
  return {
    ...compileAllow(file.allow, report),
    ...(knownAssertions && { knownAssertions }),
    ...(knownFindings && { knownFindings }),
  };
}

function networkOf(
  { network }: ScenarioFile,
  protocol: System,
  cluster: Pick<Scenario, "servers" | "clients" | "hasReliableLinks">,
  report: Report,
): Pick<Scenario, "weather" | "streamTimeoutUs"> {
  const transport = transportOf(protocol, cluster);
  return {
    weather: compileNetwork(network, cluster, transport, report),
    ...streamTimeout(network, worldOf(protocol).nodeKind === "machines" ? "stream" : transport, report),
  };
}

function refuseUnservedWorkload(
  protocol: System,
  workload: Workload,
  { name: serving, settings }: Scenario["workload"],
  old: Scenario["old"],
  report: Report,
): void {
  const world = worldOf(protocol);
  const { runs } = world;
  const { builtInClient } = protocol;
  if (builtInClient !== undefined && !builtInClient.workloads.includes(serving)) {
    const message = `the ${builtInClient.name} client does not perform the workload ${serving}; write one of ${builtInClient.workloads.join(", ")}, or an app file with its own \`operate\``;
    report(["workload", serving], "workload-not-served", message, "key");
  } else if (workload.isLocal === true && !takesLocalRequests(protocol)) {
    const message = `the workload ${serving} hands its operations to the nodes themselves; call runNode of seedquake/node in a program or in the first role of an app without \`operate\`, or use a protocol without \`createClient\``;
    const live = `the workload ${serving} runs only in the simulation; remove --live`;
    report(["workload", serving], "workload-not-served", world.isLive === true ? live : message, "key");
  } else if (!protocol.workloads.includes(serving)) {
    report(
      ["workload", serving],
      "workload-not-served",
      world.nodeKind === "machines"
        ? `${protocol.name} has no function \`operate\`, which the workload ${serving} needs; write how a client performs one operation, as in async operate(op, { servers }) { ... }, or use the workload api. If a device loads its call of runNode by a computed name, list that file under the role's \`modules\``
        : `${protocol.name} does not support the workload ${serving}; expected one of ${protocol.workloads.join(", ")}`,
      "key",
    );
  }
  refuseUnsupportedOperations(protocol, serving, settings, report);
  refuseUnknownFacts(protocol, workload, report);
  if (workload.runsToEnd === true && (runs !== "app" || world.isLive === true || old !== undefined)) {
    const message = `the workload ${serving} needs an app in the simulation, without "old"`;
    report(["workload", serving], "workload-not-served", message, "key");
  }
  if (workload.runsCommands === true && (world.hasCompleteServers !== true || world.isLive === true)) {
    const message = `the workload ${serving} needs Linux servers in the simulation; name a compose file, or add a role such as tester: { commands: "./tests" }, and do not use --live`;
    report(["workload", serving], "workload-not-served", message, "key");
  }
  const whyNoScripts = workload.script && world.whyNoScripts?.();
  if (whyNoScripts !== undefined)
    report(["workload", serving], "workload-not-served", `the workload ${serving} ${whyNoScripts}`, "key");
}

function refuseUnknownFacts({ name, goals = [] }: System, { name: workload, facts = [] }: Workload, report: Report): void {
  for (const [i, fact] of facts.entries()) {
    if (goals.includes(fact)) continue;
    const advice =
      goals.length > 0 ? didYouMean(fact, goals) : `add it to a stub, as in httpStub({ effects: { ${fact}: "POST /path" } })`;
    report(["workload", workload, "effects", i], "unknown-name", `${name} has no effect or fact "${fact}"; ${advice}`);
  }
}

function takesLocalRequests(system: System): boolean {
  return system.hasLocalRequests === true || (system.createClient === undefined && worldOf(system).nodeKind !== "machines");
}

type Servers = Pick<Scenario, "servers" | "policy">;

function notesOf(file: ScenarioFile, system: System, cluster: Servers): string[] {
  const ofKeys = [...dateNotes(file, system), ...environmentNotes(file.env, system), ...viaNotes(file, system, cluster)];
  return [...(numberingOf(file, system).notes ?? []), ...ofKeys];
}

function viaNotes({ plan = [] }: ScenarioFile, system: System, { servers, policy }: Servers): string[] {
  const named = servers.filter(({ id }) => plan.some(({ via }) => via === id));
  if (named.length > 0 && worldOf(system).nodeKind !== "machines")
    return ["`via` has no effect, because it applies only to an app; these clients choose their servers by `clients.target`"];
  const asked = askedRole({ servers, policy });
  return named
    .filter(({ role }) => role !== asked)
    .map(({ id }) => `\`via: ${id}\` has no effect, because clients are given only servers of the role ${asked}`);
}

function claimsOf(
  file: ScenarioFile,
): Pick<
  Scenario,
  | "supports"
  | "toleratesDamage"
  | "toleratesFailover"
  | "toleratesHostFailure"
  | "toleratesMaintenance"
  | "toleratesReboot"
  | "toleratesRecreation"
> {
  const { supports = [] } = file;
  return {
    ...(supports.length > 0 && !isMarkedExplicit(file) && { supports }),
    ...(supports.includes("damaged-files") && { toleratesDamage: true }),
    ...(supports.includes("failover") && { toleratesFailover: true }),
    ...(supports.includes("host-failure") && { toleratesHostFailure: true }),
    ...(supports.includes("maintenance") && { toleratesMaintenance: true }),
    ...(supports.includes("reboot") && { toleratesReboot: true }),
    ...(supports.includes("recreation") && { toleratesRecreation: true }),
  };
}

/** The names and the description of a case. */
export function headOf(
  path: string,
  file: Pick<ScenarioFile, "aliases" | "description">,
  variant: Variant,
): Omit<ScenarioHead, "protocol"> {
  const own = { name: scenarioName(path), ...(variant.name !== undefined && { case: variant.name }) };
  return {
    file: path,
    ...own,
    ...formerNames(own, file.aliases, variant.aliases),
    description: file.description ?? fullName(own),
  };
}

/** The line of the case, or of the matrix in a file without cases. */
function lineOfCase(name: string, yaml: Yaml): number {
  const cases = (yaml.data as Keys)["cases"];
  const [own] = name.split(".") as [string];
  return yaml.position(cases === undefined ? ["matrix"] : ["cases", own], "key").line;
}

function mutationOf({ mutation }: ScenarioFile, report: Report): { mutation?: string } {
  if (mutation === undefined) return {};
  if (parseMutation(mutation) === undefined) report(["mutation"], "mutation-id", mutationExpected);
  return { mutation };
}

function mutantOf({ mutant, protocol }: ScenarioFile, mutants: readonly Mutant[], report: Report): string | undefined {
  if (mutant === undefined || mutant === noMutant) return undefined;
  const found = findMutant(mutants, mutant);
  if (found === undefined)
    report(["mutant"], "unknown-name", `${protocol} has no mutant "${mutant}"; ${suggestMutant(mutant, mutants)}`);
  return found?.name;
}

/** Only then are the locks of database migrations measured. */
function upgradesSimulatedApp({ old }: ScenarioFile, system: System): boolean {
  const { runs, isLive } = worldOf(system);
  return old !== undefined && runs === "app" && !isLive;
}

/** Every combination of an old or current file name with an old or current case name, except the current pair. */
function formerNames(
  { name, case: own }: ScenarioName,
  fileAliases: readonly string[] = [],
  caseAliases: readonly string[] = [],
): Pick<Scenario, "aliases"> {
  const folder = name.slice(0, name.lastIndexOf("/") + 1);
  const names = [name, ...fileAliases.map((alias) => `${folder}${alias}`)];
  const cases = own === undefined ? [undefined] : [own, ...caseAliases];
  const [, ...former] = names.flatMap((one) =>
    cases.map((other): ScenarioName => (other === undefined ? { name: one } : { name: one, case: other })),
  );
  return former.length === 0 ? {} : { aliases: former };
}

/** "scenarios/mutants/x.yaml" is "mutants/x". */
function scenarioName(path: string): string {
  return path
    .replace(/^(?:.*\/)?scenarios\//, "")
    .replace(/^\.\//, "")
    .replace(/\.ya?ml$/i, "");
}

function notesOnPassOf(...lists: (readonly string[] | undefined)[]): Pick<Scenario, "notesOnPass"> {
  const notesOnPass = lists.flatMap((notes) => notes ?? []);
  return notesOnPass.length === 0 ? {} : { notesOnPass };
}
