/** How the world of an app with Go programs or executables differs from that of other apps. */

import { createHash } from "node:crypto";
import { policies } from "../../../worlds/policy.ts";
import type { World } from "../../../worlds/world.ts";
import { PodPlatform } from "../../containers/kubernetes/platform.ts";
import type { BundledApp } from "../bundled-app.ts";
import { codeMapsOf } from "../go/coverage.ts";
import type { HostedNativeRole } from "../hosted-app.ts";

export function nativeCapabilities(app: BundledApp): Partial<World> {
  if (app.nativePrograms.length === 0) return { executableRoles: [] };
  const roles = app.hosted.roles.filter((role) => "directory" in role);
  const testerRoles = roles.flatMap(({ name, isTester }) => (isTester === true ? name : []));
  const hasNodeRoles = app.hosted.roles.some((role) => "entry" in role);
  const policy = app.hasExecutables ? policies.executables : policies.servers;
  return {
    hasCompleteServers: true,
    // Servers wait for elections and leases of several seconds.
    settleUs: 20_000_000,
    hasNodeRoles,
    ...(!hasNodeRoles && { diskModel: "ext4" }),
    executableRoles: roles.flatMap(({ go, name }) => (go ? [] : name)),
    inspectableRoles: roles.flatMap(({ go, isTester, name }) => (go || isTester ? [] : name)),
    policy: { ...policy, hasGoroutines: roles.some(({ go }) => go), sharesBoots: !app.nativePrograms.some(({ go }) => go) },
    nodeNames: new Map(roles.flatMap(({ name, names }) => (names ? [[name, names]] : []))),
    containers: app.platform?.traits,
    hasDockerContainers: app.hasContainers && !(app.platform instanceof PodPlatform),
    unharmed: app.platform?.unharmed,
    relays: app.platform?.relays,
    allowedFaults: app.platform?.allowedFaults,
    testerRoles: testerRoles.length < app.hosted.roles.length ? testerRoles : [],
    ...goCapabilities(app, roles),
  };
}

function goCapabilities({ nativePrograms, folder }: BundledApp, roles: readonly HostedNativeRole[]): Partial<World> {
  const programs = nativePrograms.flatMap(({ go }) => go ?? []);
  if (programs.length === 0) return {};
  const hashes = programs.map((program) => ("hash" in program ? program.hash : ""));
  return {
    goRoles: roles.flatMap(({ go, name }) => (go ? name : [])),
    goPrograms: programs.flatMap((program) => ("hash" in program ? program : [])),
    programHash: `sha256:${createHash("sha256").update(hashes.join()).digest("hex").slice(0, 16)}`,
    codeMaps: () => codeMapsOf(programs, folder),
  };
}
