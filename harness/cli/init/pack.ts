/** Packs seedquake's folder as `npm pack` does. npm 10 would build it first, even with --ignore-scripts, and an installed copy has no sources. */

import { readFileSync, statSync, writeFileSync } from "node:fs";
import { join, posix } from "node:path";
import { gzipSync } from "node:zlib";
import { pack } from "tar-stream";
import { globSync } from "tinyglobby";

interface Manifest {
  readonly name: string;
  readonly version: string;
  readonly files: readonly string[];
}

/** npm gives every entry this time, so that equal files make equal tarballs. */
const mtime = new Date("1985-10-26T08:15:00Z");

const manifestIn = (folder: string): Manifest => JSON.parse(readFileSync(join(folder, "package.json"), "utf8"));

/** The patterns of a .gitignore, such as those for what an example has built. */
function ignoredBy(folder: string, file: string): string[] {
  const lines = readFileSync(join(folder, file), "utf8").match(/^[^#!\s].*/gm) ?? [];
  return lines.map((line) => posix.join(posix.dirname(file), line.startsWith("/") ? "" : "**", line.replace(/\/$/, "")));
}

/** The files of the package, relative to its folder. */
export function packedFiles(folder: string): string[] {
  const patterns = ["package.json", ...manifestIn(folder).files];
  const find = (ignored: readonly string[]): string[] =>
    globSync(patterns, { cwd: folder, dot: true, followSymbolicLinks: false, ignore: ["**/node_modules", ...ignored] });
  const ignoreFiles = find([]).filter((file) => posix.basename(file) === ".gitignore");
  return find([...ignoreFiles, ...ignoreFiles.flatMap((file) => ignoredBy(folder, file))]).sort();
}

/** Writes the tarball into the folder `into`, and returns its name. */
export async function writeTarball(folder: string, into: string): Promise<string> {
  const archive = pack();
  for (const file of packedFiles(folder)) {
    const mode = (statSync(join(folder, file)).mode & 0o100) === 0 ? 0o644 : 0o755;
    archive.entry({ name: `package/${file}`, mode, mtime }, readFileSync(join(folder, file)));
  }
  archive.finalize();
  const chunks: Buffer[] = [];
  for await (const chunk of archive) chunks.push(chunk as Buffer);
  const { name, version } = manifestIn(folder);
  const tarball = `${name}-${version}.tgz`;
  writeFileSync(join(into, tarball), gzipSync(Buffer.concat(chunks)));
  return tarball;
}
