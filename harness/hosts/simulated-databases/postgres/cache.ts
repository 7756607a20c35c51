/** Caches PostgreSQL's data folders and the memory of a started server, which are slow to create. */

import { join } from "node:path";
import { DefaultDeserializer, DefaultSerializer } from "node:v8";
import { cacheFolder } from "../../common/cache.ts";
import { CacheEntry } from "../../common/disk-cache/entry.ts";
import { pglite } from "./engine/pglite.ts";

/** Raised when the same inputs give another value than before. */
const format = 4;
const blockBytes = 2_048;

/** Returns what `make` gave for these inputs before, if the cache beside the package still has it and it `isValid`. Its buffers must not be changed. */
export async function cached<Value>(
  packageFolder: string,
  inputs: unknown,
  make: () => Value | Promise<Value>,
  isValid = (_value: Value) => true,
): Promise<Value> {
  const folder = cacheFolder(join(packageFolder, "../../.."));
  const entry = new CacheEntry(folder, JSON.stringify(["postgres", format, pglite.sha256, inputs]));
  const known = entry.read((bytes) => {
    const value = decode(bytes) as Value;
    return isValid(value) ? { value } : undefined;
  });
  if (known !== undefined) return known.value;
  const value = await make();
  entry.write(encode(value));
  return value;
}

/** Buffers are kept as lists of blocks, because the memories of a server's backends are nearly the same. */
export function encode(value: unknown): Buffer {
  const numbers = new Map<string, number>();
  const writer = new (class extends DefaultSerializer {
    _writeHostObject(view: Uint8Array): void {
      const bytes = Buffer.from(view.buffer, view.byteOffset, view.byteLength);
      this.writeUint32(bytes.length);
      for (let at = 0; at < bytes.length; at += blockBytes) {
        const block = bytes.toString("latin1", at, at + blockBytes);
        this.writeUint32(numbers.get(block) ?? numbers.size);
        if (numbers.has(block)) continue;
        numbers.set(block, numbers.size);
        this.writeRawBytes(bytes.subarray(at, at + blockBytes));
      }
    }
  })();
  writer.writeHeader();
  writer.writeValue(value);
  return writer.releaseBuffer();
}

export function decode(bytes: Buffer): unknown {
  const blocks: Buffer[] = [];
  const buffers = new Map<string, Buffer>();
  const reader = new (class extends DefaultDeserializer {
    _readHostObject(): Buffer {
      const numbers: number[] = [];
      for (let left = this.readUint32(); left > 0; left -= blockBytes) {
        numbers.push(this.readUint32());
        if (numbers.at(-1) === blocks.length) blocks.push(this.readRawBytes(Math.min(left, blockBytes)));
      }
      const buffer = buffers.get(numbers.join()) ?? Buffer.concat(numbers.map((number) => blocks[number]!));
      buffers.set(numbers.join(), buffer);
      return buffer;
    }
  })(bytes);
  reader.readHeader();
  return reader.readValue();
}
