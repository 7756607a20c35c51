/** Loads rustls, which is compiled to WebAssembly from native/client.rs, and calls it. */

import { constants, createPrivateKey, type KeyObject, privateEncrypt } from "node:crypto";
import { readFileSync } from "node:fs";
import { isSigned } from "./signatures.ts";

/** As in native/client.rs. */
const kinds = ["ciphertext", "plaintext", "certificate", "established", "closed", "alert", "failure"] as const;

export interface EngineEvent {
  readonly kind: (typeof kinds)[number];
  readonly bytes: Buffer;
}

/** Connections and identities are addresses in the module's memory, and 0 is none. */
export interface EngineCalls {
  load_identity(index: number, rsaBits: number): number;
  connect(versions: number, identity: number): number;
  receive(connection: number): void;
  send(connection: number): void;
  finish(connection: number): void;
  release(connection: number): void;
}

interface Exports extends EngineCalls {
  readonly memory: { readonly buffer: ArrayBuffer };
  input(length: number): number;
}

const { Module, Instance } = Reflect.get(globalThis, "WebAssembly") as {
  readonly Module: new (bytes: Uint8Array) => object;
  readonly Instance: new (module: object, imports: object) => { readonly exports: Exports };
};

/** OpenSSL refuses shorter keys too. */
const minRsaBits = 1_024;

let compiled: object | undefined;

/** A client's certificate and its key. */
export interface TlsIdentity {
  /** PKCS #8, as DER. */
  readonly key: Buffer;
  /** DER, beginning with the client's own. */
  readonly certificates: readonly Buffer[];
}

/** Parsing a key costs as much as a handshake. */
const parsedKeys = new WeakMap<TlsIdentity, KeyObject>();

/** Joins byte strings, each behind its length. */
export function joinFields(fields: readonly Buffer[]): Buffer {
  return Buffer.concat(fields.flatMap((field) => [Buffer.from(Uint32Array.of(field.length).buffer), field]));
}

/** One instance of the library, for any number of connections. Make one for each simulated process, so that runs share no state. */
export class TlsEngine {
  private readonly exports: Exports;
  private readonly identities = new Map<TlsIdentity, number>();
  private readonly keys: KeyObject[] = [];
  private events: EngineEvent[] = [];

  /** `draw` is the only source of randomness: uniform in 0..2^32-1. */
  constructor(draw: () => number) {
    compiled ??= new Module(readFileSync(new URL("native/client.wasm", import.meta.url)));
    const view = (at: number, length: number): Buffer => Buffer.from(this.exports.memory.buffer, at, length);
    const host = {
      fill(at: number, length: number): void {
        const bytes = view(at, length);
        for (let i = 0, word = 0; i < length; i++) {
          word = i % 4 === 0 ? draw() : word >>> 8;
          bytes[i] = word & 255;
        }
      },
      emit: (kind: number, at: number, length: number) =>
        this.events.push({ kind: kinds[kind]!, bytes: Buffer.from(view(at, length)) }),
      apply_rsa_key: (index: number, at: number, length: number) =>
        privateEncrypt({ key: this.keys[index]!, padding: constants.RSA_NO_PADDING }, view(at, length)).copy(view(at, length)),
      is_signed: (scheme: number, ...[a, b, c, d, e, f]: [number, number, number, number, number, number]) =>
        isSigned(scheme, view(a, b), view(c, d), view(e, f)),
    };
    this.exports = new Instance(compiled, { host }).exports;
  }

  /** Makes a call with `input` as its argument, and returns what it has reported. */
  call(input: Uint8Array, work: (calls: EngineCalls) => void): EngineEvent[] {
    const at = this.exports.input(input.length);
    new Uint8Array(this.exports.memory.buffer, at, input.length).set(input);
    this.events = [];
    work(this.exports);
    return this.events;
  }

  /** Returns 0 if the library cannot sign with its key. */
  load(identity: TlsIdentity): number {
    if (!this.identities.has(identity)) {
      const key = parsedKeys.get(identity) ?? createPrivateKey({ key: identity.key, type: "pkcs8", format: "der" });
      parsedKeys.set(identity, key);
      const index = this.keys.push(key) - 1;
      const rsaBits = key.asymmetricKeyType === "rsa" ? key.asymmetricKeyDetails!.modulusLength! : 0;
      this.call(joinFields([identity.key, ...identity.certificates]), (calls) =>
        this.identities.set(identity, calls.load_identity(index, rsaBits >= minRsaBits ? rsaBits : 0)),
      );
    }
    return this.identities.get(identity)!;
  }
}
