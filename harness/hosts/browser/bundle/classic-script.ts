/** Reads a worker's script that is neither a module nor TypeScript, and finds out whether it was written for a bundler. */

import { createHash } from "node:crypto";
import { type AnyNode, type Program, parse } from "acorn";
import { simple } from "acorn-walk";
import { decodeText } from "../../common/variables.ts";
import type { PackedWorker } from "../../nodejs/modules/bundle.ts";
import { mapBeside } from "./built-maps.ts";

export interface ClassicScript {
  /** The script as it is. */
  readonly plain: Extract<PackedWorker, { text: string }>;
  /** Whether it uses `import()`, `require` or `process.env`. */
  readonly needsBundler: boolean;
}

const nameOf = (node: AnyNode): string => (node.type === "Identifier" ? node.name : "");

function needsBundler(program: Program): boolean {
  const uses = new Set<"import" | "env" | "require" | "test">();
  simple(program, {
    ImportExpression: () => void uses.add("import"),
    MemberExpression({ object, property }) {
      if (nameOf(object) === "process" && nameOf(property) === "env") uses.add("env");
    },
    CallExpression({ callee }) {
      if (nameOf(callee) === "require") uses.add("require");
    },
    UnaryExpression({ operator, argument }) {
      if (operator === "typeof" && ["exports", "module", "require"].includes(nameOf(argument))) uses.add("test");
    },
  });
  // A UMD library calls `require` too, but tests for CommonJS first.
  return uses.has("import") || uses.has("env") || (uses.has("require") && !uses.has("test"));
}

/** Undefined if the file is not a valid classic script. */
export function readClassicScript(file: string, bytes: Buffer): ClassicScript | undefined {
  if (!/\.[cm]?js$/.test(file)) return undefined;
  const text = decodeText(bytes);
  let program: Program;
  try {
    program = parse(text, { ecmaVersion: "latest" });
  } catch {
    return undefined;
  }
  const hash = createHash("sha256").update(text).digest("hex").slice(0, 16);
  return { plain: { text, file, map: mapBeside(file), hash }, needsBundler: needsBundler(program) };
}
