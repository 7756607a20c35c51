/** Adds the user's files to a container's tree. They are only ever read, and no link among them is followed on the real disk. */

import { existsSync, lstatSync, readdirSync, readlinkSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import type { Variables } from "../../../text/secrets.ts";
import { ourCacheFolder } from "../../common/cache.ts";
import { isEnvFile, readEnvFile } from "../../common/env-files.ts";
import { ancestorsOf, isTooWide, isWithin, realPathOf } from "../../common/paths.ts";
import { ImageError } from "../error.ts";
import { type FileTree, plainDirectory, type TreeNode } from "../file-tree.ts";
import { Budget } from "../tar.ts";

export type Owner = Pick<TreeNode, "uid" | "gid">;

const maxBytes = 8 * 2 ** 30;
const maxEntries = 200_000;

/** The repository of a compose file, or else its folder. Undefined if that holds far more than a project, as the home folder does. */
function projectOf(composeFile: string): string | undefined {
  const folders = ancestorsOf(realPathOf(dirname(composeFile))!).filter((folder) => !isTooWide(folder));
  return folders.find((folder) => existsSync(join(folder, ".git"))) ?? folders[0];
}

export class BindMounts {
  /** The variables of the .env files that were mounted, by path. */
  readonly envFiles = new Map<string, Variables>();
  /** Changes when any mounted file does. */
  readonly stamps: string[] = [];
  private readonly allowed: readonly string[];
  private readonly ignored: readonly string[];

  /** `readable`: what may be mounted besides the project. `ignored`: sources that count as missing. */
  constructor(composeFile: string, readable: readonly string[], ignored: readonly string[]) {
    this.allowed = [projectOf(composeFile), ...readable.map(realPathOf)].filter((path) => path !== undefined);
    this.ignored = ignored;
  }

  /** The real path of a source. Undefined if it has nothing to copy. `what` begins the message. @throws ImageError */
  locate(what: string, source: string): string | undefined {
    if (this.ignored.includes(source)) return undefined;
    const real = realPathOf(source);
    const status = real === undefined ? undefined : lstatSync(real);
    const isSpecial = status === undefined ? source.endsWith(".sock") : !status.isFile() && !status.isDirectory();
    const list = JSON.stringify([source]);
    if (isSpecial || ["/proc", "/sys", "/dev"].some((folder) => isWithin(real ?? source, folder)))
      throw new ImageError(
        `${what} ${source}, a socket or a device, which a simulated machine cannot reach; under \`compose\`, leave the service out with \`services\`, or the mount with ignore: ${list}`,
      );
    if (real === undefined || this.allowed.some((folder) => isWithin(real, folder))) return real;
    throw new ImageError(
      `${what} ${source}, which ${real === source ? "is" : "leads"} outside the project; under \`compose\`, add readable: ${list} to copy it, or ignore: ${list} to do without its contents`,
    );
  }

  /** Replaces what the tree has at `target`. `real` is from `locate`. @throws ImageError */
  copy(real: string, tree: FileTree, target: string, owner: Owner): void {
    const what = `the bind mount ${relative(process.cwd(), real) || "."}`;
    const budget = new Budget(maxBytes, maxEntries);
    const cache = realPathOf(ourCacheFolder());
    const add = (path: string, to: string): void => {
      const node = path === cache ? undefined : this.nodeOf(path, owner);
      if (node === undefined) return;
      budget.spend(what, node.size ?? 0, 1);
      this.stamps.push(JSON.stringify([to, node]));
      tree.put(to, node);
      if (node.kind === "directory") for (const name of readdirSync(path).sort()) add(join(path, name), join(to, name));
    };
    tree.empty(target);
    try {
      add(real, target);
    } catch (error) {
      if (!("syscall" in Object(error))) throw error;
      throw new ImageError(
        `${what} cannot be read (${(error as Error).message}); to start it empty, list it under \`compose.ignore\``,
      );
    }
  }

  /** Undefined for a socket, a FIFO or a device. */
  private nodeOf(path: string, owner: Owner): TreeNode | undefined {
    const status = lstatSync(path);
    // These bits depend on the umask of whoever checked the project out.
    const common = { ...plainDirectory, ...owner, mode: status.mode & 0o755 };
    if (status.isDirectory()) return common;
    if (status.isSymbolicLink()) return { ...common, kind: "link", mode: 0o777, to: readlinkSync(path) };
    if (!status.isFile()) return undefined;
    const isSecret = isEnvFile(path);
    if (isSecret) this.envFiles.set(path, readEnvFile(path));
    return { ...common, kind: "file", size: status.size, source: { path, mtimeMs: status.mtimeMs, isSecret } };
  }
}
