/** An app as a system under test: what scenarios, runs, shrinking and reports see of it. */

import { readFileSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import type { ClientContext, Context } from "../protocol.ts";
import { programsIn, type System } from "../worlds/world.ts";
import { starts } from "./bundling/starts.ts";
import { ClientMachine } from "./client.ts";
import type { App, AppNode, AppRole } from "./define.ts";
import { canDrain } from "./drain.ts";
import { selectorOf } from "./facts.ts";
import { leadGlobals } from "./globals.ts";
import { makeImage, type StartFiles } from "./image.ts";
import { Machine, type MachineOptions, usualFolders } from "./machine.ts";
import { loadProgram, type Program } from "./program.ts";
import type { Segment } from "./tcp.ts";
import { readDefinition } from "./telling/describe.ts";
import { warnOfMissed } from "./telling/missed.ts";
import { dropNotices, printNotices } from "./telling/notices.ts";
import { hostedWorld } from "./world.ts";

/** What is known of an app once it has been bundled: plain data, written into the bundle of the user's own files. */
export interface HostedApp {
  readonly name: string;
  readonly description: string;
  readonly timeoutMs: number;
  /** The bundle of the app's definition file. It is in the same folder as the module that contains this data. */
  readonly client: string;
  readonly roles: readonly HostedRole[];
  /** The names of its facts. */
  readonly facts: readonly string[];
  /** The project's folder, relative to the working directory. */
  readonly root: string;
}

export interface HostedRole {
  readonly name: string;
  readonly nodes: number;
  readonly program: string;
  /** The path of the entry file on the simulated disk. */
  readonly entry: string;
  /** The file with the initial contents of the role's disk. */
  readonly files: string;
}

type Environment = Readonly<Record<string, string>>;

/** `folder`: the URL of the folder that contains the bundled programs. */
export function hostApp(hosted: HostedApp, folder: string): System {
  const programs = new Map<string, Program>();
  const programOf = (file: string): Program => {
    const program = programs.get(file) ?? loadProgram(fileURLToPath(new URL(file, folder)));
    programs.set(file, program);
    return program;
  };
  const images = new Map(
    hosted.roles.map(({ name, files }) => [
      name,
      makeImage(usualFolders, JSON.parse(readFileSync(new URL(files, folder), "utf8")) as StartFiles),
    ]),
  );
  const empty = makeImage(usualFolders);
  const [root, from] = [resolve(hosted.root), resolve(dirname(hosted.name))];
  let definition: App | undefined;
  /** `added`: what the scenario puts into the environment. */
  const optionsFor = (ctx: Context, file: string, role?: AppRole, added: Environment = {}): MachineOptions => {
    const image = images.get(ctx.role) ?? empty;
    const env = (): Environment => ({ ...(typeof role?.env === "function" ? role.env(nodeOf(ctx)) : role?.env), ...added });
    return {
      program: programOf(file),
      env,
      image,
      facts: definition?.facts,
      ...(role?.args === undefined ? {} : { argv: role.args }),
    };
  };
  return programsIn(hostedWorld, {
    name: hosted.name,
    description: hosted.description,
    roles: hosted.roles.map(({ name, nodes }) => ({ name, default: nodes, min: 1 })),
    client: { target: "any", tryMs: hosted.timeoutMs, timeoutMs: hosted.timeoutMs, retry: false },
    surround() {
      if (!canDrain()) throw new Error(misplaced);
      definition ??= readDefinition(programOf(hosted.client));
      dropNotices();
      const release = leadGlobals();
      return () => {
        release();
        printNotices(fileURLToPath(new URL(".", folder)));
      };
    },
    create(ctx: Context, options) {
      const { program, entry } = hosted.roles.find(({ name }) => name === ctx.role)!;
      return new Machine(ctx as Context<Segment>, {
        ...optionsFor(ctx, program, definition!.roles[ctx.role], options as Environment),
        entry,
        missed: warnOfMissed(ctx.role, root, from),
      });
    },
    createClient: (ctx: ClientContext, _options, _settings, policy) =>
      new ClientMachine(ctx as ClientContext<Segment>, optionsFor(ctx, hosted.client), policy),
    invariants: [starts],
    goals: hosted.facts,
    // A fact named like a role gets no selector, so that the name still targets the role.
    selectors: Object.fromEntries(hosted.facts.filter((fact) => !images.has(fact)).map((fact) => [fact, selectorOf(fact)])),
  });
}

/** How long a client waits for an answer, in ms, unless the app overrides it. */
export const defaultClientMs = 2_000;

const misplaced =
  "a run of an app was started inside a promise callback (after an await), where Node cannot run the app's own promises; start it in a setImmediate callback, or use runScenarios, which does so";

function nodeOf(ctx: Context): AppNode {
  return { id: ctx.id, role: ctx.role, peers: ctx.nodes(ctx.role), nodes: (role) => ctx.nodes(role) };
}
