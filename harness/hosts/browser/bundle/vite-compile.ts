/**
 * Compiles the files of an HTML page one by one before they are bundled. Vite's options differ from those that esbuild would choose, and
 * esbuild ignores the tsconfig.json of a file that an alias has led to.
 */

import { SourceMap, type SourceMapping } from "node:module";
import { basename, relative } from "node:path";
import type { Loader, Location, TransformOptions } from "esbuild";
import type { TsConfigJson } from "get-tsconfig";
import { BundleError } from "../../nodejs/modules/bundle.ts";
import { isInPackage, isTypeScript } from "../../nodejs/modules/resolve.ts";
import { moduleSyntax } from "../../nodejs/modules/translate.ts";
import { Tsconfigs } from "./project.ts";
import { testTheBuild, type ViteSettings } from "./vite-settings.ts";

export interface ModuleText {
  readonly text: string;
  readonly loader: Loader;
}

export class ViteCompiler {
  private readonly settings: ViteSettings["compiler"] | undefined;
  private readonly tsconfigs = new Tsconfigs();
  /** By the path of each compiled file: its source map, as JSON. */
  private readonly maps = new Map<string, string>();

  /** `settings`: undefined for an HTML page that Vite does not build. */
  constructor(settings: ViteSettings["compiler"] | undefined) {
    this.settings = settings;
  }

  /** A text with a syntax error stays as it is, so that the bundle reports the error. @throws BundleError */
  async compile(file: string, module: ModuleText): Promise<ModuleText> {
    const options = this.optionsFor(file, module);
    if (options === undefined) return module;
    const { text, loader } = module;
    const { transform } = await import("esbuild");
    const common = { loader, target: "node26", sourcemap: "both", sourcefile: basename(file), logLevel: "silent" } as const;
    const result = await transform(text, { ...common, ...options }).catch(() => undefined);
    if (result === undefined) return module;
    // The project's TypeScript has compiled those decorators for which it could write the metadata.
    if (this.emitsMetadata(file) === true && result.code.includes("__decorateClass("))
      throw new BundleError(
        `${relative(process.cwd(), file)}: this cannot be bundled with \`emitDecoratorMetadata\`; ${testTheBuild}`,
      );
    this.maps.set(file, result.map);
    return { text: loader.endsWith("x") ? `${result.code}\n${this.settings?.jsxInject ?? ""}` : result.code, loader: "js" };
  }

  /** The place in `file` that a place in its compiled text comes from. Undefined if the file was not compiled. */
  originOf(file: string, { line, column }: Location): Pick<Location, "line" | "column"> | undefined {
    const map = this.maps.get(file);
    if (map === undefined) return undefined;
    const { originalLine, originalColumn = 0 }: Partial<SourceMapping> = new SourceMap(JSON.parse(map)).findEntry(
      line - 1,
      column,
    );
    return originalLine === undefined ? undefined : { line: originalLine + 1, column: originalColumn };
  }

  /** Whether Vite gives the decorators of a file the types of their members. Undefined for a page that Vite does not build. */
  emitsMetadata(file: string): boolean | undefined {
    const { isOxc, overrides } = this.settings ?? {};
    return isOxc && (overrides?.emitDecoratorMetadata ?? this.tsconfigOf(file)?.compilerOptions?.emitDecoratorMetadata) === true;
  }

  /** Vite ignores a jsconfig.json. Before version 8, it also ignores the tsconfig.json of a JavaScript file. */
  private tsconfigOf(file: string): TsConfigJson | undefined {
    const found = this.settings?.isOxc === true || isTypeScript(file) ? this.tsconfigs.of(file) : undefined;
    return found === undefined || basename(found.path) === "jsconfig.json" ? undefined : found.config;
  }

  private optionsFor(file: string, { text, loader }: ModuleText): TransformOptions | undefined {
    const { isOxc = false, definesGlobal = false, overrides } = this.settings ?? {};
    if (loader === "js") {
      // Before version 8, Vite gives `global` to the CommonJS modules of packages, unless `define` has replaced it.
      const getsGlobal = !isOxc && !definesGlobal && isInPackage(file) && /\bglobal\b/.test(text) && !moduleSyntax.test(text);
      return getsGlobal ? { define: { global: "globalThis" } } : undefined;
    }
    if (overrides === undefined) return undefined;
    const tsconfig = this.tsconfigOf(file);
    const own = tsconfig?.compilerOptions;
    // With a target, the target decides.
    const defaults = own?.target === undefined && { useDefineForClassFields: tsconfig === undefined && isOxc };
    const tsconfigRaw = JSON.stringify({ compilerOptions: { ...defaults, ...own, ...overrides } });
    return { tsconfigRaw, jsx: isOxc ? "automatic" : "transform" };
  }
}
