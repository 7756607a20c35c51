/** Serializes PostgreSQL's data folders as text, beginning with the empty database that initdb creates. */

import { once } from "node:events";
import { Worker } from "node:worker_threads";
import { gunzipSync, gzipSync } from "node:zlib";
import { usualFolders } from "../../machine/disk/folders.ts";
import { type Image, imageOf } from "../../machine/disk/image.ts";
import { cached } from "./cache.ts";
import { dataFolder } from "./engine/data-files.ts";
import { workshopMs } from "./workshop.ts";

interface Packed {
  readonly folders: readonly string[];
  /** Each file has the number of its contents, because many files are equal. */
  readonly files: readonly (readonly [path: string, contents: number])[];
  readonly contents: readonly string[];
}

export function packImage({ names, contents }: Image): string {
  const numbers = new Map<string, number>();
  const files = [...contents].map(([path, bytes]) => {
    const text = bytes.toString("base64");
    if (!numbers.has(text)) numbers.set(text, numbers.size);
    return [path, numbers.get(text)!] as const;
  });
  const packed: Packed = { folders: [...names.keys()], files, contents: [...numbers.keys()] };
  return gzipSync(JSON.stringify(packed), { level: 1 }).toString("base64");
}

export function unpackImage(text: string): Image {
  const { folders, files, contents } = JSON.parse(gunzipSync(Buffer.from(text, "base64")).toString()) as Packed;
  const buffers = contents.map((one) => Buffer.from(one, "base64"));
  return imageOf(
    folders,
    files.map(([path, number]) => [path, buffers[number]!]),
  );
}

/** PGlite runs initdb in instances whose imports cannot be replaced. So it gets a thread of its own, with a fixed clock and no chance. */
const initdb = `
  const { parentPort, workerData: { folder, now } } = require("node:worker_threads");
  Date.now = () => now;
  require("node:crypto").randomFillSync = (bytes) => bytes.fill(7);
  const { PGlite } = require(require("node:path").join(folder, "index.cjs"));
  PGlite.create({ initDbStartParams: ["--wal-segsize=1"] }).then(async (db) => {
    await db.exec("checkpoint");
    const { FS } = db.Module;
    const below = (path) => FS.isDir(FS.stat("/pglite/data" + path).mode)
      ? [[path], ...FS.readdir("/pglite/data" + path).filter((name) => name[0] !== ".").sort().flatMap((name) => below(path + "/" + name))]
      : [[path, FS.readFile("/pglite/data" + path)]];
    parentPort.postMessage(below(""));
  });`;

/** A file of a table or an index in template1 or template0, with its file node. */
const ofTemplate = /^\/base\/[14]\/(\d\w*)$/;
const fileNodeOfPgClass = "1259";

/**
 * Every client reaches the database "postgres", so the tables of another one are never read. CREATE DATABASE copies those that the
 * template's pg_class lists, which would take 7 MB of disk writes in each run of an app that creates its database. So the list is empty.
 */
function withEmptyTemplates(path: string, bytes: Uint8Array): [string, Buffer][] {
  const fileNode = ofTemplate.exec(path)?.[1];
  if (fileNode === undefined) return [[dataFolder + path, Buffer.from(bytes)]];
  return fileNode === fileNodeOfPgClass ? [[dataFolder + path, Buffer.alloc(0)]] : [];
}

/** The data folder of a new server, packed. */
export function newImage(folder: string): Promise<string> {
  return cached(folder, "initdb", async () => {
    const worker = new Worker(initdb, { eval: true, execArgv: [], workerData: { folder, now: workshopMs } });
    try {
      const [found] = (await once(worker, "message")) as [[path: string, bytes?: Uint8Array][]];
      const folders = found.flatMap(([path, bytes]) => (bytes === undefined ? [dataFolder + path] : []));
      const files = found.flatMap(([path, bytes]) => (bytes === undefined ? [] : withEmptyTemplates(path, bytes)));
      return packImage(imageOf([...usualFolders, ...folders], files));
    } finally {
      await worker.terminate();
    }
  });
}
