/** The contents of ConfigMaps and Secrets, with those that every cluster has. */

import { UnsupportedError } from "../../../images/error.ts";
import type { ObjectOf, Objects } from "./objects.ts";
import { type Place, printable } from "./problems.ts";

export type Contents = ReadonlyMap<string, Buffer>;

/** Well-formed, so that a client of the API gets as far as its connection, and valid on every `date`. Nobody has the key. */
const rootCertificate = `-----BEGIN CERTIFICATE-----
MIIBTTCB86ADAgECAgEBMAoGCCqGSM49BAMCMBUxEzARBgNVBAMMCmt1YmVybmV0
ZXMwIBcNNzUwMTAxMDAwMDAwWhgPMjIyNTAxMDEwMDAwMDBaMBUxEzARBgNVBAMM
Cmt1YmVybmV0ZXMwWTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAAQKFZi4rkvjQcW3
3kp7xNa+duMbwqYQXEVwT8fC5WMc2+RL6VmDN6c8jwpdZQ2kfHTikRWh1ZjA/OB6
42BvmdqNozIwMDAPBgNVHRMBAf8EBTADAQH/MB0GA1UdDgQWBBSZIpJtFFv3mydO
d0kbZJY3uR1CzTAKBggqhkjOPQQDAgNJADBGAiEA9RkfJXuBzinI3DnuM7YEnh+J
fMx/86OGIkeJUWZnFFYCIQDcraZpdpv30TRMrvomWSXD2uWHCmt3LsVKYpPwFHJE
Lw==
-----END CERTIFICATE-----
`;

export const rootCertificateMap = "kube-root-ca.crt";

/** It has the form of a JSON Web Token, and no valid signature. */
export function tokenOf(namespace: string, account: string): Buffer {
  const parts = [
    { alg: "RS256" },
    { iss: "kubernetes/serviceaccount", sub: `system:serviceaccount:${namespace}:${account}` },
    "none",
  ];
  return Buffer.from(parts.map((part) => Buffer.from(JSON.stringify(part)).toString("base64url")).join("."));
}

const decoded = (values: Readonly<Record<string, string>>, encoding: "utf8" | "base64"): [string, Buffer][] =>
  Object.entries(values).map(([key, value]) => [key, Buffer.from(value, encoding)]);

export const secretContentsOf = ({ fields }: ObjectOf<"Secret">): Contents =>
  new Map([...decoded(fields.data, "base64"), ...decoded(fields.stringData, "utf8")]);

/** A use of a ConfigMap or a Secret by a pod. */
export interface Reference {
  readonly kind: "ConfigMap" | "Secret";
  readonly namespace: string;
  readonly name: string;
  readonly optional: boolean;
  /** Only volumes see the `binaryData` of a ConfigMap. */
  readonly isVolume: boolean;
  readonly place: Place;
}

function find(objects: Objects, { kind, namespace, name, isVolume }: Reference): Contents | undefined {
  if (kind === "ConfigMap") {
    const { data, binaryData } = objects.find(kind, namespace, name)?.fields ?? {};
    if (data !== undefined) return new Map([...decoded(data, "utf8"), ...decoded(isVolume ? binaryData! : {}, "base64")]);
    return name === rootCertificateMap ? new Map([["ca.crt", Buffer.from(rootCertificate)]]) : undefined;
  }
  const secret = objects.find(kind, namespace, name);
  if (secret?.fields.type !== "kubernetes.io/service-account-token") return secret && secretContentsOf(secret);
  const token = tokenOf(namespace, secret.fields.metadata.annotations["kubernetes.io/service-account.name"] ?? "default");
  return new Map([...decoded({ "ca.crt": rootCertificate, namespace }, "utf8"), ["token", token], ...secretContentsOf(secret)]);
}

/** Empty if an optional one is missing. @throws ImageError */
export function contentsOf(objects: Objects, reference: Reference): Contents {
  const { kind, namespace, name, optional, place } = reference;
  const contents = find(objects, reference);
  if (contents !== undefined || optional) return contents ?? new Map();
  const error = place.error(
    `there is no ${kind} ${printable(name)} in the namespace ${namespace}; add a manifest with it under \`file\``,
  );
  if (kind !== "Secret") throw error;
  const entry = `Secret/${name}`;
  throw new UnsupportedError(`${error.message}, or list ${printable(entry)} under \`ignore\` to get a stand-in`, [entry]);
}

/** Undefined if an optional one is missing. @throws ImageError */
export function valueOfKey(objects: Objects, reference: Reference, key: string): Buffer | undefined {
  const contents = contentsOf(objects, reference);
  if (contents.has(key) || reference.optional) return contents.get(key);
  // A key of a Secret may have run together with its value.
  const others = reference.kind === "Secret" ? "only others" : [...contents.keys()].slice(0, 10).join(", ");
  const keys = contents.size === 0 ? "none" : others;
  throw reference.place.error(`expected the key ${key} in the ${reference.kind} ${reference.name}, found ${keys}`);
}
