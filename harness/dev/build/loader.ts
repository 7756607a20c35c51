/**
 * Loads the bundle with its code cache: what V8 compiled of it in earlier processes. Several megabytes would take longer to compile than
 * most commands run. All commands share one cache, and the workers another. A command adds what it has compiled the first time that it runs.
 *
 * This file becomes dist/bundle/load.cjs. It is CommonJS there, so that an entry point can load it at once, without `await`.
 */

import { readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { basename, join } from "node:path";
import { setTimeout } from "node:timers";
import { pathToFileURL } from "node:url";
import { cachedDataVersionTag } from "node:v8";
import { Script } from "node:vm";
import { isMainThread, threadId } from "node:worker_threads";

const bundle = join(__dirname, "seedquake.js");
/** Compiled code fits only the version and the flags of V8 that made it. */
const versionTag = cachedDataVersionTag();
const cacheFile = `${bundle}.${versionTag.toString(16)}-${isMainThread ? "main" : "worker"}.compiled`;
/** The code has the bundle's path in it, which stack traces would show after the package was moved or copied. */
const place = Buffer.from(bundle).toString("base64");

/** The major version in `engines` of package.json. */
const oldestNode = 26;
/** The exit status for an error in a file or on the command line. */
const errorStatus = 2;
/** V8 drops the compiled code of functions that have not run for a while. Code that is saved later than this lacks most of the start-up. */
const freshSeconds = 5;

/** The build loads all entry points, which no command does, and so saves nothing. */
export const options = { savesCode: true };

const provided = new Map<string, unknown>();
let entries: Readonly<Record<string, () => object>> | undefined;
let saveAtEnd = (): void => {};

/** The exports of an entry point, by its source. @throws Error if this Node.js is too old */
export function load(source: string): object {
  requireSupportedNode(source);
  entries ??= evaluate(useOf(source));
  return entries[source]!();
}

/** Hands the bundle a module that it cannot require. */
export function provide(name: string, module: unknown): void {
  provided.set(name, module);
}

/** For a worker, which gets no event when it ends. Does nothing when the cache has its code already. */
export function saveCodeCache(): void {
  saveAtEnd();
}

/** On an older Node.js, the bundle would fail at its first use of a newer feature, which may be in the middle of a campaign. */
function requireSupportedNode(source: string): void {
  if (Number.parseInt(process.versions.node, 10) >= oldestNode) return;
  const found = `found ${process.versions.node} at ${process.execPath}`;
  const sentence = `seedquake needs Node.js ${oldestNode} or newer, but ${found}; install it from https://nodejs.org`;
  if (basename(source) !== "cli.ts") throw new Error(sentence);
  console.error(sentence);
  process.exit(errorStatus);
}

/** What this process is for: "run", "check", "vitest". Each use needs other parts of the bundle. */
function useOf(source: string): string {
  const [entry, command = ""] = [basename(source, ".ts"), process.argv[2]];
  return entry === "cli" && /^(?:[a-z]+|--help)$/.test(command) ? command : entry;
}

function evaluate(use: string): NonNullable<typeof entries> {
  const cache = readCache();
  // The bundle is ASCII, and this is the fastest way to read that.
  const script = new Script(readFileSync(bundle, "latin1"), { filename: bundle, cachedData: cache?.code });
  const module = { exports: {} };
  const nodeRequire = createRequire(bundle);
  script.runInThisContext()(
    module,
    (name: string) => provided.get(name) ?? nodeRequire(name),
    (address: string) => import(address),
    pathToFileURL(bundle).href,
    (name: string) => pathToFileURL(join(__dirname, name)).href,
  );
  if (options.savesCode) addToCache(script, use, script.cachedDataRejected === false ? cache!.uses : []);
  return module.exports;
}

/** Arranges that the code of this use is saved. `uses`: those whose code the script was loaded with, and so still has. */
function addToCache(script: Script, use: string, uses: string[]): void {
  if (uses.includes(use)) return;
  const loadedAt = process.uptime();
  const save = (name: string): void => {
    if (uses.includes(use) || uses.includes(name)) return;
    // After a change of V8's flags, the next start would reject the code.
    if (cachedDataVersionTag() !== versionTag) return;
    const isFresh = process.uptime() - loadedAt < freshSeconds;
    // Late code is better than none, but must not replace what others have saved.
    if (!isFresh && uses.length > 0) return;
    uses.push(isFresh ? name : "late");
    writeCache({ uses, code: script.createCachedData() });
  };
  // Of a command that stops at an error, or runs for long, only the start is saved. That serves until a short one gets to its end.
  const start = `${use}:start`;
  setTimeout(() => save(start), (freshSeconds / 2) * 1_000).unref();
  if (isMainThread) process.once("exit", (status) => save(status === errorStatus ? start : use));
  else saveAtEnd = () => save(use);
}

/** In its file: a line with the place and the uses, then the code. */
interface Cache {
  readonly uses: string[];
  readonly code: Buffer;
}

function readCache(): Cache | undefined {
  try {
    const data = readFileSync(cacheFile);
    const end = data.indexOf("\n");
    const [madeAt, ...uses] = data.toString("latin1", 0, end).trim().split(" ");
    return madeAt === place ? { uses, code: data.subarray(end + 1) } : undefined;
  } catch {
    return undefined;
  }
}

/** Where the package cannot be written, every start compiles again. */
function writeCache({ uses, code }: Cache): void {
  const temporary = `${cacheFile}.${process.pid}-${threadId}`;
  const line = [place, ...uses].join(" ");
  // V8 would first copy code that does not begin at a multiple of eight bytes.
  const head = `${line.padEnd(line.length | 7)}\n`;
  try {
    writeFileSync(temporary, Buffer.concat([Buffer.from(head), code]));
    renameSync(temporary, cacheFile);
  } catch {
    rmSync(temporary, { force: true });
  }
}
