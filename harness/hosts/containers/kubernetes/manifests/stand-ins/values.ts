/** Chooses the value of a key in a stand-in Secret by what the key is called. */

import type { Suggestion } from "../../../../clients/client.ts";
import type { Certificates } from "./certificate.ts";

export interface Key {
  readonly secret: string;
  readonly name: string;
  /** This is the name of the variable or the file that gets its value. */
  readonly usedAs: string;
}

/** A store among the workloads, behind its Service. */
export interface Store extends Suggestion {
  readonly host: string;
}

/** All passwords are the same, so that two Secrets agree. It has 32 characters and is valid base64, as many keys must. */
const password = "NotARealSecret000000000000000000";

/** The first pattern that matches decides. */
const meanings = [
  ["key", /\.key$|key\.pem$|(?:tls|ssl|private)[-_]key$/i],
  ["authority", /(?:^|[-_.])(?:ca|root)(?:[-_]?(?:cert|bundle))?(?:[-_.](?:crt|pem|cert))$/i],
  ["certificate", /(?:crt|cert|certificate|chain)(?:\.pem)?$/i],
  ["pair", /\.pem$/i],
  ["url", /(?:ur[li]|dsn|connection[-_]?string)$/i],
  ["host", /host(?:name)?$/i],
  ["port", /(?:^|[-_.]|pg)port$/i],
  ["user", /user(?:[-_]?name)?$/i],
  ["database", /(?:database|(?:^|[-_.])db)(?:[-_]?name)?$/i],
  ["password", /pass(?:word|wd)?$/i],
] as const;

function meaningOf({ name, usedAs }: Key): (typeof meanings)[number][0] | undefined {
  return [usedAs, name].flatMap((one) => meanings.find(([, pattern]) => pattern.test(one))?.[0] ?? [])[0];
}

/** Returns a visibly fake value of the form that the key's names suggest. */
export function fakeValueOf(key: Key, certificates: () => Certificates): string {
  const meaning = meaningOf(key);
  switch (meaning) {
    case "key":
    case "authority":
    case "certificate":
      return certificates()[meaning];
    case "pair":
      return certificates().certificate + certificates().key;
    case "url":
      return "http://not-a-real-host.invalid/";
    case "host":
      return "not-a-real-host.invalid";
    case "port":
      return "9";
    case "user":
    case "database":
      return `not_a_real_${meaning}`;
    default:
      return password;
  }
}

/** Each row has the words for a store, and the schemes that they may mean. */
const storeWords = [
  [/postgres|\bpg/, ["postgres"]],
  [/mysql|mariadb/, ["mysql"]],
  [/mongo/, ["mongodb"]],
  [/redis|valkey|cache/, ["redis", "rediss"]],
  [/\bdb|database|datasource|jdbc/, ["postgres", "mysql", "mongodb"]],
] as const;

function storeOf({ secret, name, usedAs }: Key, stores: readonly Store[]): Store | undefined {
  for (const text of [usedAs, name, secret]) {
    const words = text.toLowerCase().replaceAll("_", " ");
    const schemes: readonly string[] | undefined = storeWords.find(([pattern]) => pattern.test(words))?.[1];
    if (schemes !== undefined) return stores.find(({ scheme }) => schemes.includes(scheme));
  }
  return undefined;
}

/** Returns the value with which an application reaches a store, if the key is named after one. */
export function storeValueOf(key: Key, stores: readonly Store[]): string | undefined {
  const store = storeOf(key, stores);
  if (store === undefined) return undefined;
  const { host, port, user, password } = store;
  const isPostgres = store.scheme === "postgres";
  const scheme = isPostgres ? "postgresql" : store.scheme;
  const database = store.path ?? (isPostgres ? user : undefined);
  const credentials = [user ?? "", ...(password === undefined ? [] : [password])].map(encodeURIComponent).join(":");
  const isJdbc = /jdbc|datasource/i.test(key.usedAs + key.name);
  const start = isJdbc ? `jdbc:${scheme}://` : `${scheme}://${credentials && `${credentials}@`}`;
  const url = `${start}${host}:${port}/${database ?? ""}`;
  const values: Record<string, string | undefined> = { url, host, port: String(port), user, password, database };
  return values[meaningOf(key) ?? ""];
}
