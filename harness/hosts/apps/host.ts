/** Turns a bundled app into a `System`, the form in which scenarios, runs, shrinking and reports use it. */

import { likelyLeaderName } from "../../sim/servers/likely-leader.ts";
import { canDrain } from "../../sim/tasks/drain.ts";
import { programsIn, type System, type World } from "../../worlds/world.ts";
import { selectorOf } from "../common/facts.ts";
import { learnedSecrets } from "../common/run-secrets.ts";
import { likelyLeaderOfServers } from "../machine/network/likely-leader.ts";
import { starts } from "../machine/restart-invariant.ts";
import { scanProject } from "../nodejs/coverage/scan.ts";
import { dropNotices, reportNotices } from "../nodejs/diagnostics/notices.ts";
import { learnUsualHeaders } from "../nodejs/fetch/plain-request.ts";
import { leadGlobals } from "../nodejs/globals.ts";
import { AppRun } from "./app-run.ts";
import { BundledApp } from "./bundled-app.ts";
import type { HostedApp } from "./hosted-app.ts";
import type { Hosting } from "./hosting.ts";
import { nativeCapabilities } from "./native/capabilities.ts";
import { pageCapabilities, pageSelectors } from "./pages.ts";
import { Roles } from "./roles/index.ts";
import { callerOf, effectNamesOf, stubsOf } from "./stubs/declared.ts";
import { compareReleases } from "./upgrades/release.ts";
import { worldOfApp } from "./world.ts";

const misplaced =
  "a run of an app was started inside a promise callback (after an await), where Node cannot run the app's own promises; start it in a setImmediate callback, or use runScenarios, which does so";

/** `folder`: the URL of the bundle of the user's own files, whose folder contains the bundled programs. */
export function hostApp(hosted: HostedApp, folder: string): System {
  const app = new BundledApp(hosted, folder);
  const roles = new Roles(app);
  let loaded: Promise<void> | undefined;
  let run: AppRun;
  const world = worldOf(app, roles, (setup, onBoot, instruments, cluster, seed, choices) => {
    run = new AppRun(app, roles, { setup, onBoot, instruments, cluster, seed, choices });
    return run;
  });
  const system = programsIn(world, {
    ...describe(hosted, world),
    load: () => (loaded ??= roles.load()),
    surround() {
      if (loaded === undefined)
        throw new Error(`${hosted.name} was imported only to be described, and cannot run in this thread`);
      return enterRun(app);
    },
    create: (ctx, env) => run.createServer(ctx, env),
    ...(hosted.hasDevices
      ? { hasLocalRequests: true }
      : { createClient: (ctx, env, _settings, policy) => run.createClient(ctx, env, policy) }),
  });
  return Object.assign(system, { release: roles });
}

function worldOf(app: BundledApp, roles: Roles, begin: Hosting["begin"]): World {
  const world = worldOfApp({
    root: app.root,
    secrets: app.runMask,
    hasContainers: app.hasContainers,
    // A simulated service has one address, and fails over by itself.
    hasStatus: app.hosted.hasStatus === true || (app.hosted.connect?.hasStatus === true && !("service" in app.hosted.roles[0]!)),
    hasNativePrograms: app.nativePrograms.length > 0,
    createMonitor: (ctx, monitored) => app.discovery.createMonitor(ctx, monitored),
    begin,
  });
  return {
    ...world,
    ...nativeCapabilities(app),
    ...pageCapabilities(app.hosted),
    cache: () => app.resultCache(),
    scanProject: (loadedFiles) => scanProject(app.root, app.from, loadedFiles),
    refuses: (fault, role) => refusalOf(app, fault, role) ?? world.refuses(fault, role),
    nodeJsRoles: app.hosted.roles.flatMap((role) => ("entry" in role ? role.name : [])),
    stateRoles: app.hosted.roles.flatMap((role) => ("nodeUse" in role ? role.name : [])),
    volatileRoles: app.hosted.volatileRoles,
    stubs: stubsOf(app.hosted),
    serviceRoles: Object.keys(roles.services),
    databases: app.hosted.roles.flatMap((role) =>
      "service" in role && role.restart ? { role: role.name, ...role.restart } : [],
    ),
    secrets: app.maskedSecrets,
    learnedSecrets,
    publicNames: app.publicNames,
    compareVersions: (old, _workload, context) => compareReleases(old, roles, context),
    jobRoles: app.hosted.roles.flatMap((role) => ("isJob" in role ? role.name : [])),
  };
}

function refusalOf({ hosted }: BundledApp, fault: string, role: string): string | undefined {
  if (fault === "fail-over" && !hosted.roles.some((one) => one.name === role && "hasReplica" in one && one.hasReplica))
    return `only a database with a replica can fail over, and ${role} is none; name a role such as postgres({ replicas: 1 })`;
  return undefined;
}

/** What scenarios need to know of the app. */
function describe(hosted: HostedApp, { hasCompleteServers }: World): Parameters<typeof programsIn>[1] {
  const { name, description, roles, facts, maintenance, doesNotTolerate, timeoutMs } = hosted;
  // A fact named like a role gets no selector, so that the name still targets the role.
  const recorded = roles.flatMap((role) => ("nodeUse" in role ? role.nodeUse!.facts : []));
  const selectable = [...facts, ...recorded].filter((fact) => !roles.some((role) => role.name === fact));
  const effects = effectNamesOf(hosted);
  return {
    name,
    description,
    roles: roles.map((role) => ({
      name: role.name,
      min: 1,
      ...("nodes" in role ? { default: role.nodes } : { default: 1, max: 1 }),
      ...("names" in role && { min: role.nodes, max: role.nodes }),
    })),
    client: { target: hosted.nativeClient === undefined ? "any" : "sticky", tryMs: timeoutMs, timeoutMs, retry: false },
    workloads: hosted.operates || hosted.hasDevices ? [] : ["api", "commands", "exit-status"],
    invariants: [starts],
    goals: [...new Set([...facts, ...effects, ...maintenance])],
    maintenance,
    doesNotTolerate,
    selectors: {
      ...(hasCompleteServers && { [likelyLeaderName]: likelyLeaderOfServers }),
      ...pageSelectors(hosted),
      ...Object.fromEntries(selectable.map((fact) => [fact, selectorOf(fact)])),
      ...Object.fromEntries(effects.map((effect) => [effect, callerOf(effect)])),
    },
  };
}

/** Prepares this thread for a run, and returns the function that undoes that. */
function enterRun(app: BundledApp): () => void {
  if (!canDrain()) throw new Error(misplaced);
  app.define();
  learnUsualHeaders();
  dropNotices();
  app.discovery.clear();
  // Without a Node role, only clients run JavaScript, and nothing under test can keep its state there.
  const hasNodeRole = app.hosted.roles.some((role) => "entry" in role);
  const hasUserCode = hasNodeRole || app.hosted.connect?.isWholeClient !== true;
  const restoreGlobals = leadGlobals({ warns: hasNodeRole, hasUserCode });
  return () => {
    restoreGlobals();
    reportNotices(app.machineOptions.mask);
  };
}
