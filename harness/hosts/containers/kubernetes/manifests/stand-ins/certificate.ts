/** Makes the certificates of stand-in Secrets. Anyone can compute their keys, which are always the same. */

import { checkPrimeSync, createHash, createPrivateKey, type KeyObject } from "node:crypto";
import * as x509 from "@peculiar/asn1-x509";
import { type Extension, issueCertificate } from "../../../../common/certificate.ts";

/** Each is in PEM. */
export interface Certificates {
  readonly authority: string;
  readonly certificate: string;
  readonly key: string;
}

const exponent = 65_537n;
const authorityName = "Not a real authority";
const serverName = "Not a real server";
const keys = new Map<string, KeyObject>();

function primeFrom(seed: string): bigint {
  const digits = createHash("shake256", { outputLength: 128 }).update(seed).digest("hex");
  let number = BigInt(`0x${digits}`) | (3n << 1022n) | 1n;
  while (number % exponent === 1n || !checkPrimeSync(number)) number += 2n;
  return number;
}

function inverse(value: bigint, modulus: bigint): bigint {
  return value === 1n ? 1n : modulus - (inverse(modulus % value, value) * modulus - 1n) / value;
}

function bytesOf(value: bigint): Buffer {
  const digits = value.toString(16);
  return Buffer.from(digits.length % 2 === 0 ? digits : `0${digits}`, "hex");
}

/** Every server accepts RSA, and its signatures need no randomness. */
function keyOf(name: string): KeyObject {
  if (!keys.has(name)) {
    const [p, q] = [primeFrom(`${name} p`), primeFrom(`${name} q`)];
    const d = inverse(exponent, (p - 1n) * (q - 1n));
    const numbers = { n: p * q, e: exponent, d, p, q, dp: d % (p - 1n), dq: d % (q - 1n), qi: inverse(q % p, p) };
    const fields = Object.entries(numbers).map(([field, value]) => [field, bytesOf(value).toString("base64url")]);
    keys.set(name, createPrivateKey({ format: "jwk", key: { kty: "RSA", ...Object.fromEntries(fields) } }));
  }
  return keys.get(name)!;
}

function issue(name: string, serial: number, extensions: readonly Extension[]): string {
  const keyIdentifier = new x509.KeyIdentifier(Buffer.from(authorityName));
  return issueCertificate({ name, key: keyOf(name) }, { name: authorityName, key: keyOf(authorityName) }, serial, [
    [x509.id_ce_subjectKeyIdentifier, new x509.SubjectKeyIdentifier(Buffer.from(name))],
    [x509.id_ce_authorityKeyIdentifier, new x509.AuthorityKeyIdentifier({ keyIdentifier })],
    ...extensions,
  ]);
}

/** The certificate serves clients and servers, under these names and on the loopback interface. */
export function certificatesFor(hosts: readonly string[]): Certificates {
  const names = [...["localhost", ...hosts].map((dNSName) => ({ dNSName })), { iPAddress: "127.0.0.1" }];
  const alternatives = new x509.SubjectAlternativeName(names.map((name) => new x509.GeneralName(name)));
  return {
    authority: issue(authorityName, 1, [
      [x509.id_ce_basicConstraints, new x509.BasicConstraints({ cA: true }), true],
      [x509.id_ce_keyUsage, new x509.KeyUsage(x509.KeyUsageFlags.keyCertSign | x509.KeyUsageFlags.cRLSign), true],
    ]),
    certificate: issue(serverName, 2, [[x509.id_ce_subjectAltName, alternatives]]),
    key: keyOf(serverName).export({ type: "pkcs8", format: "pem" }) as string,
  };
}
