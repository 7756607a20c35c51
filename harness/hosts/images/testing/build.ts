/** Makes images from installed programs, without an engine. */

import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { lstatSync, mkdirSync, readdirSync, readFileSync, readlinkSync, realpathSync, writeFileSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { buffer } from "node:stream/consumers";
import { type Header, pack } from "tar-stream";
import type { ImageSettings } from "../archive.ts";

export type TarEntry = Partial<Header> & { readonly name: string; readonly body?: Buffer | string };

export interface TestImage {
  readonly name: string;
  readonly layers: readonly (readonly TarEntry[])[];
  readonly settings?: ImageSettings;
  readonly architecture?: string;
  readonly compression?: "gzip" | "zstd";
}

export function tarOf(entries: readonly TarEntry[]): Promise<Buffer> {
  const stream = pack();
  for (const { body = "", ...header } of entries) stream.entry({ mtime: new Date(1e12), ...header }, body);
  stream.finalize();
  return buffer(stream as AsyncIterable<Buffer>);
}

function output(program: string, args: readonly string[], input?: Buffer): Buffer {
  const { stdout, error } = spawnSync(program, args, { maxBuffer: 2 ** 31, ...(input && { input }) });
  if (error !== undefined) throw error;
  return stdout;
}

/** Programs on the PATH, files and folders of this computer, with their libraries and the links that lead to them. */
export function installedFiles(wanted: readonly string[]): TarEntry[] {
  const entries = new Map<string, TarEntry>();
  function add(given: string, isWhole: boolean): void {
    if (given === "/") return;
    add(dirname(given), false);
    const path = join(realpathSync(dirname(given)), basename(given));
    const status = lstatSync(path);
    if (entries.has(path) && !(isWhole && status.isDirectory())) return;
    const header = { name: path.slice(1), mode: status.mode & 0o7777, mtime: status.mtime };
    if (status.isSymbolicLink()) {
      entries.set(path, { ...header, type: "symlink", linkname: readlinkSync(path) });
      const target = resolve(dirname(path), readlinkSync(path));
      if (lstatSync(target, { throwIfNoEntry: false })) add(target, false);
    } else if (status.isDirectory()) {
      entries.set(path, { ...header, type: "directory" });
      if (isWhole) for (const name of readdirSync(path)) add(join(path, name), true);
    } else entries.set(path, { ...header, body: readFileSync(path) });
  }
  for (const name of wanted) {
    const path = name.startsWith("/") ? name : output("which", [name]).toString().trim();
    if (path === "") throw new Error(`${name} is not installed`);
    add(path, true);
  }
  const programs = [...entries].flatMap(([path, { body }]) => (body?.slice(1, 4).toString() === "ELF" ? path : []));
  const libraries =
    output("ldd", programs)
      .toString()
      .match(/\/\S+(?= \(0x)/g) ?? [];
  const libc = libraries.find((library) => basename(library).startsWith("libc.so"));
  const usualFolder = libc === undefined ? "/usr/lib" : realpathSync(dirname(libc));
  for (const library of libraries) {
    add(library, false);
    // The image has no ld.so.cache, so its loader searches only the standard folders. A later one would cost further system calls.
    const link = join(usualFolder, basename(library));
    if (!/^(\/usr)?\/lib/.test(library)) entries.set(link, { name: link.slice(1), type: "symlink", linkname: library });
  }
  return [...entries.values()];
}

/** BusyBox with its commands, /tmp, and the users root, store (999) and nobody. */
export function shellFiles(): TarEntry[] {
  const path = output("which", ["busybox"]).toString().trim();
  const commands = output(path, ["--list"]).toString().trim().split("\n");
  return [
    ...installedFiles([path]),
    { name: "bin", type: "symlink", linkname: "usr/bin" },
    ...commands
      .filter((name) => name !== "busybox")
      .map((name): TarEntry => ({ name: `usr/bin/${name}`, type: "symlink", linkname: path })),
    { name: "tmp", type: "directory", mode: 0o1777 },
    { name: "etc/passwd", body: "root:x:0:0::/root:/bin/sh\nstore:x:999:999::/data:/bin/sh\nnobody:x:65534:65534::/:/bin/sh\n" },
    { name: "etc/group", body: "root:x:0:\nstore:x:999:\nbackup:x:34:store\nnogroup:x:65534:\n" },
  ];
}

const digestOf = (bytes: Buffer): string => `sha256:${createHash("sha256").update(bytes).digest("hex")}`;
const blobName = ({ digest }: { readonly digest: string }): string => `blobs/${digest.replace(":", "/")}`;

/** The members of an archive as Docker 25 saves it: an OCI layout with a manifest.json. */
export async function membersOf(images: readonly TestImage[]): Promise<TarEntry[]> {
  const members = new Map<string, Buffer | string>();
  function blob(type: string, contents: object): { mediaType: string; digest: string; size: number } {
    const bytes = Buffer.isBuffer(contents) ? contents : Buffer.from(JSON.stringify(contents));
    const descriptor = { mediaType: `application/vnd.oci.image.${type}`, digest: digestOf(bytes), size: bytes.length };
    members.set(blobName(descriptor), bytes);
    return descriptor;
  }
  const manifests: object[] = [];
  const saved: object[] = [];
  for (const { name, layers: lists, settings = {}, architecture = "amd64", compression } of images) {
    const tars = await Promise.all(lists.map(tarOf));
    const layers = tars.map((tar) =>
      compression ? blob(`layer.v1.tar+${compression}`, output(compression, ["-1c"], tar)) : blob("layer.v1.tar", tar),
    );
    const rootfs = { type: "layers", diff_ids: tars.map(digestOf) };
    const config = blob("config.v1+json", { os: "linux", architecture, config: settings, rootfs });
    const annotations = { "org.opencontainers.image.ref.name": name };
    manifests.push({ ...blob("manifest.v1+json", { schemaVersion: 2, config, layers }), annotations });
    saved.push({ Config: blobName(config), RepoTags: [name], Layers: layers.map(blobName) });
  }
  members.set("index.json", JSON.stringify({ schemaVersion: 2, manifests }));
  members.set("manifest.json", JSON.stringify(saved));
  members.set("oci-layout", '{"imageLayoutVersion":"1.0.0"}');
  return [...members].map(([name, body]) => ({ name, body }));
}

/** Writes a tar file if the path ends in .tar, and otherwise a folder. */
export async function writeArchive(path: string, images: readonly TestImage[]): Promise<void> {
  const members = await membersOf(images);
  if (path.endsWith(".tar")) return writeFileSync(path, await tarOf(members));
  mkdirSync(join(path, "blobs/sha256"), { recursive: true });
  for (const { name, body } of members) writeFileSync(join(path, name), body!);
}
