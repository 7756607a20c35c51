/** Turns an app on real processes into a `System`, the form in which scenarios, runs, shrinking and reports use it. */

import { fileURLToPath } from "node:url";
import { policies } from "../../worlds/policy.ts";
import { forReason } from "../../worlds/reasons.ts";
import { appCapabilities, programsIn, type System, type World } from "../../worlds/world.ts";
import { readEnvFile, readProjectEnvFiles } from "../common/env-files.ts";
import { selectorOf } from "../common/facts.ts";
import type { Clients } from "../common/maelstrom/client.ts";
import { masked } from "../common/masked-recording.ts";
import { beginRunSecrets, credentialsInAppFiles, learnedSecrets, RunMask } from "../common/run-secrets.ts";
import { scanProject } from "../nodejs/coverage/scan.ts";
import { collectObservations, isObserving } from "../nodejs/diagnostics/observations.ts";
import type { PendingMigration } from "../simulated-databases/upgrades/pending.ts";
import { ProxiedCluster } from "./cluster.ts";
import { liveDatabases } from "./databases/index.ts";
import { type AppIsolation, appConfinement } from "./isolation/app-sandbox.ts";
import { NativeClientNode } from "./native-client.ts";
import { ClientNode } from "./nodes.ts";
import type { AppFiles } from "./orders.ts";
import { findStartProblem, runLive } from "./run.ts";
import { ServerNode, starts } from "./server-node.ts";
import { compareLive, liveMigrationOf, type RoleShape } from "./upgrades/compare.ts";

/** What is known of an app before any run: plain data, written into the bundle of the user's own files. */
export interface LiveApp extends Omit<AppFiles, "kept" | "isIsolated">, AppIsolation {
  readonly name: string;
  readonly description: string;
  readonly timeoutMs: number;
  readonly roles: System["roles"];
  readonly shapes: Readonly<Record<string, RoleShape>>;
  /** Whether its file has `operate` or `client`. */
  readonly operates: boolean;
  /** The name of the service of each role that is one. */
  readonly services: Readonly<Record<string, string>>;
  /** The roles with `persistent: false`. */
  readonly volatileRoles: readonly string[];
  /** The files whose values reports must not show. */
  readonly envFiles: readonly string[];
  /** The user's modules that the app's file imports, relative to the working directory. */
  readonly imports: readonly string[];
  readonly maintenance: readonly string[];
  readonly doesNotTolerate: readonly string[];
  readonly facts: Readonly<Record<string, { readonly source: string; readonly flags: string }>>;
}

export interface LiveWorld extends World {
  readonly services: LiveApp["services"];
  readonly app: LiveApp;
}

/** What signals and proxies can do. */
const offered = [
  "partition",
  "hold",
  "slow-link",
  "loss",
  "disconnect",
  "swizzle",
  "kill",
  "terminate",
  "pause",
  "rolling-restart",
  "upgrade",
  "downgrade",
];
const nearest: Readonly<Record<string, string>> = {
  crash: "kill",
  "crash-loop": "kill",
  "power-cut": "kill",
  "fail-over": "kill",
  slow: "pause",
  "delay-thread": "pause",
  "half-open": "disconnect with heard: one",
};

/** A fault of the user's own goes by its path, and is left to do what it can. */
function refuses(fault: string): string | undefined {
  if (offered.includes(fault) || fault.startsWith(".")) return undefined;
  const instead = Object.hasOwn(nearest, fault) ? `write ${nearest[fault]}` : `the supported faults are ${offered.join(", ")}`;
  return `real processes do not support the fault ${fault}; ${instead}`;
}

/** Only a server that seedquake has started itself is rewound. */
function whyNoScripts({ name, services }: LiveApp): string | undefined {
  const supported = Object.keys(liveDatabases);
  const other = Object.values(services).find((service) => !supported.includes(service));
  if (other !== undefined) return `cannot rewind ${other}() on real processes; choose another workload`;
  if (Object.keys(services).length > 0) return undefined;
  return `rewinds the app's database, and on real processes it does that only with a server that it has started itself; add a role such as db: postgres() to ${name} (supported: ${supported.join(", ")}), and give the app its node.address()`;
}

function filesOf(
  { bundle, from, root, entries, nativeRoles, nativeClient }: LiveApp,
  kept: string,
  isIsolated: boolean,
): AppFiles {
  return { bundle, from, root, kept, entries, nativeRoles, nativeClient, isIsolated };
}

const oldAppOf = (old: System | undefined): LiveApp | undefined => (old?.world as LiveWorld | undefined)?.app;

/** Whether a program of this app could ignore the address of its database role, and use the developer's own database. */
function needsGuard({ services, shapes }: LiveApp): boolean {
  return (
    Object.keys(services).length > 0 && Object.values(shapes).some(({ kind }) => ["command", "go", "executable"].includes(kind))
  );
}

function kindsOfRoles({ services, volatileRoles }: LiveApp): Pick<LiveWorld, "services" | "serviceRoles" | "volatileRoles"> {
  return { services, serviceRoles: Object.keys(services), volatileRoles };
}

/** `folder`: the URL of the folder that contains the app's bundles. */
export function hostLive(app: LiveApp, folder: string): System {
  const { name, description, timeoutMs, roles, from, root, nativeClient } = app;
  const kept = fileURLToPath(new URL(".", folder));
  const facts = Object.fromEntries(
    Object.entries(app.facts).map(([fact, { source, flags }]) => [fact, new RegExp(source, flags)]),
  );
  const secrets = secretSourcesOf(app);
  const runMask = new RunMask(
    secrets,
    roles.map((role) => role.name),
  );
  const inspection = { services: app.services, timings: { pausesMs: {}, lagsMs: {} } };
  const guarded = new Set<string>();
  const world: LiveWorld = {
    ...appCapabilities,
    repeats: false,
    isLive: true,
    policy: { ...policies.app, usesRealTime: true, describes: "replicas" },
    ...kindsOfRoles(app),
    // Linux servers get as long as in the simulation.
    settleUs: Object.keys(app.nativeRoles).length > 0 ? 20_000_000 : 10_000_000,
    secrets,
    learnedSecrets,
    refuses,
    app,
    findStartProblem({ scenario, old, consent }) {
      const confinement = appConfinement(app, oldAppOf(old), kept, consent);
      const sentence = confinement.kind === "sandbox" ? undefined : (app.needsSandbox ?? oldAppOf(old)?.needsSandbox);
      return sentence === undefined ? findStartProblem(scenario, confinement) : { sentence, code: "own-file" };
    },
    compareVersions: (old, workload) => compareLive((old.world as LiveWorld).app, app, workload),
    whyNoScripts: () => whyNoScripts(app),
    scanProject: (loadedFiles) => scanProject(root, from, loadedFiles),
    moments: ["fact"],
    run(setup, plan, seed, options) {
      const { scenario } = setup;
      const old = oldAppOf(setup.old);
      const confinement = appConfinement(app, old, kept, setup.consent);
      const isIsolated = confinement.kind === "sandbox";
      // The guard against a developer's own database checks the version that starts first. So the new one runs once by itself.
      if (
        !isIsolated &&
        needsGuard(app) &&
        scenario.old !== undefined &&
        scenario.old.only === undefined &&
        !guarded.has(JSON.stringify(scenario.options))
      ) {
        const alone = { ...setup, scenario: { ...scenario, old: { ...scenario.old, only: "new" as const } } };
        const trial = forReason("confirm", () => world.run(alone, { ...plan, faults: [] }, seed, options));
        if (trial.stop !== undefined) return trial;
        guarded.add(JSON.stringify(scenario.options));
      }
      const observations = isObserving() ? `${kept}observations.jsonl` : undefined;
      const clients: Clients = { workload: setup.workload.name, names: scenario.clients, asked: new Map(), committed: new Map() };
      beginRunSecrets();
      const recording = runLive(setup, plan, seed, options, {
        confinement,
        system: { ...filesOf(app, kept, isIsolated), observations },
        old: old && filesOf(old, kept, isIsolated),
        migrationOf: (database) => liveMigrationOf(database, old!, app) as PendingMigration,
        inspection: setup.workload.usesInstruments && inspection,
        nodes: (remote, instruments) => ({
          create: (ctx) => new ServerNode(ctx, remote, facts, instruments()),
          createClient: (ctx, _options, _settings, policy) =>
            nativeClient === undefined
              ? new ClientNode(ctx, remote, facts, policy, instruments())
              : new NativeClientNode(ctx, remote, facts, { ...policy, role: policy.role ?? roles[0]!.name }, clients),
        }),
        cluster: (given, remote) => new ProxiedCluster(given, remote),
      });
      if (observations !== undefined) collectObservations(observations);
      return masked(recording, runMask.mask);
    },
  };
  const goals = Object.keys(facts);
  return programsIn(world, {
    name,
    description,
    roles,
    client: { target: nativeClient === undefined ? "any" : "sticky", tryMs: timeoutMs, timeoutMs, retry: false },
    // Each run brings its own. This one tells scenarios that there are such.
    createClient: () => ({ onMessage() {} }),
    workloads: app.operates ? [] : ["api"],
    invariants: [starts],
    goals: [...new Set([...goals, ...app.maintenance])],
    maintenance: app.maintenance,
    doesNotTolerate: app.doesNotTolerate,
    selectors: Object.fromEntries(
      goals.filter((fact) => !roles.some((role) => role.name === fact)).map((fact) => [fact, selectorOf(fact)]),
    ),
  });
}

function secretSourcesOf({ name, root, envFiles, imports }: LiveApp): NonNullable<World["secrets"]> {
  return [
    ...envFiles.map((file) => readEnvFile(file)),
    ...readProjectEnvFiles(root),
    ...credentialsInAppFiles([name, ...imports]),
  ];
}
