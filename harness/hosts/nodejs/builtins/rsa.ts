/** RSA encryption with the machine's seeded randomness in its padding (RFC 8017). Clients of MySQL 8 encrypt their password with it. */

import { constants, createHash, publicEncrypt, type RsaPrivateKey } from "node:crypto";

type Key = Parameters<typeof publicEncrypt>[0];
type Bytes = string | ArrayBuffer | ArrayBufferView;
type RandomBytes = (size: number) => Buffer;

function toBuffer(bytes: Bytes, encoding: BufferEncoding | undefined): Buffer {
  if (typeof bytes === "string") return Buffer.from(bytes, encoding);
  return ArrayBuffer.isView(bytes) ? Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength) : Buffer.from(bytes);
}

/** Returns the bytes XOR the mask that MGF1 generates from the seed. */
function masked(bytes: Uint8Array, seed: Uint8Array, hash: string): Uint8Array {
  let mask = Buffer.alloc(0);
  for (let round = 0; mask.length < bytes.length; round++) {
    const counter = Buffer.alloc(4);
    counter.writeUInt32BE(round);
    mask = Buffer.concat([mask, createHash(hash).update(seed).update(counter).digest()]);
  }
  return bytes.map((byte, i) => byte ^ mask[i]!);
}

function padOaep(message: Buffer, size: number, hash: string, label: Buffer, random: RandomBytes): Buffer {
  const labelHash = createHash(hash).update(label).digest();
  const zeros = Buffer.alloc(size - message.length - 2 * labelHash.length - 2);
  const seed = random(labelHash.length);
  const block = masked(Buffer.concat([labelHash, zeros, Buffer.of(1), message]), seed, hash);
  return Buffer.concat([Buffer.of(0), masked(seed, block, hash), block]);
}

function padPkcs1(message: Buffer, size: number, random: RandomBytes): Buffer {
  const filler = random(size - message.length - 3).map((byte) => byte || 1);
  return Buffer.concat([Buffer.of(0, 2), filler, Buffer.of(0), message]);
}

/** As `crypto.publicEncrypt`, with its errors. */
export function encryptWith(random: RandomBytes, key: Key, data: Bytes): Buffer {
  // Node checks the arguments, and the length of its result is that of the key.
  const real = publicEncrypt(key, data as Buffer);
  const options = (typeof key === "object" && "key" in key ? key : { key }) as RsaPrivateKey & {
    readonly encoding?: BufferEncoding;
  };
  const { padding = constants.RSA_PKCS1_OAEP_PADDING, oaepHash = "sha1", oaepLabel = "", ...rest } = options;
  if (padding === constants.RSA_NO_PADDING) return real;
  const message = toBuffer(data, options.encoding);
  const padded =
    padding === constants.RSA_PKCS1_PADDING
      ? padPkcs1(message, real.length, random)
      : padOaep(message, real.length, oaepHash, toBuffer(oaepLabel, options.encoding), random);
  return publicEncrypt({ ...rest, padding: constants.RSA_NO_PADDING } as Key, padded);
}
