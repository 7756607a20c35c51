/**
 * Decides which programs may start in a sealed run. What one without an agent does can be neither blocked nor undone, so none starts, not
 * even before the first test: a set-up whose teardown is blocked, or is skipped after a failure, would be left half done.
 */

import fs from "node:fs";
import { basename, delimiter, resolve } from "node:path";
import { settings } from "../link.ts";
import { pathOf } from "./journal.ts";
import { recordBlocked } from "./seal.ts";

/** From before any test has mocked them. */
const { closeSync, existsSync, openSync, readSync } = fs;
const pythonAgent = process.env["PYTHONPATH"]?.split(delimiter)[0];

/** The start of the file that `program` names, or nothing if it cannot be read. */
function headOf(path: string): string {
  try {
    const [fd, head] = [openSync(path, "r"), Buffer.alloc(200)];
    try {
      return head.toString("latin1", 0, readSync(fd, head));
    } finally {
      closeSync(fd);
    }
  } catch {
    return "";
  }
}

function isGuarded([program = "", ...args]: readonly string[], env: NodeJS.ProcessEnv, cwd: string): boolean {
  const variables = Object.entries(env).flatMap(([name, value]) => (name.startsWith("PG") ? `${name}=${value}` : []));
  const line = [basename(program), ...args, ...variables].join(" ").replace(/\s/g, " ");
  if (new RegExp(settings.seal!.allowed).test(line)) return true;
  const folders = program.includes("/") ? [""] : (env["PATH"] ?? "").split(delimiter);
  const path = folders.map((folder) => resolve(cwd, folder, program)).find((one) => existsSync(one)) ?? program;
  // The scripts with which pnpm starts a package are shell scripts.
  if (path === process.execPath || (path.includes("/node_modules/.bin/") && headOf(path).includes("\nbasedir=$(dirname")))
    return true;
  const interpreter = /^#!.*/.exec(headOf(path))?.[0] ?? "";
  const runs = (name: string): boolean =>
    [basename(program), interpreter].some((one) => new RegExp(`(?:^|[/ ])${name}(?: |$)`).test(one));
  const keepsPythonAgent =
    pythonAgent !== undefined && env["PYTHONPATH"]?.includes(pythonAgent) === true && !/^-\w*[IES]/.test(args[0] ?? "");
  return runs("node") || (runs("python[\\d.]*") && keepsPythonAgent);
}

/**
 * The words of each command in a line for the shell, with its assignments last. Undefined if the shell itself may write a file, or run a
 * further command.
 */
function commandsIn(line: string, env: NodeJS.ProcessEnv): string[][] | undefined {
  const plain = line
    .replace(/\\.|'[^']*'|"(?:[^"\\`$]|\\.|\$(?!\())*"/gs, (quoted) =>
      quoted.replace(/["'\\]/g, "").replace(/[\s;&|<>()`]/g, "_"),
    )
    .replace(/\d?>&\d|\d?> *\/dev\/null/g, "");
  if (/[>`(]/.test(plain)) return undefined;
  const expand = (word: string): string => word.replace(/\$\{?(\w+)\}?/g, (text, name: string) => env[name] ?? text);
  const commands = plain.split(/[;&|\n]+/).map((command) =>
    command
      .trim()
      .replace(/^((?:\w+=\S* +)*)(?:exec +)?(.*)/, "$2 $1")
      .trim(),
  );
  return commands.filter((command) => command !== "").map((command) => command.split(/\s+/).map(expand));
}

/** `command` is a line for the shell, or a program with its arguments. Returns the name of the program that may not start, if there is one. */
export function blockedProgramIn(command: string | readonly string[], env: NodeJS.ProcessEnv, cwd: unknown): string | undefined {
  const commands = typeof command === "string" ? (commandsIn(command, env) ?? [["sh"]]) : [command];
  const unguarded = commands.find((words) => !isGuarded(words, env, pathOf(cwd) ?? "."));
  if (unguarded === undefined) return undefined;
  const name = basename(unguarded[0]!);
  recordBlocked(`the program ${name}`);
  return name;
}
