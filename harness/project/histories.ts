/** Reads recorded histories from files and standard input, and imports the user's own models. */

import { createReadStream, existsSync } from "node:fs";
import { basename, dirname, extname, join } from "node:path";
import { pipeline, Readable } from "node:stream";
import { createGunzip } from "node:zlib";
import { isGzip, TextDecoding } from "../check/formats/bytes.ts";
import { FormatError, HistoryReader, type Reading, type RecordedHistory } from "../check/formats/index.ts";
import type { Model } from "../check/index.ts";
import { plainModel } from "../check/plain-model.ts";
import { CodedError } from "../codes.ts";
import { withinTime } from "./foreign-code.ts";
import { UserModuleError } from "./user-bundle.ts";
import { importBundled } from "./user-imports.ts";

/** A history or a model that cannot be used; the message is a whole sentence that begins with the file. */
export class HistoryFileError extends CodedError {}

/** Larger than Node's own, and small enough to stay in the processor's cache while a piece is decoded and read. */
const PIECE = 120_000;

/**
 * The history in a file, or in standard input when it is "-". Text is UTF-8 or UTF-16, and may be packed with gzip.
 * @throws HistoryFileError
 */
export async function readHistory(file: string, reading: Reading): Promise<RecordedHistory>;
/** The same; undefined when it was not read within `ms`. */
export async function readHistory(file: string, reading: Reading, ms: number): Promise<RecordedHistory | undefined>;
export async function readHistory(file: string, reading: Reading, ms = 2 ** 31): Promise<RecordedHistory | undefined> {
  const name = file === "-" ? "standard input" : file;
  const source: Readable = file === "-" ? process.stdin : createReadStream(file, { highWaterMark: PIECE });
  const untilMs = performance.now() + ms;
  const late = new Error("the time is up");
  const timer = setTimeout(() => source.destroy(late), Math.min(ms, 2 ** 31 - 1));
  try {
    const reader = new HistoryReader(reading);
    const text = new TextDecoding();
    for await (const piece of await unpackBytes(source)) {
      if (performance.now() > untilMs) return undefined;
      reader.feed(text.decode(piece));
    }
    return withinTime(untilMs - performance.now(), () => {
      reader.feed(text.end());
      return reader.end();
    });
  } catch (error) {
    if (error === late) return undefined;
    if (error instanceof FormatError) {
      const place = `${name}${error.line > 0 ? `:${error.line}` : ""}`;
      throw new HistoryFileError(`${place}: ${error.message}${historyBeside(file)}`, error.code);
    }
    const { code } = error as NodeJS.ErrnoException;
    if (code === undefined) throw error;
    const found =
      unreadable[code] ?? (code.startsWith("Z_") ? "a gzip archive that is corrupt or truncated" : `an error (${code})`);
    throw new HistoryFileError(`${name}: expected a readable history, found ${found}`, "history-format");
  } finally {
    clearTimeout(timer);
    // After an error the file is not read to its end, and would stay open.
    if (file !== "-") source.destroy();
  }
}

/** The other files of a report are easily taken for its history. */
function historyBeside(file: string): string {
  const history = join(dirname(file), "history.jsonl");
  const isOther = basename(file) !== "history.jsonl" && existsSync(join(dirname(file), "counterexample.yaml"));
  return isOther && existsSync(history) ? `; the history of this report is ${history}` : "";
}

const unreadable: Readonly<Record<string, string>> = { ENOENT: "nothing there", EISDIR: "a folder" };

/** The bytes of a file, unpacked if they are a gzip archive. The first piece has at least four bytes, if the file has. */
async function unpackBytes(source: Readable): Promise<AsyncIterable<Uint8Array>> {
  const pieces = (source as AsyncIterable<Buffer>)[Symbol.asyncIterator]();
  let first = Buffer.alloc(0);
  while (first.length < 4) {
    const { done, value } = await pieces.next();
    if (done === true) break;
    first = Buffer.concat([first, value]);
  }
  async function* all(): AsyncGenerator<Buffer> {
    yield first;
    for (let next = await pieces.next(); next.done !== true; next = await pieces.next()) yield next.value;
  }
  if (!isGzip(first)) return all();
  const gunzip = createGunzip();
  // An error on either side ends the other, and reaches the loop that reads.
  pipeline(Readable.from(all(), { objectMode: false }), gunzip, () => {});
  return gunzip as AsyncIterable<Buffer>;
}

/** Whether --model says where a model lies, and not what it is called. */
export function isModelFile(model: string): boolean {
  return /^\.{0,2}[\\/]/.test(model) || /\.[cm]?[jt]s$/.test(model);
}

/** The model that a module exports as default or as `model`. @throws HistoryFileError */
export async function importModel(file: string): Promise<Model> {
  const exported = await importModule(file);
  const model = (exported["default"] ?? exported["model"]) as Partial<Model> | undefined;
  if (typeof model !== "object" || model === null) {
    const names = Object.keys(exported).join(", ") || "nothing";
    throw new HistoryFileError(
      `${file}: expected a model as its default export or as \`model\`, found ${names} exported`,
      "own-model",
    );
  }
  if (!("init" in model))
    throw new HistoryFileError(`${file}: expected the model to have \`init\`, its initial state, found none`, "own-model");
  for (const name of ["step", "partition", "key", "readOnly", "describe"] as const) {
    const found = typeof model[name];
    if (found === "function" || (found === "undefined" && name !== "step")) continue;
    throw new HistoryFileError(`${file}: expected the model's \`${name}\` to be a function, found ${found}`, "own-model");
  }
  return { ...plainModel(model as Model), name: model.name ?? basename(file, extname(file)) };
}

/** Bundled as protocols are, so that it means the same on every version of Node. */
async function importModule(file: string): Promise<Readonly<Record<string, unknown>>> {
  if (!existsSync(file)) throw new HistoryFileError(`${file}: expected a module with a model, found no such file`, "own-model");
  try {
    return await importBundled(file);
  } catch (error) {
    const found = error instanceof UserModuleError ? error.message : `an error when importing it: ${(error as Error).message}`;
    throw new HistoryFileError(`${file}: expected a module with a model, found ${found}`, "own-model");
  }
}
