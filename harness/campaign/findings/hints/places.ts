/** Names the function and the source line of a block. */

import { findSourceMap } from "node:module";
import { relative } from "node:path";
import { fileURLToPath } from "node:url";
import { isProgramFile, writtenAt } from "../../../hosts/nodejs/places.ts";
import { type FunctionCounts, positionOf, type Script } from "./block-coverage.ts";
import type { Block } from "./ranking.ts";

export interface Place {
  /** The same for all blocks of one named function, its callbacks included. */
  readonly id: string;
  readonly function: string;
  readonly line: string;
}

const pathOf = (url: string): string => (url.startsWith("file:") ? fileURLToPath(url) : url);

/** The bundle of the user's protocols: see project/user-bundle.ts. */
export const isUserBundle = (url: string): boolean => url.endsWith("/own.mjs");

/** Whether a script has code of the user's or of a package. */
export const isTestedScript = (url: string): boolean => isUserBundle(url) || isProgramFile(pathOf(url));

/** `functions`: all that have run, so that a callback finds the function around it. Undefined for code that no reader would look at. */
export function placeOf(block: Block, functions: readonly FunctionCounts[], script: Script): Place | undefined {
  const { within, startOffset, endOffset } = block;
  const code = script.text
    .slice(startOffset, endOffset)
    .replace(/\/\/.*|\/\*[\s\S]*?\*\//g, (comment) => " ".repeat(comment.length));
  const firstWord = code.search(/\w/);
  if (firstWord < 0) return undefined;
  const own = within.ranges[0]!;
  const around = functions
    .filter(({ scriptId, ranges: [whole] }) => scriptId === within.scriptId && contains(whole!, own))
    .filter((one) => !isWrapper(one, script))
    .sort((a, b) => a.ranges[0]!.startOffset - b.ranges[0]!.startOffset);
  if (around.length === 0 || isGenerated(around[0]!, script)) return undefined;
  const named = around.findLast((one) => nameOf(one, script) !== "") ?? around[0]!;
  const [begins, written] = [named.ranges[0]!.startOffset, startOffset + firstWord].map((at) => sourceAt(within.url, script, at));
  if (begins === undefined || written === undefined) return undefined;
  const file = relative(process.cwd(), written.file).replaceAll("\\", "/");
  return {
    id: `${begins.file}:${begins.line}:${nameOf(named, script)}`,
    function: nameOf(named, script) || "an anonymous function",
    line: `${file}:${written.line}`,
  };
}

type Span = Pick<Block, "startOffset" | "endOffset">;

const contains = (outer: Span, inner: Span): boolean =>
  outer.startOffset <= inner.startOffset && inner.endOffset <= outer.endOffset;

/** The function around a whole module. In a program it begins on the first line, and esbuild names it after its file. */
function isWrapper({ name, ranges: [whole] }: FunctionCounts, { text }: Script): boolean {
  return whole!.startOffset < text.indexOf("\n") || /\.[cm]?[jt]sx?$/.test(name);
}

/** The getter of an export, which esbuild has written. Its helper functions have no source line. */
function isGenerated({ ranges: [whole] }: FunctionCounts, { text }: Script): boolean {
  const { startOffset, endOffset } = whole!;
  const lineBefore = text.slice(text.lastIndexOf("\n", startOffset) + 1, startOffset);
  return /^\s*[\w$]+: $/.test(lineBefore) && /^\(\) => [\w$.]+$/.test(text.slice(startOffset, endOffset));
}

/** To keep the names of functions, esbuild writes `__name(() => {}, "send")`, in which V8 sees none. */
function nameOf({ name, ranges: [whole] }: FunctionCounts, { text }: Script): string {
  const { startOffset, endOffset } = whole!;
  const isKept = text.endsWith("__name(", startOffset);
  return (isKept ? /^, "([^"]+)"\)/.exec(text.slice(endOffset, endOffset + 200))?.[1] : undefined) ?? name;
}

function sourceAt(url: string, script: Script, offset: number): { file: string; line: number } | undefined {
  const { line, column } = positionOf(script, offset);
  if (!isUserBundle(url)) return writtenAt(pathOf(url), line + 1, column + 1);
  const entry = findSourceMap(url)?.findEntry(line, column);
  if (entry === undefined || !("originalSource" in entry) || !entry.originalSource?.startsWith("file:")) return undefined;
  return { file: fileURLToPath(entry.originalSource), line: entry.originalLine + 1 };
}
