/** Warns when a program misses a file or module that the real project has: the role must list it. */

import { statSync } from "node:fs";
import { isAbsolute, join, relative, resolve } from "node:path";
import type { AppProcess } from "../app-process.ts";
import { home } from "../machine.ts";
import { noticeLater } from "./notices.ts";

/** `root`: the project's folder. `from`: the folder of the app's file, to which the role's paths are relative. */
export function warnOfMissed(role: string, root: string, from: string): AppProcess["missed"] {
  const exists = (path: string): boolean => {
    try {
      return statSync(path, { throwIfNoEntry: false }) !== undefined;
    } catch {
      return false;
    }
  };
  const written = (name: string): string | undefined => {
    if (!isAbsolute(name)) return !name.startsWith(".") && exists(join(root, "node_modules", name)) ? name : undefined;
    const path = resolve(root, name.slice(home.length + 1));
    if (!name.startsWith(`${home}/`) || !exists(path)) return undefined;
    return relative(from, path)
      .replaceAll("\\", "/")
      .replace(/^(?!\.\.\/)/, "./");
  };
  return (kind, name) =>
    noticeLater(`${from} ${role} ${kind} ${name}`, () => {
      const entry = written(name);
      if (entry === undefined) return undefined;
      const why =
        kind === "file"
          ? "is in the project, but not on the simulated disk"
          : "is loaded by a computed name, so it was not bundled";
      return `${name} ${why}; if the program needs it, add ${kind}s: [${JSON.stringify(entry)}] to the role ${role}`;
    });
}
