/**
 * Small changes to Go's standard library, which `go build -overlay` applies without touching the installation. Each is made by editing
 * the text of the user's own version of Go, and is left out if that text is not found.
 */

import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";

/** Returns the new text of a file, or undefined if the text is not as expected. */
export type Edit = (text: string) => string | undefined;

export interface Change {
  /** What is different without it. */
  readonly loss: string;
  /** By the path below GOROOT/src. */
  readonly edits: Readonly<Record<string, Edit>>;
}

/** Replaces each pattern once, and appends `added`. */
export function replacing(replacements: readonly (readonly [RegExp, string])[], added = ""): Edit {
  return (text) =>
    replacements.every(([pattern]) => pattern.test(text))
      ? replacements.reduce((edited, [pattern, replacement]) => edited.replace(pattern, replacement), text) + added
      : undefined;
}

export interface Overlay {
  /** The new text of each file, by its absolute path. */
  readonly files: ReadonlyMap<string, string>;
  /** The consequences of the changes that do not apply to this version of Go. */
  readonly losses: readonly string[];
}

/** Applies the changes to the Go installation in this directory. Several may edit one file. */
export function overlayFor(goRoot: string, changes: readonly Change[]): Overlay {
  const files = new Map<string, string>();
  const losses: string[] = [];
  for (const { loss, edits } of changes) {
    const edited = Object.entries(edits).map(([name, edit]) => {
      const path = join(goRoot, "src", name);
      return [path, existsSync(path) ? edit(files.get(path) ?? readFileSync(path, "utf8")) : undefined] as const;
    });
    if (edited.some(([, text]) => text === undefined)) losses.push(loss);
    else for (const [path, text] of edited) files.set(path, text!);
  }
  return { files, losses };
}
