/** Reads V8's block coverage of this thread. V8 counts blocks only in functions that it compiles after `startBlockCoverage`. */

import { Session } from "node:inspector";

/** Offsets in a script, without the end. */
export interface Range {
  readonly startOffset: number;
  readonly endOffset: number;
  readonly count: number;
}

export interface FunctionCounts {
  readonly scriptId: string;
  readonly url: string;
  /** Empty if V8 can infer none. */
  readonly name: string;
  /** The whole function, and then the parts that ran more or less often than what surrounds them. Outer ones come first. */
  readonly ranges: readonly Range[];
}

/** The functions that have run, by their script and position. */
export type Coverage = ReadonlyMap<string, FunctionCounts>;

export interface Script {
  readonly text: string;
  /** What V8 adds to a line of the text, as the option `lineOffset` demands. */
  readonly lineOffset: number;
}

interface ScriptCounts {
  readonly scriptId: string;
  readonly url: string;
  readonly functions: readonly { readonly functionName: string; readonly ranges: readonly Range[] }[];
}

let session: Session | undefined;

/** A session with its own thread responds before `post` returns. */
function request<Result>(method: string, parameters: object = {}): Result {
  let response: [error: Error | null, result: unknown] | undefined;
  session!.post(method, parameters, (error, result) => {
    response = [error, result];
  });
  if (response![0] !== null) throw response![0];
  return response![1] as Result;
}

/** Call it before the user's code is loaded. It slows the thread down for good. */
export function startBlockCoverage(): void {
  session = new Session();
  session.connect();
  request("Profiler.enable");
  request("Profiler.startPreciseCoverage", { callCount: true, detailed: true });
}

export const hasBlockCoverage = (): boolean => session !== undefined;

/** What has run since the last call, in the scripts that `isWanted` accepts. */
export function takeCoverage(isWanted: (url: string) => boolean): Coverage {
  const coverage = new Map<string, FunctionCounts>();
  for (const { scriptId, url, functions } of request<{ result: ScriptCounts[] }>("Profiler.takePreciseCoverage").result) {
    if (!isWanted(url)) continue;
    for (const { functionName: name, ranges } of functions)
      if (ranges.some(({ count }) => count > 0))
        coverage.set(`${scriptId}:${ranges[0]!.startOffset}:${ranges[0]!.endOffset}`, { scriptId, url, name, ranges });
  }
  return coverage;
}

/** Whether the code at this offset of a function has run. */
export function hasRun(counts: FunctionCounts | undefined, offset: number): boolean {
  return (counts?.ranges.findLast(({ startOffset, endOffset }) => startOffset <= offset && offset < endOffset)?.count ?? 0) > 0;
}

/** Returns a function that finds a script by its id. The debugger stays on, because V8 drops its counters of blocks when that ends. */
export function readScripts(): (id: string) => Script {
  const lineOffsets = new Map<string, number>();
  session!.on("Debugger.scriptParsed", ({ params }) => lineOffsets.set(params.scriptId, params.startLine));
  request("Debugger.enable");
  request("Debugger.setSkipAllPauses", { skip: true });
  const scripts = new Map<string, Script>();
  return (scriptId) => {
    if (!scripts.has(scriptId)) {
      const { scriptSource: text } = request<{ scriptSource: string }>("Debugger.getScriptSource", { scriptId });
      scripts.set(scriptId, { text, lineOffset: lineOffsets.get(scriptId) ?? 0 });
    }
    return scripts.get(scriptId)!;
  };
}

/**
 * V8 leaves an optimized function out of the coverage if all its blocks ran equally often, unless the function around it is reported. It never
 * optimizes a function that was searched for breakpoints, so this makes the functions that touch a line reliable, or all of a script.
 * `line` counts from 0. Call it after `readScripts`.
 */
export function keepUnoptimized(scriptId: string, line?: number): void {
  const end = line === undefined ? {} : { end: { scriptId, lineNumber: line + 1 } };
  request("Debugger.getPossibleBreakpoints", { start: { scriptId, lineNumber: line ?? 0 }, ...end });
}

/** The line and the column of an offset, from 0. */
export function positionOf({ text, lineOffset }: Script, offset: number): { line: number; column: number } {
  const before = text.slice(0, offset).split(/\r\n|[\n\r\u2028\u2029]/);
  return { line: before.length - 1 + lineOffset, column: before.at(-1)!.length };
}
