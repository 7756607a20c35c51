/** Finds the line of the user's own source behind what a hosted process does: "src/server.ts:41". */

import { readFileSync } from "node:fs";
import { findSourceMap } from "node:module";
import { captureStack, findSitesWith, formatLine } from "../sim/contract/sites.ts";

/** Bundles of programs: see bundle.ts. */
const bundle = /[\\/][0-9a-f]{16}\.cjs$/;
const deepest = 60;

interface Place {
  readonly text: string;
  /** In a package, and not in the user's own files. */
  readonly isPackage: boolean;
}

/** A cache keyed by position in a bundle, because source map look-ups are slow. */
const known = new Map<string, Place | undefined>();

/** Whether source lines are needed, as in a traced run. The first effect of such a run sets it. */
let isTraced = false;

/**
 * Attaches the user's source lines to effects until the returned function is called. `earlier` returns the line that
 * scheduled the current work.
 */
export function nameLines(earlier: () => string | undefined): () => void {
  isTraced = false;
  bundles.clear();
  findSitesWith(() => {
    isTraced = true;
    return lineNow() ?? earlier();
  });
  return () => findSitesWith(undefined);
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
  let inPackage: string | undefined;
  for (const frame of captureStack(lineNow, deepest, (_error, frames) => frames)) {
    const place = placeOf(frame);
    if (place?.isPackage === false) return place.text;
    inPackage ??= place?.text;
  }
  return inPackage;
}

function placeOf(frame: NodeJS.CallSite): Place | undefined {
  const file = frame.getFileName();
  if (file === null || file === undefined || !bundle.test(file)) return undefined;
  const [line, column] = [frame.getLineNumber() ?? 1, frame.getColumnNumber() ?? 1];
  const key = `${file}:${line}:${column}`;
  if (!known.has(key)) known.set(key, sourceOf(file, line, column));
  return known.get(key);
}

function sourceOf(file: string, line: number, column: number): Place | undefined {
  const entry = findSourceMap(file)?.findEntry(line - 1, column - 1);
  if (entry === undefined || !("originalSource" in entry) || !entry.originalSource.startsWith("file:")) return undefined;
  if (entry.originalSource.endsWith("seedquake:start")) return undefined;
  const source = decodeURIComponent(entry.originalSource.replace(/^file:\/\//, ""));
  return { text: formatLine({ file: source, line: entry.originalLine + 1 }), isPackage: source.includes("/node_modules/") };
}

const bundles = new Set<string>();

export function noteBundle(file: string): void {
  bundles.add(file);
}

/**
 * Finds a line of this run's programs that assigns `key`. It searches the text, because a plain assignment triggers no
 * hook.
 */
export function lineOfAssignment(key: string | symbol): string | undefined {
  const name = (typeof key === "string" ? key : (key.description ?? "")).replace(/\W/g, "\\$&");
  const pattern = new RegExp(
    typeof key === "string"
      ? `(?<![\\w$]|(?:var|let|const) )${name}(?:"\\])? (?:\\?\\?|\\|\\|)?= |, "${name}",`
      : `\\("${name}"\\)`,
  );
  const places = [...bundles].flatMap((file) =>
    readFileSync(file, "utf8")
      .split("\n")
      .flatMap((text, i) => {
        const column = text.startsWith("//") ? -1 : text.search(pattern);
        return column < 0 ? [] : (sourceOf(file, i + 1, column + 1) ?? []);
      }),
  );
  return (places.find(({ isPackage }) => !isPackage) ?? places[0])?.text;
}

/** The first of the user's own lines in an error's stack. */
export function lineOfError(error: unknown): string | undefined {
  if (!(error instanceof Error)) return undefined;
  const places = [...String(error.stack).matchAll(/^\s+at (?:.*\()?(?:file:\/\/)?((?:\/|[A-Z]:).+):(\d+):(\d+)\)?$/gm)].flatMap(
    ([, file, line, column]): readonly Place[] => {
      // Node has already applied the source map, unless a custom stack formatter is installed.
      if (bundle.test(file!)) return [sourceOf(file!, Number(line), Number(column))].filter((place) => place !== undefined);
      if (ours.test(file!)) return [];
      return [{ text: formatLine({ file: file!, line: line! }), isPackage: file!.includes("/node_modules/") }];
    },
  );
  return (places.find(({ isPackage }) => !isPackage) ?? places[0])?.text;
}

const ours = /\/harness\/(?:app|sim)\/(?!.*\.test\.)/;
