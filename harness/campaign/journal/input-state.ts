/** The state of the input files when a journal began. --resume must not add up runs of different inputs. */

import { createHash, randomBytes, scryptSync } from "node:crypto";
import { readFileSync, statSync } from "node:fs";
import { isFile, isOutput, shownPath } from "../../project/inputs.ts";
import type { Inputs } from "../../scenario/inputs.ts";
import { withLf } from "../../text/line-ends.ts";

/** A file may hold nothing but a password, so there is one slow, salted hash of all, and none of each. */
export interface InputState {
  readonly salt: string;
  readonly hash: string;
  /** When each file was modified. The times only serve to name a file that has changed. */
  readonly modifiedMs: Readonly<Record<string, number>>;
}

/** Of a larger file, only the size counts. Executables have hashes of their own in the journal. */
const maxBytes = 2 ** 22;
const maxNamed = 3;

/** A file that cannot be read is reported by the run that needs it. */
function contentsOf(file: string): string {
  try {
    return withLf(readFileSync(file, "latin1"));
  } catch (error) {
    return String(Object(error).code);
  }
}

/** A folder counts through those of its files that a loader or a run has read. */
export function stateOf({ paths }: Inputs, salt = randomBytes(8).toString("hex")): InputState {
  const files = paths.filter(({ path, isOfImage }) => !isOfImage && isFile(path) && !isOutput(path, ""));
  const contents = createHash("sha256");
  const modifiedMs = new Map<string, number>();
  for (const name of new Set(files.map(({ path }) => shownPath(path)).sort())) {
    const { size, mtimeMs } = statSync(name);
    modifiedMs.set(name, mtimeMs);
    const text = size > maxBytes ? "" : contentsOf(name);
    contents.update(`${size > maxBytes ? size : text.length}\0`).update(text, "latin1");
  }
  const hash = scryptSync(contents.digest(), salt, 16, { cost: 2 ** 12 }).toString("hex");
  return { salt, hash, modifiedMs: Object.fromEntries(modifiedMs) };
}

/** A clause that names what has changed since `before`. Undefined if all contents are the same. */
export function describeInputChange(before: InputState, inputs: Inputs): string | undefined {
  const now = stateOf(inputs, before.salt);
  if (now.hash === before.hash) return undefined;
  const all = Object.keys({ ...before.modifiedMs, ...now.modifiedMs });
  const touched = all.filter((name) => before.modifiedMs[name] !== now.modifiedMs[name]);
  const names = touched.length > 0 ? touched : all;
  if (names.length === 1) return `${names[0]} has changed`;
  const more = names.length > maxNamed ? ` and ${names.length - maxNamed} more` : "";
  return `at least one of ${names.slice(0, maxNamed).join(", ")}${more} has changed`;
}
