/** Reads tar streams, plain or compressed, within limits. Nothing here writes to the disk. */

import { createHash } from "node:crypto";
import { pipeline, Readable } from "node:stream";
import { createGunzip } from "node:zlib";
import { Decompress } from "fzstd";
import { extract, type Header } from "tar-stream";
import { ImageError } from "./error.ts";

export type Chunks = AsyncIterable<Buffer>;

/** How much may be read, after decompression. Several streams can share one budget. */
export class Budget {
  private readonly maxBytes: number;
  private readonly maxEntries: number;
  private bytes = 0;
  private entries = 0;

  constructor(maxBytes = 32 * 2 ** 30, maxEntries = 2_000_000) {
    this.maxBytes = maxBytes;
    this.maxEntries = maxEntries;
  }

  /** `what` begins the message. @throws ImageError */
  spend(what: string, bytes: number, entries: number): void {
    this.bytes += bytes;
    this.entries += entries;
    if (this.bytes > this.maxBytes) throw new ImageError(`${what} exceeds the limit of ${this.maxBytes / 2 ** 30} GiB`);
    if (this.entries > this.maxEntries) throw new ImageError(`${what} exceeds the limit of ${this.maxEntries} entries`);
  }
}

/** Four bytes of zstd can stand for 128 KiB, so the decoder gets little at a time. */
const zstdSliceBytes = 2_048;

async function* fromZstd(chunks: Chunks): Chunks {
  const output: Buffer[] = [];
  const decoder = new Decompress((bytes) => void output.push(Buffer.from(bytes)));
  for await (const chunk of chunks) {
    for (let at = 0; at < chunk.length; at += zstdSliceBytes) {
      decoder.push(chunk.subarray(at, at + zstdSliceBytes));
      yield* output.splice(0);
    }
  }
  decoder.push(new Uint8Array(0), true);
  yield* output;
}

/** The first bytes tell the compression, since `docker save` records no media types. */
async function* decompressed(chunks: Chunks): Chunks {
  const iterator = chunks[Symbol.asyncIterator]();
  let head = Buffer.alloc(0);
  while (head.length < 4) {
    const next = await iterator.next();
    if (next.done) break;
    head = Buffer.concat([head, next.value]);
  }
  async function* whole(): Chunks {
    yield head;
    yield* { [Symbol.asyncIterator]: () => iterator };
  }
  const magic = head.toString("hex", 0, 4);
  // An error of the pipeline also ends the iteration.
  if (magic.startsWith("1f8b")) yield* pipeline(whole(), createGunzip({ chunkSize: 2 ** 18 }), () => {});
  else if (magic === "28b52ffd") yield* fromZstd(whole());
  else yield* whole();
}

const blockBytes = 512;

export interface TarOptions {
  /** Names the stream in messages. */
  readonly what: string;
  readonly budget: Budget;
  /** What the decompressed stream must hash to, as "sha256:...". */
  readonly digest?: string;
}

/** Calls `visit` for each entry, which reads the whole body or none of it. @throws ImageError */
export async function readTar(
  chunks: Chunks,
  { what, budget, digest }: TarOptions,
  visit: (header: Header, body: Chunks) => Promise<void>,
): Promise<void> {
  const hash = createHash("sha256");
  async function* counted(): Chunks {
    let length = 0;
    for await (const chunk of decompressed(chunks)) {
      budget.spend(what, chunk.length, 0);
      if (digest !== undefined) hash.update(chunk);
      length += chunk.length;
      if (chunk.length > 0) yield chunk;
    }
    // Some tools do not pad the last file of a layer. The digest tells whether anything is missing.
    if (digest !== undefined && length % blockBytes > 0) yield Buffer.alloc(blockBytes - (length % blockBytes));
  }
  const entries = extract();
  const source = Readable.from(counted(), { highWaterMark: 2 });
  source.on("error", (error) => entries.destroy(error)).pipe(entries);
  try {
    for await (const entry of entries) {
      budget.spend(what, 0, 1);
      await visit(entry.header, entry as Chunks);
      entry.resume();
    }
  } catch (error) {
    throw explained(what, source.errored instanceof ImageError ? source.errored : (error as Error));
  } finally {
    source.destroy();
  }
  if (digest !== undefined && digest !== `sha256:${hash.digest("hex")}`)
    throw new ImageError(`${what} is truncated or damaged: its contents do not match its digest; save the image again`);
}

function explained(what: string, error: Error): ImageError {
  if (error instanceof ImageError) return error;
  if ("syscall" in error) return new ImageError(`${what} cannot be unpacked: ${error.message}`);
  if (/unexpected (?:end|EOF)/i.test(error.message)) return new ImageError(`${what} is truncated; save or copy it again`);
  return new ImageError(`${what} is damaged, or is not a tar archive (${error.message}); write it with \`docker save -o\``);
}
