/** What a bundler for browsers does differently from Node.js: the condition and the field `browser`, assets, and `process.env`. */

import { realpathSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { isPath, type LoadKind, type Manifest, Resolver } from "./resolve.ts";
import type { Translation } from "./translate.ts";

/** What a name leads to that the field `browser` maps to `false`. */
export const emptyModule = "seedquake:empty";

/** The page's variable that takes the place of `process.env`. It has the same length, so source maps stay right. */
export const pageEnv = "__pageEnv__";

/** A page has no `process`, but bundlers replace expressions such as `process.env.NODE_ENV`. */
export function withPageEnv(code: string): string {
  return code.replace(/(?<![.\w$"'`])process\.env(?=\??\.\w|\[)/g, pageEnv);
}

/** A style sheet has no effect, and an image, a font or a sound is its URL. Undefined for any other file. */
export function translateAsset(file: string): Translation | undefined {
  if (/\.(?:css|s[ac]ss|less)$/.test(file)) return { kind: "script", code: "" };
  if (!/\.(?:svg|png|jpe?g|gif|webp|avif|ico|woff2?|ttf|otf|mp[34]|wav|ogg|webm)$/.test(file)) return undefined;
  return { kind: "script", code: `module.exports = ${JSON.stringify(`/assets/${basename(file)}`)};` };
}

const endings = [".js", ".json"];

function replacementsOf(manifest: Manifest | undefined): Readonly<Record<string, unknown>> {
  return typeof manifest?.browser === "object" && manifest.browser !== null ? (manifest.browser as Record<string, unknown>) : {};
}

/** Follows esbuild with `platform: "browser"`. */
export class BrowserResolver extends Resolver {
  protected override readonly conditions = ["browser", "module"];
  /** By the folder of a package: the real paths of the files that its field `browser` replaces. */
  private readonly replacedFiles = new Map<string, Map<string, unknown>>();
  private loadKind: LoadKind = "import";

  /** Returns `emptyModule` for a module that its package leaves out in browsers. */
  override find(name: string, importer: string, loadKind: LoadKind): string | undefined {
    this.loadKind = loadKind;
    const own = this.manifestAbove(dirname(importer));
    const byName = replacementsOf(own);
    if (!isPath(name) && Object.hasOwn(byName, name)) return this.follow(own!, byName[name], loadKind);
    const file = super.find(name, importer, loadKind);
    const manifest = file === undefined ? undefined : this.manifestAbove(dirname(file));
    const other = manifest && this.filesReplacedBy(manifest).get(file!);
    return other === undefined ? file : this.follow(manifest!, other, loadKind);
  }

  /** `require` prefers `main`, because its caller may expect a function where an ES module has a default export. */
  protected override mainsOf(manifest: Manifest | undefined): readonly unknown[] {
    const { browser, main, module } = manifest ?? {};
    const replacesMain = manifest !== undefined && typeof main === "string" && this.isReplaced(manifest, main);
    const isModuleForNode = replacesMain && !(typeof module === "string" && this.isReplaced(manifest, module));
    return this.loadKind === "import" && !isModuleForNode ? [browser, module, main, "index"] : [browser, main, "index", module];
  }

  private isReplaced(manifest: Manifest, path: string): boolean {
    const stem = (one: string): string => join(manifest.folder, one).replace(/\.js$/, "");
    return Object.keys(replacementsOf(manifest)).some((key) => stem(key) === stem(path));
  }

  private follow({ folder }: Manifest, target: unknown, loadKind: LoadKind): string | undefined {
    if (typeof target !== "string") return emptyModule;
    const importer = join(folder, "package.json");
    return super.find(target, importer, loadKind) ?? super.find(`./${target}`, importer, loadKind);
  }

  private filesReplacedBy(manifest: Manifest): ReadonlyMap<string, unknown> {
    const { folder } = manifest;
    if (!this.replacedFiles.has(folder)) {
      const entries = Object.entries(replacementsOf(manifest)).flatMap(([key, target]): [string, unknown][] => {
        const file = isPath(key) || key.endsWith(".js") ? this.atPath(join(folder, key), endings) : undefined;
        return file === undefined ? [] : [[realpathSync.native(file), target]];
      });
      this.replacedFiles.set(folder, new Map(entries));
    }
    return this.replacedFiles.get(folder)!;
  }
}
