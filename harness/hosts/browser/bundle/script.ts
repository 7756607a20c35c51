/**
 * Turns esbuild's bundle, which is an ES module, into the body of a function that each load of a page can call.
 *
 * esbuild joins most modules in one scope. It puts a module into a *wrapper* if that is CommonJS, or may run later because of an import():
 *
 *   var require_a = __commonJS({
 *     "node_modules/a/index.js"(exports, module) { ... }
 *   });
 *
 * The bundle becomes a strict async function. CommonJS without "use strict" must not be strict, so such a wrapper moves behind that function,
 * and gets the variables of the bundle that it uses as arguments. All that needs the simulation calls a `Helpers` of run.ts.
 */

import { resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { type AnyNode, type CallExpression, type Comment, type NewExpression, type Program, parse } from "acorn";
import { ancestor, simple } from "acorn-walk";
import { MappedText } from "./mapped-text.ts";
import { removeNeedlessNaming } from "./names.ts";
import { findReflows } from "./reflows.ts";

/** The variable that has the `Helpers`. */
export const helpers = "__page__";
/** The first line of the bundle, which `toScript` replaces. */
export const scriptHead = "/* head */";

export interface Script {
  /** It takes the `Helpers` as `this`, and returns the async function that runs the modules. */
  readonly code: string;
  /** Its source map, as JSON. */
  readonly map: string;
}

/** By esbuild's name for each module: the path that the program sees. */
type Paths = Readonly<Record<string, string>>;

/** `map`: the source map of `code`. `folder`: that to which its sources are relative. */
export function toScript(code: string, map: string, paths: Paths, folder: string): Script {
  const { sources, mappings, names } = JSON.parse(map) as { sources: string[]; mappings: string; names: string[] };
  const comments: Comment[] = [];
  const program = parse(code, { ecmaVersion: "latest", sourceType: "module", onComment: comments });
  const text = new MappedText(code, mappings);
  const head = code.indexOf(scriptHead);
  // The entry may begin with "#!".
  text.replace({ start: 0, end: head + scriptHead.length }, `const ${helpers} = this; return async function () { "use strict";`);
  for (const node of program.body) {
    if (node.type === "ExportNamedDeclaration") text.replace(node, "");
    if (node.type === "ExportDefaultDeclaration") text.replace({ start: node.start, end: node.declaration.start }, "");
  }
  const wrappers = rewriteWrappers(program, paths, text);
  // esbuild names each module in a comment before its code.
  const titles = comments.filter(({ start, value }) => code[start - 1] === "\n" && Object.hasOwn(paths, value.slice(1)));
  const declared = new Set(program.body.flatMap((node) => (node.type === "FunctionDeclaration" ? node.id.name : [])));
  ancestor(program, {
    CallExpression(node, _, path) {
      removeNeedlessNaming(node, path as AnyNode[], declared, text);
      delayImport(node, wrappers, text);
      tagNamespace(node, text);
      replaceSearchForGlobal(node, text);
    },
    ThisExpression(node, _, path) {
      replaceImplicitGlobal(node, path as AnyNode[], text);
    },
    NewExpression(node) {
      replaceSearchForGlobal(node, text);
      markFileUrl(node, text);
    },
    UnaryExpression({ operator, argument }) {
      // `typeof` does not throw for a variable that is missing.
      if (operator === "typeof" && code.slice(argument.start, argument.end) === `${helpers}.global`)
        text.replace(argument, `${helpers}.globals.global`);
    },
    ImportExpression: ({ start }) => text.replace({ start, end: start + "import".length }, `${helpers}.importUrl`),
    MetaProperty(node) {
      if (node.meta.name !== "import") return;
      const path = paths[titles.findLast(({ start }) => start < node.start)!.value.slice(1)];
      text.replace(node, `${helpers}.meta(${JSON.stringify(path)})`);
    },
  });
  for (const { start, end, property } of findReflows(program)) {
    text.replace({ start, end: start }, `${helpers}.reflow(`);
    text.replace({ start: property.start - ".".length, end }, `, "${code.slice(property.start, end)}")`);
  }
  const script = text.finish("};");
  // What has no file counts as part of a package.
  const urlOf = (source: string): string =>
    source.startsWith("file:")
      ? source
      : pathToFileURL(resolve(folder, decoded(source).replace(/^\w{2,}:/, "node_modules/$&"))).href;
  return {
    code: script.code,
    map: JSON.stringify({ version: 3, sources: sources.map(urlOf), mappings: script.mappings, names }),
  };
}

/** The sources of a map are URLs, but not every tool encodes them. */
const decoded = (source: string): string =>
  source.replace(/(?:%[\dA-F]{2})+/g, (bytes) => Buffer.from(bytes.replaceAll("%", ""), "hex").toString());

/** Lets the simulation know which module is being evaluated. Returns the names of the wrappers' variables. */
function rewriteWrappers(program: Program, paths: Paths, text: MappedText): ReadonlySet<string> {
  const variables = program.body.flatMap((node) => (node.type === "VariableDeclaration" ? node.declarations : []));
  const shared = new Set(variables.flatMap(({ id }) => (id.type === "Identifier" ? id.name : [])));
  const wrappers = new Set<string>();
  for (const { id, init } of variables) {
    if (id.type !== "Identifier" || init?.type !== "CallExpression" || init.callee.type !== "Identifier") continue;
    const [object] = init.arguments;
    const method = object?.type === "ObjectExpression" ? object.properties[0] : undefined;
    if (!["__commonJS", "__esm"].includes(init.callee.name) || method?.type !== "Property") continue;
    // A package that esbuild has built has wrappers of its own.
    const name = method.key.type === "Literal" ? String(method.key.value) : "";
    if (!Object.hasOwn(paths, name) || method.value.type !== "FunctionExpression") continue;
    wrappers.add(id.name);
    const isStrict =
      init.callee.name === "__esm" || method.value.body.body.some((one) => "directive" in one && one.directive === "use strict");
    const used = new Set<string>();
    if (!isStrict) simple(method.value, { Identifier: ({ name }) => void (shared.has(name) && used.add(name)) });
    const [{ start, end }, call] = [object!, `__sloppy_${id.name}(${[...used]})`];
    text.replace({ start, end: start + 1 }, `${helpers}.module(${JSON.stringify(paths[name])}, () => (${isStrict ? "{" : call}`);
    text.replace({ start: end - 1, end }, `${isStrict ? "}" : ""}))`);
    if (!isStrict) text.moveToEnd(method, `function ${call} { return {`, "}; }");
  }
  return wrappers;
}

const isMethodCall = (node: AnyNode, name: string): node is CallExpression & { callee: { object: AnyNode } } =>
  node.type === "CallExpression" &&
  node.callee.type === "MemberExpression" &&
  node.callee.property.type === "Identifier" &&
  node.callee.property.name === name;

/**
 * In a browser, an import() takes at least a task. esbuild writes one of these, which take only a microtask:
 *
 *   Promise.resolve().then(() => (init_a(), a_exports))
 *   Promise.resolve().then(() => __toESM(require_a()))
 *   init_a().then(() => a_exports)
 */
function delayImport(call: CallExpression, wrappers: ReadonlySet<string>, text: MappedText): void {
  const [then] = call.arguments;
  if (!isMethodCall(call, "then") || then?.type !== "ArrowFunctionExpression") return;
  const calleeOf = (node: AnyNode | undefined): string =>
    node?.type === "CallExpression" && node.callee.type === "Identifier" ? node.callee.name : "";
  const [first, { body }] = [call.callee.object, then];
  if (wrappers.has(calleeOf(first)) && calleeOf(first).startsWith("init_"))
    text.replace(first, `${helpers}.nextTask().then(${calleeOf(first)})`);
  const isModule = body.type === "SequenceExpression" && body.expressions[1]?.type === "Identifier";
  const inner = isModule ? body.expressions[0] : calleeOf(body) === "__toESM" ? (body as CallExpression).arguments[0] : undefined;
  if (!isMethodCall(first, "resolve") || !wrappers.has(calleeOf(inner))) return;
  text.replace(first, `${helpers}.nextTask()`);
  if (isModule) return;
  // __toESM makes a new object each time. Its second argument changes what the default export is.
  const key = `${calleeOf(inner)} ${(body as CallExpression).arguments.length}`;
  text.replace({ start: body.start, end: body.start }, `${helpers}.imported(${JSON.stringify(key)}, () => `);
  text.replace({ start: body.end - 1, end: body.end }, "))");
}

/** Vue and its router recognize the result of an import() by its `Symbol.toStringTag`, which esbuild leaves out. */
function tagNamespace({ callee, arguments: [target] }: CallExpression, text: MappedText): void {
  if (callee.type === "Identifier" && callee.name === "__export" && target?.type === "Identifier")
    text.replace(target, `${helpers}.namespace(${target.name})`);
}

/** Lets the simulation know that `new URL(name, import.meta.url)` means a file of the project. */
function markFileUrl({ callee, arguments: [name, base] }: NewExpression, text: MappedText): void {
  const isOfModule = base?.type === "MemberExpression" && base.object.type === "MetaProperty";
  const isWritten = name?.type === "Literal" || name?.type === "TemplateLiteral";
  if (isOfModule && callee.type === "Identifier" && callee.name === "URL")
    text.replace(callee, `${helpers}.${isWritten ? "FileUrl" : "ComposedUrl"}`);
}

/** Libraries find the global object with `Function("return this")()`, which would give that of Node.js. */
function replaceSearchForGlobal(call: CallExpression | NewExpression, text: MappedText): void {
  const {
    callee,
    arguments: [body, more],
  } = call;
  if (callee.type !== "Identifier" || !/^Function\d*$/.test(callee.name) || body?.type !== "Literal" || more !== undefined)
    return;
  if (/^\s*return this;?\s*$/.test(String(body.value))) text.replace(call, `${helpers}.returnThis()`);
}

/** In CommonJS that is not strict, `(function () { return this; })()` would give it too. In strict code, `this` stays undefined. */
function replaceImplicitGlobal(node: AnyNode, path: readonly AnyNode[], text: MappedText): void {
  const at = path.findLastIndex(({ type }) => /^(?:Function|Class)/.test(type));
  const call = path[at - 1];
  if (path[at]?.type === "FunctionExpression" && call?.type === "CallExpression" && call.callee === path[at])
    text.replace(node, `(this && ${helpers}.returnThis()())`);
}
