/** The folders whose files a page finds at the top of its site. In each list, the first folder that has a file wins. */

import { dirname, isAbsolute, join } from "node:path";
import { rootOf } from "../../nodejs/modules/bundle.ts";
import type { ViteConfig } from "./vite-config.ts";

export interface Site {
  /** What `fetch` finds. The first is the folder of public files. */
  readonly served: readonly string[];
  /** What "/" means in an import, as in Vite. The script of a worker may be there too. */
  readonly top: string;
}

/** As in Vite: the project's root, and `public` in it. Without a configuration, the root is the folder of the HTML file. */
export function siteOfHtml(file: string, config: ViteConfig | undefined): Site {
  const root = config?.root ?? dirname(file);
  const publicDir = config === undefined ? join(root, "public") : config.publicDir || root;
  return { served: [...new Set([publicDir, dirname(file), root])], top: root };
}

/**
 * A script may be anywhere in its project, which need not have a package.json.
 * `entry`: its path, or the name of a package. `from`: the folder of the app file. `root`: that of the project.
 */
export function siteOfScript(entry: string, from: string, root: string): Site {
  const near = isAbsolute(entry) ? [dirname(entry), rootOf(entry)] : [];
  // Without a package.json, `rootOf` gives the top of the file system.
  const folders = [...near, from, root].filter((folder) => folder === from || folder !== dirname(folder));
  return { served: [...new Set(folders)].map((folder) => join(folder, "public")), top: root };
}
