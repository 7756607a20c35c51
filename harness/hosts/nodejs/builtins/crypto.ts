/**
 * node:crypto with the machine's seeded randomness. Thread pool work runs synchronously, and calls back a little later.
 */

import crypto, { webcrypto } from "node:crypto";
import { promisify } from "node:util";
import type { AppProcess } from "../app-process.ts";
import { permit } from "../escapes.ts";
import { checkFunction } from "./arguments.ts";
import { generateKeyPair, type KeyPair } from "./key-pairs.ts";
import { like } from "./like.ts";
import { refuseRandomness } from "./refused.ts";
import { encryptWith } from "./rsa.ts";
import { makeSubtle } from "./subtle.ts";

type Done = (error: Error | null, value?: unknown) => void;
type Sync = (...args: unknown[]) => unknown;

export function makeCrypto(proc: AppProcess): { module(): object; readonly web: object } {
  const bytesOf = (view: ArrayBufferView | ArrayBuffer): Uint8Array =>
    ArrayBuffer.isView(view) ? new Uint8Array(view.buffer, view.byteOffset, view.byteLength) : new Uint8Array(view);
  const fill = <T extends ArrayBufferView | ArrayBuffer>(view: T, offset = 0, size?: number): T => {
    const bytes = bytesOf(view);
    proc.fill(bytes.subarray(offset, size === undefined ? undefined : offset + size));
    return view;
  };
  const respond = (done: Done | undefined, value: unknown): unknown => {
    if (typeof done !== "function") return value;
    proc.soon(() => done(null, value));
    return undefined;
  };
  const randomBytes = (size: number, done?: Done): unknown => respond(done, fill(Buffer.alloc(size)));
  const randomUUID = (): string => {
    const bytes = fill(Buffer.alloc(16));
    bytes[6] = (bytes[6]! & 15) | 64;
    bytes[8] = (bytes[8]! & 63) | 128;
    const hex = bytes.toString("hex");
    return [hex.slice(0, 8), hex.slice(8, 12), hex.slice(12, 16), hex.slice(16, 20), hex.slice(20)].join("-");
  };
  const randomInt = (min: number, max?: number | Done, done?: Done): unknown => {
    if (typeof max !== "number") return randomInt(0, min, max);
    return respond(done, min + Math.floor(proc.random() * (max - min)));
  };
  const randomFill = (view: ArrayBufferView, ...rest: unknown[]): void => {
    const done = rest.pop() as Done;
    fill(view, ...(rest as number[]));
    proc.soon(() => done(null, view));
  };
  /** Wraps a synchronous function in a callback API, without using the thread pool. */
  const here =
    (work: Sync) =>
    (...args: unknown[]): void => {
      const done = args.pop() as Done;
      let value: unknown;
      try {
        value = permit(() => work(...args));
      } catch (error) {
        proc.soon(() => done(error as Error));
        return;
      }
      proc.soon(() => done(null, value));
    };
  const subtle = makeSubtle(proc);
  const web = new Proxy(webcrypto, {
    get: (target, name) => {
      if (name === "getRandomValues") return (view: ArrayBufferView) => fill(view);
      if (name === "randomUUID") return randomUUID;
      if (name === "subtle") return subtle;
      return Reflect.get(target, name) as unknown;
    },
  });
  const module = () =>
    like(crypto, {
      randomBytes,
      pseudoRandomBytes: randomBytes,
      rng: randomBytes,
      prng: randomBytes,
      randomUUID,
      randomInt,
      randomFill,
      randomFillSync: fill,
      getRandomValues: fill,
      webcrypto: web,
      subtle,
      publicEncrypt: encryptWith.bind(undefined, (size) => fill(Buffer.alloc(size))),
      ...keyPairFunctions(proc),
      ...each(["randomUUIDv7"], () => () => timeOrdered(randomUUID(), proc.host.now())),
      ...each(["argon2"], () => here(Reflect.get(crypto, "argon2Sync") as Sync)),
      checkPrime: here(crypto.checkPrimeSync as Sync),
      pbkdf2: here(crypto.pbkdf2Sync as Sync),
      scrypt: here(crypto.scryptSync as Sync),
      hkdf: here(crypto.hkdfSync as Sync),
      // Node announces a job for its thread pool even where it does the work at once.
      ...each(
        ["pbkdf2Sync", "scryptSync", "hkdfSync", "checkPrimeSync", "argon2Sync"],
        (work) =>
          (...args) =>
            permit(() => work(...args)),
      ),
      ...each(
        ["sign", "verify", "diffieHellman", "decapsulate"],
        (work) =>
          (...args) =>
            typeof args.at(-1) === "function" ? here(work)(...args) : permit(() => work(...args)),
      ),
      ...refusedFunctions(),
    });
  return { module, web };
}

function refusedFunctions(): object {
  return {
    ...each(
      ["encapsulate", "generateKey", "generateKeySync", "generatePrime", "generatePrimeSync"],
      (_, name) => () => refuseRandomness(`crypto.${name}`),
    ),
    ...each(
      ["createECDH", "createDiffieHellman", "getDiffieHellman"],
      (create) =>
        (...args) =>
          Object.assign(create(...args) as object, { generateKeys: () => refuseRandomness("generateKeys") }),
    ),
  };
}

/** Turns a random UUID into one of version 7 (RFC 9562). */
function timeOrdered(uuid: string, nowMs: number): string {
  const time = Math.floor(nowMs).toString(16).padStart(12, "0");
  return `${time.slice(0, 8)}-${time.slice(8)}-7${uuid.slice(15)}`;
}

function keyPairFunctions(proc: AppProcess): object {
  const later = (type: unknown, ...rest: unknown[]): void => {
    const done = rest.pop() as (error: null, publicKey: unknown, privateKey: unknown) => void;
    checkFunction("callback", done);
    const { publicKey, privateKey } = generateKeyPair(proc, "generateKeyPair", type, rest[0] as never);
    proc.soon(() => done(null, publicKey, privateKey));
  };
  const promised = (type: unknown, options?: object): Promise<KeyPair> =>
    new Promise((resolve) =>
      later(type, options, (_: null, publicKey: unknown, privateKey: unknown) => resolve({ publicKey, privateKey })),
    );
  return {
    generateKeyPair: Object.defineProperty(later, promisify.custom, { value: promised }),
    generateKeyPairSync: generateKeyPair.bind(undefined, proc, "generateKeyPairSync"),
  };
}

/** Replacements for some of Node's functions, by their names. One that the running Node lacks is left out. */
function each(names: readonly string[], replace: (real: Sync, name: string) => Sync): Record<string, Sync> {
  return Object.fromEntries(
    names.filter((name) => name in crypto).map((name) => [name, replace(Reflect.get(crypto, name) as Sync, name)]),
  );
}
