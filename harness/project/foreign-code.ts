/** Imports and calls the user's code so that it can neither exit nor hang the process, and distinguishes its errors from ours. */

import { relative } from "node:path";
import { fileURLToPath } from "node:url";
import { createContext, Script } from "node:vm";

/** Makes `process.exit` throw, until the returned function is called. */
function trapExit(): () => void {
  const { exit } = process;
  process.exit = function trap(code?: unknown): never {
    const error = new Error(`process.exit(${code ?? ""}) was called, which would end seedquake itself`);
    Error.captureStackTrace(error, trap);
    throw error;
  };
  return () => {
    process.exit = exit;
  };
}

/** Does `work`, during which `process.exit` throws. */
export function withoutExit<T>(work: () => T): T {
  const release = trapExit();
  try {
    return work();
  } finally {
    release();
  }
}

/** How long the import of one of the user's files may wait. */
const importMs = 30_000;

/**
 * The result of an import, during which `process.exit` throws. Undefined when it waits for what cannot come, or for too long.
 * The time counts from the last call of `startClock`, so that loading seedquake's own modules on a busy machine is never blamed on the user.
 */
export async function finishedImport<T>(begin: (startClock: () => void) => Promise<T>): Promise<T | undefined> {
  const release = trapExit();
  let giveUp = (): void => {};
  const never = new Promise<undefined>((resolve) => {
    giveUp = () => resolve(undefined);
  });
  // One timer is set beforehand, because any that is set during the import counts as the user's.
  let isStarted = false;
  const timer = setTimeout(() => isStarted && giveUp(), importMs).unref();
  const startClock = (): void => {
    isStarted = true;
    timer.refresh();
  };
  // Node has nothing left to do, and would exit with status 0.
  process.once("beforeExit", giveUp);
  try {
    return await Promise.race([begin(startClock), never]);
  } finally {
    clearTimeout(timer);
    process.off("beforeExit", giveUp);
    release();
  }
}

let timed: { readonly script: Script; readonly context: { work?: unknown } } | undefined;

/** The result of synchronous work; undefined when it was ended after `ms`, wherever it stood. Its `finally` blocks do not run then. */
export function withinTime<T>(ms: number, work: () => T): T | undefined {
  timed ??= { script: new Script("work()"), context: createContext({}) };
  const { script, context } = timed;
  context.work = work;
  const release = trapExit();
  try {
    return script.runInContext(context, { timeout: Math.min(2 ** 31, Math.max(1, Math.ceil(ms))), displayErrors: false }) as T;
  } catch (error) {
    if ((error as NodeJS.ErrnoException | undefined)?.code === "ERR_SCRIPT_EXECUTION_TIMEOUT") return undefined;
    throw error;
  } finally {
    release();
    context.work = undefined;
  }
}

/** The files and lines of a stack, without Node's own. */
function placesOf({ stack = "" }: Error): { readonly file: string; readonly line: string }[] {
  return [...stack.matchAll(/^\s+at (?:.*?\(|async )?((?:file:\/\/|\/|[A-Z]:\\).*?):(\d+):\d+\)?$/gm)].map(([, file, line]) => ({
    file: (file!.startsWith("file:") ? fileURLToPath(file!) : file!).replaceAll("\\", "/"),
    line: line!,
  }));
}

/** "TypeError: x is not a function (scenarios/mine.ts:12)" for what passed through the user's code; undefined for an error of seedquake. */
export function describeForeignError(error: unknown): string | undefined {
  if (!(error instanceof Error)) return String(error);
  const root = placesOf(new Error())[0]?.file.replace(
    /(?:dist\/)?(?:harness\/project\/foreign-code|bundle\/seedquake)\.[jt]s$/,
    "",
  );
  const isOurs = (file: string): boolean => ["harness/", "dist/", "protocols/"].some((folder) => file.startsWith(root + folder));
  const place = placesOf(error).find(({ file }) => !isOurs(file) && !file.includes("/node_modules/"));
  return place && `${error.name}: ${error.message} (${relative(process.cwd(), place.file)}:${place.line})`;
}
