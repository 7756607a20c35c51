/** The folders whose files a page finds at the top of its site. In each list, the first folder that has a file wins. */

import { dirname, isAbsolute, join } from "node:path";
import { rootOf } from "../../nodejs/modules/bundle.ts";

export interface Site {
  /** What `fetch` finds. The first is named `public`. */
  readonly served: readonly string[];
  /** What "/" means in an import, as in Vite. The script of a worker may be there too. */
  readonly top: string;
}

/** As in Vite: the folder of the HTML file, and `public` in it. */
export const siteOfHtml = (file: string): Site => ({
  served: [join(dirname(file), "public"), dirname(file)],
  top: dirname(file),
});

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
