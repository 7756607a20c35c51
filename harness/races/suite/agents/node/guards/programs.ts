/** Follows the programs that the process starts. They get the agent too, and none starts during attempts, since nothing would guard it. */

import childProcess, { ChildProcess } from "node:child_process";
import { basename } from "node:path";
import { settingsVariable } from "../../../protocol.ts";
import { areCallsBlocked, attemptRequest } from "../context.ts";
import { wrap } from "../hooks.ts";
import { reportUse, settingsText } from "../link.ts";
import { recordRefusal, refusal } from "./calls.ts";

interface SpawnOptions {
  readonly file: string;
  args: string[];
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

/** A test may give a server an environment of its own, and a script of package.json may replace NODE_OPTIONS. */
function keepAgent(options: SpawnOptions, agent: string): void {
  const preload = `--require ${JSON.stringify(agent)}`;
  const pairs = options.envPairs ?? [];
  const valueIn = (name: string): string | undefined => pairs.find((pair) => pair.startsWith(`${name}=`))?.slice(name.length + 1);
  const given = valueIn("NODE_OPTIONS") ?? "";
  options.envPairs = [
    ...pairs.filter((pair) => !pair.startsWith("NODE_OPTIONS=")),
    `NODE_OPTIONS=${given.includes(preload) ? given : `${preload} ${given}`.trim()}`,
    ...(valueIn(settingsVariable) === undefined ? [`${settingsVariable}=${settingsText}`] : []),
  ];
  if (!isShell(options)) return;
  // The shell joins adjacent words. An assignment after a quote may be part of a string, and is left alone.
  const quoted = `'${preload.replaceAll("'", "'\\''")} '`;
  options.args[2] = options.args[2]!.replace(/^[^'"]*?(?<![^\s;&|(])NODE_OPTIONS=/, (start) => start + quoted);
}

const isShell = ({ file, args }: SpawnOptions): boolean =>
  /^(?:ba|da|z)?sh$/.test(basename(file)) && args[1] === "-c" && args.length > 2;

/** `agent`: the path of the agent's script. */
export function guardPrograms(agent: string): void {
  wrap<ChildProcess, [SpawnOptions]>(ChildProcess.prototype, "spawn", (_, [options], call) => {
    starting(isShell(options) ? options.args[2]! : options.file);
    keepAgent(options, agent);
    return call();
  });
  for (const name of ["spawnSync", "execSync", "execFileSync"])
    wrap(childProcess, name, (_, [command], call) => {
      starting(String(command));
      return call();
    });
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
