/**
 * Rewrites per-file values that bundling would break, such as `__dirname` and `import.meta`. Line numbers are
 * preserved.
 */

import { createRequire } from "node:module";
import { dirname } from "node:path";

/** Matches code that uses its own location, and so may read files beside it. */
export const knowsItsPlace = /\b__dirname\b|\b__filename\b|\bimport\.meta\b/;

/** `file`: its path on the simulated disk. `isEntry`: whether the process was started with it. */
export function placeSource(text: string, file: string, isEntry: boolean): string {
  const body = withLiteralRequires(text)
    .replace(/\brequire\.main *([!=])==? *module\b(?!\.)|(?<![.\w])module *([!=])==? *require\.main\b(?!\.)/g, (_, one, other) =>
      String(((one ?? other) === "=") === isEntry),
    )
    .replace(/!module\.parent\b(?![.?])|\bimport\.meta\.main\b/g, String(isEntry));
  const lacks = (name: string): boolean =>
    text.includes(name) && !new RegExp(`\\b(?:const|let|var|import)\\s+(?:\\{[^}]*)?${name}\\b`).test(text);
  const meta = { url: `file://${file}`, dirname: dirname(file), filename: file };
  const head = [
    lacks("__dirname") ? `var __dirname = ${JSON.stringify(meta.dirname)};` : "",
    lacks("__filename") ? `var __filename = ${JSON.stringify(file)};` : "",
    // The bundler puts this name in the place of import.meta.
    text.includes("import.meta")
      ? `var ${importMeta} = { ...${JSON.stringify(meta)}, resolve(name) { return new URL(name, this.url).href; } };`
      : "",
  ].join("");
  if (head === "") return body;
  if (body.startsWith("#!")) return body.replace(/^#![^\n]*/, () => head);
  const strict = /^\s*(['"])use strict\1;?/.exec(body);
  return strict === null ? head + body : `${strict[0]};${head}${body.slice(strict[0].length)}`;
}

export const importMeta = "__importMeta";

/** The bundler follows only the global `require`, and not one that `createRequire(import.meta.url)` has made. */
function withLiteralRequires(text: string): string {
  if (!text.includes("createRequire")) return text;
  const made = String.raw`(?:\w+\.)?createRequire\(import\.meta\.(?:url|filename)\)`;
  const name = new RegExp(String.raw`\b(?:const|let|var) (\w+) *= *${made}(?![(.])`).exec(text)?.[1];
  const direct = text.replace(new RegExp(`${made}(?=\\()`, "g"), "require");
  if (name === undefined) return direct;
  if (name === "require") return direct.replace(/(?<!export )\b(const|let|var) require\b/, "$1 __unusedRequire");
  return direct.replace(new RegExp(String.raw`(?<![.\w$])${name}(?=\(["'])`, "g"), "require");
}

/** The part of TypeScript's API that is used here. */
interface Compiler {
  readonly sys: { fileExists(path: string): boolean };
  findConfigFile(folder: string, exists: (path: string) => boolean): string | undefined;
  getParsedCommandLineOfConfigFile(path: string, more: object, host: object): { options: Record<string, unknown> } | undefined;
  transpileModule?(text: string, options: object): { readonly outputText: string };
}

/**
 * NestJS and TypeORM need the types of decorated members at run time (`emitDecoratorMetadata`), which esbuild does not write. The project's own
 * TypeScript compiles such a file. Returns undefined for all others, and where the project has no TypeScript with an API.
 */
export function withDecoratorMetadata(text: string, path: string): string | undefined {
  if (!/\.[cm]?ts$/.test(path) || !/^\s*@\w/m.test(text)) return undefined;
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
  if (options?.["emitDecoratorMetadata"] !== true) return undefined;
  const { target, useDefineForClassFields, strict, strictNullChecks, experimentalDecorators, emitDecoratorMetadata } = options;
  const kept = { target, useDefineForClassFields, strict, strictNullChecks, experimentalDecorators, emitDecoratorMetadata };
  return ts.transpileModule(text, { fileName: path, compilerOptions: { ...kept, module: "esnext", inlineSourceMap: true } })
    .outputText;
}
