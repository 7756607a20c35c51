/**
 * Runs a script that imports nothing, as it is.
 *
 * What a classic script declares at its top level is global, so that other scripts can use it. All pages and workers share one real global
 * object, so the script runs as a function, and an accessor makes each such variable global:
 *
 *   with (names) return function () { __share("count", () => count, (value) => count = value); var count = 0; }
 *
 * `names` has the globals, and each name that the script assigns without declaring it. If it declares a global that exists already, the script
 * must not get a variable of its own. Its `var` statements then become assignments, and such a function is declared under another name.
 */

import { compileFunction } from "node:vm";
import { parse } from "acorn";
import { simple } from "acorn-walk";
import { outsideProcess } from "../../nodejs/app-process.ts";
import { endRun, refuse } from "../../nodejs/builtins/refused.ts";
import { publishAccessor } from "../../nodejs/globals.ts";
import { moduleSyntax } from "../../nodejs/modules/translate.ts";
import { noteSource } from "../../nodejs/places.ts";
import { acceptReceiver } from "../apis/receivers.ts";
import { hiddenGlobals, inheritedByWorkers, reservedGlobals } from "../global-names.ts";
import type { PageLoad } from "../page-load.ts";
import type { Accessor } from "../script-globals.ts";
import {
  applyEdits,
  type DeclarationKind,
  type Declarations,
  declarationsOf,
  type Edit,
  editsOfFunctions,
  ownPrefix,
} from "./declarations.ts";

type Share = (name: string, get: Accessor["get"], set: Accessor["set"]) => void;
type Bind = (names: object, share: Share, load: typeof refuseImport) => () => unknown;

interface Parsed extends Declarations {
  readonly text: string;
  readonly file: string;
  readonly isModule: boolean;
  readonly isStrict: boolean;
  readonly assigned: ReadonlySet<string>;
  /** Where each `import()` begins. */
  readonly imports: readonly number[];
  /** By the list of its names that are global already. */
  readonly compiled: Map<string, Bind>;
}

/** By the type, the file and the text. A page may write new code in every run, so only so many are kept. */
const known = new Map<string, Parsed>();
const maxKnown = 200;

async function refuseImport(url: unknown): Promise<never> {
  refuse(`a classic script imports ${JSON.stringify(String(url))}, which the simulated browser can do only in a module`);
}

/** @throws SyntaxError */
function parseScript(text: string, file: string, isModule: boolean, map: string | undefined): Parsed {
  const program = parse(text, { ecmaVersion: "latest", sourceType: isModule ? "module" : "script" });
  const isStrict = isModule || program.body.some((node) => "directive" in node && node.directive === "use strict");
  const [assigned, imports] = [new Set<string>(), [] as number[]];
  simple(program, {
    AssignmentExpression: ({ left }) => void (!isStrict && left.type === "Identifier" && assigned.add(left.name)),
    ImportExpression: ({ start }) => void imports.push(start),
  });
  noteSource(file, text, map);
  const declarations = isModule ? { kinds: new Map(), varEdits: [], functions: [] } : declarationsOf(program, text, isStrict);
  return { ...declarations, text, file, isModule, isStrict, assigned, imports, compiled: new Map() };
}

/** The statements that make a declared name global, before the script's own code runs. */
function shareStatements(name: string, kind: DeclarationKind, exists: boolean): string {
  if (!exists)
    return `${kind === "var" ? `var ${name};` : ""} __share("${name}", () => ${name}, (__value) => { ${name} = __value; });`;
  return kind === "function" ? `${name} = Object.defineProperty(${ownPrefix}${name}, "name", { value: "${name}" });` : "";
}

/** `existing`: the names that it declares, and that are global already. */
function compile(script: Parsed, existing: readonly string[]): Bind {
  const { text, file, isModule, isStrict, kinds, varEdits, functions, imports } = script;
  const shares = [...kinds].map(([name, kind]) => shareStatements(name, kind, existing.includes(name)));
  const head = `with (__names) return ${isModule ? "async " : ""}function () { ${isStrict ? '"use strict";' : ""} ${shares.join(" ")}`;
  const body = applyEdits(text, [
    ...imports.map((start): Edit => [start, start + "import".length, "__load"]),
    ...(existing.length === 0 ? [] : varEdits),
    ...editsOfFunctions(
      functions.filter(({ id }) => existing.includes(id.name)),
      "__names",
    ),
  ]);
  const code = `${head}\n${body.replace(/^#!/, "//")}\n};`;
  return compileFunction(code, ["__names", "__share", "__load"], { filename: file, lineOffset: -1 }) as Bind;
}

/** `file`: its name in stack traces. `map`: its source map, as JSON. */
export function runPlainScript(
  { load, global }: { readonly load: PageLoad; readonly global: object },
  text: string,
  file: string,
  type: "classic" | "module",
  map?: string,
): unknown {
  if (type === "module" && moduleSyntax.test(text))
    endRun(load.app, "a worker's script from a blob or a data URL has `import` or `export`; put the script into a file");
  const key = [type, file, text].join("\0");
  const script = known.get(key) ?? outsideProcess(() => parseScript(text, file, type === "module", map));
  if (known.size < maxKnown) known.set(key, script);
  const { app, scriptGlobals } = load;
  scriptGlobals.check(script.kinds, load.worker === undefined ? reservedGlobals : []);
  const isOwn = (name: string): boolean => Object.hasOwn(global, name) || name in Object.getPrototypeOf(global);
  const isOfBrowser = (name: string): boolean =>
    (isOwn(name) || Object.hasOwn(globalThis, name)) && !(load.worker !== undefined && inheritedByWorkers.includes(name));
  // A function replaces a global of the browser, whereas a `var` only assigns it.
  const existing = [...script.kinds].flatMap(([name, kind]) =>
    scriptGlobals.properties.has(name) || (kind === "var" && isOfBrowser(name)) ? name : [],
  );
  const bind = script.compiled.getOrInsertComputed(existing.join(), () => outsideProcess(() => compile(script, existing)));
  const isGlobal = (name: string): boolean =>
    isOwn(name) || app.published.has(name) || name === "global" || hiddenGlobals.includes(name);
  const names = scriptGlobals.over(global, (name) => isGlobal(name) || script.assigned.has(name) || existing.includes(name));
  acceptReceiver(names, global);
  // Bundles see the name too.
  const share: Share = (name, get, set) =>
    publishAccessor(app, name, scriptGlobals.declare(global, name, script.kinds.get(name)!, { get, set }));
  return bind(names, share, refuseImport).call(type === "module" ? undefined : global);
}
