/** Reads a worker's script that is neither a module nor TypeScript, and finds out whether it was written for a bundler. */

import { createHash } from "node:crypto";
import { basename, join, sep } from "node:path";
import { type AnyNode, type Program, parse } from "acorn";
import { simple } from "acorn-walk";
import { decodeText } from "../../common/variables.ts";
import type { PackedWorker } from "../../nodejs/modules/bundle.ts";
import { mapBeside } from "./built-maps.ts";

export interface ClassicScript {
  /** The script as it is. */
  readonly plain: Extract<PackedWorker, { text: string }>;
  /** Whether it uses `import()`, or outside `public` also `require` or `process.env` without testing for them. */
  readonly needsBundler: boolean;
}

const nameOf = (node: AnyNode): string => (node.type === "Identifier" ? node.name : "");

function needsBundler(program: Program, isPublic: boolean): boolean {
  const [used, tested] = [new Set<string>(), new Set<string>()];
  simple(program, {
    ImportExpression: () => void used.add("import()"),
    MemberExpression: ({ object, property }) => void used.add(`${nameOf(object)}.${nameOf(property)}`),
    CallExpression: ({ callee }) => void used.add(`${nameOf(callee)}()`),
    UnaryExpression: ({ operator, argument }) => void (operator === "typeof" && tested.add(nameOf(argument))),
  });
  // A script that imports others must share its declarations with them.
  if (used.has("import()") && !used.has("importScripts()") && !used.has("self.importScripts")) return true;
  const isUmd = ["exports", "module", "require"].some((name) => tested.has(name));
  return !isPublic && ((used.has("process.env") && !tested.has("process")) || (used.has("require()") && !isUmd));
}

/** Undefined if the file is not a valid classic script. `folders`: those whose files the site serves. */
export function readClassicScript(file: string, bytes: Buffer, folders: readonly string[]): ClassicScript | undefined {
  if (!/\.[cm]?js$/.test(file)) return undefined;
  const text = decodeText(bytes);
  let program: Program;
  try {
    program = parse(text, { ecmaVersion: "latest" });
  } catch {
    return undefined;
  }
  // No bundler changes the files of `public`.
  const isPublic = folders.some((folder) => basename(folder) === "public" && file.startsWith(join(folder, sep)));
  const hash = createHash("sha256").update(text).digest("hex").slice(0, 16);
  return { plain: { text, file, map: mapBeside(file), hash }, needsBundler: needsBundler(program, isPublic) };
}
