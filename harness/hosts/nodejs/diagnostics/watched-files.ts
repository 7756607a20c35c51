/**
 * `fs.watch` reports no changes. Many packages watch their templates or translations, which nothing changes in a run, and then that is
 * exact. So the simulation lacks something only once a watched file is changed.
 */

import type { AppProcess } from "../app-process.ts";
import { lineNow } from "../places.ts";
import { notice } from "./notices.ts";

interface Watch {
  readonly owner: AppProcess;
  readonly path: string;
  readonly isRecursive: boolean;
  readonly line: string | undefined;
}

/** By machine, because the workers of node:cluster share their files. */
const watches = new WeakMap<AppProcess["host"], Set<Watch>>();

const absolute = ({ host }: AppProcess, path: string): string => ["", ...host.files.split(path)].join("/");

/** Returns the function that ends the watch. */
export function watchFile(owner: AppProcess, path: string, isRecursive: boolean): () => void {
  const watch = { owner, path: absolute(owner, path), isRecursive, line: lineNow() };
  const ofMachine = watches.get(owner.host) ?? new Set();
  watches.set(owner.host, ofMachine.add(watch));
  return () => void ofMachine.delete(watch);
}

/** Called when a process has created, changed or removed this file. */
export function noteChangedFile(proc: AppProcess, name: string): void {
  const ofMachine = watches.get(proc.host);
  if (ofMachine === undefined) return;
  const changed = absolute(proc, name);
  for (const watch of ofMachine) {
    const { owner, path, isRecursive, line } = watch;
    const isInside = changed.startsWith(`${path}/`) && (isRecursive || changed.lastIndexOf("/") === path.length);
    if (owner.dead || (changed !== path && !isInside)) continue;
    ofMachine.delete(watch);
    notice("unsupported-api", `fs.watch reports no changes in a simulated process, and the program has changed ${path}`, line);
  }
}
