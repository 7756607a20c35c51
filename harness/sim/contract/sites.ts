/**
 * Finds the line of protocol code behind an effect or an error: "protocols/raft/raft.ts:214". Effects record this line only in a
 * traced run.
 */

/** The files that a call on ctx passes before it gets here. */
const onTheWay =
  /\/harness\/sim\/(?:contract\/(?:sites|effects|guards)|ambient\/[a-z-]+|mutation\/[a-z]+|node\/context(?:-[a-z]+)?)\.[jt]s$/;
const simulator = /^node:|\/harness\/sim\/(?!testing\/)(?:[a-z]+\/)?[\w-]+\.[jt]s$/;

type Format = NonNullable<typeof Error.prepareStackTrace>;

/**
 * Makes stacks name the sources of a bundle, whoever formats them. The function is injected, because source maps are files and
 * this module reads no files.
 */
let asWritten = (format: Format): Format => format;

export function mapStacks(map: (format: Format) => Format): void {
  asWritten = map;
}

/** A cache by the file and the position that V8 reports, because a lookup in a source map is slow. */
const known = new Map<string, Map<number, string | undefined>>();

/** The deepest call on ctx is Log.append; one more frame is its caller. */
const callDepth = 6;
/** By the kind of effect: how many frames it has taken to reach the caller. Each frame costs time. */
const neededDepths: number[] = [];

let finder: (() => string | undefined) | undefined;
let pathFinder: (() => readonly string[]) | undefined;

/**
 * While apps run, their host finds the line of the user's code behind an effect, because many frames of Node's code and of the
 * host's code lie between that line and the effect. `findPath` returns all the user's lines on the stack, the innermost first.
 */
export function findSitesWith(find: (() => string | undefined) | undefined, findPath?: () => readonly string[]): void {
  finder = find;
  pathFinder = findPath;
}

type StackFinder = () => { readonly site: string | undefined } | undefined;
let stackFinder: StackFinder | undefined;

/** For processes that have no JavaScript on the stack. `find` returns undefined while another kind of process runs. */
export function findStacksWith(find: StackFinder | undefined): void {
  stackFinder = find;
}

/** The line that called ctx; undefined when the simulator itself did (the default client). `kind`: of the effect. */
export function callSite(kind: number): string | undefined {
  const foreign = stackFinder?.();
  if (foreign !== undefined) return foreign.site;
  if (finder !== undefined) return finder();
  const needed = neededDepths[kind] ?? callDepth;
  let frames = captureStack(callSite, needed, rawFrames);
  if (needed < callDepth && !frames.some(isCaller)) frames = captureStack(callSite, callDepth, rawFrames);
  const at = frames.findIndex(isCaller);
  if (at < 0) return undefined;
  neededDepths[kind] = Math.max(neededDepths[kind] ?? 0, at + 1);
  const [file, position] = [frames[at]!.getFileName() ?? "", frames[at]!.getPosition()];
  const sites = known.get(file) ?? known.set(file, new Map()).get(file)!;
  if (sites.has(position)) return sites.get(position);
  const caller = writtenFrames(callSite, callDepth).find(({ file }) => !onTheWay.test(file));
  const site = caller === undefined || simulator.test(caller.file) ? undefined : formatLine(caller);
  sites.set(position, site);
  return site;
}

/** The first line on the stack that is in another file than `site`, the line that called ctx. If `site` is in a helper, this is its caller. */
export function callerOfSite(site: string): string | undefined {
  // The site of a process without JavaScript is a mark for its whole stack, and has no line number.
  if (!site.includes(":")) return undefined;
  const lines = finder === undefined ? callPath() : (pathFinder?.() ?? []);
  const fileOf = (line: string): string => line.slice(0, line.lastIndexOf(":"));
  return lines.find((line) => fileOf(line) !== fileOf(lines[0]!));
}

/** A line of the user's code that waits for a promise, with `await` or else with a method such as `then`. */
export interface AwaitSite {
  readonly site: string;
  readonly isAwait: boolean;
}

const promiseHooks = "node:internal/promise_hooks";
const contractFile = /\/harness\/protocol\/\w+\.[jt]s$/;
const knownAwaits = new Map<string, AwaitSite | undefined>();

/**
 * Inside `hook`, which V8 calls for a new promise: the line that waits. Undefined if that line is in the simulator or in
 * `quorum`.
 */
export function awaitSite(hook: (...args: never[]) => unknown): AwaitSite | undefined {
  const place = captureStack(hook, 8, (_error, frames) =>
    frames.flatMap((frame) =>
      frame.getFileName() === promiseHooks ? [] : `${frame.getFileName() ?? ""}:${frame.getPosition()}`,
    ),
  ).join(" ");
  if (knownAwaits.has(place)) return knownAwaits.get(place);
  const frames = writtenFrames(hook, 8).filter(({ file }) => file !== promiseHooks);
  const end = frames.findIndex(({ file }) => simulator.test(file) || contractFile.test(file));
  const frame = preferOwn(end < 0 ? frames : frames.slice(0, end));
  // V8's own methods have no file.
  const found = frame && { site: formatLine(frame), isAwait: !place.startsWith(":") };
  knownAwaits.set(place, found);
  return found;
}

/** Inside a hook of node:async_hooks: the function of Node that the user's code has called, and from which line. */
export function builtinCall(): {
  readonly name: string | undefined;
  readonly site: string | undefined;
  readonly isPrinting: boolean;
} {
  const calls = captureStack(builtinCall, deepest, (_error, frames) =>
    frames.map((frame) => ({ file: frame.getFileName() ?? "node:", name: frame.getFunctionName() ?? undefined })),
  );
  const first = calls.findIndex(({ file }) => file.startsWith("node:"));
  const caller = calls.findIndex(({ file }, i) => i > first && !file.startsWith("node:"));
  const frame = preferOwn(writtenFrames(builtinCall, deepest).filter(({ file }) => !simulator.test(file)));
  return {
    name: calls.slice(first, caller).findLast(({ file }) => file !== "node:")?.name,
    site: frame && formatLine(frame),
    isPrinting: calls.some(({ file }) => file.startsWith("node:internal/console/")),
  };
}

const knownUsers = new Map<string, string | undefined>();

/**
 * The line that has called a standard function such as setTimeout. If a package made the call, the result is the user's line that
 * called the package.
 */
export function userSite(): string | undefined {
  const place = captureStack(userSite, deepest, (_error, frames) =>
    frames.map((frame) => `${frame.getFileName()}:${frame.getPosition()}`),
  ).join(" ");
  if (knownUsers.has(place)) return knownUsers.get(place);
  const frames = writtenFrames(userSite, deepest).filter(({ file }) => !file.startsWith("node:"));
  const from = frames.findIndex(({ file }) => !simulator.test(file));
  const to = frames.findIndex(({ file }, i) => i > from && simulator.test(file));
  const frame = from < 0 ? undefined : preferOwn(frames.slice(from, to < 0 ? undefined : to));
  knownUsers.set(place, frame && formatLine(frame));
  return knownUsers.get(place);
}

const knownPackages = new Map<string, string | undefined>();

/** The package that has called a standard function. Undefined if the user's own code made the call. */
export function callingPackage(): string | undefined {
  const place = captureStack(callingPackage, usualDepth, (_error, frames) =>
    frames.map((frame) => `${frame.getFileName()}:${frame.getPosition()}`),
  ).join(" ");
  if (knownPackages.has(place)) return knownPackages.get(place);
  const caller = writtenFrames(callingPackage, usualDepth).find(({ file }) => !simulator.test(file));
  knownPackages.set(place, /.*\/node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(caller?.file ?? "")?.[1]);
  return knownPackages.get(place);
}

/** Whether Node itself has called the trap that is running. */
export function isCalledByNode(): boolean {
  const files = captureStack(isCalledByNode, usualDepth, (_error, frames) =>
    frames.map((frame) => writtenIn(frame, frame.getFileName() ?? "").file),
  );
  return files.find((file) => file.startsWith("node:") || !simulator.test(file))?.startsWith("node:") === true;
}

const harness = /\/harness\/(?!(?:.*\/)?testing\/|.*\.test\.)|\/dist\/bundle\//;

/**
 * For a function that wraps a function of Node: the nearest line outside Node that has called the wrapper. Undefined if that line
 * is in seedquake.
 */
export function outsideCaller(): string | undefined {
  const frames = writtenFrames(outsideCaller, usualDepth);
  // The wrapper and its helper come first.
  const caller = frames.slice(2).find(({ file }) => !file.startsWith("node:"));
  return caller === undefined || harness.test(caller.file) ? undefined : formatLine(caller);
}

/** The files on the stack, as V8 names them. */
export function callingFiles(): readonly string[] {
  return captureStack(callingFiles, deepest, (_error, frames) => frames.map((frame) => frame.getFileName() ?? ""));
}

/** The source files on the stack, from the innermost outwards. */
export function writtenFiles(): readonly string[] {
  return writtenFrames(writtenFiles, deepest).map(({ file }) => file);
}

function preferOwn(frames: readonly Frame[]): Frame | undefined {
  return frames.find(({ file }) => !file.includes("/node_modules/")) ?? frames[0];
}

/** The lines of user code that led to this call on ctx, the innermost first; empty when the simulator itself called. */
export function callPath(): readonly string[] {
  let way = captureStack(callPath, usualDepth, rawPath);
  if (!way.endsWith(ended)) way = captureStack(callPath, deepest, rawPath);
  const seen = knownPaths.get(way);
  if (seen !== undefined) return seen;
  const frames = writtenFrames(callPath, deepest);
  const from = frames.findIndex(({ file }) => !onTheWay.test(file));
  const to = frames.findIndex(({ file }, i) => i > from && simulator.test(file));
  const path = from < 0 || simulator.test(frames[from]!.file) ? [] : frames.slice(from, to < 0 ? frames.length : to);
  for (const { file } of path) wholeNames.set(shortName(file), file);
  const lines = path.map(({ file, line }) => `${shortName(file)}:${line}`);
  knownPaths.set(way, lines);
  return lines;
}

/** Each frame costs time, and most paths are short. A path that is longer than `deepest` loses its outermost frames. */
const usualDepth = 12;
const deepest = 40;
const knownPaths = new Map<string, readonly string[]>();
const wholeNames = new Map<string, string>();

/** Marks a path that is complete: it ends where the simulator called the handler. */
const ended = "|";

/** The location on this machine of each file in the paths so far, by its name in a path. */
export function filesOfPaths(): ReadonlyMap<string, string> {
  return wholeNames;
}

/** The simulated machine and builtins of Node, which refuse what they cannot do, and the worlds that call them. */
const builtins =
  /\/harness\/(?:hosts\/(?:common|machine|maelstrom|nodejs|apps|containers|simulated-databases)|worlds)\/(?!testing\/)(?:[a-z]+\/)?(?![\w-]+\.test\.)[\w-]+\.[jt]s$/;

/** For errors whose stack has no line of the user's code: the stack of the call that led to each error. */
export const earlierStacks = new WeakMap<Error, { readonly stack?: unknown }>();

export const stackOf = (error: Error): string => String((earlierStacks.get(error) ?? error).stack);

/** The first line of an error's stack that is not in the simulator. A line outside packages is preferred. */
export function siteOf(error: unknown): string | undefined {
  if (!(error instanceof Error)) return undefined;
  const isOurs = (file: string): boolean => simulator.test(file) || builtins.test(file) || contractFile.test(file);
  const frame = preferOwn(framesOf(stackOf(error)).filter(({ file }) => !isOurs(file)));
  return frame === undefined ? undefined : formatLine(frame);
}

interface Frame {
  readonly file: string;
  readonly line: string | number;
}

/** What `format` makes of at most `depth` frames, from the caller of `above` outwards. */
export function captureStack<T>(
  above: (...args: never[]) => unknown,
  depth: number,
  format: (error: Error, frames: NodeJS.CallSite[]) => T,
): T {
  const { prepareStackTrace, stackTraceLimit } = Error;
  try {
    Error.stackTraceLimit = depth;
    Error.prepareStackTrace = format;
    const holder: { stack?: unknown } = {};
    Error.captureStackTrace(holder, above);
    return holder.stack as T;
  } finally {
    Error.prepareStackTrace = prepareStackTrace;
    Error.stackTraceLimit = stackTraceLimit;
  }
}

/** With source maps, as reports show them. */
function writtenFrames(above: (...args: never[]) => unknown, depth: number): Frame[] {
  return framesOf(String(captureStack(above, depth, asWritten(Error.prepareStackTrace))));
}

const rawFrames = (_error: Error, frames: NodeJS.CallSite[]): NodeJS.CallSite[] => frames;

const isCaller = (frame: NodeJS.CallSite): boolean => !writtenIn(frame, frame.getFileName() ?? "").isOnTheWay;

function rawPath(_error: Error, frames: readonly NodeJS.CallSite[]): string {
  let text = "";
  let inside = false;
  for (const frame of frames) {
    const file = frame.getFileName() ?? "";
    const isOurs = writtenIn(frame, file).isSimulator;
    // The frames of ctx come first, and the frames that called the handler come last. Neither belongs to the path.
    if (isOurs && inside) return text + ended;
    inside ||= !isOurs;
    text += `${file}:${frame.getPosition()} `;
  }
  const last = frames.at(-1);
  if (inside || (last !== undefined && !isCaller(last))) return text;
  // No user code: the default client called.
  return ended;
}

interface WrittenFile {
  readonly file: string;
  readonly isSimulator: boolean;
  readonly isOnTheWay: boolean;
}

/** Our bundle holds the simulator and protocols. */
const bundle = /[\\/]dist[\\/]bundle[\\/]seedquake\.js$/;
let bundleName: string | undefined;
/** By the name that V8 reports, as this is read for every frame; in the bundle by the position. */
const files = new Map<string | number, WrittenFile>();
const nameOfFirst: Format = (_error, [frame]) => frame?.getFileName() ?? "";

/** The file in which the code of a frame was written, and whether that is the simulator's. */
function writtenIn(frame: NodeJS.CallSite, name: string): WrittenFile {
  const key = name === bundleName ? frame.getPosition() : name;
  const known = files.get(key);
  if (known !== undefined) return known;
  const isBundled = bundle.test(name);
  const file = withoutDecoration(isBundled ? String(asWritten(nameOfFirst)(new Error(), [frame])) : name);
  const found = { file, isSimulator: simulator.test(file), isOnTheWay: onTheWay.test(file) };
  if (isBundled) bundleName = name;
  files.set(isBundled ? frame.getPosition() : name, found);
  return found;
}

function framesOf(stack: string): Frame[] {
  return stack.split("\n").flatMap((line) => {
    const [, name, row] = /^\s+at (?:.*\()?(.+):(\d+):\d+\)?$/.exec(line) ?? [];
    return name === undefined || row === undefined ? [] : [{ file: withoutDecoration(name), line: row }];
  });
}

function withoutDecoration(name: string): string {
  return name
    .replace(/^(?:[a-z]+ (?=\/|file:))?(?:file:\/\/)?/, "")
    .replace(/[?#].*$/, "")
    .replaceAll("\\", "/");
}

/**
 * Formats a frame in the same way on every machine. The path starts at protocols/ or harness/, or at node_modules/ for a
 * dependency. For a user's file it consists of the folder and the name.
 */
export function formatLine({ file, line }: Frame): string {
  const inDependency = /^(?:.*\/)?(node_modules\/.+)$/.exec(file)?.[1];
  const isOwn = inDependency === undefined || /^node_modules\/(?:\.|seedquake\/)/.test(inDependency);
  return `${isOwn ? shortName(file) : inDependency}:${line}`;
}

/** Saved mutations identify their lines by this name, including the lines of a dependency. */
function shortName(file: string): string {
  return /(?:^|\/)((?:protocols|harness)\/.+)$/.exec(file)?.[1] ?? file.split("/").slice(-2).join("/");
}
