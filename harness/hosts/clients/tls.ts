/** TLS under all clients: the options for `tls.connect`, and which of several attempts a server accepts. */

import { type ConnectionOptions, checkServerIdentity, type PeerCertificate } from "node:tls";
import { describeError } from "./errors.ts";
import { type Address, type Greeting, greet } from "./greetings.ts";

/** A client's certificate with its private key, both in PEM. */
export interface KeyPair {
  readonly cert: string;
  readonly key: string;
}

/** It has private keys, so it is in no bundle. */
export interface Tls {
  /** As in libpq: "prefer" falls back to plain text, and "allow" begins with that. */
  readonly mode: "require" | "prefer" | "allow";
  /** "authority": a trusted authority has signed the server's certificate. "full": that also lists the server's name. */
  readonly verification: "none" | "authority" | "full";
  /** The trusted certificates, in PEM. */
  readonly ca: string | undefined;
  /** The hosts as the user wrote them. Clients connect to the names of nodes, which a certificate need not list. */
  readonly names: readonly string[];
  /** What the client presents, in the order of its attempts. Null is no certificate. */
  readonly pairs: readonly (KeyPair | null)[];
}

/** The part of a `Target` that matters here. */
interface WithTls {
  readonly tls?: Tls | undefined;
}

/** Undefined is plain text. */
type Attempt = ConnectionOptions | undefined;

export const isUnreachable = (error: unknown): boolean =>
  /\bE(?:CONNREFUSED|HOSTUNREACH|NETUNREACH|NOTFOUND|AI_AGAIN|TIMEDOUT)\b/.test(describeError(error));

/** Whether an error may come from TLS. A server often just closes the connection. */
export const mayBeOfTls = (error: unknown): boolean =>
  /ssl|tls|cert|encrypt|secure|closed|terminated|ECONNRESET|EPIPE|CONNECTION_LOST/i.test(describeError(error));

/** Returns an error if the string asks for the server's name, and the certificate has neither that nor a host of the string. */
function checkName({ verification, names }: Tls, host: string, certificate: PeerCertificate): Error | undefined {
  if (verification !== "full") return undefined;
  const errors = [...names, host].map((name) => checkServerIdentity(name, certificate));
  return errors.includes(undefined) ? undefined : errors[0];
}

function attemptsOf(tls: Tls, host: string): Attempt[] {
  const secure = tls.pairs.map((pair) => ({
    ...pair,
    ...(tls.ca !== undefined && { ca: tls.ca }),
    rejectUnauthorized: tls.verification !== "none",
    checkServerIdentity: (_name: string, certificate: PeerCertificate) => checkName(tls, host, certificate),
  }));
  return { require: secure, prefer: [...secure, undefined], allow: [undefined, ...secure] }[tls.mode];
}

/** What one client process has found out. */
interface Known {
  /** By "host:port". */
  readonly accepted: Map<string, Attempt>;
  /** The number of the attempt that last succeeded. Servers of one cluster seldom differ, so the next one gets that first. */
  last: number;
}

const knownByTls = new WeakMap<Tls, Known>();

function knownOf(tls: Tls): Known {
  if (!knownByTls.has(tls)) knownByTls.set(tls, { accepted: new Map(), last: 0 });
  return knownByTls.get(tls)!;
}

const keyOf = ({ host, port }: Address): string => `${host}:${port}`;

async function tryEach<T>(tls: Tls, address: Address, signal: AbortSignal, open: (attempt: Attempt) => Promise<T>): Promise<T> {
  const known = knownOf(tls);
  if (known.accepted.has(keyOf(address))) return open(known.accepted.get(keyOf(address)));
  const attempts = attemptsOf(tls, address.host);
  const errors: unknown[] = [];
  for (const number of new Set([known.last, ...attempts.keys()])) {
    try {
      const connection = await open(attempts[number]);
      known.accepted.set(keyOf(address), attempts[number]);
      known.last = number;
      return connection;
    } catch (error) {
      if (signal.aborted || isUnreachable(error)) throw error;
      errors.push(error);
    }
  }
  // A wrong password says more than the refusal of another attempt.
  throw errors.find((error) => !mayBeOfTls(error)) ?? errors.at(-1);
}

/**
 * Opens a connection with the first attempt that the server accepts, and uses only that one for it from then on. `open` must wait for a
 * response, because in TLS 1.3 a server refuses a client's certificate after the handshake.
 */
export function withTls<T>(
  { tls }: WithTls,
  address: Address,
  signal: AbortSignal,
  open: (attempt: Attempt) => Promise<T>,
): Promise<T> {
  return tls === undefined ? open(undefined) : tryEach(tls, address, signal, open);
}

/** For protocols that begin with the handshake. Returns the options that a server accepts, which a greeting finds out once. */
export async function tlsOptionsFor(
  { tls }: WithTls,
  { request }: Greeting,
  address: Address,
  signal: AbortSignal,
): Promise<Attempt> {
  if (tls === undefined) return undefined;
  const { accepted } = knownOf(tls);
  if (accepted.has(keyOf(address))) return accepted.get(keyOf(address));
  // Web servers refuse plain text and a missing certificate with the status 400, and others with an alert.
  const matches = (response: string): boolean =>
    !/^HTTP\/\S+ 400.*(?:HTTPS|SSL)/s.test(response) && !response.startsWith("\x15\x03");
  return tryEach(tls, address, signal, async (attempt) => {
    if (await greet({ request, matches }, address, signal, attempt)) return attempt;
    throw new Error(
      `${keyOf(address)} has closed the connection without a response, as a server does that demands another certificate`,
    );
  });
}
