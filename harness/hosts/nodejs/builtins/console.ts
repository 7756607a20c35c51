/** The console of a hosted program, which prints to the log of the run. */

import { Console } from "node:console";
import { format, inspect } from "node:util";
import type { AppProcess } from "../app-process.ts";

export function makeConsole(proc: AppProcess): object {
  const { host } = proc;
  const say = (text: string): void => proc.print(text);
  const print = (...args: unknown[]): void => say(format(...args));
  const times = new Map<string, number>();
  const counts = new Map<string, number>();
  const console: Record<string, unknown> = {
    dir: (value: unknown, options?: object) => say(inspect(value, options)),
    groupEnd() {},
    // Without a debugger, these do nothing in Node either.
    profile() {},
    profileEnd() {},
    timeStamp() {},
    createTask: () => ({ run: (work: () => unknown) => work() }),
    context: () => console,
    clear() {},
    assert: (condition: unknown, ...args: unknown[]) => {
      if (!condition) say(`Assertion failed${args.length === 0 ? "" : `: ${format(...args)}`}`);
    },
    time: (label = "default") => void times.set(label, host.elapsed()),
    timeEnd: (label = "default") => say(`${label}: ${(host.elapsed() - (times.get(label) ?? 0)).toFixed(3)}ms`),
    timeLog: (label = "default") => say(`${label}: ${(host.elapsed() - (times.get(label) ?? 0)).toFixed(3)}ms`),
    count: (label = "default") => {
      counts.set(label, (counts.get(label) ?? 0) + 1);
      say(`${label}: ${counts.get(label)}`);
    },
    countReset: (label = "default") => void counts.delete(label),
  };
  for (const name of ["log", "info", "debug", "warn", "error", "trace", "group", "groupCollapsed", "table", "dirxml"])
    console[name] = print;
  console["Console"] = Console;
  return console;
}
