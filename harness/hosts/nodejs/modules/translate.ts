/** Turns a file into the body of a function that loader.ts can call. CommonJS stays as it is; esbuild translates the rest. */

import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { basename, dirname, join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import type * as Esbuild from "esbuild";
import { cached, ourCacheFolder } from "../../common/cache.ts";
import { isInPackage, isTypeScript } from "./resolve.ts";

export interface Translation {
  /**
   * - `script` is CommonJS.
   * - `module` is an ES module as a generator: it yields each import, and is given what that exports.
   * - `awaiting` is an ES module with top-level `await`, as an async function.
   * - `broken` cannot be parsed, and its code is the sentence that says why.
   */
  readonly kind: "script" | "module" | "awaiting" | "json" | "add-on" | "broken";
  readonly code: string;
  /** For `broken`: the position and the reason, which follow the file's name in a SyntaxError. */
  readonly syntaxError?: string;
  /** Node itself would take it for an ES module, by its name or its package's type. Otherwise a compiler would make CommonJS of it. */
  readonly isNative?: boolean;
  /** The names in its import statements. */
  readonly imports?: readonly string[];
  /** A source map, as JSON. */
  readonly map?: string;
}

export interface Surroundings {
  /** `type` of the nearest package.json. */
  readonly type?: string | undefined;
  readonly compilerOptions?: object | undefined;
}

/** Matches the text of an ES module. */
export const moduleSyntax =
  /(?:^|[;}])\s*(?:import\s*[{*"']|import\s+[\w$]+\s*(?:,|from\b)|export\s*[{*]|export\s+(?:default|const|let|var|class|function|async)\b)/m;
/** Lines of comments are left out, because types in JSDoc are written with import() too. */
const importsLater = /^(?!\s*(?:\*|\/\/|\/\*\*)).*\bimport(?:\s*\(|\.meta\b)/m;
const mapComment = /^\/\/# sourceMappingURL=(\S+)\s*$/m;

/** `file`: its real path. */
export function translate(file: string, written: string, { type, compilerOptions }: Surroundings): Translation {
  const text = written.replace(/^\uFEFF/, "").replace(/^#!/, "//");
  if (file.endsWith(".json")) return { kind: "json", code: text };
  if (file.endsWith(".txt")) return { kind: "json", code: JSON.stringify(text) };
  const isNative = /\.m[jt]s$/.test(file) || (type === "module" && !/\.c[jt]s$/.test(file));
  const mayImport = /\b(?:import|export)\b/.test(text) && (moduleSyntax.test(text) || importsLater.test(text));
  const given = isInPackage(file) ? undefined : mapOf(file, text);
  const isOwnAndWaits = !isInPackage(file) && /^\S.*\bawait\b|^await\b/m.test(text);
  if (!isNative && !mayImport && !isOwnAndWaits && !/\.(?:[cm]?ts|[jt]sx)$/.test(file))
    return { kind: "script", code: text, ...(given === undefined ? {} : { map: withRealSources(given, file) }) };
  const inline =
    given === undefined ? "" : `//# sourceMappingURL=data:application/json;base64,${Buffer.from(given).toString("base64")}`;
  try {
    const source = withDecoratorMetadataCached(text, file, isNative, compilerOptions) ?? text.replace(mapComment, () => inline);
    return transform(file, source, isNative, compilerOptions);
  } catch (error) {
    const [first] = (error as Partial<Esbuild.TransformFailure>).errors ?? [];
    if (first === undefined) throw error;
    const { location, text: why } = first;
    const place = location === null ? "" : `:${location.line}:${location.column + 1}`;
    const reason = `${why.charAt(0).toLowerCase()}${why.slice(1)}`;
    return { kind: "broken", code: `${place}: this cannot be bundled: ${reason}`, syntaxError: `${place}: ${reason}` };
  }
}

const nodeRequire = createRequire(import.meta.url);

type Transformed = Pick<Esbuild.TransformResult, "code" | "map"> | Pick<Esbuild.TransformFailure, "errors">;

/** esbuild's `transformSync`, with a cache. Each call is a round trip to another process, and a framework has hundreds of files. */
function transformCached(text: string, options: Esbuild.TransformOptions): Pick<Esbuild.TransformResult, "code" | "map"> {
  const { version } = nodeRequire("esbuild/package.json") as { readonly version: string };
  const result = cached(join(ourCacheFolder(), "translations"), [version, options, text], (): Transformed => {
    try {
      const { code, map } = (nodeRequire("esbuild") as typeof Esbuild).transformSync(text, options);
      return { code, map };
    } catch (error) {
      // Only an error with a place is one of the text. Others, such as a process that was killed, must not be kept.
      const { errors = [] } = error as Partial<Esbuild.TransformFailure>;
      if (errors.length === 0 || errors.some(({ location }) => location?.file !== options.sourcefile)) throw error;
      return { errors };
    }
  });
  if ("errors" in result) throw Object.assign(new Error(result.errors[0]!.text), result);
  return result;
}

/** esbuild writes no CommonJS with top-level `await`. So an operator and a label of the same length stand in for it meanwhile. */
const [awaitMark, loopMark] = ["~+~+~", "$aw8:"];

function transform(file: string, text: string, isNative: boolean, compilerOptions = {}, awaits = false): Translation {
  // esbuild tells an ES module by the ending of its name.
  const sourcefile = `${basename(file)}${isNative ? ".mjs" : ""}`;
  const syntax = isTypeScript(file) ? "ts" : "js";
  let result: ReturnType<typeof transformCached>;
  try {
    result = transformCached(text, {
      sourcefile,
      loader: file.endsWith("x") ? `${syntax}x` : syntax,
      format: "cjs",
      target: "node26",
      tsconfigRaw: { compilerOptions },
      supported: { "dynamic-import": false },
      define: { "import.meta": "__importMeta" },
      // Programs read the names of their classes, which esbuild would change.
      keepNames: true,
      legalComments: "none",
      sourcemap: "external",
      sourcesContent: false,
      logLevel: "silent",
    });
  } catch (error) {
    const { errors = [] } = error as Partial<Esbuild.TransformFailure>;
    const marked = withAwaitsMarked(text, errors);
    if (marked === text) throw error;
    return transform(file, marked, isNative, compilerOptions, true);
  }
  let code = result.code.replaceAll(
    /Promise\.resolve\(\)\.then\(\(\) => (?:\/\* @__PURE__ \*\/ )?__toESM\(require\(/g,
    "Promise.resolve(Promise.resolve(__import(",
  );
  // What is left of import() stands in strings. Code that is made from them finds `__import` too: see globals.ts.
  if (/\b(?:Async)?Function\b|\beval\b|\brunInThisContext\b/.test(code))
    code = code.replace(/(?<![.\w$])import(?=\s*\()(?<=["'`].*)/g, "__import");
  if (awaits) code = code.replaceAll(awaitMark, "await ").replaceAll(`${loopMark} for`, "for await");
  return { ...withImportsLinked(code, isNative, awaits), map: withRealSources(result.map, file, sourcefile) };
}

function withAwaitsMarked(text: string, errors: readonly Esbuild.Message[]): string {
  const lines = text.split(/(?<=\n|\r(?!\n)|[\u2028\u2029])/);
  for (const { text: why, location } of errors) {
    if (!why.startsWith("Top-level await") || location === null) continue;
    // Columns count bytes.
    const line = Buffer.from(lines[location.line - 1]!);
    const before = line.subarray(0, location.column).toString();
    const after = line.subarray(location.column).toString();
    if (!after.startsWith("await")) continue;
    const loop = /\bfor\s*$/.exec(before);
    const marked = loop === null ? before + awaitMark : before.slice(0, loop.index) + loopMark + loop[0];
    lines[location.line - 1] = marked + after.slice("await".length);
  }
  return lines.join("");
}

/** esbuild begins with its helpers and the exports, and moves all imports behind them, one a line. */
const headLine = /^(?:"use strict";|var __| |\}|\)\);|var [\w$]+_exports = \{\};|__export\(|module\.exports = __toCommonJS\()/;
const importLine =
  /^(var [\w$]+ = |__reExport\([\w$]+, )(?:__toESM\(require\((".*")\)(?:, 1)?\)|require\((".*")\))(\)?;|, module\.exports\);)$/;

function withImportsLinked(code: string, isNative: boolean, awaits: boolean): Translation {
  const lines = code.split("\n");
  const end = lines.findIndex((line) => !headLine.test(line) && !importLine.test(line));
  const head = lines.slice(0, end);
  const isModule = head.some((line) =>
    /^(?:module\.exports = __toCommonJS\(|var import_|var [\w$]+ = __toESM\(require)/.test(line),
  );
  if (!isModule && !isNative && !awaits) return { kind: "script", code };
  const imports: string[] = [];
  const linked = withOneExportsObject(head).map((line) => {
    const [, before, whole, named, after] = importLine.exec(line) ?? [];
    const name = whole ?? named;
    if (name === undefined) return line.replace(/^module\.exports/, "__module.exports");
    imports.push(JSON.parse(name) as string);
    const asked = `${name}, ${whole !== undefined}`;
    return `${before}(${awaits ? `await __link(${asked})` : `yield [${asked}]`})[0]${after!.replace("module", "__module")}`;
  });
  return { kind: awaits ? "awaiting" : "module", code: [...linked, ...lines.slice(end)].join("\n"), isNative, imports };
}

/**
 * esbuild makes an object with a getter for each export, and then a second one with getters for those. Every start of a process would pay
 * for both, and every use of an import too. So the first one serves as the module's exports.
 */
function withOneExportsObject(head: readonly string[]): readonly string[] {
  const name = head.map((line) => /^module\.exports = __toCommonJS\(([\w$]+)\);$/.exec(line)?.[1]).find(Boolean);
  const isUsual = [`var ${name} = {};`, "var __defProp = Object.defineProperty;"].every((line) => head.includes(line));
  if (!isUsual || head.some((line) => line.startsWith("  __esModule:"))) return head;
  return head.map((line) => {
    if (line === `var ${name} = {};`) return `var ${name} = __defProp({}, "__esModule", { value: true });`;
    if (line.startsWith("module.exports = ")) return `module.exports = ${name};`;
    return line.startsWith("__reExport(") ? line.replace(/, module\.exports\);$/, ");") : line;
  });
}

/** The source map that a compiled file names, so that reports show the lines that the user wrote. */
function mapOf(file: string, text: string): string | undefined {
  const [, url] = mapComment.exec(text) ?? [];
  if (url === undefined) return undefined;
  try {
    const map = url.startsWith("data:")
      ? Buffer.from(url.slice(url.indexOf(",") + 1), "base64").toString()
      : readFileSync(resolve(dirname(file), url), "utf8");
    return Array.isArray((JSON.parse(map) as { readonly sources?: unknown }).sources) ? map : undefined;
  } catch {
    return undefined;
  }
}

/** `alias`: the name under which esbuild knows the file. */
function withRealSources(map: string, file: string, alias?: string): string {
  const { sources, mappings, names = [] } = JSON.parse(map) as { sources: string[]; mappings: string; names?: string[] };
  const real = (source: string): string =>
    source.startsWith("file:") ? source : pathToFileURL(source === alias ? file : resolve(dirname(file), source)).href;
  return JSON.stringify({ version: 3, sources: sources.map((source) => real(String(source))), mappings, names });
}

/** The part of TypeScript's API that is used here. */
interface Compiler {
  readonly sys: { fileExists(path: string): boolean };
  findConfigFile(folder: string, exists: (path: string) => boolean): string | undefined;
  getParsedCommandLineOfConfigFile(path: string, more: object, host: object): { options: Record<string, unknown> } | undefined;
  transpileModule?(text: string, options: object): { readonly outputText: string };
}

/** Values of TypeScript's option `module`. "node16" and its successors lie between the last two. */
const [commonJs, firstOfNode, preserve] = [1, 100, 200];

const isDecorated = (text: string, path: string): boolean => /\.[cm]?ts$/.test(path) && /^\s*(?:export\s+)?@\w/m.test(text);

/** Loading TypeScript alone takes longer than all other translations of a project. `compilerOptions`: those of the file's tsconfig.json. */
export function withDecoratorMetadataCached(
  text: string,
  path: string,
  isNative: boolean,
  compilerOptions?: object,
): string | undefined {
  const version = isDecorated(text, path) && compilerOptions !== undefined ? typeScriptVersionAt(path) : undefined;
  const compile = (): string | undefined =>
    isDecorated(text, path) ? compileWithTypeScript(text, path, isNative, false) : undefined;
  if (version === undefined) return compile();
  const inputs = ["typescript", version, compilerOptions, path, isNative, text];
  return cached(join(ourCacheFolder(), "translations"), inputs, () => compile() ?? null) ?? undefined;
}

function typeScriptVersionAt(path: string): string | undefined {
  try {
    return (createRequire(path)("typescript/package.json") as { readonly version?: string }).version;
  } catch {
    return undefined;
  }
}

/**
 * NestJS and TypeORM need the types of decorated members at run time (`emitDecoratorMetadata`), which esbuild does not write. The project's own
 * TypeScript compiles such a file. With `forImports`, it also compiles a file with `import * as` where `esModuleInterop` is off, since that
 * import must then be the package's own function. Returns undefined for all others, and where the project has no TypeScript with an API.
 */
export function compileWithTypeScript(text: string, path: string, isNative: boolean, forImports = true): string | undefined {
  const importsNamespace = forImports && /\bimport\s*\*\s*as\b/.test(text);
  if (!isDecorated(text, path) && !importsNamespace) return undefined;
  let ts: Compiler;
  try {
    ts = createRequire(path)("typescript") as Compiler;
  } catch {
    return undefined;
  }
  if (ts.transpileModule === undefined) return undefined;
  const config = ts.findConfigFile(dirname(path), ts.sys.fileExists);
  const host = { ...ts.sys, readDirectory: () => [], onUnRecoverableConfigFileDiagnostic() {} };
  const options = config === undefined ? undefined : ts.getParsedCommandLineOfConfigFile(config, {}, host)?.options;
  if (options === undefined) return undefined;
  const { target, useDefineForClassFields, strict, strictNullChecks, experimentalDecorators, emitDecoratorMetadata } = options;
  const kept = { target, useDefineForClassFields, strict, strictNullChecks, experimentalDecorators, emitDecoratorMetadata };
  // Entities import each other in a circle. In CommonJS the type of a member is then undefined, whereas an ES module throws.
  const { module, esModuleInterop = Number(module) >= firstOfNode } = options;
  const isCommonJs = !isNative && (module === commonJs || (Number(module) >= firstOfNode && module !== preserve));
  const needsMetadata = emitDecoratorMetadata === true && isDecorated(text, path);
  if (!needsMetadata && !(importsNamespace && isCommonJs && !esModuleInterop)) return undefined;
  const modules = isCommonJs ? { module: "commonjs", esModuleInterop } : { module: "esnext" };
  return ts.transpileModule(text, { fileName: path, compilerOptions: { ...kept, ...modules, inlineSourceMap: true } }).outputText;
}
