/** A TLSSocket that really encrypts: the client's side of a connection to a Linux server, on top of a simulated socket. */

import type { X509Certificate } from "node:crypto";
import tls from "node:tls";
import { TlsClient, type TlsSession, type TlsStep } from "../../machine/tls/client.ts";
import type { TlsEngine } from "../../machine/tls/engine.ts";
import type { TlsError } from "../../machine/tls/errors.ts";
import { parseCertificate } from "../../machine/tls/signatures.ts";
import type { AppProcess } from "../app-process.ts";
import { withCode } from "../builtins/arguments.ts";
import { kHostName, kSend, kTouch, kWritten, Socket, socketError } from "../builtins/net.ts";
import { permit } from "../escapes.ts";
import type { Context } from "./context.ts";
import { explainDate } from "./dates.ts";
import { isSelfSigned, problems, verifyChain } from "./verify.ts";

type Done = (error?: Error | null) => void;

export interface SocketOptions {
  readonly host?: string;
  readonly port?: number | string;
  readonly servername?: string;
  readonly ALPNProtocols?: unknown;
  readonly rejectUnauthorized?: boolean;
  readonly checkServerIdentity?: (name: string, certificate: tls.PeerCertificate) => Error | undefined;
  readonly allowHalfOpen?: boolean;
  readonly highWaterMark?: number;
  readonly signal?: AbortSignal;
}

interface Parts {
  readonly proc: AppProcess;
  readonly engine: TlsEngine;
  readonly context: Context;
  readonly options: SocketOptions;
  /** False for `new TLSSocket`, which leaves verification to its caller. */
  readonly verifies: boolean;
}

interface State extends Parts {
  readonly plain: Socket;
  readonly client: TlsClient;
  session?: TlsSession;
  chain: readonly X509Certificate[];
  chainError?: Error;
  /** The write or the end that waits for the handshake. */
  waiting?: Done | undefined;
  hasEnded?: boolean;
}

/** OpenSSL's names of the cipher suites. */
const suites: Readonly<Record<number, string>> = {
  4865: "TLS_AES_128_GCM_SHA256",
  4866: "TLS_AES_256_GCM_SHA384",
  4867: "TLS_CHACHA20_POLY1305_SHA256",
  49195: "ECDHE-ECDSA-AES128-GCM-SHA256",
  49196: "ECDHE-ECDSA-AES256-GCM-SHA384",
  49199: "ECDHE-RSA-AES128-GCM-SHA256",
  49200: "ECDHE-RSA-AES256-GCM-SHA384",
  52392: "ECDHE-RSA-CHACHA20-POLY1305",
  52393: "ECDHE-ECDSA-CHACHA20-POLY1305",
};

function standardName(name: string): string {
  const standard = name.replace(/^ECDHE-(\w+)-/, "TLS_ECDHE_$1_WITH_").replace(/AES(?=\d)/, "AES_");
  return standard.replaceAll("-", "_").replace(/POLY1305$/, "POLY1305_SHA256");
}

/** Node takes a list, or bytes in which each name follows its length. */
function protocolsOf(given: unknown): string[] {
  if (!(given instanceof Uint8Array)) return Array.isArray(given) ? given.map(String) : [];
  const names: string[] = [];
  for (let at = 0; at < given.length; at += 1 + given[at]!)
    names.push(Buffer.from(given.subarray(at + 1, at + 1 + given[at]!)).toString("latin1"));
  return names;
}

/** Hidden, because programs print sockets and it has the key. */
const state = Symbol("tls");

export class TlsSocket extends Socket {
  readonly encrypted = true;
  authorized = false;
  authorizationError: string | null = null;
  alpnProtocol: string | false | null = null;
  servername: string | false;
  secureConnecting = true;
  /** Drivers that use `new TLSSocket` read the result of the verification here. */
  readonly ssl = { verifyError: (): Error | null => this[state].chainError ?? null };
  declare private readonly [state]: State;

  constructor(plain: Socket, parts: Parts) {
    super(parts.options, parts.proc);
    const own: State = { ...parts, plain, client: new TlsClient(parts.engine), chain: [] };
    Object.defineProperty(this, state, { value: own });
    this.servername = parts.options.servername || false;
    this.connecting = plain.connecting;
    // As in Node, the plain socket no longer sees data, an end or an error.
    Object.assign(plain, {
      push: (bytes: Buffer | null) => this.#receive(bytes),
      destroy: (error?: Error) => this.destroy(error) && plain,
    });
    plain.on("lookup", (...args: unknown[]) => this.emit("lookup", ...args));
    if (plain.connecting) plain.once("connect", () => this.#onConnect());
    else {
      this.#copyAddresses();
      // The caller may still set the server's name.
      process.nextTick(() => this.#start());
    }
  }

  override get pending(): boolean {
    return this.connecting || this.destroyed;
  }
  override get readyState(): string {
    if (this.connecting) return "opening";
    if (this.readable) return this.writable ? "open" : "readOnly";
    return this.writable ? "writeOnly" : "closed";
  }

  #copyAddresses(): void {
    const { remoteAddress, remotePort, remoteFamily, localAddress, localPort } = this[state].plain;
    Object.assign(this, { remoteAddress, remotePort, remoteFamily, localAddress, localPort });
  }

  #onConnect(): void {
    this.connecting = false;
    this.#copyAddresses();
    this[kTouch]();
    this.emit("connect");
    this.emit("ready");
    this.#start();
  }

  #start(): void {
    if (this.destroyed) return;
    const { client, context, options, plain } = this[state];
    const servername = this.servername || undefined;
    this.#handle(client.start({ ...context, servername, protocols: protocolsOf(options.ALPNProtocols) }));
    plain._read();
  }

  /** Null is the end of the connection. Returns whether there is room for more. */
  #receive(bytes: Buffer | null): boolean {
    if (this.destroyed || this[state].hasEnded) return true;
    this[kTouch]();
    // Checking a signature looks like work for the thread pool, although it is synchronous.
    if (bytes !== null) return this.#handle(permit(() => this[state].client.receive(bytes)));
    this.#onEnd();
    return true;
  }

  #handle({ outgoing, session, data, isClosed, error }: TlsStep): boolean {
    const { plain } = this[state];
    if (outgoing.length > 0 && plain.writable) plain.write(outgoing);
    if (session !== undefined) this.#onSession(session);
    if (this.destroyed) return true;
    this.bytesRead += data.length;
    const hasRoom = data.length === 0 || this.push(data);
    if (error !== undefined) this.#fail(this.#explained(error));
    else if (isClosed) this.#onEnd();
    return hasRoom;
  }

  /** In Node, an error during the handshake is that of the write that waits for it, if there is one. */
  #fail(error: TlsError): void {
    if (this[state].waiting === undefined || this.writableLength === 0) this.destroy(error);
    else this.destroy(Object.assign(socketError("EPROTO", "write"), { message: `write EPROTO ${error.message}` }));
  }

  /** A server does not say why it has refused the client's certificate. */
  #explained(error: TlsError): TlsError {
    const { context, proc } = this[state];
    if (context.identity === undefined || !/alert .*certificate/.test(error.reason)) return error;
    const explanation = explainDate("the client's", context.identity.certificates.map(parseCertificate), proc.host.now());
    return explanation === undefined ? error : Object.assign(error, { message: `${error.reason}: ${explanation}` });
  }

  #onEnd(): void {
    const { session, options } = this[state];
    this[state].hasEnded = true;
    if (session === undefined) {
      const error = new Error("Client network socket disconnected before secure TLS connection was established");
      this.destroy(Object.assign(error, { code: "ECONNRESET", host: options.host, port: options.port }));
      return;
    }
    this.push(null);
    if (this.readableLength === 0) this.read(0);
  }

  #onSession(session: TlsSession): void {
    const own = this[state];
    own.session = session;
    this.alpnProtocol = session.protocol ?? false;
    try {
      this.#verifyChain(session);
    } catch (error) {
      // A certificate that OpenSSL cannot parse.
      this.destroy(error as Error);
      return;
    }
    if (own.verifies && !this.#authorize()) return;
    this.secureConnecting = false;
    if (own.verifies) this.emit("secureConnect");
    this.emit("secure");
    const { waiting } = own;
    own.waiting = undefined;
    waiting?.();
  }

  #verifyChain({ certificates }: TlsSession): void {
    const own = this[state];
    const nowMs = own.proc.host.now();
    const { chain, problem } = verifyChain(certificates.map(parseCertificate), own.context.trust, nowMs);
    own.chain = chain;
    if (problem === undefined) return;
    const isOfDate = problem === "CERT_NOT_YET_VALID" || problem === "CERT_HAS_EXPIRED";
    const explanation =
      isOfDate && own.options.rejectUnauthorized !== false ? explainDate("the server's", chain, nowMs) : undefined;
    own.chainError = withCode(problem, new Error(problems[problem] + (explanation === undefined ? "" : `: ${explanation}`)));
  }

  /** Returns whether the connection goes on. */
  #authorize(): boolean {
    const { chainError, options, plain } = this[state];
    const { checkServerIdentity = tls.checkServerIdentity } = options;
    const name = options.servername || options.host || plain[kHostName] || "localhost";
    const error = chainError ?? checkServerIdentity(name, this.getPeerCertificate(true) as tls.PeerCertificate);
    this.authorized = !error;
    if (!error) return true;
    this.authorizationError = (error as NodeJS.ErrnoException).code || error.message;
    if (options.rejectUnauthorized !== false) this.destroy(error);
    return !this.destroyed;
  }

  protected override [kSend](chunks: Buffer[], done: Done): void {
    const own = this[state];
    if (this.secureConnecting) {
      own.waiting = (error) => (error ? done(error) : this[kSend](chunks, done));
      return;
    }
    const bytes = chunks.length === 1 ? chunks[0]! : Buffer.concat(chunks);
    this[kTouch]();
    this[kWritten] += bytes.length;
    if (bytes.length === 0) done();
    else own.plain.write(own.client.send(bytes), done);
  }

  override _final(done: Done): void {
    const own = this[state];
    if (this.secureConnecting) own.waiting = (error) => error || this._final(done);
    else own.plain.end(own.client.finish(), () => done());
  }

  override _read(): void {
    this[state].plain._read();
  }

  override _destroy(error: Error | null, done: Done): void {
    const { plain, client, waiting } = this[state];
    client.release();
    Socket.prototype.destroy.call(plain);
    super._destroy(error, done);
    if (waiting !== undefined) process.nextTick(waiting, error ?? withCode("ECANCELED", new Error("write ECANCELED")));
  }

  override setKeepAlive(enable?: boolean, delayMs?: number): this {
    // The constructor of Socket calls it too.
    (this[state] as State | undefined)?.plain.setKeepAlive(enable, delayMs);
    return this;
  }
  override ref(): this {
    this[state].plain.ref();
    return this;
  }
  override unref(): this {
    this[state].plain.unref();
    return this;
  }
  override resetAndDestroy(): this {
    this[state].plain.resetAndDestroy();
    return this;
  }

  getPeerCertificate(isDetailed = false): object {
    const { chain } = this[state];
    const all = chain.slice(0, isDetailed ? undefined : 1).map((one) => one.toLegacyObject());
    if (isDetailed)
      for (const [i, one] of all.entries()) {
        const issuerCertificate = all[i + 1] ?? (isSelfSigned(chain[i]!) ? one : undefined);
        if (issuerCertificate !== undefined) Object.assign(one, { issuerCertificate });
      }
    return all[0] ?? {};
  }
  getPeerX509Certificate(): X509Certificate | undefined {
    return this[state].chain[0];
  }
  getX509Certificate(): X509Certificate | undefined {
    const own = this[state].context.identity?.certificates[0];
    return own && parseCertificate(own);
  }
  getCertificate(): object {
    return this.getX509Certificate()?.toLegacyObject() ?? {};
  }
  getProtocol(): string {
    return this[state].session?.version ?? "TLSv1.3";
  }
  getCipher(): object | undefined {
    const { session } = this[state];
    if (session === undefined) return undefined;
    const name = suites[session.suite]!;
    return { name, standardName: standardName(name), version: session.version };
  }
  setServername(name: string): void {
    this.servername = name;
  }
  /** Sessions are not resumed. */
  isSessionReused(): boolean {
    return false;
  }
  getSession(): void {}
  setSession(): void {}
  disableRenegotiation(): void {}
  /** Drivers that use `new TLSSocket` call it. The handshake begins without it. */
  _start(): void {}
}
