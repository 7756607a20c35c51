/** Makes the certificates of stand-in Secrets. Anyone can compute their keys, which are always the same. */

import {
  checkPrimeSync,
  createHash,
  createPrivateKey,
  createPublicKey,
  type KeyObject,
  sign,
  X509Certificate,
} from "node:crypto";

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

function bytesOf(value: bigint | number): Buffer {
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

/** These are the tags of DER and X.509. */
const tags = { integer: 2, bits: 3, octets: 4, text: 12, shortTime: 23, time: 24, sequence: 48, set: 49 };
const fieldTags = { keyId: 0x80, host: 0x82, address: 0x87, version: 0xa0, extensions: 0xa3 };

function encode(tag: number, ...parts: (Buffer | string)[]): Buffer {
  const body = Buffer.concat(parts.map((part) => Buffer.from(part)));
  const length = bytesOf(body.length);
  const head = body.length < 128 ? [tag] : [tag, 128 + length.length];
  return Buffer.concat([Buffer.from(head), length, body]);
}

const sequence = (...parts: Buffer[]): Buffer => encode(tags.sequence, ...parts);
const hex = (digits: string): Buffer => Buffer.from(digits, "hex");

const sha256WithRsa = hex("300d06092a864886f70d01010b0500");
const isAuthority = hex("300f0603551d130101ff040530030101ff");
const signsCertificates = hex("300e0603551d0f0101ff040403020106");
const ids = { commonName: "0603550403", hosts: "0603551d11", ownKey: "0603551d0e", issuersKey: "0603551d23" };

const extension = (id: string, value: Buffer): Buffer => sequence(hex(id), encode(tags.octets, value));
const nameOf = (name: string): Buffer => sequence(encode(tags.set, sequence(hex(ids.commonName), encode(tags.text, name))));

/** The result is valid on every `date`. */
function issue(name: string, serial: number, extensions: readonly Buffer[]): string {
  const keyIds = [
    extension(ids.ownKey, encode(tags.octets, name)),
    extension(ids.issuersKey, sequence(encode(fieldTags.keyId, authorityName))),
  ];
  const body = sequence(
    encode(fieldTags.version, encode(tags.integer, bytesOf(2))),
    encode(tags.integer, bytesOf(serial)),
    sha256WithRsa,
    nameOf(authorityName),
    sequence(encode(tags.shortTime, "750101000000Z"), encode(tags.time, "22250101000000Z")),
    nameOf(name),
    createPublicKey(keyOf(name)).export({ type: "spki", format: "der" }),
    encode(fieldTags.extensions, sequence(...keyIds, ...extensions)),
  );
  const signature = encode(tags.bits, Buffer.of(0), sign("sha256", body, keyOf(authorityName)));
  return new X509Certificate(sequence(body, sha256WithRsa, signature)).toString();
}

/** The certificate serves clients and servers, under these names and on the loopback interface. */
export function certificatesFor(hosts: readonly string[]): Certificates {
  const names = ["localhost", ...hosts].map((host) => encode(fieldTags.host, host));
  const loopback = encode(fieldTags.address, Buffer.of(127, 0, 0, 1));
  return {
    authority: issue(authorityName, 1, [isAuthority, signsCertificates]),
    certificate: issue(serverName, 2, [extension(ids.hosts, sequence(...names, loopback))]),
    key: keyOf(serverName).export({ type: "pkcs8", format: "pem" }) as string,
  };
}
