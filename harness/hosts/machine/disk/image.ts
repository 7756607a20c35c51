/** The initial disk contents of a role's machines: files of the project and its packages. An image is read-only. */

import type { Range } from "./extents.ts";
import type { Divergence, StoredFile } from "./stored.ts";

/** A directory entry. */
export interface Entry {
  /** The name of a file's log or a directory's record: its path at creation, plus a number if that name was taken. */
  readonly id: string;
  readonly kind: "file" | "directory" | "link";
  readonly mode: number;
  /** When it was created, in ms of the wall clock; absent if it was there from the start. */
  readonly ms?: number;
  /** The target of a symbolic link. */
  readonly to?: string;
  /** The owner, in a container. */
  readonly uid?: number;
  readonly gid?: number;
}

/** The files of a container image. The id of each is its path. */
export interface StoredFiles {
  has(id: string): boolean;
  /** An upgrade leaves the contents of a volume alone. */
  isInVolume(id: string): boolean;
  names(id: string): Readonly<Record<string, Entry>> | undefined;
  file(id: string): StoredFile | undefined;
  /** Further folders in the root directory, which a platform replaces without writing to the disk. */
  readonly attached?: Readonly<Record<string, Entry>> | undefined;
  /** Whether programs can change the owners and modes of those folders. */
  readonly isAttachedChangeable?: boolean;
}

/** A path that ends in a slash is a folder. The default mode of a file is 644. */
export type StartFiles = readonly (readonly [path: string, contents: Buffer, mode?: number])[];

/** One line of JSON with the paths, sizes and modes, followed by the contents. */
export function encodeFiles(files: StartFiles): Buffer {
  const index = JSON.stringify(files.map(([path, bytes, ...mode]) => [path, bytes.length, ...mode]));
  return Buffer.concat([Buffer.from(`${index}\n`), ...files.map(([, bytes]) => bytes)]);
}

/** The contents share their memory with `bytes`. */
export function decodeFiles(bytes: Buffer): StartFiles {
  let end = bytes.indexOf("\n") + 1;
  const index: [path: string, size: number, mode?: number][] = JSON.parse(bytes.toString("utf8", 0, end));
  return index.map(([path, size, ...mode]) => {
    end += size;
    if (end > bytes.length) throw new Error(`expected at least ${end} bytes of encoded files, found ${bytes.length}`);
    return [path, bytes.subarray(end - size, end), ...mode];
  });
}

/** A file with holes, blocks of zeroes or reserved blocks. */
export interface SparseFile {
  readonly size: number;
  /** What lies between them reads as zeroes. */
  readonly pieces: readonly (readonly [at: number, bytes: Buffer])[];
  /** The blocks that were written to, and those that fallocate has reserved. */
  readonly written: readonly Range[];
  readonly reserved: readonly Range[];
}

export interface Image {
  /** The names in a directory, by its id. */
  readonly names: ReadonlyMap<string, Readonly<Record<string, Entry>>>;
  /** By id. */
  readonly contents: ReadonlyMap<string, Buffer>;
  /** The files that are not in `contents`. Only a snapshot of `Files` has any. */
  readonly sparse?: ReadonlyMap<string, SparseFile>;
  /** For a container: whatever the other fields lack. */
  readonly stored?: StoredFiles;
  /** Set together with `stored` in the image of one disk in one run. */
  readonly divergence?: Divergence;
  /** For the disk that the setup of a Linux server has left: the one on which it began. No run depends on it. */
  readonly beforeSetup?: Image;
}

/** The first of the files that encode an image. The others are its `contents`, and then the pieces of its sparse files. */
interface ImageIndex {
  readonly names: readonly (readonly [id: string, names: Readonly<Record<string, Entry>>])[];
  readonly sparse: readonly (Omit<SparseFile, "pieces"> & { readonly id: string; readonly offsets: readonly number[] })[];
}

/** Keeps modes, links and empty folders. Holes and blocks of zeroes take no room. */
export function encodeImage({ names, contents, sparse = new Map() }: Image): Buffer {
  const index: ImageIndex = {
    names: [...names],
    sparse: [...sparse].map(([id, { pieces, ...rest }]) => ({ id, ...rest, offsets: pieces.map(([at]) => at) })),
  };
  const pieces = [...sparse].flatMap(([id, file]) => file.pieces.map(([, bytes]) => [id, bytes] as const));
  return encodeFiles([["", Buffer.from(JSON.stringify(index))], ...contents, ...pieces]);
}

/** The image shares its memory with `bytes`. @throws Error if they are not a whole encoded image */
export function decodeImage(bytes: Buffer): Image {
  const [first, ...files] = decodeFiles(bytes);
  if (first?.[0] !== "") throw new Error("expected a disk image, found a list of files");
  const index = JSON.parse(first[1].toString()) as ImageIndex;
  const contentCount = files.length - index.sparse.reduce((sum, { offsets }) => sum + offsets.length, 0);
  let next = contentCount;
  const sparse = new Map<string, SparseFile>();
  for (const { id, offsets, ...rest } of index.sparse)
    sparse.set(id, { ...rest, pieces: offsets.map((at) => [at, files[next++]![1]]) });
  return {
    names: new Map(index.names),
    contents: new Map(files.slice(0, contentCount).map(([id, bytes]) => [id, bytes])),
    sparse,
  };
}

export function makeImage(folders: readonly string[], files: StartFiles = []): Image {
  return imageOf(
    [...folders, ...files.flatMap(([path]) => (path.endsWith("/") ? [path.slice(0, -1)] : []))],
    files.filter(([path]) => !path.endsWith("/")),
  );
}

export function imageOf(folders: readonly string[], files: Iterable<StartFiles[number]>): Image {
  const names = new Map<string, Record<string, Entry>>([["/", {}]]);
  const contents = new Map<string, Buffer>();
  /** Makes the folder and those above it, and returns what it holds. */
  const folderAt = (path: string): Record<string, Entry> => {
    const known = names.get(path);
    if (known !== undefined) return known;
    const at = path.lastIndexOf("/");
    folderAt(path.slice(0, at) || "/")[path.slice(at + 1)] = { id: path, kind: "directory", mode: 0o755 };
    const own = {};
    names.set(path, own);
    return own;
  };
  for (const folder of folders) folderAt(folder);
  for (const [path, bytes, mode = 0o644] of files) {
    const at = path.lastIndexOf("/");
    folderAt(path.slice(0, at) || "/")[path.slice(at + 1)] = { id: path, kind: "file", mode };
    contents.set(path, bytes);
  }
  return { names, contents };
}
