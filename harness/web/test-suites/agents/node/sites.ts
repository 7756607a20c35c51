/**
 * Finds the line of the project from which a statement comes. A driver writes to its socket long after the project's code has called it, so
 * each promise and callback carries the latest frames of the project. That is slow, and on only for attempts that confirm a finding.
 */

import { createHook, executionAsyncResource } from "node:async_hooks";
import { findSourceMap } from "node:module";
import { isAbsolute, relative, resolve, sep } from "node:path";
import { fileURLToPath } from "node:url";
import { type AttemptRequest, currentRequest } from "./context.ts";
import { monotonicMs } from "./hooks.ts";
import { settings } from "./link.ts";

type Frame = NodeJS.CallSite;

const maxFrames = 60;
const maxProjectFrames = 4;
const carried = new WeakMap<object, Frame[]>();
const latestFrames = new WeakMap<AttemptRequest, Frame[]>();
/** The request that ran last, for a write from a driver's own callback. */
let latest: AttemptRequest | undefined;
let isTracing = false;

const pathOf = (name: string): string => (name.startsWith("file:") ? fileURLToPath(name) : name);

/** Relative to the project, with forward slashes. */
export const projectPathOf = (name: string): string => relative(settings.project, pathOf(name)).replaceAll(sep, "/");

function isOfProject(frame: Frame): boolean {
  const path = pathOf(frame.getFileName() ?? "");
  return path.startsWith(settings.project + sep) && !path.includes(`${sep}node_modules${sep}`) && path !== __filename;
}

/** The innermost first. Undefined if there is none. */
function projectFrames(): Frame[] | undefined {
  const { prepareStackTrace, stackTraceLimit } = Error;
  const holder: { stack?: Frame[] } = {};
  Object.assign(Error, { prepareStackTrace: (_: Error, frames: Frame[]) => frames, stackTraceLimit: maxFrames });
  Error.captureStackTrace(holder);
  const { stack } = holder;
  Object.assign(Error, { prepareStackTrace, stackTraceLimit });
  const frames = Array.isArray(stack) ? stack.filter(isOfProject).slice(0, maxProjectFrames) : [];
  return frames.length > 0 ? frames : undefined;
}

/** jest, vitest and ts-node apply their source maps when a stack is formatted. tsx leaves that to Node. */
function siteOf(frame: Frame): string {
  const [file, line] = [frame.getFileName()!, frame.getLineNumber() ?? 1];
  const entry = findSourceMap(file)?.findEntry(line - 1, (frame.getColumnNumber() ?? 1) - 1);
  if (entry !== undefined && "originalSource" in entry)
    return `${projectPathOf(resolve(pathOf(file), "..", pathOf(entry.originalSource)))}:${entry.originalLine + 1}`;
  const text = String(Error.prepareStackTrace?.(new Error(), [frame]));
  const [, mapped = "", mappedLine] = /\bat (?:async )?(?:.*? \()?(.+):(\d+):\d+\)?$/.exec(text) ?? [];
  return isAbsolute(pathOf(mapped)) ? `${projectPathOf(mapped)}:${mappedLine}` : `${projectPathOf(file)}:${line}`;
}

function currentFrames(): Frame[] | undefined {
  const request = currentRequest();
  if (request?.isAttempt !== true) return undefined;
  const frames = projectFrames() ?? carried.get(executionAsyncResource());
  latest = request;
  if (frames !== undefined) latestFrames.set(request, frames);
  return frames;
}

/** Traces until the returned function is called. */
export function traceSites(): () => void {
  const hook = createHook({
    init(_, __, ___, resource: object) {
      const frames = currentFrames();
      if (frames !== undefined) carried.set(resource, frames);
    },
  }).enable();
  isTracing = true;
  return () => {
    hook.disable();
    isTracing = false;
    latest = undefined;
  };
}

/** Called when something is sent to one of seedquake's databases. */
export function recordSite(): void {
  if (!isTracing) return;
  const frames = currentFrames() ?? (latest && latestFrames.get(latest));
  if (frames !== undefined) latest?.sites.push([monotonicMs(), frames.map(siteOf)]);
}
