/** Unpacks the layers of an image, and stacks them as the OCI image specification describes. */

import { closeSync, openSync, writeFileSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path/posix";
import { S_IFIFO } from "../syscalls/abi/files.ts";
import { ImageError, quoted } from "./error.ts";
import { FileTree, type TreeNode } from "./file-tree.ts";
import { type Chunks, readTar, type TarOptions } from "./tar.ts";

export interface LayerEntry extends Omit<TreeNode, "kind"> {
  readonly path: string;
  readonly kind: TreeNode["kind"] | "hard-link" | "device";
}

const kinds: Readonly<Record<string, LayerEntry["kind"]>> = {
  file: "file",
  "contiguous-file": "file",
  fifo: "file",
  directory: "directory",
  symlink: "link",
  link: "hard-link",
  "character-device": "device",
  "block-device": "device",
};
const maxPathLength = 4_096;
const whiteout = ".wh.";
const opaque = ".wh..wh..opq";

async function writeBody(path: string, body: Chunks): Promise<void> {
  const fd = openSync(path, "wx", 0o400);
  try {
    for await (const chunk of body) writeFileSync(fd, chunk);
  } finally {
    closeSync(fd);
  }
}

/**
 * Writes the contents of each file into `folder`, under the number of its entry. Names, links, modes and owners are only returned.
 * @throws ImageError
 */
export async function unpackLayer(chunks: Chunks, folder: string, options: TarOptions): Promise<LayerEntry[]> {
  const entries: LayerEntry[] = [];
  await readTar(chunks, options, async (header, body) => {
    const { name, type, mode = 0, uid = 0, gid = 0, size = 0, linkname } = header;
    const pax: Record<string, string> = Object(header).pax ?? {};
    const kind = kinds[type ?? ""];
    if (kind === undefined || Object.keys(pax).some((key) => key.startsWith("GNU.sparse")))
      throw new ImageError(`${options.what}: ${quoted(name)} is a sparse file or of an unknown type, which no layer may have`);
    if (Math.max(name.length, linkname?.length ?? 0) > maxPathLength)
      throw new ImageError(`${options.what}: the path ${quoted(name)} exceeds the limit of ${maxPathLength} characters`);
    if (kind === "file" && size > 0) await writeBody(join(folder, String(entries.length)), body);
    entries.push({
      path: resolve("/", name),
      kind,
      mode: kind === "link" ? 0o777 : (mode & 0o7777) | (type === "fifo" ? S_IFIFO : 0),
      uid: Number(pax["uid"] ?? uid) >>> 0,
      gid: Number(pax["gid"] ?? gid) >>> 0,
      ms: Math.floor(Number(pax["mtime"])) * 1_000 || Number(header.mtime) || 0,
      ...(kind === "file" && { size }),
      ...((kind === "link" || kind === "hard-link") && { to: linkname ?? "" }),
    });
  });
  return entries;
}

const placeOf = (tree: FileTree, path: string): string => join(tree.resolve(dirname(path)), basename(path));

/** A whiteout hides only what lower layers have, wherever it is in its own. */
function applyWhiteouts(tree: FileTree, entries: readonly LayerEntry[]): void {
  for (const { path, kind } of entries) {
    const name = basename(path);
    // A directory replaces a link, whose target its whiteouts must not reach.
    if (kind === "directory" && tree.get(path)?.kind === "link") tree.remove(path);
    if (!name.startsWith(whiteout)) continue;
    const parent = tree.resolve(dirname(path));
    const hidden = name.slice(whiteout.length);
    if (name === opaque) tree.empty(parent);
    else if (tree.children(parent)?.has(hidden)) tree.remove(join(parent, hidden));
  }
}

/** Devices are left out, and a hard link becomes a copy, as it does at the first write in a container. @throws ImageError */
export function stackLayers(layers: readonly (readonly LayerEntry[])[]): FileTree {
  const tree = new FileTree();
  for (const [layer, entries] of layers.entries()) {
    applyWhiteouts(tree, entries);
    for (const [file, { path, kind, ...rest }] of entries.entries()) {
      if (kind === "device" || path.includes(`/${whiteout}`)) continue;
      if (kind !== "hard-link") {
        tree.put(path, { kind, ...rest, ...(rest.size ? { stored: [layer, file] } : {}) });
        continue;
      }
      const original = tree.get(placeOf(tree, resolve("/", rest.to!)));
      if (original === undefined || original.kind === "directory")
        throw new ImageError(`the hard link ${quoted(path)} leads to ${quoted(rest.to!)}, which is not a file of the image`);
      tree.put(path, original);
    }
  }
  return tree;
}
