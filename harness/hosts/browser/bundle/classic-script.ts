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
  /** Whether it uses `import()`, or outside `public` also `require` or `process.env`. A UMD library tests for `require` first. */
  readonly needsBundler: boolean;
}

const nameOf = (node: AnyNode): string => (node.type === "Identifier" ? node.name : "");

function needsBundler(program: Program, isPublic: boolean): boolean {
  let [imports, readsEnv, requires, isUmd] = [false, false, false, false];
  simple(program, {
    ImportExpression() {
      imports = true;
    },
    MemberExpression({ object, property }) {
      readsEnv ||= nameOf(object) === "process" && nameOf(property) === "env";
    },
    CallExpression({ callee }) {
      requires ||= nameOf(callee) === "require";
    },
    UnaryExpression({ operator, argument }) {
      isUmd ||= operator === "typeof" && ["exports", "module", "require"].includes(nameOf(argument));
    },
  });
  return imports || (!isPublic && (readsEnv || (requires && !isUmd)));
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
