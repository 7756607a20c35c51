/**
 * Chooses the global variables that a page's modules look up at each use. Modules otherwise have a copy of each built-in one, which is faster.
 * But a copy can always be assigned, and does not follow a classic script that declares the same name.
 */

import { parse } from "acorn";
import type { PackedDocument } from "../../nodejs/modules/bundle.ts";
import { pageGlobals, readOnlyGlobals } from "../global-names.ts";
import { declarationsOf } from "../workers/declarations.ts";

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

/** `document`: that of a page that is an HTML file. */
export function liveGlobalsOf(document: PackedDocument | undefined): string[] {
  const declared = (document?.scripts ?? []).flatMap((script) => ("text" in script ? declaredBy(script.text) : []));
  const redeclared = declared.filter((name) => pageGlobals.includes(name) || Object.hasOwn(globalThis, name));
  return [...readOnlyGlobals.filter((name) => pageGlobals.includes(name)), ...redeclared].filter(
    (name) => !copied.includes(name),
  );
}
