/** Encrypts an entry of a cache with the secrets from which it was computed. Decrypting it requires those secrets. */

import { createCipheriv, createDecipheriv, createHmac, scryptSync } from "node:crypto";

const algorithm = "aes-256-gcm";
const [keyBytes, nonceBytes, tagBytes] = [32, 12, 16];

export class CacheCipher {
  /** For the entry's file. A plain hash would let passwords be guessed quickly. */
  readonly name: string;
  private readonly key: Buffer;
  private readonly nonceKey: Buffer;

  /** `salt`: what else the entry depends on. */
  constructor(secrets: string, salt: Buffer) {
    const derived = scryptSync(secrets, salt, 3 * keyBytes);
    this.name = derived.toString("hex", 0, keyBytes);
    this.key = derived.subarray(keyBytes, 2 * keyBytes);
    this.nonceKey = derived.subarray(2 * keyBytes);
  }

  encrypt(plain: Buffer): Buffer {
    // A run has no real randomness. This nonce repeats only with the same contents.
    const nonce = createHmac("sha256", this.nonceKey).update(plain).digest().subarray(0, nonceBytes);
    const cipher = createCipheriv(algorithm, this.key, nonce);
    return Buffer.concat([nonce, cipher.update(plain), cipher.final(), cipher.getAuthTag()]);
  }

  /** @throws Error if the entry is damaged */
  decrypt(entry: Buffer): Buffer {
    const decipher = createDecipheriv(algorithm, this.key, entry.subarray(0, nonceBytes), { authTagLength: tagBytes });
    decipher.setAuthTag(entry.subarray(-tagBytes));
    return Buffer.concat([decipher.update(entry.subarray(nonceBytes, -tagBytes)), decipher.final()]);
  }
}
