/** The files of an app's containers and roles, in which a client may find certificates. */

import { readFileSync, statSync } from "node:fs";
import { dirname, posix, relative, resolve } from "node:path";
import type { App, AppRole } from "../../common/define.ts";
import type { InitialFiles } from "../../containers/common/platform.ts";
import { realFileOf } from "../../images/store.ts";
import { toSimulatedPath } from "../../nodejs/modules/bundle.ts";
import { listRoleFiles } from "../../nodejs/modules/role-files.ts";
import type { NodeFiles } from "./certificates.ts";

/** The bundle of all public authorities has about a quarter of this. */
const maxFileBytes = 2 ** 20;
/** A service may mount a whole project, of which only the files nearest to the top are read. */
const maxEntries = 2_000;

export function readSmallFile(path: string): string | undefined {
  try {
    const status = statSync(path);
    return status.isFile() && status.size <= maxFileBytes ? readFileSync(path, "utf8") : undefined;
  } catch {
    return undefined;
  }
}

function filesOfContainer({ image, tree, mounts }: InitialFiles): Omit<NodeFiles, "isServer"> {
  const paths = mounts.map(({ target }) => target);
  for (let i = 0; i < paths.length && paths.length < maxEntries; i++)
    for (const name of tree.children(paths[i]!)?.keys() ?? [])
      if (name !== "node_modules") paths.push(posix.join(paths[i]!, name));
  function read(path: string): string | undefined {
    const node = path.startsWith("/") ? tree.get(tree.resolve(path)) : undefined;
    if (node?.kind !== "file") return undefined;
    const real = realFileOf(image, node);
    return real === undefined ? Buffer.from(node.text ?? "", node.encoding).toString() : readSmallFile(real);
  }
  return { read, paths: paths.filter((path) => tree.get(path)?.kind === "file") };
}

export function filesOfNode(containers: readonly InitialFiles[], isServer: boolean): NodeFiles {
  const all = containers.map(filesOfContainer);
  const read = (path: string): string | undefined => all.map((one) => one.read(path)).find((text) => text !== undefined);
  return { isServer, read, paths: [...new Set(all.flatMap(({ paths }) => paths))] };
}

/** `path`: that of the app's file. `root`: the folder that its programs see as /app. */
export function filesOfRole(
  role: App["roles"][string],
  { path, root }: { path: string; root: string },
  isServer: boolean,
): NodeFiles {
  const from = dirname(path);
  const files = listRoleFiles((role as Partial<AppRole>).files ?? [], from).plain.slice(0, maxEntries);
  const byPath = new Map(files.flatMap((file) => [[file, file] as const, [toSimulatedPath(file, root), file] as const]));
  function read(wanted: string): string | undefined {
    const file = byPath.get(resolve(from, wanted)) ?? byPath.get(wanted);
    return file && readSmallFile(file);
  }
  return { isServer, read, paths: files.map((file) => relative(from, file)) };
}
