/**
 * Chooses the global variables that the modules of a page or a worker look up at each use. Modules otherwise have a copy of each built-in one, which is faster.
 * But a copy can always be assigned, and does not follow a classic script that declares the same name.
 */

import { parse } from "acorn";
import type { PackedDocument } from "../../nodejs/modules/bundle.ts";
import { readOnlyGlobals } from "../global-names.ts";
import { declarationsOf } from "../workers/declarations.ts";
import { helpers } from "./script.ts";

/** What stands before each such name in a bundle. */
export const liveGlobal = `${helpers}.globals.`;

/** They are read too often. */
const copied = ["window", "document"];

function declaredBy(text: string): string[] {
  try {
    return [...declarationsOf(parse(text, { ecmaVersion: "latest" }), text, false).kinds.keys()];
  } catch {
    // The page gets the SyntaxError when it runs the script.
    return [];
  }
}

/** `globals`: the variables of which a module would have a copy. `document`: that of a page that is an HTML file. */
export function liveGlobalsOf(globals: readonly string[], document: PackedDocument | undefined): string[] {
  const declared = (document?.scripts ?? []).flatMap((script) => ("text" in script ? declaredBy(script.text) : []));
  const redeclared = declared.filter((name) => globals.includes(name) || Object.hasOwn(globalThis, name));
  return [...readOnlyGlobals.filter((name) => globals.includes(name)), ...redeclared].filter((name) => !copied.includes(name));
}
