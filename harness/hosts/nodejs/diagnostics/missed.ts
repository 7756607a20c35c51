/** Warns when a program misses a file that the real project has: the role must list it. */

import { statSync } from "node:fs";
import { relative, resolve } from "node:path";
import { isEnvFile } from "../../common/env-files.ts";
import { home } from "../../machine/disk/folders.ts";
import type { AppProcess } from "../app-process.ts";
import { recordMissingFile } from "./limits.ts";
import { noticeLater } from "./notices.ts";
import { observe } from "./observations.ts";

/**
 * `root`: the project's folder. `from`: the folder of the app's file, to which the role's paths are relative. `role` is undefined for a
 * Maelstrom node, which lists no files.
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
    if (!name.startsWith(`${home}/`) || !exists(path)) return undefined;
    return relative(from, path)
      .replaceAll("\\", "/")
      .replace(/^(?!\.\.\/)/, "./");
  };
  return (kind, name) => {
    observe(() => ({ kind: "missing-file", path: name }));
    const sentence = (): string | undefined => {
      const entry = written(name);
      if (entry === undefined) return undefined;
      if (role === undefined)
        return `${name} is in the project, but not on the simulated disk; if the program needs it, put it beside the program under a name that is not hidden, or run with --live`;
      const field = isEnvFile(name) ? `envFile: ${JSON.stringify(entry)}` : `files: [${JSON.stringify(entry)}]`;
      return `${name} is in the project, but not on the simulated disk; if the program needs it, add ${field} to the role ${role}`;
    };
    noticeLater("absent-feature", `${from} ${role} ${kind} ${name}`, sentence);
    recordMissingFile(name, sentence);
  };
}
