/** Makes stack traces name the source files instead of the bundle, by its source map. */

import { readFileSync } from "node:fs";
import { findSourceMap, type SourceMapping } from "node:module";
import { dirname, resolve } from "node:path";
import { mapStacks } from "../sim/contract/sites.ts";

type Format = NonNullable<typeof Error.prepareStackTrace>;

const ourBundle = /[\\/]dist[\\/]bundle[\\/]seedquake\.js$/;
/** Kept, as Node's functions are watched while a run that cannot be repeated is played again. */
const read = readFileSync;

/**
 * For a line of the bundle the source that it comes from; 0 for lines of libraries. Three numbers follow for each stretch of the line: the
 * column at which it begins, and how many lines further down and columns further right it begins in the source. So lines
 * are exact, and columns are off by the types that stand before them.
 */
type Line = readonly [source: number, ...stretches: number[]] | 0;

/** The file has the list of sources, and then a `Line` for each line of the bundle. Few of them are ever parsed. */
let ours: { readonly sources: readonly string[]; readonly lines: readonly string[] } | undefined;

function readLines(bundle: string): NonNullable<typeof ours> {
  const lines = read(bundle.replace(/js$/, "lines.jsonl"), "utf8").split("\n");
  return { sources: JSON.parse(lines[0]!) as string[], lines };
}

/** Where the code at this place of a bundle was written. Lines and columns count from 0. */
function entryAt(file: string, line: number, column: number): Partial<SourceMapping> | undefined {
  if (file.endsWith("/own.mjs")) return findSourceMap(file)?.findEntry(line, column);
  if (!ourBundle.test(file)) return undefined;
  ours ??= readLines(file);
  const own = (line < 0 ? 0 : JSON.parse(ours.lines[line + 1] ?? "0")) as Line;
  if (own === 0) return undefined;
  const [source, ...stretches] = own;
  let at = stretches.length - 3;
  while (at > 0 && stretches[at]! > column) at -= 3;
  return {
    originalSource: ours.sources[source]!,
    originalLine: line + stretches[at + 1]!,
    originalColumn: Math.max(column, stretches[at]!) + stretches[at + 2]!,
  };
}

/** A frame in a bundle as one in the file that somebody wrote. */
function asWritten(frame: NodeJS.CallSite): NodeJS.CallSite {
  const bundle = frame.getFileName() ?? "";
  const entry = entryAt(bundle, frame.getLineNumber()! - 1, frame.getColumnNumber()! - 1);
  const { originalSource, originalLine: line = 0, originalColumn: column = 0 } = entry ?? {};
  if (originalSource === undefined) return frame;
  const file = /^[a-z]+:/.test(originalSource) ? originalSource : resolve(dirname(bundle), originalSource);
  const place = `${file}:${line + 1}:${column + 1}`;
  const name = frame.getFunctionName();
  const overrides: Partial<Record<string | symbol, () => unknown>> = {
    getFileName: () => file,
    getScriptNameOrSourceURL: () => file,
    getLineNumber: () => line + 1,
    getColumnNumber: () => column + 1,
    toString: () => (name === null ? place : `${name} (${place})`),
  };
  return new Proxy(frame, {
    get(target, key) {
      const own: unknown = Reflect.get(target, key);
      return overrides[key] ?? (typeof own === "function" ? own.bind(target) : own);
    },
  });
}

const plain: Format = (error, frames) => [String(error), ...frames.map((frame) => `    at ${frame}`)].join("\n");

const written =
  (format: Format = plain): Format =>
  (error, frames) =>
    format(error, frames.map(asWritten));

// The lines of protocol code in a trace, also in a process whose other stacks are none of our business.
mapStacks(written);

let taught = false;

/** From here on all stacks of this process are written so, by whoever writes them (vitest has a way of its own). */
export function writeStacks(): void {
  if (taught) return;
  taught = true;
  Error.prepareStackTrace = written(Error.prepareStackTrace);
}
