/** Keeps unpacked layers in the cache, by their digests. Any number of processes may share it. */

import * as fs from "node:fs";
import { join, resolve } from "node:path";
import { cached, ourCacheFolder } from "../common/cache.ts";
import { type Archive, type ListedImage, missingMember, visitMembers } from "./archive.ts";
import { ImageError, quoted } from "./error.ts";
import { FileTree, type TreeNode } from "./file-tree.ts";
import { type LayerEntry, stackLayers, unpackLayer } from "./layers.ts";
import { Budget } from "./tar.ts";

const dayMs = 86_400_000;
/** How long an unused layer is kept, and what an interrupted command has left. */
const keptMs = { layer: 14 * dayMs, draft: dayMs };
const entriesFile = "entries.json";

const storeFolder = (): string => resolve(ourCacheFolder(), "images-1");
export const indexFolder = (): string => join(storeFolder(), "indexes");
const layerFolder = (digest: string): string => join(storeFolder(), digest.replace(":", "-"));

/** Also marks the layer as used. */
function hasLayer(digest: string): boolean {
  try {
    fs.utimesSync(layerFolder(digest), new Date(), new Date());
  } catch {
    // A cache that cannot be written can still be read.
  }
  return fs.existsSync(join(layerFolder(digest), entriesFile));
}

export const isUnpacked = ({ layers }: ListedImage): boolean => layers.every(({ digest }) => hasLayer(digest));

/** Removes the layers that no command has used for a long time. */
export function removeUnused(): void {
  for (const name of fs.readdirSync(storeFolder())) {
    if (!/^(?:sha256-[0-9a-f]{64}|draft-\w{6})$/.test(name)) continue;
    const path = join(storeFolder(), name);
    const ageMs = Date.now() - (fs.lstatSync(path, { throwIfNoEntry: false })?.mtimeMs ?? Date.now());
    if (ageMs < (name.startsWith("draft") ? keptMs.draft : keptMs.layer)) continue;
    fs.rmSync(join(path, entriesFile), { force: true });
    fs.rmSync(path, { recursive: true, force: true });
  }
}

/** Gives `work` a folder that only this user can read, and removes it afterwards. @throws ImageError */
export async function withDraft<T>(work: (folder: string) => Promise<T>): Promise<T> {
  let folder: string;
  try {
    fs.mkdirSync(storeFolder(), { recursive: true });
    fs.chmodSync(storeFolder(), 0o700);
    folder = fs.mkdtempSync(join(storeFolder(), "draft-"));
  } catch (error) {
    throw new ImageError(`images cannot be unpacked: ${(error as Error).message}; set SEEDQUAKE_CACHE to a writable folder`);
  }
  try {
    return await work(folder);
  } finally {
    fs.rmSync(folder, { recursive: true, force: true });
  }
}

/** Readers see a layer whole or not at all. */
function publish(draft: string, digest: string): void {
  try {
    fs.renameSync(draft, layerFolder(digest));
  } catch {
    // Either another process was faster, or a part of the layer has been deleted.
    if (hasLayer(digest)) return;
    fs.rmSync(layerFolder(digest), { recursive: true, force: true });
    fs.renameSync(draft, layerFolder(digest));
  }
}

/** Unpacks the layers that the store lacks, and returns whether there were any. @throws ImageError */
export async function unpack(archive: Archive, images: readonly ListedImage[], budget = new Budget()): Promise<boolean> {
  const wanted = images.flatMap(({ layers }) => layers).filter(({ digest }) => !hasLayer(digest));
  if (wanted.length === 0) return false;
  await visitMembers(archive, async ({ name, open }) => {
    const digest = wanted.find(({ member }) => member === name)?.digest;
    if (digest === undefined || hasLayer(digest)) return;
    await withDraft(async (draft) => {
      const what = `${archive.name}: the layer ${quoted(name)}`;
      const entries = await unpackLayer(open(), draft, { what, budget, digest });
      fs.writeFileSync(join(draft, entriesFile), JSON.stringify(entries));
      publish(draft, digest);
    });
  });
  const missing = wanted.find(({ digest }) => !hasLayer(digest));
  if (missing !== undefined) throw missingMember(archive.name, missing.member);
  return true;
}

const trees = new Map<string, FileTree>();

/** The files of an unpacked image. The caller may change the result. @throws ImageError */
export function treeOf({ digest, layers }: ListedImage): FileTree {
  const entriesOf = (layer: { readonly digest: string }): LayerEntry[] =>
    JSON.parse(fs.readFileSync(join(layerFolder(layer.digest), entriesFile), "utf8"));
  if (!trees.has(digest))
    trees.set(digest, new FileTree(cached(indexFolder(), ["tree", digest], () => stackLayers(layers.map(entriesOf)).encode())));
  return trees.get(digest)!.copy();
}

/** The real file with the contents of a node, if there is one. */
export function realFileOf({ layers }: ListedImage, { stored, source, borrowed }: TreeNode): string | undefined {
  if (borrowed !== undefined) return borrowed;
  return stored === undefined ? source?.path : join(layerFolder(layers[stored[0]]!.digest), String(stored[1]));
}
