/** Follows vitest through the state of its worker, in which it keeps the current task. */

import { join } from "node:path";
import vm from "node:vm";
import { isMainThread } from "node:worker_threads";
import { mayBeDisturbed } from "../context.ts";
import { useSandbox } from "../fake-timers.ts";
import { onAssignment, wrap } from "../hooks.ts";
import { settings } from "../link.ts";
import { fileLoading, isSelected, reportFile, testBegan, testEnded, testOf } from "./tests.ts";

interface Task {
  readonly name: string;
  readonly filepath?: string;
  readonly file?: Task;
  readonly suite?: Task;
  readonly tasks?: readonly Task[];
  readonly result?: { readonly state: string; readonly errors?: readonly unknown[] };
  mode: string;
}

const followed = new WeakSet<object>();

const titlesOf = (task: Task | undefined): string[] =>
  task === undefined || task.filepath !== undefined ? [] : [...titlesOf(task.suite), task.name];

/** Returns whether anything in the task is left to run. */
function skipUnselected(task: Task, path: string): boolean {
  const isNeeded = task.tasks?.map((one) => skipUnselected(one, path)).includes(true) ?? isSelected(testOf(path, titlesOf(task)));
  if (!isNeeded) task.mode = "skip";
  return isNeeded;
}

const hasOwnError = ({ tasks, result }: Task): boolean =>
  tasks !== undefined && ((result?.errors?.length ?? 0) > 0 || tasks.some(hasOwnError));

function liftBail(config: { readonly bail?: number } | undefined): void {
  const bail = config?.bail;
  if (bail) Object.defineProperty(config, "bail", { get: () => (mayBeDisturbed() ? 0 : bail), set() {} });
}

function follow(state: { readonly current?: Task; readonly config?: object }): void {
  liftBail(state.config);
  const running = new Set<Task>();
  let file: Task | undefined;
  const changed = (task: Task | undefined): void => {
    for (const test of running) {
      if (task !== undefined && (test.result?.state ?? "run") === "run") continue;
      running.delete(test);
      testEnded(test, test.result?.state === "fail");
    }
    const next = task?.file ?? task;
    if (next !== file) {
      if (file !== undefined && hasOwnError(file)) reportFile(file.filepath, true);
      if (next !== undefined) {
        fileLoading();
        reportFile(next.filepath);
      }
      file = next;
    }
    if (task === undefined) return;
    if (task.tasks === undefined) {
      running.add(task);
      testBegan(task, testOf(file?.filepath, titlesOf(task)));
    } else if (task === file && settings.only !== undefined && task.tasks.length > 0) skipUnselected(task, task.filepath!);
  };
  onAssignment(state, "current", changed);
  changed(state.current);
}

export function followVitest(): void {
  // They override the configuration: the first in vitest 4, the others before.
  for (const name of ["MAX_WORKERS", "MAX_THREADS", "MIN_THREADS", "MAX_FORKS", "MIN_FORKS"]) process.env[`VITEST_${name}`] = "1";
  // The files of the command's own filters are still loaded, and then skipped.
  if (isMainThread && /\/vitest(?:\.mjs)?$/.test(process.argv[1] ?? ""))
    process.argv.push(...(settings.only?.files ?? []).map((file) => join(settings.project, file)));
  // The state exists by the time that a worker evaluates a test file.
  for (const name of ["runInThisContext", "runInContext"])
    wrap<unknown, [string, object]>(vm, name, (_, [, context], call) => {
      const global = name === "runInContext" ? context : globalThis;
      const state = Object.getOwnPropertyDescriptor(global ?? {}, "__vitest_worker__")?.value as object | undefined;
      if (state !== undefined && !followed.has(state)) {
        followed.add(state);
        useSandbox(global);
        follow(state);
      }
      return call();
    });
}
