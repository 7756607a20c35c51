/**
 * The entry point of the supervisor's process. It reads commands from file descriptor 3 and responds on descriptor 4. The first
 * command is the `RunSpec`, and the run is over when the descriptors close.
 *
 * If it is given the bundle of an app as an argument, it only writes the outline of that app and exits.
 */

import { cpSync, rmSync, writeFileSync } from "node:fs";
import { Socket } from "node:net";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import type { App } from "../../common/define.ts";
import { learnedSecrets } from "../../common/run-secrets.ts";
import { guard } from "../inside/guard.ts";
import type { AppFiles, ProgramCommand, RunSpec, Turn } from "../orders.ts";
import { outlineText } from "../outline.ts";
import type { Release } from "./app/context.ts";
import { AppRun } from "./app-run.ts";
import type { Launch } from "./child.ts";
import { findProgram } from "./programs.ts";
import { Supervisor } from "./supervisor.ts";

async function importApp(bundle: string, query = ""): Promise<App> {
  return ((await import(pathToFileURL(bundle).href + query)) as { readonly default: App }).default;
}

/** How to start a server that is a single program, which exchanges messages on its standard input and output. */
function programLaunch({ system, env }: Pick<RunSpec, "system" | "env">, cwd: string): Launch {
  const {
    command: [name, ...args],
    from,
    files,
  } = system as ProgramCommand;
  // A file that the node has changed stays as it is.
  for (const path of files?.paths ?? []) cpSync(join(files!.from, path), join(cwd, path), { force: false, dereference: true });
  // Nothing but PATH comes from our own environment, where real credentials may be.
  const plain = { PATH: process.env["PATH"], PWD: cwd, HOME: cwd, TMPDIR: cwd };
  const NODE_OPTIONS = `--require ${JSON.stringify(join(__dirname, "live-preload.cjs"))} ${env["NODE_OPTIONS"] ?? ""}`;
  const command = [findProgram("this scenario", name!, from), ...args];
  return { command, cwd, env: { ...plain, ...env, NODE_OPTIONS }, messageChannel: "stdio" };
}

/** Imports the old version of the app's file, with that version's environment variables. */
async function importOld({ system, env }: Pick<RunSpec, "system" | "env">): Promise<Release> {
  const [files, before] = [system as AppFiles, { ...process.env }];
  Object.assign(process.env, env);
  const app = await importApp(join(files.kept, files.bundle), "?old");
  for (const name of Object.keys(env)) delete process.env[name];
  Object.assign(process.env, before);
  return { version: "old", app, files, env };
}

async function begin(supervisor: Supervisor, spec: RunSpec): Promise<void> {
  const { system } = spec;
  if ("command" in system) {
    for (const { id } of spec.servers) {
      const launchOf = (version: string): Launch =>
        programLaunch((version === "old" && spec.old) || spec, supervisor.folderOf(id));
      supervisor.launchers.set(id, launchOf);
      void supervisor.add(id, launchOf("old")).start();
    }
    return;
  }
  const old = spec.old && (await importOld(spec.old));
  // The app's file reads the scenario's variables as its clients do.
  Object.assign(process.env, spec.env);
  const run = new AppRun(supervisor, await importApp(join(system.kept, system.bundle)), system, spec, old);
  supervisor.hooks = run;
  await run.begin();
}

function supervise(): void {
  const supervisor = new Supervisor();
  const parent = process.ppid;
  let spec: RunSpec | undefined;
  let begun: Promise<unknown> = Promise.resolve();
  let timer: NodeJS.Timeout | undefined;
  let reportedSecrets = 0;
  const respond = (): void => {
    if (timer === undefined) return;
    clearTimeout(timer);
    timer = undefined;
    const secrets = learnedSecrets.slice(reportedSecrets);
    reportedSecrets = learnedSecrets.length;
    if (secrets.length > 0) supervisor.news.unshift({ kind: "secrets", secrets });
    try {
      writeFileSync(4, `${JSON.stringify(supervisor.news.splice(0))}\n`);
    } catch {
      // Nobody reads any more, which the other descriptor tells as well.
    }
  };
  let isSoon = false;
  const respondSoon = (): void => {
    if (isSoon) return;
    isSoon = true;
    setImmediate(() => {
      isSoon = false;
      respond();
    });
  };
  supervisor.onNews = respondSoon;
  process.on("exit", () => supervisor.cleanUp());
  for (const name of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(name, () => process.exit(1));
  // The app's file runs here too, and may have opened connections that the guard refuses.
  process.on("uncaughtException", (error) => supervisor.fail(error));
  const lines = createInterface({ input: new Socket({ fd: 3, writable: false }) });
  lines.on("line", (line) => {
    if (spec === undefined) {
      spec = JSON.parse(line) as RunSpec;
      const starting = begin(supervisor, spec);
      if ("command" in spec.system) begun = starting;
      starting.then(() => supervisor.started()).catch((error: unknown) => supervisor.fail(error));
      return;
    }
    const { orders, waitMs, ends } = JSON.parse(line) as Turn;
    // The end of the process is the response.
    if (ends === true) return void supervisor.end().finally(() => process.exit(0));
    for (const order of orders) void supervisor.inTurn(() => begun.then(() => supervisor.obey(order)));
    timer = setTimeout(respond, waitMs);
    if (waitMs < 0.5 || supervisor.news.length > 0) respondSoon();
  });
  lines.on("close", async () => {
    await supervisor.end();
    // A seedquake that was killed cannot remove the folder of its bundles. Its end shows a moment after that of its descriptors.
    await sleep(200);
    if (process.ppid !== parent && spec !== undefined && "kept" in spec.system)
      rmSync(spec.system.kept, { recursive: true, force: true });
    process.exit(0);
  });
}

guard();
const [bundle] = process.argv.slice(2);
if (bundle === undefined) supervise();
else {
  importApp(bundle).then(
    (app) => {
      writeFileSync(3, outlineText(app));
      process.exit(0);
    },
    (error: Error) => {
      writeFileSync(2, error.message);
      process.exit(1);
    },
  );
}
