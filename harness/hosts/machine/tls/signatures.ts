/** Checks a server's signature of the handshake with Node's OpenSSL, which needs no randomness for that. */

import { constants, verify, X509Certificate } from "node:crypto";

const maxKnown = 500;
const known = new Map<string, X509Certificate>();

/** Parses DER or PEM. That costs more than a handshake, so the results are kept. @throws if it is no certificate */
export function parseCertificate(bytes: Buffer): X509Certificate {
  const key = bytes.toString("latin1");
  if (known.size >= maxKnown) known.clear();
  if (!known.has(key)) known.set(key, new X509Certificate(bytes));
  return known.get(key)!;
}

const pss = { padding: constants.RSA_PKCS1_PSS_PADDING, saltLength: constants.RSA_PSS_SALTLEN_DIGEST };

/** The hash and padding of each scheme that native/client.rs offers, by its number in RFC 8446. */
const schemes = new Map<number, readonly [hash: string | null, padding?: typeof pss]>([
  [0x401, ["sha256"]],
  [0x501, ["sha384"]],
  [0x601, ["sha512"]],
  [0x403, ["sha256"]],
  [0x503, ["sha384"]],
  [0x603, ["sha512"]],
  [0x804, ["sha256", pss]],
  [0x805, ["sha384", pss]],
  [0x806, ["sha512", pss]],
  [0x807, [null]],
  [0x808, [null]],
]);

export function isSigned(scheme: number, certificate: Buffer, message: Buffer, signature: Buffer): boolean {
  const [hash, padding] = schemes.get(scheme) ?? [];
  try {
    return hash !== undefined && verify(hash, message, { key: parseCertificate(certificate).publicKey, ...padding }, signature);
  } catch {
    // The certificate is damaged, or its key does not fit the scheme.
    return false;
  }
}
