/** Makes certificates for tests with the `openssl` command, in the ways that people do. */

import { execFileSync } from "node:child_process";
import { createPublicKey, generateKeyPairSync, type KeyObject } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** Both as PEM. */
export interface Pair {
  readonly cert: string;
  readonly key: string;
}

export interface Request {
  /** Default: the certificate signs itself. */
  readonly issuer?: Pair;
  /** Lines of OpenSSL's configuration. Without any, OpenSSL 3.0 makes a certificate of version 1. */
  readonly extensions?: readonly string[];
  /** Default: a new one of P-256. */
  readonly key?: KeyObject;
  readonly days?: number;
}

export const authority = ["basicConstraints=critical,CA:TRUE"];

export function issue(name: string, { issuer, extensions = [], key: given, days = 30 }: Request = {}): Pair {
  const privateKey = given ?? generateKeyPairSync("ec", { namedCurve: "P-256" }).privateKey;
  const key = privateKey.export({ type: "pkcs8", format: "pem" }) as string;
  const folder = mkdtempSync(join(tmpdir(), "seedquake-certificates-"));
  try {
    const files = { key, extensions: extensions.join("\n"), issuer: issuer?.cert ?? "", "issuer-key": issuer?.key ?? "" };
    writeFileSync(join(folder, "public"), createPublicKey(key).export({ type: "spki", format: "pem" }));
    for (const [file, text] of Object.entries(files)) writeFileSync(join(folder, file), text);
    const args = [
      ...["x509", "-new", "-subj", `/CN=${name}`, "-days", String(days)],
      ...(issuer === undefined ? ["-key", "key"] : ["-force_pubkey", "public", "-CA", "issuer", "-CAkey", "issuer-key"]),
      ...(extensions.length === 0 ? [] : ["-extfile", "extensions"]),
    ];
    return { key, cert: execFileSync("openssl", args, { cwd: folder, encoding: "utf8", stdio: "pipe" }) };
  } finally {
    rmSync(folder, { recursive: true });
  }
}
