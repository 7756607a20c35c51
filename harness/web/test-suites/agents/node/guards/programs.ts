/** Follows the programs that the process starts. They get the agent too, and none starts or gets a signal during attempts. */

import childProcess, { ChildProcess } from "node:child_process";
import { basename } from "node:path";
import workerThreads, { type WorkerOptions } from "node:worker_threads";
import { settingsVariable } from "../../../protocol.ts";
import { areCallsBlocked, attemptRequest } from "../context.ts";
import { wrap } from "../hooks.ts";
import { reportUse, settingsText } from "../link.ts";
import { recordRefusal, refusal } from "./calls.ts";
import { announceProcess, isProcessOfTests, isSealed, recordBlocked, sharedPath } from "./seal.ts";
import { blockedProgramIn } from "./sealed-programs.ts";

interface SpawnOptions {
  readonly file: string;
  args: string[];
  readonly cwd?: string;
  envPairs?: string[];
}

const containerCommand = /(?:^|[;&|(]|\bsudo)\s*(?:\S*\/)?(?:docker|podman)(?:-compose)?(?:\s|$)/;
const watchers = new Set<string[]>();

function starting(command: string): void {
  const name = basename(command.trim().split(/\s/)[0]!);
  if (containerCommand.test(command)) reportUse("containers");
  for (const started of watchers) started.push(name);
  if (!areCallsBlocked()) return;
  recordRefusal(attemptRequest(), `the program ${name}`);
  throw refusal(name, "EACCES");
}

/** Signal 0 only checks that the process exists. */
function signalling(pid: number | undefined, signal: unknown): void {
  if (!areCallsBlocked() || signal === 0 || pid === process.pid) return;
  recordRefusal(attemptRequest(), "another process (a signal)");
  throw refusal("a signal to another process", "EPERM");
}

const preloadOf = (agent: string): string => `--require ${JSON.stringify(agent)}`;

/** A test may give a server an environment of its own. */
function withAgent(env: NodeJS.ProcessEnv, agent: string): NodeJS.ProcessEnv {
  const [preload, given = ""] = [preloadOf(agent), env["NODE_OPTIONS"]];
  return {
    ...env,
    NODE_OPTIONS: given.includes(preload) ? given : `${preload} ${given}`.trim(),
    [settingsVariable]: env[settingsVariable] ?? settingsText,
  };
}

const envOf = ({ envPairs = [] }: SpawnOptions): NodeJS.ProcessEnv =>
  Object.fromEntries(envPairs.map((pair) => [pair.slice(0, pair.indexOf("=")), pair.slice(pair.indexOf("=") + 1)]));

/** A script of package.json may also replace NODE_OPTIONS. */
function keepAgent(options: SpawnOptions, agent: string): void {
  const preload = preloadOf(agent);
  options.envPairs = Object.entries(withAgent(envOf(options), agent)).map(([name, value]) => `${name}=${value}`);
  if (!isShell(options)) return;
  // The shell joins adjacent words. An assignment after a quote may be part of a string, and is left alone.
  const quoted = `'${preload.replaceAll("'", "'\\''")} '`;
  options.args[2] = options.args[2]!.replace(/^[^'"]*?(?<![^\s;&|(])NODE_OPTIONS=/, (start) => start + quoted);
}

const isShell = ({ file, args }: SpawnOptions): boolean =>
  /^(?:ba|da|z)?sh$/.test(basename(file)) && args[1] === "-c" && args.length > 2;

/** Takes the place of a blocked program, which then fails as a missing one does. Few callers expect `spawn` to throw. */
const missing = (name: string): string => sharedPath(`${name} is blocked in a run in which seedquake repeats requests`);

/** `agent`: the path of the agent's script. */
export function guardPrograms(agent: string): void {
  wrap<ChildProcess, [SpawnOptions]>(ChildProcess.prototype, "spawn", (child, [options], call) => {
    const command = isShell(options) ? options.args[2]! : [options.file, ...options.args.slice(1)];
    starting(isShell(options) ? options.args[2]! : options.file);
    keepAgent(options, agent);
    if (!isSealed) return call();
    const blocked = blockedProgramIn(command, envOf(options), options.cwd);
    const result = call([blocked === undefined ? options : { ...options, file: missing(blocked) }]);
    announceProcess(child.pid);
    return result;
  });
  for (const method of ["spawnSync", "execSync", "execFileSync"])
    wrap(childProcess, method, (_, [file, ...rest], call) => {
      starting(String(file));
      if (!isSealed) return call();
      const args = (rest.find(Array.isArray) ?? []) as string[];
      const given = (rest.find((one) => one && !Array.isArray(one)) ?? {}) as childProcess.SpawnSyncOptions;
      const options = { ...given, env: withAgent(given.env ?? process.env, agent) };
      const words = [String(file), ...args];
      const blocked = blockedProgramIn(method === "execSync" || given.shell ? words.join(" ") : words, options.env, given.cwd);
      if (method === "execSync") return call([file, blocked === undefined ? options : { ...options, shell: missing(blocked) }]);
      return call(blocked === undefined ? [file, args, options] : [missing(blocked), [], { ...options, shell: false }]);
    });
  // `process.kill` calls this, also where a module has kept a reference to it.
  wrap<unknown, [number, number]>(process, "_kill", (_, [pid, signal], call) => {
    signalling(Number(pid), signal);
    if (!isSealed || signal === 0 || isProcessOfTests(Math.abs(pid))) return call();
    // An attempt may have queued it.
    recordBlocked("another process (a signal)");
    return 0;
  });
  wrap<ChildProcess>(ChildProcess.prototype, "kill", ({ pid }, [signal], call) => {
    signalling(pid, signal);
    return call();
  });
  if (!isSealed) return;
  // A shell may have started this process.
  announceProcess(process.pid);
  keepAgentInThreads(agent);
}

/** A thread may be given an environment of its own too. */
function keepAgentInThreads(agent: string): void {
  type Class = new () => object;
  const construct = (target: Class, [file, options]: [unknown, WorkerOptions?], newTarget: Class): object => {
    const env = options?.env ?? process.env;
    // Node checks NODE_OPTIONS more strictly in an explicit environment, so none is added without need.
    const hasAgent =
      typeof env !== "object" || (env["NODE_OPTIONS"]?.includes(preloadOf(agent)) === true && settingsVariable in env);
    return Reflect.construct(target, [file, hasAgent ? options : { ...options, env: withAgent(env, agent) }], newTarget);
  };
  Reflect.set(workerThreads, "Worker", new Proxy(workerThreads.Worker as unknown as Class, { construct }));
}

/** Returns a function that stops watching, and returns the names of the programs that have been started meanwhile. */
export function watchPrograms(): () => readonly string[] {
  const started: string[] = [];
  watchers.add(started);
  return () => {
    watchers.delete(started);
    return started;
  };
}
