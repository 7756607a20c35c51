/**
 * crypto.subtle. Node computes it only in its thread pool, which finishes at a real moment. So another thread makes the call while this one
 * blocks, and the program gets the result at a simulated moment.
 */

import { createHash, type webcrypto } from "node:crypto";
import { MessageChannel, type MessagePort, receiveMessageOnPort, Worker } from "node:worker_threads";
import type { AppProcess } from "../app-process.ts";
import { permit } from "../escapes.ts";
import { withAbsentRest } from "./absent.ts";
import { isSeededType, type KeyPair, seededKeyPair } from "./key-pairs.ts";
import { refuseRandomness } from "./refused.ts";

type Algorithm = string | { readonly name: string; readonly length?: number; readonly hash?: Algorithm };
type Outcome = { readonly value: unknown } | { readonly name: string; readonly message: string };

const methods = [
  "decrypt",
  "deriveBits",
  "deriveKey",
  "encrypt",
  "exportKey",
  "importKey",
  "sign",
  "unwrapKey",
  "verify",
  "wrapKey",
];
/** Calls in which OpenSSL generates randomness of its own. */
const randomized: ReadonlySet<string> = new Set(["sign ECDSA", "sign RSA-PSS", "encrypt RSA-OAEP", "wrapKey RSA-OAEP"]);

const nameOf = (algorithm: unknown): string => String((algorithm as { name?: string } | null)?.name ?? algorithm).toUpperCase();

export function makeSubtle(proc: AppProcess): object {
  const later = (outcome: Outcome): Promise<unknown> =>
    new Promise((resolve, reject) =>
      proc.soon(() => ("value" in outcome ? resolve(outcome.value) : reject(new DOMException(outcome.message, outcome.name)))),
    );
  const call = async (method: string, ...args: unknown[]): Promise<unknown> => {
    const algorithm = nameOf(args[method === "wrapKey" ? 3 : 0]);
    if (randomized.has(`${method} ${algorithm}`)) refuseRandomness(`crypto.subtle.${method} with ${algorithm}`);
    return later(compute(method, args));
  };
  /** Node checks the arguments with a pair of its own, which also shows how it divides the usages. */
  const generatePair = async (type: string, args: readonly unknown[]): Promise<unknown> => {
    const outcome = compute("generateKey", args);
    if (!("value" in outcome)) return later(outcome);
    const keys = seededKeyPair(proc, type);
    const imported = (part: keyof KeyPair, format: "spki" | "pkcs8"): unknown => {
      const { algorithm, extractable, usages } = (outcome.value as KeyPair<webcrypto.CryptoKey>)[part];
      return Object(
        compute("importKey", [format, keys[part].export({ type: format, format: "der" }), algorithm, extractable, usages]),
      ).value;
    };
    return later({ value: { publicKey: imported("publicKey", "spki"), privateKey: imported("privateKey", "pkcs8") } });
  };
  return withAbsentRest("crypto.subtle", {
    ...Object.fromEntries(methods.map((method) => [method, (...args: unknown[]) => call(method, ...args)])),
    async digest(algorithm: Algorithm, data: NodeJS.BufferSource) {
      const bytes = ArrayBuffer.isView(data) ? (data as Uint8Array) : new Uint8Array(data);
      return later({ value: new Uint8Array(createHash(nameOf(algorithm)).update(bytes).digest()).buffer });
    },
    async generateKey(algorithm: Algorithm, ...rest: unknown[]) {
      const type = nameOf(algorithm).toLowerCase();
      if (isSeededType(type)) return generatePair(type, [algorithm, ...rest]);
      if (typeof algorithm === "string" || !/^(?:HMAC|AES-)/.test(nameOf(algorithm)))
        refuseRandomness(`crypto.subtle.generateKey with ${nameOf(algorithm)}`);
      const blockBits = /384|512/.test(nameOf(algorithm.hash)) ? 1_024 : 512;
      const bytes = new Uint8Array((algorithm.length ?? blockBits) / 8);
      proc.fill(bytes);
      return call("importKey", "raw", bytes, algorithm, ...rest);
    },
  });
}

const threadSource = `
const { port, done } = require("node:worker_threads").workerData;
port.on("message", async ([method, args]) => {
  try {
    port.postMessage({ value: await require("node:crypto").subtle[method](...args) });
  } catch ({ name, message }) {
    port.postMessage({ name, message });
  }
  Atomics.store(done, 0, 1);
  Atomics.notify(done, 0);
});`;

let thread: { readonly port: MessagePort; readonly done: Int32Array } | undefined;

/** A page may start the thread, and does not see this global. */
const SharedBuffer = SharedArrayBuffer;

function startThread(): NonNullable<typeof thread> {
  const { port1, port2 } = new MessageChannel();
  const done = new Int32Array(new SharedBuffer(4));
  new Worker(threadSource, { eval: true, execArgv: [], workerData: { port: port2, done }, transferList: [port2] }).unref();
  return { port: port1, done };
}

function compute(method: string, args: readonly unknown[]): Outcome {
  thread ??= permit(startThread);
  const { port, done } = thread;
  Atomics.store(done, 0, 0);
  port.postMessage([method, args]);
  // The notification of the call before may come late.
  while (Atomics.load(done, 0) === 0) Atomics.wait(done, 0, 0);
  return receiveMessageOnPort(port)!.message as Outcome;
}
