/** A first exchange without credentials, which shows what listens on a port. */

import { connect } from "node:net";
import { type ConnectionOptions, connect as connectTls } from "node:tls";
import { scoped } from "./primaries.ts";

export interface Address {
  readonly host: string;
  readonly port: number;
}

/** It keeps the credentials from other programs, and other programs' bytes from the driver's parser. */
export interface Greeting {
  /** Empty if the server speaks first. Each character of both texts is one byte. */
  readonly request: string;
  /** Gets all that has arrived so far. Returns undefined to wait for more. */
  matches(response: string): boolean | undefined;
  /** Set if the protocol begins in plain text, and agrees on TLS afterwards. */
  readonly precedesTls?: boolean;
}

const maxGreetingBytes = 16_384;

/** Returns whether the response matches. @throws if the connection fails */
export function greet(
  { request, matches }: Greeting,
  address: Address,
  signal: AbortSignal,
  tls?: ConnectionOptions,
): Promise<boolean> {
  return scoped(signal, (until) => {
    const socket = tls === undefined ? connect(address.port, address.host) : connectTls({ ...tls, ...address });
    until.addEventListener("abort", () => socket.destroy());
    if (request !== "") socket.write(request, "latin1");
    return new Promise<boolean>((resolve, reject) => {
      let response = "";
      socket.on("data", (bytes) => {
        response += bytes.toString("latin1");
        const isMatch = matches(response);
        if (isMatch !== undefined || response.length > maxGreetingBytes) resolve(isMatch === true);
      });
      socket.on("error", reject).on("close", () => resolve(false));
    });
  });
}

/** Returns whether the address accepts a connection. It sends nothing. */
export function listens({ host, port }: Address, until: AbortSignal): Promise<boolean> {
  const open = (signal: AbortSignal): Promise<boolean> =>
    new Promise((resolve, reject) => {
      const socket = connect(port, host, () => resolve(true)).on("error", reject);
      signal.addEventListener("abort", () => socket.destroy());
    });
  return scoped(until, open).catch(() => false);
}

/** Returns a greeting that gets this path, and expects the pattern in the response. HTTP/1.0 makes the server close the connection. */
export function httpGreeting(path: string, pattern: RegExp): Greeting {
  const matches = (response: string) => (response.startsWith("HTTP/") ? pattern.test(response) || undefined : false);
  return { request: `GET ${path} HTTP/1.0\r\n\r\n`, matches };
}

/** A minimal ClientHello. A server with TLS responds with a handshake or an alert. The line break makes one without it respond at once. */
export const tlsGreeting: Greeting = {
  request: `\x16\x03\x01\0\x2f\x01\0\0\x2b\x03\x03${"seedquake\r\n".padEnd(32, ".")}\0\0\x04\xc0\x2b\xc0\x2f\x01\0`,
  matches: (response) => ["\x15\x03", "\x16\x03"].includes(response.slice(0, 2)),
};
