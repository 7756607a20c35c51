/** The options of a connection string that concern TLS. Every client accepts the spellings of all usual drivers. */

import type { Tls } from "./tls.ts";

/** What a string asks for. `ca`, `cert` and `key` are paths. */
export interface TlsRequest {
  readonly mode: Tls["mode"];
  /** Undefined if the string leaves it open. */
  readonly verification?: Tls["verification"] | undefined;
  readonly ca?: string;
  readonly cert?: string;
  readonly key?: string;
  readonly passphrase?: string;
}

/** What one option says. */
export interface TlsSetting extends Omit<Partial<TlsRequest>, "mode" | "verification"> {
  readonly mode?: Tls["mode"] | "disable";
  readonly checksAuthority?: boolean;
  readonly checksName?: boolean;
  /** As libpq's sslmode=require: the certificate is verified only if the string names an authority. */
  readonly isLenient?: boolean;
}

type Values = Readonly<Record<string, TlsSetting>>;

const yesOrNo = (yes: TlsSetting, no: TlsSetting): Values => ({ true: yes, false: no, 1: yes, 0: no });
const on = { mode: "require" } as const;
const off = { mode: "disable" } as const;
const unverified = { checksAuthority: false };
const verified = { checksAuthority: true };
const fullyVerified = { checksAuthority: true, checksName: true };

/** Each row has the names of one option, and its values or else the field that it gives. */
const table: readonly (readonly [names: string, meaning: Values | "ca" | "cert" | "key" | "passphrase"])[] = [
  ["tls ssl useSSL", { ...yesOrNo(on, off), "skip-verify": { ...on, ...unverified }, preferred: { mode: "prefer" } }],
  [
    "sslmode",
    {
      ...{ disable: off, allow: { mode: "allow" }, prefer: { mode: "prefer" }, require: { ...on, isLenient: true } },
      ...{
        "verify-ca": { ...on, ...verified },
        "verify-full": { ...on, ...fullyVerified },
        "no-verify": { ...on, ...unverified },
      },
      ...{ DISABLED: off, PREFERRED: { mode: "prefer" }, REQUIRED: { ...on, ...unverified } },
      VERIFY_IDENTITY: { ...on, ...fullyVerified },
    },
  ],
  ["security.protocol", { PLAINTEXT: off, SASL_PLAINTEXT: off, SSL: on, SASL_SSL: on }],
  ["tlsInsecure tlsAllowInvalidCertificates insecure-skip-tls-verify", yesOrNo(unverified, verified)],
  ["verifyServerCertificate ssl_verify_cert enable.ssl.certificate.verification", yesOrNo(verified, unverified)],
  ["ssl_cert_reqs", { none: unverified, optional: verified, required: verified }],
  ["sslaccept", { accept_invalid_certs: unverified, strict: fullyVerified }],
  ["tlsAllowInvalidHostnames", yesOrNo({ checksName: false }, { checksName: true })],
  ["ssl_check_hostname ssl_verify_identity", yesOrNo({ checksName: true }, { checksName: false })],
  [
    "ssl.endpoint.identification.algorithm",
    { https: { checksName: true }, none: { checksName: false }, "": { checksName: false } },
  ],
  ["sslrootcert ssl-ca tlsCAFile ssl_ca_certs ssl.ca.location ssl_cafile tlsca cacert ca_bundle", "ca"],
  ["sslcert tlsCertificateKeyFile ssl_certfile ssl.certificate.location tlscert cert", "cert"],
  ["sslkey ssl_keyfile ssl.key.location tlskey key", "key"],
  ["sslpassword tlsCertificateKeyFilePassword ssl.key.password", "passphrase"],
];

export const tlsOptions = new Map(table.flatMap(([names, meaning]) => names.split(" ").map((name) => [name, meaning] as const)));

/** Returns undefined if the string asks for no TLS. A file implies TLS, unless an option turns it off. */
export function requestOf({ mode, checksAuthority, checksName, isLenient, ...files }: TlsSetting): TlsRequest | undefined {
  if (mode === "disable" || (mode === undefined && files.ca === undefined && files.cert === undefined)) return undefined;
  let verification: TlsRequest["verification"];
  if (checksAuthority === false || mode === "prefer" || mode === "allow") verification = "none";
  else if (checksName === true) verification = "full";
  else if (checksAuthority === true || files.ca !== undefined) verification = "authority";
  else if (isLenient === true) verification = "none";
  return { ...files, mode: mode ?? "require", verification };
}
