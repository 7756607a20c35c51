/** The form of an entry in the table of system paths. */

import type { DeviceOptions } from "../files/device.ts";
import type { Support } from "../support.ts";
import type { ProcessState, Task, ThreadState } from "../task.ts";

/**
 * `process`: the one that the path names, or else the caller's. `thread`: the one that it names, or else the main thread.
 * `cpu`: the processor that it names, or else 0.
 */
export type Make<T> = (task: Task, process: ProcessState, thread: ThreadState, cpu: number) => T;

export interface SystemPath extends Support {
  /** The contents of a file. */
  readonly text?: Make<string>;
  /** What a write to the file does. */
  readonly write?: Make<(bytes: Buffer) => void>;
  /** The target of a symbolic link. */
  readonly target?: Make<string>;
  readonly device?: Make<DeviceOptions>;
  /** Elsewhere it is absent. */
  readonly isOnlyInContainers?: true;
}

export type PathTable = Readonly<Record<string, SystemPath>>;

export const file = (text: Make<string>, note?: string): SystemPath => ({
  degree: note === undefined ? "full" : "partial",
  note,
  text,
});
export const lines = (make: Make<readonly string[]>, note?: string): SystemPath =>
  file(
    (...subject) =>
      make(...subject)
        .map((line) => `${line}\n`)
        .join(""),
    note,
  );
export const value = (text: string | number, note?: string): SystemPath => lines(() => [String(text)], note);
export const link = (target: Make<string>): SystemPath => ({ degree: "full", target });

/** These paths, and all below them that the table does not list. */
export function absent(note: string, paths: string): PathTable {
  return Object.fromEntries(paths.split(/\s+/).map((path) => [path, { degree: "absent", note }]));
}

/** The same entries, each with these properties. */
export function marked(properties: Partial<SystemPath>, table: PathTable): PathTable {
  return Object.fromEntries(Object.entries(table).map(([path, entry]) => [path, { ...entry, ...properties }]));
}

/** The entries of a folder, by their whole paths. */
export function within(folder: string, table: PathTable): PathTable {
  return Object.fromEntries(Object.entries(table).map(([name, entry]) => [`${folder}/${name}`, entry]));
}

export const noUsage = "The figures of usage are constant.";
/** The memory that each process seems to use. */
export const residentPages = 2_560;
