/** Reads the certificates, the key and the versions in the options of a TLS connection. */

import { createPrivateKey, type X509Certificate } from "node:crypto";
import tls from "node:tls";
import type { TlsVersion } from "../../machine/tls/client.ts";
import type { TlsIdentity } from "../../machine/tls/engine.ts";
import { parseCertificate } from "../../machine/tls/signatures.ts";
import { withCode } from "../builtins/arguments.ts";
import { refuse } from "../builtins/refused.ts";
import type { Trust } from "./verify.ts";

type Pem = string | Uint8Array;
type Key = Pem | { readonly pem: Pem; readonly passphrase?: string };

/** The options of `tls.createSecureContext` that have an effect. */
export interface ContextOptions {
  readonly ca?: Pem | readonly Pem[] | null | undefined;
  readonly cert?: Pem | readonly Pem[] | null;
  readonly key?: Key | readonly Key[] | null;
  readonly passphrase?: string;
  readonly pfx?: unknown;
  readonly minVersion?: string;
  readonly maxVersion?: string;
  readonly secureProtocol?: string;
  readonly allowPartialTrustChain?: boolean;
}

export interface Context {
  readonly trust: Trust;
  readonly identity: TlsIdentity | undefined;
  readonly versions: readonly TlsVersion[];
}

const pemCertificate = /-----BEGIN (?:TRUSTED |X509 )?CERTIFICATE-----[^-]+-----END [A-Z\d ]+-----/g;
const textOf = (pem: Pem): string => (typeof pem === "string" ? pem : Buffer.from(pem).toString("latin1"));

/** Like Node, it ignores a damaged certificate and those that follow it in the same text. */
function certificatesIn(pem: Pem): X509Certificate[] {
  const certificates: X509Certificate[] = [];
  try {
    for (const [one] of textOf(pem).matchAll(pemCertificate)) certificates.push(parseCertificate(Buffer.from(one)));
  } catch {
    // Verification will miss it.
  }
  return certificates;
}

let publicAuthorities: readonly X509Certificate[] | undefined;

/** Node's own authorities take long to parse, and hardly any simulated server needs them. */
function trustOf({ ca, allowPartialTrustChain }: ContextOptions, readExtra: () => Pem): Trust {
  const own = [ca || readExtra()].flat().flatMap(certificatesIn);
  return {
    allowsPartialChain: allowPartialTrustChain === true,
    authoritiesFor({ issuer }) {
      if (ca || own.some(({ subject }) => subject === issuer)) return own;
      publicAuthorities ??= tls.rootCertificates.flatMap(certificatesIn);
      return [...own, ...publicAuthorities.filter(({ subject }) => subject === issuer)];
    },
  };
}

const maxIdentities = 100;
/** By the texts of the key, its passphrase and the certificates. Reading a key costs more than a handshake. */
const identities = new Map<string, TlsIdentity>();

function readIdentity(key: string, passphrase: string, cert: string): TlsIdentity {
  const certificates = certificatesIn(cert);
  // The parser then throws OpenSSL's error.
  const own = certificates[0] ?? parseCertificate(Buffer.from(cert));
  const privateKey = createPrivateKey({ key, passphrase });
  if (!own.checkPrivateKey(privateKey))
    throw withCode("ERR_OSSL_X509_KEY_VALUES_MISMATCH", new Error("key values mismatch: `key` is not the key of `cert`"));
  return { key: privateKey.export({ type: "pkcs8", format: "der" }), certificates: certificates.map(({ raw }) => raw) };
}

function identityOf(options: ContextOptions): TlsIdentity | undefined {
  if (options.pfx) refuse("the option `pfx` of a TLS connection is not simulated; pass `cert` and `key` as PEM");
  const [[key], [cert]] = [[options.key].flat(), [options.cert].flat()];
  if (!key || !cert) return undefined;
  const { pem, passphrase = options.passphrase } = typeof key === "object" && "pem" in key ? key : { pem: key };
  const texts = [textOf(pem), passphrase ?? "", textOf(cert)] as const;
  const name = texts.join("\0");
  if (identities.size >= maxIdentities) identities.clear();
  if (!identities.has(name)) identities.set(name, readIdentity(...texts));
  return identities.get(name);
}

function versionsOf({ minVersion, maxVersion, secureProtocol }: ContextOptions): TlsVersion[] {
  const only = /^TLSv1(?:_\d)?/.exec(secureProtocol ?? "")?.[0].replace("_", ".");
  const [min, max] = [only ?? minVersion ?? "TLSv1.2", only ?? maxVersion ?? "TLSv1.3"];
  return (["TLSv1.2", "TLSv1.3"] as const).filter((version) => version >= min && version <= max);
}

/** `readExtra` returns the contents of NODE_EXTRA_CA_CERTS. @throws as Node does, if the key or its certificate is wrong */
export function readContext(options: ContextOptions, readExtra: () => Pem): Context {
  return { trust: trustOf(options, readExtra), identity: identityOf(options), versions: versionsOf(options) };
}
