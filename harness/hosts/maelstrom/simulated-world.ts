/** The worlds in which the nodes of a program are simulated: one for JavaScript, and one for WebAssembly. */

import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { fileURLToPath } from "node:url";
import type { Recording } from "../../check/checkers/recording.ts";
import type { Context, Node, Options, Protocol } from "../../protocol.ts";
import { findSitesWith } from "../../sim/contract/sites.ts";
import { CannotHostError } from "../../sim/contract/violation.ts";
import type { Cluster } from "../../sim/index.ts";
import { withShownMessages } from "../../worlds/message-names.ts";
import { policies } from "../../worlds/policy.ts";
import { endsWhenReady } from "../../worlds/purpose.ts";
import { Simulation } from "../../worlds/simulation.ts";
import type { System, WorldOptions } from "../../worlds/world.ts";
import { listGoroutines } from "../go/goroutines.ts";
import { usualFolders } from "../machine/disk/folders.ts";
import { decodeFiles, makeImage } from "../machine/disk/image.ts";
import { type Overlay, overlayOf } from "../machine/disk/overlay.ts";
import { withObservations } from "../machine/observed.ts";
import type { Process } from "../machine/process.ts";
import { watchActs } from "../nodejs/acts.ts";
import { withAttributions } from "../nodejs/diagnostics/attribution.ts";
import { withHostLimit } from "../nodejs/diagnostics/limits.ts";
import { warnOfMissed } from "../nodejs/diagnostics/missed.ts";
import { dropNotices, reportNotices } from "../nodejs/diagnostics/notices.ts";
import { leadGlobals } from "../nodejs/globals.ts";
import type { NodeMachineOptions } from "../nodejs/node-process.ts";
import { loadProgram } from "../nodejs/program.ts";
import { embeddedSqlite } from "../simulated-databases/sqlite/index.ts";
import { diskWith, WasiProcess, type WasiProgram } from "../wasi/process.ts";
import { decoderOf, javaScriptNode } from "./javascript-node.ts";
import { faultsOn, type ProgramWorld, refusing, sharedOf } from "./run-parts.ts";
import { SimulatedNode } from "./simulated-node.ts";
import { wasiNode } from "./wasi-node.ts";
import type { Shared } from "./wire.ts";

/** The names of files beside the bundle of the user's own files: the program and its disk. `entry` is a path on that disk. */
export interface BundledJavaScript {
  readonly program: string;
  readonly files: string;
  readonly entry: string;
  /** The project's folder, from the working directory. */
  readonly root: string;
}

export interface BundledModule
  extends Pick<WasiProgram, "importPath" | "sourceRoots" | "workspacePackages" | "isRestartable" | "hasDelayPoints"> {
  /** The name of a file beside the bundle of the user's own files. */
  readonly file: string;
  readonly hash: string;
  /** The name of another such file, with the files for its working directory. */
  readonly files: string;
}

/** What a node runs now. `other`: the code of the other version, in a scenario with `old`. */
interface Version<Code> {
  readonly code: Code;
  readonly other: Code | undefined;
  readonly env: Options;
  readonly args: readonly string[];
}

type ProgramNode = Node & Pick<SimulatedNode<Process>, "wire" | "latestProcess">;

/** What differs between the two worlds. */
interface Runtime<Code> {
  readonly language: string;
  readonly code: Code;
  readonly surround: NonNullable<Protocol["surround"]>;
  /** Only for JavaScript: begins to follow the program's own code in a run. The returned function adds the results to its recording. */
  watch?(survey: WorldOptions["survey"], mutation: WorldOptions["mutation"]): (recording: Recording) => Recording;
  /** `index`: the node's position among the servers. */
  createNode(ctx: Context, version: () => Version<Code>, shared: Shared, index: number): ProgramNode;
}

interface SimulatedWorld<Code> extends ProgramWorld {
  readonly runtime: Runtime<Code>;
}

const runtimeOf = <Code>(system: System | undefined): Runtime<Code> | undefined =>
  (system?.world as Partial<SimulatedWorld<Code>> | undefined)?.runtime;

function simulatedWorld<Code>(runtime: Runtime<Code>, faults: readonly string[]): SimulatedWorld<Code> {
  const { language, code, surround } = runtime;
  return {
    runtime,
    repeats: true,
    policy: policies.program,
    ...(runtime.watch !== undefined && { nodeJsRoles: ["node"] }),
    compareVersions: (old) =>
      runtimeOf(old)?.language === language
        ? {}
        : `the new version is ${language}, and ${old.name} is not; both must be of one kind`,
    refuses: refusing([...faultsOn.messages, ...faultsOn.processes, ...faultsOn.members, ...faults]),
    run(setup, plan, seed, options) {
      const { scenario } = setup;
      const { args = [] } = scenario;
      const { shared, clients, named } = sharedOf(setup);
      const oldCode = runtimeOf<Code>(setup.old)?.code;
      const nodes = new Map<string, ProgramNode>();
      let versions: Cluster["versions"];
      const create: Protocol["create"] = (ctx, env) => {
        const version = (): Version<Code> =>
          versions?.of(ctx.id) === "old"
            ? { code: oldCode!, other: code, env: scenario.old!.options, args: scenario.old!.args ?? args }
            : { code, other: oldCode, env, args };
        const index = scenario.servers.findIndex(({ id }) => id === ctx.id);
        const node = runtime.createNode(ctx, version, shared, index);
        nodes.set(ctx.id, node);
        return node;
      };
      const protocol = { ...setup.protocol, surround, create, ...clients };
      // Bugs are planted in the acts of the program, so the effects of its machine and its clients are left alone.
      const { survey, mutation = setup.mutation, ...others } = options;
      let complete = (recording: Recording): Recording => recording;
      const simulate = (): Recording => {
        const run = new Simulation({ ...setup, protocol, mutation: undefined }, plan, seed, others, { deployment: {} });
        ({ versions } = run.cluster);
        shared.cluster = run.cluster;
        run.cluster.takesRequests = (node) => nodes.get(node)?.wire.isReady !== false;
        return run.perform(() => {
          complete = runtime.watch?.(survey, mutation) ?? complete;
          return runPhases(run, options, nodes);
        });
      };
      return withObservations(() =>
        withHostLimit(
          () => {
            const recording = named(simulate());
            return complete(options.trace === true ? withMessagesShown(recording, nodes) : recording);
          },
          { allow: setup.scenario.allow },
        ),
      );
    },
  };
}

/** All nodes run one program, so the decoder of any of them serves. */
function withMessagesShown(recording: Recording, nodes: ReadonlyMap<string, ProgramNode>): Recording {
  const decoder = [...nodes.values()].map(({ latestProcess }) => decoderOf(latestProcess)).find(Boolean);
  return { ...recording, trace: withShownMessages(recording.trace, [...nodes.keys()], decoder) };
}

function runPhases(run: Simulation, options: WorldOptions, nodes: ReadonlyMap<string, ProgramNode>): Recording {
  run.boot();
  if (endsWhenReady(run.purpose)) return run.record();
  run.start();
  run.runPlan();
  if (run.awaitsHeal) {
    run.heal();
    run.settleMembership();
    run.sendFinalRequests({ isHosted: true });
  }
  run.end();
  const recording = run.record();
  if (options.trace !== true) return recording;
  const running = [...nodes].flatMap(([id, { latestProcess }]) =>
    latestProcess instanceof WasiProcess && run.cluster.isUp(id) ? [[id, latestProcess] as const] : [],
  );
  const goroutines = listGoroutines(running);
  return goroutines.length === 0 ? recording : { ...recording, goroutines };
}

/** `folder`: the URL of the bundle of the user's own files. */
export function javaScriptWorld(
  { program, files, entry, root }: BundledJavaScript,
  folder: string,
  usesModule: boolean,
): ProgramWorld {
  const image = makeImage(usualFolders, decodeFiles(readFileSync(new URL(files, folder))));
  const missed = warnOfMissed(undefined, resolve(root), resolve(root));
  const runtime: Runtime<Pick<NodeMachineOptions, "program" | "image" | "entry" | "missed">> = {
    language: usesModule ? "JavaScript with seedquake/node" : "JavaScript",
    watch(survey, mutation) {
      const seen = watchActs(survey, mutation);
      return (recording) => ({ ...recording, trace: withAttributions(recording.trace), mutationSeen: seen() });
    },
    code: { program: loadProgram(fileURLToPath(new URL(program, folder)), embeddedSqlite), image, entry, missed },
    surround() {
      dropNotices();
      const release = leadGlobals();
      return () => {
        release();
        reportNotices();
      };
    },
    createNode(ctx, version, shared) {
      const optionsNow = (): NodeMachineOptions => {
        const { code, other, env, args } = version();
        return {
          ...code,
          argv: args,
          overlay: () => other && overlayOf(code.image, other.image),
          env: () => ({ NODE_ENV: undefined, ...(env as Record<string, string>) }),
        };
      };
      return new SimulatedNode(ctx, shared, javaScriptNode(optionsNow));
    },
  };
  return simulatedWorld(runtime, faultsOn.machines);
}

/** With the analysis that follows, a failure is then reported within a minute. */
const wasiShrinkMs = 30_000;

/** `folder`: the URL of the bundle of the user's own files. */
export function wasiWorld({ file, files, hash, ...details }: BundledModule, folder: string): ProgramWorld {
  const image = diskWith(decodeFiles(readFileSync(new URL(files, folder))));
  const runtime: Runtime<Omit<WasiProgram, "env">> = {
    language: "WebAssembly",
    code: { file: fileURLToPath(new URL(file, folder)), ...details, image },
    surround() {
      // The simulator cannot see which line of a module has caused an effect.
      findSitesWith(() => undefined);
      return () => findSitesWith(undefined);
    },
    createNode(ctx, version, shared, index) {
      const program = (): WasiProgram => ({ ...version().code, env: version().env, args: version().args });
      const overlay = (): Overlay | undefined => {
        const { code, other } = version();
        return other && overlayOf(code.image, other.image);
      };
      return new SimulatedNode(ctx, shared, wasiNode(index, program, overlay));
    },
  };
  const world = simulatedWorld(runtime, [...faultsOn.machines, ...faultsOn.disks, ...faultsOn.goroutines]);
  return {
    ...world,
    policy: { ...policies.program, analysisRuns: "few", shrinkMs: wasiShrinkMs, hasGoroutines: details.hasDelayPoints === true },
    programHash: hash,
    goRoles: details.hasDelayPoints ? ["node"] : [],
  };
}

/** The world of a program that was not built. Each of its runs ends at once, with this sentence and without a verdict. */
export function unbuiltWorld(sentence: string): ProgramWorld {
  const runtime: Runtime<undefined> = {
    language: "WebAssembly",
    code: undefined,
    surround: () => () => {},
    createNode() {
      throw new CannotHostError(sentence);
    },
  };
  return { ...simulatedWorld(runtime, [...faultsOn.machines, ...faultsOn.disks, ...faultsOn.goroutines]), goRoles: ["node"] };
}
