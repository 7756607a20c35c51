/** Finds the line of the user's own source behind what a hosted process does: "src/server.ts:41". */

import { type AsyncHook, createHook, executionAsyncResource } from "node:async_hooks";
import { Module, SourceMap } from "node:module";
import { basename } from "node:path";
import { fileURLToPath } from "node:url";
import { captureStack, findSitesWith, formatLine, stackOf } from "../../sim/contract/sites.ts";
import type { EventLoop } from "../machine/loop.ts";
import { attributeWork, withInput } from "./diagnostics/attribution.ts";
import { nodeModuleFiles } from "./modules/own-modules.ts";

const deepest = 60;

interface Place {
  readonly text: string;
  /** In a package, and not in the user's own files. */
  readonly isPackage: boolean;
}

/** A file that a program has loaded. */
interface Loaded {
  readonly code: string;
  readonly map: string | undefined;
  /** It joins the modules of a page. What its map does not cover is the bundler's own code. */
  readonly isBundle: boolean;
  /** Node keeps a source map for as long as its module lives. */
  readonly holder: object;
  parsed?: SourceMap;
  lines?: readonly string[];
  /** By position, because look-ups in a source map are slow. */
  readonly places: Map<string, Place | undefined>;
}

/** By their real paths. */
const loaded = new Map<string, Loaded>();

/** The comment that gives a script its source map. `map`: as JSON. */
export const mapComment = (map: string): string =>
  `//# sourceMappingURL=data:application/json;base64,${Buffer.from(map).toString("base64")}`;

/** Makes a file's lines known, here and to Node's stack traces. `map`: its source map, as JSON. */
export function noteSource(file: string, code: string, map: string | undefined, isBundle = false): void {
  const holder = new Module(file) as Module & { _compile(text: string, file: string): void };
  // Node takes source maps only from what it compiles itself.
  if (map !== undefined) holder._compile(mapComment(map), file);
  constructions.clear();
  loaded.set(file, { code, map, isBundle, holder, places: new Map() });
}

/** Whether a program has loaded this file, and it is the user's own and not part of a package. `file`: its real path. */
export const isOwnProgramFile = (file: string): boolean => loaded.has(file) && !placeAt(file, 1).isPackage;

/** The first and the last line of each stretch of the user's own code in a bundle, counted from 0. Undefined for any other file. */
export function ownLinesOfBundle(file: string): (readonly [first: number, last: number])[] | undefined {
  const own = loaded.get(file);
  if (own?.isBundle !== true) return undefined;
  const stretches: [number, number][] = [];
  for (const [row, text] of linesOf(own).entries()) {
    if (sourceOf(file, row + 1, text.length + 1)?.isPackage !== false) continue;
    if (stretches.at(-1)?.[1] === row - 1) stretches.at(-1)![1] = row;
    else stretches.push([row, row]);
  }
  return stretches;
}

const linesOf = (own: Loaded): readonly string[] => (own.lines ??= own.code.split(/\r\n|[\n\r\u2028\u2029]/));

/** The packages on the stack, from the innermost outwards, as far as the first file of the user's own. */
export function packagesNow(): string[] {
  const files = captureStack(packagesNow, deepest, (_error, all) => all).map((frame) => frame.getFileName() ?? "");
  const names = files
    .filter((file) => loaded.has(file))
    .map((file) => /^.*\/node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(file.replaceAll("\\", "/"))?.[1] ?? "");
  return names.includes("") ? names.slice(0, names.indexOf("")) : names;
}

export interface ProgramFrame {
  /** "worker.js:11". It has no folder, which could be that of the project. */
  readonly line: string;
  readonly isPackage: boolean;
  /** It is the function that was passed to `new Promise`. */
  readonly isExecutor: boolean;
}

/** The frames of programs among the innermost `depth` of the synchronous stack, from the innermost outwards. */
export function framesNow(depth: number): ProgramFrame[] {
  const frames = captureStack(framesNow as () => unknown, depth, (_error, all) => all);
  return frames.flatMap((frame, i) => {
    const place = frame.isAsync() ? undefined : placeOf(frame);
    if (place === undefined) return [];
    const isExecutor = frames[i + 1]?.isConstructor() === true && frames[i + 1]!.getFunctionName() === "Promise";
    return [{ line: place.text.slice(place.text.lastIndexOf("/") + 1), isPackage: place.isPackage, isExecutor }];
  });
}

/** Whether the user's own code has made the current call, or awaits it. */
export function isForOwnCode(): boolean {
  return captureStack(isForOwnCode, deepest, (_error, all) => all).some((frame) => placeOf(frame)?.isPackage === false);
}

/** The real path of the innermost file of a program on the stack. */
export function callingFile(): string | undefined {
  const frames = captureStack(callingFile, deepest, (_error, all) => all);
  return frames.map((frame) => frame.getFileName() ?? "").find((file) => loaded.has(file));
}

/**
 * Inside a getter: the text of the program before and after the `name` that it is reading. Undefined if that name is computed, or no
 * program's file reads it.
 */
export function textAroundRead(name: string): readonly [before: string, after: string] | undefined {
  const frames = captureStack(textAroundRead as () => unknown, 8, (_error, all) => all);
  const frame = frames.find((one) => loaded.has(one.getFileName() ?? ""));
  if (frame === undefined) return undefined;
  const [file, row, shifted] = [frame.getFileName()!, frame.getLineNumber() ?? 1, frame.getColumnNumber() ?? 1];
  const lines = linesOf(loaded.get(file)!);
  const line = lines[row - 1] ?? "";
  const column = (originalColumns.get(file)?.(row, shifted) ?? shifted) - 1;
  const before = line.slice(Math.max(0, column - 80), column);
  const after = [line.slice(column, column + 300), ...lines.slice(row, row + 3).map((next) => next.slice(0, 200))].join("\n");
  // A property has its own position, or that of the token before its dot. A variable may have that of anything earlier in its statement.
  const offset = after.search(new RegExp(`(?:(?<![\\w$"'\`.])|(?<=^(?:[\\w$]*|[)\\]])\\s*\\??\\.))${name}(?![\\w$])`));
  return offset < 0 ? undefined : [before + after.slice(0, offset), after.slice(offset + name.length)];
}

/** Whether source lines are needed, as in a traced run. The first effect of such a run sets it. */
let isTraced = false;

/**
 * Attaches the user's source lines to effects until the returned function is called. `earlier` returns the line that
 * scheduled the current work, and `loop` the event loop that runs it. Without `hasUserCode` there are no
 * such lines, so no stack is captured.
 */
export function nameLines(
  earlier: () => string | undefined,
  loop: () => EventLoop | undefined,
  hasUserCode: boolean,
): () => void {
  isTraced = false;
  const promises = attributeWork(loop);
  const findSite = (): string | undefined => {
    if (!hasUserCode) return withInput(undefined, loop());
    isTraced = true;
    promises.follow();
    return withInput(lineWithCallers() ?? earlier(), loop());
  };
  findSitesWith(findSite, hasUserCode ? userLinesNow : undefined);
  return () => {
    promises.stop();
    findSitesWith(undefined);
    follower?.disable();
    follower = undefined;
  };
}

/** Makes this run keep lines although it has no trace. */
export function keepLines(): void {
  isTraced = true;
}

/** The current source line, to attribute deferred work to. Undefined if this run needs no lines. */
export function lineToKeep(): string | undefined {
  return isTraced ? lineNow() : undefined;
}

/** The innermost stack line in the user's files, or else the innermost one in a package. */
export function lineNow(): string | undefined {
  return (follower && askingLines(deepest)[0]?.text) ?? lineOnStack();
}

/** The user's lines on the stack, the innermost first. */
function userLinesNow(): string[] {
  const frames = captureStack(userLinesNow, deepest, (_error, all) => all);
  return [...new Set(frames.map(placeOf).flatMap((place) => (place?.isPackage === false ? place.text : [])))];
}

/** The user's lines on the stack that have led to the innermost one, joined by `callerMark`. diagnostics/callers.ts chooses one of them. */
export function callersNow(): string | undefined {
  return userLinesNow().slice(1, maxLines).join(callerMark) || undefined;
}

/** Separates a line from those of its callers, which handler-lines.ts takes off again. */
export const callerMark = "\u0001";
/** Separates each of those lines from its column, which tells two calls on one line apart. */
export const columnMark = "\u0002";

function lineWithCallers(): string | undefined {
  const lines = follower === undefined ? [] : askingLines(deepest);
  return lines.length === 0 ? lineOnStack() : lines.map(({ text, column }) => `${text}${columnMark}${column}`).join(callerMark);
}

function lineOnStack(): string | undefined {
  let inPackage: string | undefined;
  for (const frame of captureStack(lineOnStack, deepest, (_error, frames) => frames)) {
    const place = placeOf(frame);
    if (place?.isPackage === false) return place.text;
    inPackage ??= place?.text;
  }
  if (inPackage !== undefined) packageLines.add(inPackage);
  return inPackage;
}

const packageLines = new Set<string>();

/** Whether a line that `lineNow` gave is in a package. */
export const isInPackage = (line: string): boolean => packageLines.has(line);

interface Line {
  readonly text: string;
  readonly column: number | null;
  /** Identifies the function that it is in. */
  readonly within: string;
}

/** A line of the user's and those of its callers, from the innermost outwards. */
type Lines = readonly Line[];
const maxLines = 8;

let follower: AsyncHook | undefined;
/** For promises, ticks and whatever waits in a driver's queue: the user's lines that asked for it. */
const askers = new WeakMap<object, Lines>();
let carried: Lines | undefined;
/** Each frame costs time, and a promise that lies deeper in a package is nearly always one of several. */
const deepestForPromise = 16;

/**
 * Makes work that a package defers keep the user's line, until the run ends. The stack does not show it where an ORM returns an object with a
 * `then` of its own. This costs time for every promise, so it happens only in a traced run of an app that loads a database's driver or opens SQLite.
 */
export function followLines(): void {
  if (!isTraced) return;
  follower ??= createHook({
    init: (_id, _type, _trigger, resource) => void askers.set(resource, askingLines(deepestForPromise)),
  }).enable();
}

/** The user's lines for which the current work is done: those on the stack, and then those that deferred it. */
function askingLines(depth: number): Lines {
  const inherited = carried ?? askers.get(executionAsyncResource()) ?? [];
  const own: Line[] = [];
  for (const frame of captureStack(askingLines as () => unknown, depth, (_error, frames) => frames)) {
    if (frame.isAsync() || (carried !== undefined && frame.getFunctionName() === withLine.name)) break;
    const place = placeOf(frame);
    if (place?.isPackage !== false) continue;
    own.push({
      text: place.text,
      column: frame.getColumnNumber(),
      within: `${frame.getFileName()}:${frame.getEnclosingLineNumber()}:${frame.getEnclosingColumnNumber()}`,
    });
  }
  if (own.length === 0) return inherited;
  // A function that continues after an await inherits its own earlier line, which is no caller.
  const callers = inherited.slice(inherited.findLastIndex(({ within }) => within === own.at(-1)!.within) + 1);
  return [...own, ...callers]
    .filter(({ text, column }, i, all) => text !== all[i - 1]?.text || column !== all[i - 1]?.column)
    .slice(0, maxLines);
}

/** The user's lines at which `subject` was first seen, if lines are followed. */
export function keptLine(subject: unknown): Lines | undefined {
  if (follower === undefined || Object(subject) !== subject) return undefined;
  if (!askers.has(subject as object)) askers.set(subject as object, askingLines(deepest));
  return askers.get(subject as object);
}

/** Does `work` for a line of the user's, regardless of the caller. */
export function withLine<Result>(lines: Lines | undefined, work: () => Result): Result {
  const before = carried;
  carried = lines ?? [];
  try {
    return work();
  } finally {
    carried = before;
  }
}

/** Returns a function that calls `run` for the line of this moment. Its frames are there in every run, as a program may send its stack. */
export function forLineOfNow(run: () => void): () => void {
  const line = keptLine(follower && {});
  return () => withLine(line, run);
}

/** By file, while a run measures coverage: undoes the shift of columns by its marks. Jobs are named by their lines, alike in every run. */
export const originalColumns = new Map<string, (line: number, column: number) => number>();

function placeOf(frame: NodeJS.CallSite): Place | undefined {
  const file = frame.getFileName() ?? "";
  const places = loaded.get(file)?.places;
  if (places === undefined) return undefined;
  const [line, shifted] = [frame.getLineNumber() ?? 1, frame.getColumnNumber() ?? 1];
  const column = originalColumns.get(file)?.(line, shifted) ?? shifted;
  const key = `${line}:${column}`;
  if (!places.has(key)) places.set(key, sourceOf(file, line, column));
  return places.get(key);
}

const placeAt = (file: string, line: number | string): Place => ({
  text: formatLine({ file: file.replaceAll("\\", "/"), line }),
  isPackage: /[\\/]node_modules[\\/]/.test(file),
});

function sourceOf(file: string, line: number, column: number): Place | undefined {
  const written = writtenAt(file, line, column);
  return written === undefined || nodeModuleFiles.has(file) || nodeModuleFiles.has(written.file)
    ? undefined
    : placeAt(written.file, written.line);
}

/** Where the code at this position of a loaded file was written. Lines and columns count from 1. */
function writtenAt(file: string, line: number, column: number): { file: string; line: number } | undefined {
  const own = loaded.get(file)!;
  if (own.map === undefined) return { file, line };
  own.parsed ??= new SourceMap(JSON.parse(own.map));
  const entry = own.parsed.findEntry(line - 1, column - 1);
  return "originalSource" in entry && entry.originalSource
    ? { file: fileURLToPath(entry.originalSource), line: entry.originalLine + 1 }
    : undefined;
}

/**
 * Finds a line of the programs that assigns `key`. It searches the text, because a plain assignment triggers no
 * hook.
 */
export function lineOfAssignment(key: string | symbol): { readonly text: string; readonly isPackage: boolean } | undefined {
  const name = RegExp.escape(typeof key === "string" ? key : (key.description ?? ""));
  const pattern = new RegExp(
    typeof key === "string"
      ? `(?<![\\w$]|(?:var|let|const) )${name}(?:["']\\])? ?(?:\\?\\?|\\|\\|)?=(?![=>])|, ?["']${name}["'],`
      : `\\(["']${name}["']\\)`,
  );
  const places = [...loaded].flatMap(([file, { code }]) =>
    code.split("\n").flatMap((text, i) => {
      const column = text.startsWith("//") ? -1 : text.search(pattern);
      const place = column < 0 ? undefined : sourceOf(file, i + 1, column + 1);
      return place === undefined || (!place.isPackage && isInString(text, column)) ? [] : place;
    }),
  );
  return places.find(({ isPackage }) => !isPackage) ?? places[0];
}

/** Whether this is inside a quoted text, such as a script for a database. The name in `shared["name"] = 1` is not. */
function isInString(line: string, column: number): boolean {
  const strings = [...line.matchAll(/(["'`])(?:\\.|(?!\1)[^\\])*\1/g)];
  return strings.some(({ 0: text, index }) => index < column && column < index + text.length && text.includes("="));
}

/** The first of the user's own lines in an error's stack. */
export function lineOfError(error: unknown): string | undefined {
  if (!(error instanceof Error)) return undefined;
  const places = [...stackOf(error).matchAll(/^\s+at (?:.*\()?(?:file:\/\/)?((?:\/|[A-Z]:).+):(\d+):(\d+)\)?$/gm)].flatMap(
    ([, file, line, column]) => {
      // Node has applied the source maps, unless a test runner or the program formats the stacks.
      if (loaded.get(file!)?.isBundle === true) return sourceOf(file!, Number(line), Number(column)) ?? [];
      return ours.test(file!) ? [] : placeAt(file!, line!);
    },
  );
  return (places.find(({ isPackage }) => !isPackage) ?? places[0])?.text;
}

/** Whether a line of a program constructs this error as a `className`. The engine's errors begin at the operation that has failed. */
export function isConstructedByProgram(error: Error, className: string): boolean {
  const [, file, line] = /^\s+at (?:.*\()?(?:file:\/\/)?(.+?)(?::(\d+):\d+)?\)?$/m.exec(String(error.stack)) ?? [];
  if (file === undefined || line === undefined) return false;
  const key = `${className} ${file}:${line}`;
  if (!constructions.has(key)) constructions.set(key, hasConstruction(file, Number(line), className));
  return constructions.get(key)!;
}

/** A page may throw the same error thousands of times. */
const constructions = new Map<string, boolean>();

/** Node has applied the source maps to `file` and `line`, unless the program formats its stacks itself. */
function hasConstruction(file: string, line: number, className: string): boolean {
  const call = new RegExp(`new\\s+[\\w$.]*${className}\\b|${className}\\s*\\(`, "g");
  const name = basename(file);
  return [...loaded].some(([path, own]) => {
    if (path !== file && own.map?.includes(name) !== true) return false;
    return linesOf(own).some((text, row) =>
      [...text.matchAll(call)].some(({ index }) => {
        const written = writtenAt(path, row + 1, index + 1);
        return (written?.file === file && written.line === line) || (path === file && row + 1 === line);
      }),
    );
  });
}

const ours =
  /\/harness\/(?:hosts\/(?:browser|common|machine|maelstrom|nodejs|apps|containers|simulated-databases)|sim|worlds)\/(?!.*\.test\.)/;

/** Under a debugger, the first line of a module has seedquake's wrapper, then this comment, and then the user's code. */
export const endOfWrapper = "/* end of wrapper */";
