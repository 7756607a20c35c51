/** Resolves the imports of a page where that differs from esbuild: substitutes, import maps, Vite's aliases, seedquake's own modules, and packages that are missing. */

import { existsSync, realpathSync } from "node:fs";
import { isBuiltin } from "node:module";
import { dirname, relative, resolve } from "node:path";
import type { OnResolveArgs, OnResolveResult, Plugin, PluginBuild, ResolveResult } from "esbuild";
import escapeRegExp from "escape-string-regexp";
import { BundleError } from "../../nodejs/modules/bundle.ts";
import { ownModules } from "../../nodejs/modules/own-modules.ts";
import { isPath, Resolver } from "../../nodejs/modules/resolve.ts";
import { type HtmlPage, isFile } from "./html.ts";
import { helpers } from "./script.ts";
import type { Site } from "./site.ts";
import type { ViteSettings } from "./vite-settings.ts";

/** That of the modules which stand for a missing one, and throw when they run. */
export const missingNamespace = "missing";
/** That of the modules which are made by the simulation, or are empty. */
const providedNamespace = "provided";

/** CommonJS without exports, so that each name which is imported from it is undefined. */
export const emptyModule = "seedquake:empty";
/** The `pluginData` of a file that is loaded in the place of another. */
export const substitute = "substitute";
/** The `pluginData` of our own questions to esbuild. */
const isQuestion = "question";

export function unresolved(name: string): string {
  const sentence = `this cannot be bundled: could not resolve "${name}"`;
  return isBuiltin(name)
    ? `${sentence}, since a page has no modules of Node.js; install a package of that name, or name a file for it in the role's \`replace\``
    : sentence;
}

export interface ImportOptions {
  /** The project's folder. */
  readonly root: string;
  /** The folder from which the entry is looked up. */
  readonly from: string;
  readonly site: Site;
  /** Set for a page that is an HTML file. */
  readonly html?: HtmlPage;
  readonly isWorker?: boolean;
  /** Whether it is a worker's script that Vite would copy as it is. */
  readonly isCopied?: boolean;
  /** By the name of a package or the real path of a file: the path or the package that is loaded in its place. */
  readonly replace: Readonly<Record<string, string>>;
}

export function resolving(options: ImportOptions): Plugin {
  return {
    name: "imports",
    setup(build) {
      const imports = new Imports(build, options);
      // Each call is a round trip to esbuild, and most names are relative paths.
      const aliases = options.html?.config?.aliases ?? [];
      const mayBeRelative = aliases.some(({ find, flags }) => flags !== undefined || find.startsWith("."));
      const filter = mayBeRelative || options.isCopied || Object.keys(options.replace).some(isPath) ? /^/ : /^[^.]/;
      build.onResolve({ filter }, (args) =>
        args.pluginData === isQuestion || args.kind === "entry-point" ? undefined : imports.find(args),
      );
      build.onLoad({ filter: /^/, namespace: missingNamespace }, ({ path }) => {
        const message = JSON.stringify(`Cannot find module '${path}'`);
        return { contents: `module.exports = {}; throw Object.assign(new Error(${message}), { code: "MODULE_NOT_FOUND" });` };
      });
      build.onLoad({ filter: /^/, namespace: providedNamespace }, ({ path }) => ({
        contents: `module.exports = ${path === emptyModule ? "{}" : `${helpers}.builtin(${JSON.stringify(path)})`};`,
      }));
    },
  };
}

/** As in Vite, the first alias that fits counts, and a name also fits the paths below it. */
function withAlias(name: string, aliases: ViteSettings["aliases"]): string {
  for (const { find, flags, replacement } of aliases) {
    const pattern = flags === undefined ? new RegExp(`^${escapeRegExp(find)}(?=/|$)`) : new RegExp(find, flags);
    if (pattern.test(name)) return name.replace(pattern, replacement);
  }
  return name;
}

class Imports {
  private readonly build: PluginBuild;
  private readonly options: ImportOptions;
  private readonly resolver = new Resolver();
  private readonly answers = new Map<string, Promise<ResolveResult>>();

  constructor(build: PluginBuild, options: ImportOptions) {
    this.build = build;
    this.options = options;
  }

  /** Undefined leaves the name to esbuild, which then also knows the type of the file's package and its tsconfig.json. */
  async find({ path: name, importer, resolveDir, kind }: OnResolveArgs): Promise<OnResolveResult | undefined> {
    if (name.startsWith("seedquake:")) return { path: name, namespace: providedNamespace };
    if (ownModules.has(name)) return { path: ownModules.get(name)! };
    const byName = await this.substituteFor(name, importer);
    if (byName !== undefined) return byName;
    // Such code may be meant for Node.js, so it fails only if it runs.
    const needsBundler = kind === "require-call" || (kind === "dynamic-import" && !isPath(name));
    if (this.options.isCopied && needsBundler) return { path: name, namespace: missingNamespace };
    const mapped = await this.findMapped(name, importer, kind);
    if (mapped !== undefined) return mapped;
    const { aliases = [], dedupe = [], root = resolveDir } = this.options.html?.config ?? {};
    const target = withAlias(name, aliases);
    const own = await this.ask(target, resolveDir, kind);
    const ofRoot = dedupe.some((one) => `${target}/`.startsWith(`${one}/`)) ? await this.ask(target, root, kind) : own;
    const { path, suffix, sideEffects, errors, external } = ofRoot.errors.length === 0 ? ofRoot : own;
    if (errors.length === 0 && !external) {
      const other = (await this.substituteFor(path, importer)) ?? this.versionForBrowsers(path);
      return other ?? (target === name && path === own.path ? undefined : { path, suffix, sideEffects });
    }
    // As in Vite, "/" is the project's folder, and also the folder of its public files.
    const { top, served } = this.options.site;
    for (const folder of /^\/(?!\/)/.test(target) ? [top, ...served] : []) {
      const { path, suffix, errors } = await this.ask(`.${target}`, folder, kind);
      if (errors.length === 0) return (await this.substituteFor(path, importer)) ?? { path, suffix };
    }
    return { path: name, namespace: missingNamespace };
  }

  /** The site's own copy of a package, if the import map names one. @throws BundleError */
  private async findMapped(name: string, importer: string, kind: OnResolveArgs["kind"]): Promise<OnResolveResult | undefined> {
    const { html, isWorker } = this.options;
    if (html?.importMap.isEmpty !== false || isPath(name) || kind === "require-call") return undefined;
    const mapped = html.importMap.find(name, importer);
    const refuse = (file: string, problem: string): never => {
      throw new BundleError(`${relative(process.cwd(), file)}: ${problem}`);
    };
    if (isWorker && kind === "dynamic-import") return { path: name, namespace: missingNamespace };
    if (isWorker)
      refuse(
        importer,
        `a worker imports "${name}", but an import map applies only to its page; import the URL, or test the build`,
      );
    if (mapped === undefined) return undefined;
    const entry = `the import map leads "${name}" to "${mapped.src}"`;
    if (!mapped.isValid)
      refuse(
        html.file,
        `${entry}, which a browser rejects; begin the URL with "./" or "/", and end it with "/" if the name does`,
      );
    if (mapped.pathname === undefined) return undefined;
    const advice = `copy the file there; if your server takes it from the installed package, give the role \`replace: { "${name}": "${name}" }\``;
    const path = realpathSync.native(mapped.files.find(isFile) ?? refuse(html.file, `${entry}, which has no file; ${advice}`));
    return (await this.substituteFor(path, importer)) ?? { path };
  }

  private ask(name: string, resolveDir: string, kind: OnResolveArgs["kind"]): Promise<ResolveResult> {
    const key = [name, resolveDir, kind].join("\0");
    if (!this.answers.has(key)) this.answers.set(key, this.build.resolve(name, { resolveDir, kind, pluginData: isQuestion }));
    return this.answers.get(key)!;
  }

  /** A substitute may import what it replaces. @throws BundleError */
  private async substituteFor(nameOrFile: string, importer: string): Promise<OnResolveResult | undefined> {
    const { replace, from } = this.options;
    if (!Object.hasOwn(replace, nameOrFile)) return undefined;
    const other = replace[nameOrFile]!;
    const { path, errors } = await this.ask(other, from, "import-statement");
    if (errors.length > 0) throw new BundleError(`\`replace\` names "${other}", which has no file for browsers`);
    return path === importer ? undefined : { path, pluginData: substitute };
  }

  /** Vite and webpack also apply the field `browser` to a file that `exports` has chosen. */
  private versionForBrowsers(file: string): OnResolveResult | undefined {
    const { browser, exports, folder = "" } = this.resolver.manifestAbove(dirname(file)) ?? {};
    if (!exports || typeof browser !== "object" || browser === null) return undefined;
    const [, other] =
      Object.entries(browser).find(([key]) => [file, file.replace(/\.js$/, "")].includes(resolve(folder, key))) ?? [];
    if (other === false) return { path: emptyModule, namespace: providedNamespace };
    const path =
      typeof other === "string" ? [other, `${other}.js`].map((one) => resolve(folder, one)).find(existsSync) : undefined;
    return path === undefined || path === file ? undefined : { path };
  }
}
