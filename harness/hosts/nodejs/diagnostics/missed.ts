/** Observes that a program misses a file that the real project has: the role must list it. */

import { statSync } from "node:fs";
import { relative, resolve } from "node:path";
import { isEnvFile } from "../../common/env-files.ts";
import { home } from "../../machine/disk/folders.ts";
import type { AppProcess } from "../app-process.ts";
import { recordMissingFile, watchExistence } from "./limits.ts";
import { noticeLater } from "./notices.ts";
import { observe } from "./observations.ts";

/**
 * `root`: the project's folder. `from`: the folder of the app's file, to which the role's paths are relative. `role` is undefined for a
 * Maelstrom node, which lists no files. `isNeeded` of the result is false if the program only tests for the file, or a package does while it loads.
 */
export function warnOfMissed(role: string | undefined, root: string, from: string): AppProcess["missed"] {
  const exists = (path: string): boolean => {
    try {
      return statSync(path, { throwIfNoEntry: false }) !== undefined;
    } catch {
      return false;
    }
  };
  const written = (name: string): string | undefined => {
    const path = resolve(root, name.slice(home.length + 1));
    if (!exists(path)) return undefined;
    return relative(from, path)
      .replaceAll("\\", "/")
      .replace(/^(?!\.\.\/)/, "./");
  };
  return (name, isNeeded) => {
    observe(() => ({ kind: "missing-file", path: name }));
    if (!name.startsWith(`${home}/`)) return;
    const sentence = (): string | undefined => {
      const entry = written(name);
      if (entry === undefined) return undefined;
      if (role === undefined)
        return `${name} is in the project, but not on the simulated disk; if the program needs it, put it beside the program under a name that is not hidden, or run with --live`;
      const field = isEnvFile(name) ? `envFile: ${JSON.stringify(entry)}` : `files: [${JSON.stringify(entry)}]`;
      return `${name} is in the project, but not on the simulated disk; if the program needs it, add ${field} to the role ${role}`;
    };
    // A file that the program creates is its state, and the project has one only from a run outside the simulation.
    const hasExisted = watchExistence(name);
    // The role's `env` usually takes the place of a file of variables.
    if (isNeeded && !isEnvFile(name))
      noticeLater("missing-file", `${role} ${name}`, () => (hasExisted() ? undefined : sentence()), { place: name });
    else noticeLater("absent-feature", `${role} ${name}`, sentence);
    recordMissingFile(name, sentence);
  };
}
