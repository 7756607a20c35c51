/** Compiles the key `old`: finds the old system, and checks that it can run beside the new one. */

import type { Cluster } from "../../faults/fault.ts";
import { byController, hasController } from "../../faults/servers/containers.ts";
import { notTested } from "../../text/notes.ts";
import { didYouMean } from "../../text/suggest.ts";
import type { OldVersion, Scenario } from "../../worlds/scenario.ts";
import type { System } from "../../worlds/world.ts";
import { type Catalogue, worldOf } from "../catalogue.ts";
import { type ReadItem, readItem } from "../items.ts";
import type { Report } from "../problems/problems.ts";
import type { ScenarioFile } from "../schema.ts";
import { compileEnvironment } from "../servers/environment.ts";
import { impliedUpgrade } from "../servers/old.ts";
import { compileArguments } from "../servers/program.ts";
import { isMarkedExplicit } from "../stored/format.ts";
import { exportKey } from "../user-files.ts";
import { compileOptions } from "./options.ts";

/** Undefined without the key, or after an error. `current` and `options` are those of the new version. */
export function compileOld(
  file: ScenarioFile,
  current: System,
  options: Scenario["options"],
  catalogue: Catalogue,
  reportInFile: Report,
): OldVersion | undefined {
  const { old } = file;
  if (old === undefined) return undefined;
  const report: Report = (path, ...rest) => reportInFile(["old", ...path], ...rest);
  const refuse = (message: string, ...path: string[]): undefined => void report(path, "old-version", message, "key");
  const world = worldOf(current);
  const { runs } = world;
  if (Object.keys(old).length === 0)
    return refuse("expected what differs in the old version, such as { git: main }, found an empty map");
  const misfit = (["protocol", "app", "program"] as const).find((key) => key !== runs && old[key] !== undefined);
  if (misfit !== undefined) return refuse(`both versions must be of one kind; write "${runs}", as for the new version`, misfit);
  if (old.build !== undefined && old.git === undefined)
    return refuse('"build" prepares a commit; add "git", or remove it', "build");

  const name = old[runs] ?? current.name;
  const exported = old.git === undefined ? undefined : catalogue.own?.exported?.[exportKey(name, old.git, old.build)];
  if (old.git !== undefined && exported === undefined)
    return refuse(`${name} is not a file of your repository; name one by its path, or write "options" instead`, "git");
  const system = catalogue.protocols.find((one) => one.name === (exported?.name ?? name));
  if (system === undefined) {
    const known = catalogue.protocols.filter((one) => worldOf(one).runs === runs).map((one) => one.name);
    return refuse(`there is no ${runs} "${name}"; ${didYouMean(name, known)}`, runs);
  }
  const incompatibility = whyIncompatible(system, current);
  if (incompatibility !== undefined) return refuse(incompatibility);
  const shared = Object.entries(file.options ?? {}).filter(([option]) => Object.hasOwn(system.options ?? {}, option));
  const own = {
    ...compileOptions({ ...Object.fromEntries(shared), ...old.options }, system, report),
    ...(world.nodeKind !== "handlers" && options),
    ...compileEnvironment(old.env, system, report),
  };
  const hasOtherEnv = JSON.stringify(own) !== JSON.stringify(options);
  const comparison = world.compareVersions?.(system, Object.keys(file.workload)[0]!, { hasOtherEnv });
  if (comparison === undefined) return refuse(`${current.name} cannot run in two versions; remove the key`);
  if (typeof comparison === "string") return refuse(comparison);
  const { services = [], migrated = [], notes = [], ...ofPods } = comparison;
  const isIdentical =
    (exported === undefined ? system === current : exported.isUnchanged && name === current.name) &&
    migrated.length === 0 &&
    file.mutant === undefined &&
    (old.args === undefined || JSON.stringify(old.args) === JSON.stringify(file.args ?? [])) &&
    !hasOtherEnv;
  return {
    protocol: system.name,
    file: name,
    options: own,
    ...compileArguments(old.args, world, report),
    ...(exported && { git: { commit: exported.commit, ...(old.build !== undefined && { build: old.build }) } }),
    services,
    migrated,
    ...ofPods,
    notes: [
      ...(exported?.notes ?? []),
      ...(isIdentical ? [notTested("a change of version, because the old and the new version are identical")] : notes),
    ],
  };
}

/** The item that `old` adds to a scenario without an `upgrade`. A counterexample has only the faults that it lists. */
export function readImpliedUpgrade(
  file: ScenarioFile,
  items: readonly ReadItem[],
  { faults }: Catalogue,
  cluster: Cluster,
  withinUs: number,
  report: Report,
): ReadItem[] {
  const has = (word: string): boolean => items.some(({ fault }) => fault.word === word);
  if (file.old === undefined || isMarkedExplicit(file) || has("upgrade")) return [];
  // IndexedDB cannot go back to a lower version, so a correct page may not survive a rollback.
  const hasPages = Object.keys(cluster.profiles ?? {}).length > 0;
  const implied = impliedUpgrade(withinUs, cluster.servers.length, !has("downgrade") && !hasPages);
  const item = readItem(
    hasController(cluster) ? { ...implied, pace: byController } : implied,
    ["old"],
    faults,
    report,
    () => undefined,
  );
  return item === undefined ? [] : [item];
}

function whyIncompatible(old: System, current: System): string | undefined {
  const [before, after] = [worldOf(old), worldOf(current)];
  if (before.runs !== after.runs)
    return `both versions must be of one kind, and ${old.name} is not ${after.runs === "app" ? "an" : "a"} ${after.runs}`;
  if (before.isLive !== after.isLive) return "only one of the two versions runs on real processes; run both with --live";
  if (old.transport !== current.transport)
    return `the old version uses the transport ${old.transport}, and the new one ${current.transport}; both need the same`;
  const lacking = (one: System, other: System) =>
    one.roles.find(({ name }) => !before.jobRoles?.includes(name) && !other.roles.some((role) => role.name === name));
  // A hosted app may gain a role, whose nodes stay idle until they are upgraded.
  const role = lacking(old, current) ?? (after.runs === "app" && !after.isLive ? undefined : lacking(current, old));
  return role && `only one of the two versions has the role ${role.name}; give both the same roles`;
}
