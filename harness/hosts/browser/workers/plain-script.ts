/**
 * Runs a worker's script that imports nothing, as it is.
 *
 * What a classic script declares at its top level is global, so that `importScripts` can share it. All workers share one real global object,
 * so the script runs as a function, and each such name becomes an accessor of the worker's global object:
 *
 *   with (names) return function () { __share("count", () => count, (value) => count = value, true); var count = 0; }
 *
 * `names` has the worker's globals, and each name that the script assigns without declaring it.
 */

import { compileFunction } from "node:vm";
import { type Pattern, type Program, parse } from "acorn";
import { recursive, simple } from "acorn-walk";
import { outsideProcess } from "../../nodejs/app-process.ts";
import { endRun, refuse } from "../../nodejs/builtins/refused.ts";
import { publishAccessor } from "../../nodejs/globals.ts";
import { moduleSyntax } from "../../nodejs/modules/translate.ts";
import { noteSource } from "../../nodejs/places.ts";
import { acceptReceiver } from "../apis/receivers.ts";
import { hiddenGlobals } from "../global-names.ts";
import type { PageLoad } from "../page-load.ts";

type Share = (name: string, get: () => unknown, set: (value: unknown) => void, isVar: boolean) => void;

interface Compiled {
  readonly bind: (names: object, share: Share, load: typeof refuseImport) => () => unknown;
  readonly assigned: ReadonlySet<string>;
}

/** By the type, the file and the text. A page may write new code in every run, so only so many are kept. */
const known = new Map<string, Compiled>();
const maxKnown = 200;

function namesIn(pattern: Pattern | null): string[] {
  switch (pattern?.type) {
    case "Identifier":
      return [pattern.name];
    case "ObjectPattern":
      return pattern.properties.flatMap((one) => namesIn(one.type === "Property" ? one.value : one));
    case "ArrayPattern":
      return pattern.elements.flatMap(namesIn);
    case "RestElement":
      return namesIn(pattern.argument);
    case "AssignmentPattern":
      return namesIn(pattern.left);
    default:
      return [];
  }
}

/** The global names that a script declares, each with whether it is a `var`. */
function declarationsOf(program: Program): Map<string, boolean> {
  const declared = new Map<string, boolean>();
  recursive(program, undefined, {
    Function() {},
    Class() {},
    VariableDeclaration(node) {
      if (node.kind !== "var" && !program.body.includes(node)) return;
      for (const name of node.declarations.flatMap(({ id }) => namesIn(id))) declared.set(name, node.kind === "var");
    },
  });
  for (const node of program.body)
    if (node.type === "FunctionDeclaration" || node.type === "ClassDeclaration") declared.set(node.id.name, false);
  return declared;
}

async function refuseImport(url: unknown): Promise<never> {
  refuse(`a classic script imports ${JSON.stringify(String(url))}, which the simulated browser can do only in a module`);
}

/** Turns each `import()` into a call of `__load`. That name is as long as the keyword, so no column moves. */
function withoutImports(text: string, program: Program): string {
  let result = text;
  simple(program, {
    ImportExpression({ start }) {
      result = `${result.slice(0, start)}__load${result.slice(start + "import".length)}`;
    },
  });
  return result;
}

/** @throws SyntaxError */
function compile(text: string, file: string, isModule: boolean, map: string | undefined): Compiled {
  const program = parse(text, { ecmaVersion: "latest", sourceType: isModule ? "module" : "script" });
  const isStrict = isModule || program.body.some((node) => "directive" in node && node.directive === "use strict");
  const assigned = new Set<string>();
  if (!isStrict)
    simple(program, { AssignmentExpression: ({ left }) => void (left.type === "Identifier" && assigned.add(left.name)) });
  const shares = [...(isModule ? [] : declarationsOf(program))].map(
    ([name, isVar]) => `__share("${name}", () => ${name}, (__value) => { ${name} = __value; }, ${isVar});`,
  );
  const head = `with (__names) return ${isModule ? "async " : ""}function () { ${isStrict ? '"use strict";' : ""} ${shares.join(" ")}`;
  noteSource(file, text, map);
  const code = `${head}\n${withoutImports(text, program).replace(/^#!/, "//")}\n};`;
  return {
    bind: compileFunction(code, ["__names", "__share", "__load"], { filename: file, lineOffset: -1 }) as Compiled["bind"],
    assigned,
  };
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
  const compiled = known.get(key) ?? outsideProcess(() => compile(text, file, type === "module", map));
  if (known.size < maxKnown) known.set(key, compiled);
  const { published } = load.app;
  const isOwn = (name: string): boolean => Object.hasOwn(global, name) || name in Object.getPrototypeOf(global);
  const names = new Proxy(global, {
    has: (_, name) =>
      typeof name === "string" &&
      (isOwn(name) || compiled.assigned.has(name) || published.has(name) || name === "global" || hiddenGlobals.includes(name)),
    get: (_, name) => Reflect.get(global, name),
    set: (_, name, value) => Reflect.set(global, name, value),
  });
  acceptReceiver(names, global);
  const share: Share = (name, get, set, isVar) => {
    if (isVar && isOwn(name)) set(Reflect.get(global, name));
    Object.defineProperty(global, name, { get, set, configurable: true, enumerable: true });
    // Bundles see it too.
    publishAccessor(load.app, name, global);
  };
  return compiled.bind(names, share, refuseImport).call(type === "module" ? undefined : global);
}
