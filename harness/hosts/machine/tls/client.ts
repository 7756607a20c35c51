/**
 * The client's side of TLS 1.2 and 1.3, without any I/O: each call takes bytes, and returns what to send and what has arrived. It
 * accepts every certificate; a caller that verifies them does so when it gets the session.
 */

import { type EngineCalls, type EngineEvent, joinFields, type TlsEngine, type TlsIdentity } from "./engine.ts";
import { alertError, failureError, TlsError } from "./errors.ts";

export type TlsVersion = "TLSv1.2" | "TLSv1.3";

export interface TlsClientOptions {
  /** For SNI. An IP address is not sent. */
  readonly servername?: string | undefined;
  /** The protocols to offer by ALPN. */
  readonly protocols?: readonly string[] | undefined;
  readonly identity?: TlsIdentity | undefined;
  /** Default: both. */
  readonly versions?: readonly TlsVersion[] | undefined;
}

export interface TlsSession {
  readonly version: TlsVersion;
  /** The cipher suite's number, such as 0x1301. */
  readonly suite: number;
  /** The one that the server has chosen by ALPN. */
  readonly protocol: string | undefined;
  /** DER, as the server has sent them. */
  readonly certificates: readonly Buffer[];
}

/** The result of a call. Handle its members in this order. */
export interface TlsStep {
  /** For the server. May be empty. */
  readonly outgoing: Buffer;
  /** Set once, when the handshake ends. */
  readonly session: TlsSession | undefined;
  /** Plain text from the server. May be empty. */
  readonly data: Buffer;
  /** Whether the server has sent close_notify. */
  readonly isClosed: boolean;
  /** After an error, calls do nothing. */
  readonly error: TlsError | undefined;
}

const empty = Buffer.alloc(0);

function stepOf(events: readonly EngineEvent[]): TlsStep {
  const all = (kind: EngineEvent["kind"]): Buffer[] => events.filter((one) => one.kind === kind).map(({ bytes }) => bytes);
  const joined = (parts: Buffer[]): Buffer => (parts.length > 1 ? Buffer.concat(parts) : (parts[0] ?? empty));
  const [[established], [alert], [failure]] = [all("established"), all("alert"), all("failure")];
  return {
    outgoing: joined(all("ciphertext")),
    session: established && {
      version: established.readUInt16BE(0) === 0x304 ? "TLSv1.3" : "TLSv1.2",
      suite: established.readUInt16BE(2),
      protocol: established.toString("latin1", 4) || undefined,
      certificates: all("certificate"),
    },
    data: joined(all("plaintext")),
    isClosed: all("closed").length > 0,
    error: alert === undefined ? failure && failureError(failure.toString()) : alertError(alert[0]!),
  };
}

/** One connection. Call `start` first, and `release` last. */
export class TlsClient {
  private readonly engine: TlsEngine;
  private connection = 0;

  constructor(engine: TlsEngine) {
    this.engine = engine;
  }

  /** Begins the handshake. */
  start({ servername = "", protocols = [], identity, versions = ["TLSv1.2", "TLSv1.3"] }: TlsClientOptions = {}): TlsStep {
    const refused = (reason: string, explanation: string): TlsStep => ({
      ...stepOf([]),
      error: new TlsError(reason, explanation),
    });
    if (versions.length === 0) return refused("no protocols available", "the simulated client has only TLS 1.2 and 1.3");
    const loaded = identity === undefined ? 0 : this.engine.load(identity);
    if (identity !== undefined && loaded === 0)
      return refused("unsupported key", "the simulated client needs a key of RSA, P-256, P-384 or Ed25519");
    const bits = (versions.includes("TLSv1.2") ? 1 : 0) + (versions.includes("TLSv1.3") ? 2 : 0);
    const names = [servername, ...protocols.filter(Boolean)].map((name) => Buffer.from(name, "latin1"));
    return stepOf(
      this.engine.call(joinFields(names), (calls) => {
        this.connection = calls.connect(bits, loaded);
      }),
    );
  }

  /** Takes bytes from the server, in pieces of any size. */
  receive(bytes: Uint8Array): TlsStep {
    const step = this.call("receive", bytes);
    if (step.error !== undefined) this.release();
    return step;
  }

  /** Encrypts plain text, and returns the bytes for the server. During the handshake it is kept, and leaves with a later step. */
  send(bytes: Uint8Array): Buffer {
    return this.call("send", bytes).outgoing;
  }

  /** Returns close_notify, for the server. */
  finish(): Buffer {
    return this.call("finish", empty).outgoing;
  }

  /** Frees its memory in the engine. */
  release(): void {
    this.call("release", empty);
    this.connection = 0;
  }

  private call(name: Exclude<keyof EngineCalls, "connect" | "load_identity">, input: Uint8Array): TlsStep {
    return stepOf(this.connection === 0 ? [] : this.engine.call(input, (calls) => calls[name](this.connection)));
  }
}
