/** Replaces the credentials of an example file, which may be real, with made-up values that the app accepts in their place. */

import { createPrivateKey, createPublicKey, generateKeyPairSync, type KeyObject } from "node:crypto";
import { credentialsAmong, type Variables } from "../../../text/credentials.ts";
import { orElse } from "../../../text/or-else.ts";
import { looksGenerated } from "../../../text/ordinary-values.ts";
import { keysInUrl } from "../../../text/secret-spellings.ts";
import { Secrets } from "../../../text/secrets.ts";
import type { Codebase } from "./codebase.ts";

const pemBlock = /(-----BEGIN [A-Z ]+-----.*?-----END [A-Z ]+-----)/gs;
const isPemInBase64 = (value: string): boolean => value.startsWith(btoa("-----BEGIN [").slice(0, 14));
const decoded = (value: string): string => (isPemInBase64(value) ? Buffer.from(value, "base64").toString() : value);

/** The variables with a stand-in for each credential that the mask hides everywhere. An ordinary value, such as `postgres`, stays. */
export function withStandIns(base: Codebase, variables: Variables): Variables {
  const everywhere = new Secrets(credentialsAmong(Object.entries(variables))).distinctive;
  const urlKeys = Object.values(variables).flatMap(keysInUrl);
  const replaceKey = keyReplacer(base, Object.values(variables).map(decoded));
  const replace = (name: string, value: string): string => {
    const found = [...everywhere, ...credentialsAmong([[name, value]])].flatMap((one) => Object.values(one));
    // A document keeps its structure, and only the credentials in it are replaced.
    const secrets = [...found, ...urlKeys].filter((text) => !/^\{"|-----/.test(text) && isMasked(text) && !isChoice(base, text));
    const longestFirst = secrets.sort((a, b) => b.length - a.length).map(RegExp.escape);
    const pattern = new RegExp(longestFirst.join("|") || "(?!)", "g");
    const parts = decoded(value).split(pemBlock);
    const text = parts.map((part, i) => (i % 2 === 1 ? replaceKey(part) : part.replace(pattern, standInFor))).join("");
    return isPemInBase64(value) ? Buffer.from(text).toString("base64") : text;
  };
  return Object.fromEntries(Object.entries(variables).map(([name, value]) => [name, replace(name, value)]));
}

const isMasked = (text: string): boolean => new Secrets([{ PASSWORD: text }]).mask(`(${text})`) !== `(${text})`;

/** Whether the code selects something by this word, as it may with AUTH=keycloak. */
function isChoice(base: Codebase, text: string): boolean {
  if (!/^[a-z][a-z_-]*\d?$/i.test(text) || looksGenerated(text)) return false;
  const comparison = new RegExp(`(?:[=!]==?|\\bcase|\\[|["'],)\\s*["'\`]${text}["'\`]`);
  return base.code.some((path) => comparison.test(base.text(path)));
}

/**
 * It keeps what an app may check: the length, the signs, the classes of the characters, the prefix of a key, such as `sk_live_`, and the scheme
 * and the host of a URL. A generated word in the host may be the key.
 */
function standInFor(secret: string): string {
  const [, scheme, login = "", host = "", target = ""] = /^(\w+:\/\/)([^/?]*@)?([^/?]*)(.*)$/s.exec(secret) ?? [];
  if (scheme !== undefined) {
    const keptHost = host.replace(/[\w-]+/g, (word) => (looksGenerated(word) ? standInFor(word) : word));
    return scheme + standInFor(login) + keptHost + standInFor(target);
  }
  const [prefix = ""] = /^(?:[a-z]{2,6}[_-]){1,2}(?=[\w-]{12})|^base64:/.exec(secret) ?? [];
  const kept = looksGenerated(secret.slice(prefix.length)) ? prefix : "";
  const rest = secret.slice(kept.length).replace(/%[\dA-F]{2}|[\p{L}\d]/gu, (character, at: number) => {
    if (character.startsWith("%")) return character;
    if (/\d/.test(character)) return String(1 + (at % 9));
    return (/\p{Lu}/u.test(character) ? "ABCDEF" : "abcdef")[at % 6]!;
  });
  return kept + rest;
}

const withLineBreaks = (pem: string): string => pem.replaceAll("\\n", "\n");
/** Of a private key, a public key or a certificate. */
const publicKeyOf = (pem: string): KeyObject | undefined => orElse(() => createPublicKey(withLineBreaks(pem)), undefined);

/** By the PEM text that they replace. The trials and the draft must get the same key. */
const generatedKeys = new Map<string, KeyObject>();

/** A new key of the same type and size. One that is cut or encrypted does not show its type, and becomes an RSA key. */
function newKeyFor(pem: string): KeyObject {
  if (!generatedKeys.has(pem)) {
    const old = orElse(() => createPrivateKey({ key: withLineBreaks(pem), passphrase: "" }), undefined);
    const details = { modulusLength: 2048, ...old?.asymmetricKeyDetails, publicExponent: 65537 };
    generatedKeys.set(pem, generateKeyPairSync((old?.asymmetricKeyType ?? "rsa") as "rsa", details).privateKey);
  }
  return generatedKeys.get(pem)!;
}

/**
 * Returns what replaces a block of PEM: a private key and its public key become a new pair. A pair stays if a certificate or a file of the project
 * has its public key, since the app would then reject its own signatures.
 */
function keyReplacer(base: Codebase, values: readonly string[]): (pem: string) => string {
  const blocksIn = (texts: readonly string[]): string[] => texts.flatMap((text) => text.match(pemBlock) ?? []);
  const areOnePair = (one: string, other: string): boolean => {
    const [a, b] = [publicKeyOf(one), publicKeyOf(other)];
    return one === other || (a !== undefined && b !== undefined && a.equals(b));
  };
  const blocks = blocksIn(values);
  return (pem) => {
    const privateKey = blocks.find((one) => one.includes("PRIVATE KEY") && areOnePair(one, pem));
    const files = base.files.filter((path) => /\.(?:pem|pub|crt|cert?|key)$/.test(path)).map(base.text);
    const fixed = [...blocks.filter((one) => one.includes("CERTIFICATE")), ...blocksIn(files)];
    if (privateKey === undefined || fixed.some((one) => !one.includes("PRIVATE KEY") && areOnePair(one, privateKey))) return pem;
    const isPublic = pem.includes("PUBLIC KEY");
    const key = isPublic ? createPublicKey(newKeyFor(privateKey)) : newKeyFor(privateKey);
    const ownFormat = ({ rsa: "pkcs1", ec: "sec1" } as const)[key.asymmetricKeyType as "rsa" | "ec"];
    const type = /^-----BEGIN (?:RSA|EC) /.test(pem) ? ownFormat : isPublic ? "spki" : "pkcs8";
    const text = key.export({ type, format: "pem" }).toString().trim();
    return pem.includes("\\n") ? text.replaceAll("\n", "\\n") : text;
  };
}
