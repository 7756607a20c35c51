/** seedquake run --watch: runs the affected scenarios after every change. Each round is a new process, so that it loads the new code. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, type FSWatcher, realpathSync, statSync, watch as watchFolder } from "node:fs";
import { basename, dirname, join, sep } from "node:path";
import { setTimeout as after } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { countOf } from "../../text/count.ts";
import { openScenarios } from "../open-scenario.ts";
import { exit, out, paint } from "../terminal.ts";
import { affectedBy, type Dependencies, dependenciesOf, membersOf } from "./affected.ts";

const program = fileURLToPath(new URL("../../cli.js", import.meta.url));
/** The compiled built-in protocols. A change to their sources counts when they have been built. */
const builtIn = fileURLToPath(new URL("../../../protocols", import.meta.url));
/** A build deletes all files first and writes these last, so they show that it is complete. */
const builtLast = [program, fileURLToPath(new URL("../../../summary.schema.json", import.meta.url))].filter((path) =>
  existsSync(path),
);
const quietMs = 150;

/** Why the next round starts: all scenarios, the same as last time, or these changed files. */
export type Cause = "all" | "same" | ReadonlySet<string>;

/** The scenario files of the next round. None when the changes affect no scenario. */
export function nextRound(cause: Cause, dependenciesOf: Dependencies, last: readonly string[]): readonly string[] {
  const all = [...dependenciesOf.keys()];
  if (cause === "all") return all;
  if (cause === "same") return all.filter((file) => last.includes(file));
  return affectedBy(cause, dependenciesOf);
}

/** The folders to watch: those of all dependencies, and those with scenarios, where new ones may appear. */
export function foldersOf(dependenciesOf: Dependencies, given: readonly string[]): readonly string[] {
  const files = [...dependenciesOf.values()].flatMap((on) => [...on]);
  return [
    ...new Set([
      ...files.map((file) => (file.endsWith(sep) ? file.slice(0, -1) : dirname(file))),
      ...given.map((folder) => realpathSync(folder)),
    ]),
  ].sort();
}

/** The arguments for the process of a round: what the user typed without --watch, limited to these files, with earlier failures first. */
export function roundArgs([command = "run", ...typed]: readonly string[], files: readonly string[]): string[] {
  const only = files.flatMap((file) => [file, ...membersOf(file)]).flatMap((file) => ["--only", file]);
  return [command, "--failed-first", ...only, ...typed.filter((word) => word !== "--watch")];
}

/** The meaning of a key. Other keys do nothing. */
export function causeOf(letter: string): "all" | "same" | "quit" | undefined {
  if (letter === "a") return "all";
  if (letter === "\r" || letter === "\n") return "same";
  // In raw mode Ctrl-C and Ctrl-D arrive as characters.
  return ["q", "\u0003", "\u0004"].includes(letter) ? "quit" : undefined;
}

/** A queue of causes for new rounds. `onPut` is called for every new one, so that a running round can be stopped. */
class CauseQueue {
  onPut: () => void = () => {};
  readonly causes: (Cause | "quit")[] = [];
  private readonly waiting: ((cause: Cause | "quit") => void)[] = [];

  put(cause: Cause | "quit"): void {
    const waiting = this.waiting.shift();
    if (waiting === undefined) this.causes.push(cause);
    else waiting(cause);
    this.onPut();
  }

  take(): Promise<Cause | "quit"> {
    const cause = this.causes.shift();
    if (cause !== undefined) return Promise.resolve(cause);
    return new Promise((resolve) => void this.waiting.push(resolve));
  }
}

/** Watches folders. Reports changes after a short pause, because editors write a file in several steps. */
class FolderWatcher {
  private watchers: FSWatcher[] = [];
  private changed = new Set<string>();
  private timer: NodeJS.Timeout | undefined;
  private readonly onChange: (changed: ReadonlySet<string>) => void;

  constructor(onChange: (changed: ReadonlySet<string>) => void) {
    this.onChange = onChange;
  }

  listen(folders: readonly string[]): void {
    this.close();
    this.watchers = folders.map((folder) =>
      watchFolder(folder, (_, name) => {
        if (name === null) return;
        this.changed.add(join(folder, name));
        clearTimeout(this.timer);
        this.timer = setTimeout(() => {
          const { changed } = this;
          this.changed = new Set();
          this.onChange(changed);
        }, quietMs);
      }),
    );
  }

  close(): void {
    for (const watcher of this.watchers) watcher.close();
  }
}

/** Waits until a running build is complete, or until the user quits. */
async function waitForBuild(queue: CauseQueue): Promise<void> {
  while (!builtLast.every((path) => existsSync(path)) && !queue.causes.includes("quit")) await after(quietMs);
}

/** Runs one round as a separate process. A new cause interrupts it. */
async function runRound(args: readonly string[], queue: CauseQueue): Promise<{ readonly status: number; readonly cut: boolean }> {
  const child = spawn(process.execPath, [program, ...args], { stdio: ["ignore", "inherit", "inherit"] });
  let cut = false;
  queue.onPut = () => {
    cut = true;
    child.kill("SIGINT");
  };
  const [code] = (await once(child, "exit")) as [number | null];
  queue.onPut = () => {};
  return { status: code ?? exit.interrupted, cut };
}

/** Runs rounds until the user quits. `typed`: the command line as it was typed. Returns the exit status of the last round. */
export async function watch(paths: readonly string[], typed: readonly string[]): Promise<number> {
  const queue = new CauseQueue();
  const watcher = new FolderWatcher((changed) => queue.put(changed));
  const { stdin } = process;
  const onKeys = (keys: Buffer): void => {
    for (const letter of keys.toString()) {
      const cause = causeOf(letter);
      if (cause !== undefined) queue.put(cause);
    }
  };
  const onSignal = (): void => queue.put("quit");
  if (stdin.isTTY) stdin.setRawMode(true);
  stdin.on("data", onKeys);
  process.on("SIGINT", onSignal).on("SIGTERM", onSignal);
  const folders = paths.filter((path) => statSync(path, { throwIfNoEntry: false })?.isDirectory() === true);
  let status: number = exit.asExpected;
  let last: readonly string[] = [];
  let unfinished: readonly string[] = [];
  try {
    for (let cause: Cause | "quit" = "all"; cause !== "quit"; cause = await queue.take()) {
      await waitForBuild(queue);
      const dependencies = await dependenciesOf(openScenarios(paths).files, builtIn);
      watcher.listen(foldersOf(dependencies, folders));
      const chosen = new Set([...nextRound(cause, dependencies, last), ...(typeof cause === "string" ? [] : unfinished)]);
      if (chosen.size === 0) continue;
      last = [...dependencies.keys()].filter((file) => chosen.has(file));
      out(paint("dim", `\n-- ${last.length} of ${countOf(dependencies.size, "file")}: ${describeCause(cause)}`));
      const ended = await runRound(roundArgs(typed, last), queue);
      status = ended.status;
      unfinished = ended.cut ? last : [];
      if (!ended.cut) out(paint("dim", "-- waiting for changes; Enter: run these again, a: run all, q: quit"));
    }
    return status;
  } finally {
    watcher.close();
    stdin.off("data", onKeys).pause();
    if (stdin.isTTY) stdin.setRawMode(false);
    process.off("SIGINT", onSignal).off("SIGTERM", onSignal);
  }
}

function describeCause(cause: Cause): string {
  if (cause === "all") return "all";
  if (cause === "same") return "repeated";
  const [first, ...others] = [...cause].map((path) => basename(path));
  return `${first}${others.length === 0 ? "" : ` and ${others.length} more`} changed`;
}
