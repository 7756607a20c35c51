/**
 * Compiles a TypeScript or JSX file of a Vite project before it is bundled. Vite's options differ from those that esbuild would choose, and
 * esbuild ignores the tsconfig.json of a file that an alias has led to.
 */

import { basename } from "node:path";
import type { Loader } from "esbuild";
import type { TsConfigJson } from "get-tsconfig";
import type { ViteSettings } from "./vite-settings.ts";

export interface ModuleText {
  readonly text: string;
  readonly loader: Loader;
}

/** `tsconfig`: the one that applies to the file. A text with a syntax error stays as it is, so that the bundle reports the place. */
export async function compileAsVite(
  module: ModuleText,
  file: string,
  tsconfig: TsConfigJson | undefined,
  { definesFields, overrides, jsxInject = "" }: ViteSettings["compiler"],
): Promise<ModuleText> {
  const { text, loader } = module;
  const own = tsconfig?.compilerOptions;
  // With a target, the target decides.
  const defaults = own?.target === undefined && { useDefineForClassFields: tsconfig === undefined && definesFields };
  const tsconfigRaw = JSON.stringify({ compilerOptions: { ...defaults, ...own, ...overrides } });
  const options = { loader, tsconfigRaw, jsx: "automatic", target: "node26", sourcemap: "inline", logLevel: "silent" } as const;
  const { transform } = await import("esbuild");
  return transform(text, { ...options, sourcefile: basename(file) }).then(
    ({ code }) => ({ text: loader.endsWith("x") ? `${code}\n${jsxInject}` : code, loader: "js" }),
    () => module,
  );
}
