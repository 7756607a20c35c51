/** Reads the files of a page for esbuild, and turns those that are not code into modules. */

import { readFileSync } from "node:fs";
import { basename, dirname, relative } from "node:path";
import type { Loader, Location, OnLoadArgs, OnLoadResult, Plugin } from "esbuild";
import { reportPaths } from "../../common/inputs.ts";
import { BundleError, isOfUser } from "../../nodejs/modules/bundle.ts";
import { factNamesIn, type NodeUse } from "../../nodejs/modules/node-use.ts";
import { ownModules } from "../../nodejs/modules/own-modules.ts";
import { isTypeScript, Resolver } from "../../nodejs/modules/resolve.ts";
import { readCode, readWithStandIns } from "../../nodejs/modules/sources.ts";
import { moduleSyntax, withDecoratorMetadataCached } from "../../nodejs/modules/translate.ts";
import { wasmAsModule } from "../../nodejs/modules/wasm-imports.ts";
import type { Link } from "./as-served.ts";
import { withMapComment } from "./built-maps.ts";
import { withGlobs } from "./glob.ts";
import { codeOfHtml, type HtmlPage } from "./html.ts";
import { emptyModule, substitute } from "./imports.ts";
import { helpers } from "./script.ts";
import { isScript } from "./urls.ts";
import { type ModuleText, ViteCompiler } from "./vite-compile.ts";
import { isPublic, type ViteConfig } from "./vite-config.ts";
import { filesNamedIn, findNamedScripts, type NamedScripts, noteWorkerCalls, urlOfFile, withoutComments } from "./workers.ts";

const isStyle = /\.(?:css|s[ac]ss|less)$/;
const isMedium = /\.(?:svg|png|jpe?g|gif|webp|avif|ico|woff2?|ttf|otf|mp[34]|wav|ogg|webm)$/;

const needsPlugin = /\.(?:vue|svelte|astro|mdx)$/;

/** What the import of a style sheet gives. In a CSS module, each class keeps its name. */
function valueOfStyle(file: string, query: URLSearchParams): unknown {
  if (query.has("inline")) return readCode(file).toString();
  const classes = /\.module\.\w+$/.test(file)
    ? readCode(file)
        .toString()
        .match(/(?<=\.)[a-z_][\w-]*/gi)
    : null;
  return Object.fromEntries((classes ?? []).map((name) => [name, name]));
}

export class ModuleFiles {
  readonly plugin: Plugin = {
    name: "files",
    setup: (build) => build.onLoad({ filter: /^/, namespace: "file" }, (args) => this.load(args)),
  };
  /** By the real path of each loaded module: the files whose URLs it makes. */
  readonly namedBy: Map<string, Link[]> = new Map();
  private readonly root: string;
  private readonly named: NamedScripts;
  private readonly html: HtmlPage | undefined;
  private readonly resolver = new Resolver();
  private readonly compiler: ViteCompiler | undefined;
  private readonly facts = new Set<string>();
  private usesNode = false;

  /** `root`: the real path of the project's folder. `named` gets the scripts that the files name. */
  constructor(root: string, named: NamedScripts, html?: HtmlPage) {
    this.html = html;
    this.compiler = html && new ViteCompiler(html.config?.compiler);
    this.named = named;
    this.root = root;
  }

  /** Of the files that have been loaded. */
  get nodeUse(): NodeUse | undefined {
    return this.usesNode ? { facts: [...this.facts].sort() } : undefined;
  }

  /** The line and column in `file` of a place that esbuild has reported. */
  positionOf(file: string, location: Location): string {
    const { line, column } = this.compiler?.originOf(file, location) ?? location;
    return `${line}:${column + 1}`;
  }

  private async load({ path: file, suffix, pluginData }: OnLoadArgs): Promise<OnLoadResult> {
    if (isOfUser(file)) reportPaths([file]);
    if (file === this.html?.file) {
      const contents = codeOfHtml(this.html, suffix);
      if (suffix !== "") this.scan(contents, file, suffix);
      return { contents };
    }
    const query = new URLSearchParams(suffix);
    if (query.has("worker") || query.has("sharedworker")) return { contents: this.workerModule(file, query) };
    if (query.has("url") && /\.[cm]?js$/.test(file)) {
      this.named.set(urlOfFile(file, this.root), file);
      this.named.asUrls.add(file);
      if (query.has("no-inline")) this.named.notInlined.add(file);
    }
    if (query.has("raw")) return { contents: readCode(file).toString(), loader: "text" };
    // CommonJS serves both `import` and `require`, but esbuild may take a script for an ES module because of its name.
    const exporting = isScript(file) ? "export default" : "module.exports =";
    if (query.has("url") || isMedium.test(file)) return { contents: `${exporting} ${this.codeOfUrl(file)};` };
    if (isStyle.test(file)) return { contents: `module.exports = ${JSON.stringify(valueOfStyle(file, query))};` };
    if (needsPlugin.test(file)) {
      const advice = 'run `vite build --sourcemap`, and name its output in `page`, such as "./dist/index.html"';
      throw new BundleError(`${relative(process.cwd(), file)}: this cannot be bundled without a plugin; ${advice}`);
    }
    if (/\.(?:json|txt)$/.test(file)) return { contents: readCode(file), loader: "default" };
    if (file.endsWith(".node")) return { contents: 'throw new Error("a page cannot load a native add-on");' };
    if (file.endsWith(".wasm")) {
      const contents = wasmAsModule(readFileSync(file));
      if (contents !== undefined) return { contents };
      throw new BundleError(`${relative(process.cwd(), file)}: this cannot be bundled: it is not valid WebAssembly`);
    }
    const { text, loader } = await this.compile(file, suffix);
    // A substitute need not have the exports that the page never uses.
    const isPartial = pluginData === substitute && moduleSyntax.test(text);
    if (isPartial) return { contents: `${text}\nexport * from "${emptyModule}";`, loader };
    // esbuild may take a file without imports and exports for CommonJS, which is not strict.
    const isBare =
      isOfUser(file) && pluginData !== substitute && !/\.c[jt]s$/.test(file) && !/\b(?:exports?|module|require)\b/.test(text);
    return { contents: isBare ? `${text}\nexport {};` : text, loader };
  }

  private async compile(file: string, suffix: string): Promise<ModuleText> {
    const loader = `${isTypeScript(file) ? "ts" : "js"}${/\.[jt]sx$/.test(file) ? "x" : ""}` as Loader;
    const text = await withGlobs(this.readScript(file, suffix), { file, loader, root: this.root });
    return this.compiler?.compile(file, { text, loader }) ?? { text, loader };
  }

  /** An expression that gives the URL of a file. */
  private codeOfUrl(file: string): string {
    this.namedBy.set(`${file}?url`, [[basename(file), file]]);
    return `${helpers}.fileUrl(${JSON.stringify(urlOfFile(file, this.root))})`;
  }

  /** As in Vite, the default export is a constructor, or with `&url` the URL. */
  private workerModule(file: string, query: URLSearchParams): string {
    this.named.set(urlOfFile(file, this.root), file);
    this.named.asWorkers.add(file);
    const url = this.codeOfUrl(file);
    if (query.has("url")) return `export default ${url};`;
    const create = `new ${query.has("worker") ? "Worker" : "SharedWorker"}(${url}, { type: "module", name: options?.name })`;
    return `export default function WorkerWrapper(options) { return ${create}; }`;
  }

  /** Notes the files, scripts and facts that a module names. */
  private scan(text: string, file: string, suffix: string): void {
    const config = this.html?.config;
    const isForVite = config !== undefined && text.includes("import.meta.url");
    this.namedBy.set(file + suffix, isForVite ? this.followAsVite(text, file, config) : filesNamedIn(text, file, []));
    findNamedScripts(text, file, this.root, this.named);
    if (isOfUser(file)) for (const name of factNamesIn(text)) this.facts.add(name);
  }

  /** The files whose URLs Vite finds in a module. Notes the scripts among them. */
  private followAsVite(text: string, file: string, config: ViteConfig): Link[] {
    const { named, root } = this;
    const [code, tops] = [withoutComments(text, file), [config.root, config.publicDir].filter(Boolean)];
    const links = filesNamedIn(code, file, tops);
    for (const [name, one] of links.filter(([, other]) => isScript(other))) {
      const keepsUrl = isPublic(config, one) && (name.startsWith("/") || isPublic(config, file));
      const inPublic = encodeURI(relative(config.publicDir, one).replaceAll("\\", "/"));
      if (keepsUrl) named.set(named.rootBase + inPublic, one);
      else if (name.startsWith("/")) named.set(urlOfFile(one, root), one);
    }
    findNamedScripts(code, file, root, named);
    // Vite does not read a public module.
    if (!isPublic(config, file)) noteWorkerCalls(code, file, tops, named);
    return links;
  }

  private readScript(file: string, suffix: string): string {
    const text = readWithStandIns(file);
    this.scan(text, file, suffix);
    this.usesNode ||= file === ownModules.get("seedquake/node");
    // The map of a package may name sources that are not installed, or that seem to be the user's.
    if (!isOfUser(file)) return text.replace(/(?<=^\/[/*][#@] )sourceMappingURL=/gm, "");
    const isNative = this.resolver.manifestAbove(dirname(file))?.type === "module";
    const withMetadata =
      this.compiler?.emitsMetadata(file) === false
        ? undefined
        : withDecoratorMetadataCached(text, file, isNative, this.resolver.configOf(file)?.config.compilerOptions);
    return withMetadata ?? withMapComment(text, file);
  }
}
