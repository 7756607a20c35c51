/** Key pairs from the machine's seeded randomness. On these curves, any bytes of the right length are a private key (RFC 7748, RFC 8032). */

import crypto, { type KeyObject, type PrivateKeyExportOptions, type PublicKeyExportOptions } from "node:crypto";
import type { AppProcess } from "../app-process.ts";
import { refuseRandomness } from "./refused.ts";

/** By type: what precedes the 32 bytes of the key in PKCS #8 (RFC 8410). */
const prefixes: ReadonlyMap<unknown, Buffer> = new Map([
  ["x25519", Buffer.from("302e020100300506032b656e04220420", "hex")],
  ["ed25519", Buffer.from("302e020100300506032b657004220420", "hex")],
]);

export const isSeededType = (type: unknown): boolean => prefixes.has(type);

export interface KeyPair<Key = unknown> {
  readonly publicKey: Key;
  readonly privateKey: Key;
}

/** `type`: "x25519" or "ed25519". */
export function seededKeyPair(proc: AppProcess, type: string): KeyPair<KeyObject> {
  const secret = Buffer.alloc(32);
  proc.fill(secret);
  // OpenSSL stores a new X25519 key with the bits that every use of it would set anyway.
  if (type === "x25519") {
    secret[0] = secret[0]! & 248;
    secret[31] = (secret[31]! & 127) | 64;
  }
  const privateKey = crypto.createPrivateKey({ key: Buffer.concat([prefixes.get(type)!, secret]), format: "der", type: "pkcs8" });
  return { publicKey: crypto.createPublicKey(privateKey), privateKey };
}

interface Encodings {
  readonly publicKeyEncoding?: PublicKeyExportOptions;
  readonly privateKeyEncoding?: PrivateKeyExportOptions;
}

/** As `crypto.generateKeyPairSync`. `call`: the function that the program has called. */
export function generateKeyPair(proc: AppProcess, call: string, type: unknown, options?: Encodings): KeyPair {
  if (!isSeededType(type)) refuseRandomness(`crypto.${call} for ${String(type)}`, "use an Ed25519 or X25519 key, or a fixed one");
  const { publicKeyEncoding, privateKeyEncoding } = options ?? {};
  // Encrypting the key needs a salt.
  if (privateKeyEncoding?.cipher != null)
    refuseRandomness(`crypto.${call} with a cipher`, "leave the key unencrypted in the test");
  const { publicKey, privateKey } = seededKeyPair(proc, type as string);
  return {
    publicKey: publicKeyEncoding == null ? publicKey : publicKey.export(publicKeyEncoding),
    privateKey: privateKeyEncoding == null ? privateKey : privateKey.export(privateKeyEncoding),
  };
}
