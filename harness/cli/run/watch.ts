/** seedquake run --watch: runs the affected scenarios after every change. Each round is a new process, so that it loads the new code. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, type FSWatcher, readdirSync, realpathSync, statSync, watch as watchFolder } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { setTimeout as after } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { ancestorsOf, isWithin, realPathOf, reportFolders } from "../../hosts/common/paths.ts";
import { covers, type InputsByFile, inputsOf, isOutput } from "../../project/inputs.ts";
import { type InputPath, type Inputs, joinInputs } from "../../scenario/inputs.ts";
import { countOf } from "../../text/count.ts";
import { openScenarios } from "../open-scenario.ts";
import { complain, exit, out, paint } from "../terminal.ts";
import { trackedLinks } from "./git.ts";
import type { RoundMessage } from "./watch-round.ts";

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
export function nextRound(cause: Cause, inputs: InputsByFile, last: readonly string[]): readonly string[] {
  const all = [...inputs.keys()];
  if (cause === "all") return all;
  if (cause === "same") return all.filter((file) => last.includes(file));
  const changed = [...cause].flatMap((path) => [path, realPathOf(path) ?? path]);
  return all.filter((file) => inputs.get(file)!.paths.some((input) => changed.some((path) => covers(input, path))));
}

const isFolder = (path: string): boolean => existsSync(path) && statSync(path).isDirectory();

/** A file, or a path that does not exist yet, is watched through the nearest folder above it. */
function foldersOfInput({ path, isShallow }: InputPath): string[] {
  if (!isFolder(path)) return ancestorsOf(dirname(path)).filter(isFolder).slice(0, 1);
  if (isShallow) return [path];
  const folders = [path];
  for (const folder of folders) {
    const below = ifWatchable(folder, () => readdirSync(folder, { withFileTypes: true })) ?? [];
    const paths = below.flatMap((entry) => (entry.isDirectory() ? join(folder, entry.name) : []));
    folders.push(...paths.filter((one) => !isOutput(one, path)));
  }
  return folders;
}

const unwatchable = new Set<string>();

/** A folder may belong to a container's user, or may just have been deleted. Each kind of error is reported once. */
function ifWatchable<Result>(folder: string, use: () => Result): Result | undefined {
  try {
    return use();
  } catch (error) {
    const { code } = Object(error);
    if (code !== "ENOENT" && !unwatchable.has(code)) complain(`--watch: ${folder} cannot be watched (${code})`);
    unwatchable.add(code);
    return undefined;
  }
}

/** The folders to watch: those of all inputs, and those with scenarios, where new ones may appear. */
export function foldersOf(inputs: InputsByFile, given: readonly string[]): readonly string[] {
  const ofInputs = joinInputs([...inputs.values()]).paths.flatMap(foldersOfInput);
  return [...new Set([...ofInputs, ...given.map((folder) => realpathSync(folder))])].sort();
}

/** Adds the targets of the links inside an input, and the links that lead to an input. */
export function withLinks(inputs: Inputs, links: readonly string[]): Inputs {
  const paths = links.flatMap((link): InputPath[] => {
    const target = realPathOf(link);
    if (target === undefined) return [];
    if (inputs.paths.some((input) => isWithin(link, input.path) && covers(input, link))) return [{ path: target }];
    if (!inputs.paths.some((input) => covers(input, target))) return [];
    // Only the folder of a link reports that it has another target.
    const pattern = `^${RegExp.escape(basename(link))}$`;
    return [{ path: dirname(link), pattern, isShallow: true }];
  });
  return joinInputs([inputs, { paths }]);
}

/** The inputs that the scenario files name now, with those that the rounds have reported. */
class WatchedInputs {
  named: InputsByFile = new Map();
  links: readonly string[] = [];
  private readonly reported = new Map<string, Inputs>();
  private readonly shared: readonly InputPath[];

  /** `shared`: the files that every scenario depends on. */
  constructor(shared: readonly string[]) {
    this.shared = shared.map((path) => ({ path: resolve(path) }));
  }

  get all(): InputsByFile {
    const more = (file: string): Partial<Inputs>[] => [this.reported.get(file) ?? {}, { paths: this.shared }];
    return new Map([...this.named].map(([file, inputs]) => [file, withLinks(joinInputs([inputs, ...more(file)]), this.links)]));
  }

  /** `files`: those of the round. */
  learn(message: RoundMessage, files: readonly string[]): void {
    if ("beforeError" in message) {
      for (const file of files) this.reported.set(file, joinInputs([this.reported.get(file) ?? {}, message.beforeError]));
      return;
    }
    for (const path of message.outputs) reportFolders.add(resolve(path));
    for (const [file, inputs] of message.loaded) {
      const [reason] = inputs.unknown;
      if (reason !== undefined && !this.reported.has(file))
        out(paint("dim", `-- a change for ${file} may be missed, because ${reason}`));
      this.reported.set(file, inputs);
    }
  }
}

/** The arguments for the process of a round: what the user typed without --watch, limited to these files, with earlier failures first. */
export function roundArgs([command = "run", ...typed]: readonly string[], files: readonly string[]): string[] {
  const only = files.flatMap((file) => ["--only", file]);
  return [command, "--failed-first", ...only, ...typed.filter((word) => word !== "--watch")];
}

/** The meaning of a key. Other keys do nothing. */
export function causeOf(letter: string): "all" | "same" | "quit" | undefined {
  if (letter === "a") return "all";
  if (letter === "\r" || letter === "\n") return "same";
  // In raw mode Ctrl-C and Ctrl-D arrive as characters.
  return ["q", "\u0003", "\u0004"].includes(letter) ? "quit" : undefined;
}

/** A queue of causes for new rounds. `onPut` is called for one that interrupts, so that a running round can be stopped. */
class CauseQueue {
  onPut: () => void = () => {};
  readonly causes: (Cause | "quit")[] = [];
  private readonly waiting: ((cause: Cause | "quit") => void)[] = [];

  put(cause: Cause | "quit", interrupts = true): void {
    const waiting = this.waiting.shift();
    if (waiting === undefined) this.causes.push(cause);
    else waiting(cause);
    if (interrupts) this.onPut();
  }

  take(): Promise<Cause | "quit"> {
    const cause = this.causes.shift();
    if (cause !== undefined) return Promise.resolve(cause);
    return new Promise((resolve) => void this.waiting.push(resolve));
  }
}

/**
 * Watches folders. Reports changes after a short pause, because editors write a file in several steps.
 * chokidar examines every file first, which takes 25 times as long, and the folders are chosen again in every round.
 */
class FolderWatcher {
  private watchers: FSWatcher[] = [];
  private changed = new Set<string>();
  private timer: NodeJS.Timeout | undefined;
  private readonly onChange: (changed: ReadonlySet<string>) => void;

  constructor(onChange: (changed: ReadonlySet<string>) => void) {
    this.onChange = onChange;
  }

  listen(folders: readonly string[]): void {
    const earlier = this.watchers;
    this.watchers = folders.flatMap((folder) => {
      const onEvent = (_: string, name: string | null): void => this.add(folder, name);
      return ifWatchable(folder, () => watchFolder(folder, onEvent)) ?? [];
    });
    for (const watcher of earlier) watcher.close();
  }

  private add(folder: string, name: string | null): void {
    if (name === null || isOutput(join(folder, name), folder)) return;
    this.changed.add(join(folder, name));
    clearTimeout(this.timer);
    this.timer = setTimeout(() => {
      const { changed } = this;
      this.changed = new Set();
      this.onChange(changed);
    }, quietMs);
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
async function runRound(
  args: readonly string[],
  queue: CauseQueue,
  onMessage: (message: RoundMessage) => void,
): Promise<{ readonly status: number; readonly cut: boolean }> {
  const child = spawn(process.execPath, [program, ...args], { stdio: ["ignore", "inherit", "inherit", "ipc"] });
  child.on("message", (message) => onMessage(message as RoundMessage));
  let cut = false;
  queue.onPut = () => {
    cut = true;
    child.kill("SIGINT");
  };
  const [code] = (await once(child, "close")) as [number | null];
  queue.onPut = () => {};
  return { status: code ?? exit.interrupted, cut };
}

/** Runs rounds until the user quits. `typed`: the command line as it was typed. Returns the exit status of the last round. */
export async function watch(paths: readonly string[], typed: readonly string[], baseline?: string): Promise<number> {
  const inputs = new WatchedInputs(baseline === undefined ? [] : [baseline]);
  const queue = new CauseQueue();
  const watcher = new FolderWatcher((changed) => queue.put(changed, nextRound(changed, inputs.all, []).length > 0));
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
  const folders = paths.filter(isFolder);
  let status: number = exit.asExpected;
  let last: readonly string[] = [];
  let unfinished: readonly string[] = [];
  try {
    for (let cause: Cause | "quit" = "all"; cause !== "quit"; cause = await queue.take()) {
      await waitForBuild(queue);
      inputs.named = await inputsOf(openScenarios(paths).files, undefined, builtIn);
      inputs.links = trackedLinks(process.cwd());
      const dependencies = inputs.all;
      watcher.listen(foldersOf(dependencies, folders));
      const chosen = new Set([...nextRound(cause, dependencies, last), ...(typeof cause === "string" ? [] : unfinished)]);
      if (chosen.size === 0) continue;
      last = [...dependencies.keys()].filter((file) => chosen.has(file));
      out(paint("dim", `\n-- ${last.length} of ${countOf(dependencies.size, "file")}: ${describeCause(cause)}`));
      const ended = await runRound(roundArgs(typed, last), queue, (message) => {
        inputs.learn(message, last);
        watcher.listen(foldersOf(inputs.all, folders));
      });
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
