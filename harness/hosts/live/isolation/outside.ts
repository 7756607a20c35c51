/** Runs inside a sandbox: serves as its name server, and counts the connections that found nothing there. */

import dgram from "node:dgram";
import { existsSync, readFileSync } from "node:fs";
import { isolatedVariable } from "./availability.ts";

/** What has been refused since the sandbox started. */
export interface Refusals {
  /** The unknown host names, once for each lookup. */
  readonly hosts: readonly string[];
  /** Connections and datagrams to addresses other than loopback. The kernel does not record which. */
  readonly unroutable: number;
  /** Connections to loopback ports on which nothing listened, including the caller's own. */
  readonly closedPorts: number;
}

export interface Outside {
  refusals(): Refusals;
}

// The guard of a process under Node replaces these.
const { bind, send } = dgram.Socket.prototype;

const headerBytes = 12;
const typeA = 1;
const nameError = 3;

/** The name that a DNS query asks for, and the response. Undefined if it is no query. `addressOf` returns an IPv4 address. */
function respond(
  query: Buffer,
  addressOf: (host: string) => string | undefined,
): { readonly host: string; readonly isKnown: boolean; readonly response: Buffer } | undefined {
  const labels: string[] = [];
  let at = headerBytes;
  for (; at < query.length && query[at] !== 0; at += query[at]! + 1)
    labels.push(query.toString("latin1", at + 1, at + 1 + query[at]!));
  if (at + 5 > query.length || query[2]! >= 0x80) return undefined;
  const host = labels.join(".").toLowerCase();
  const address = addressOf(host);
  const hasRecord = address !== undefined && query.readUInt16BE(at + 1) === typeA;
  const header = [
    query[0]!,
    query[1]!,
    0x85,
    0x80 | (address === undefined ? nameError : 0),
    0,
    1,
    0,
    Number(hasRecord),
    0,
    0,
    0,
    0,
  ];
  // A pointer to the name in the question, the type and class, no time to live, and four bytes of data.
  const record = hasRecord ? [0xc0, headerBytes, 0, typeA, 0, 1, 0, 0, 0, 0, 0, 4, ...address.split(".").map(Number)] : [];
  const response = Buffer.concat([Buffer.from(header), query.subarray(headerBytes, at + 5), Buffer.from(record)]);
  return { host, isKnown: address !== undefined, response };
}

function counters(): Pick<Refusals, "unroutable" | "closedPorts"> {
  const rows = readFileSync("/proc/net/snmp", "latin1")
    .split("\n")
    .map((line) => line.split(" "));
  const counter = (group: string, name: string): number => {
    const [names, values] = rows.filter(([first]) => first === group);
    return Number(values?.[names!.indexOf(name)] ?? 0);
  };
  const six = existsSync("/proc/net/snmp6") ? /Ip6OutNoRoutes\s+(\d+)/.exec(readFileSync("/proc/net/snmp6", "latin1")) : null;
  return { unroutable: counter("Ip:", "OutNoRoutes") + Number(six?.[1] ?? 0), closedPorts: counter("Tcp:", "AttemptFails") };
}

/**
 * Call it once in a sandbox, before other processes start. It does not keep the process alive.
 * `addressOf`: the IPv4 address of a name that is not among the sandbox's `hosts`, if it has one.
 * @throws outside a sandbox
 */
export async function watchOutside(addressOf: (host: string) => string | undefined = () => undefined): Promise<Outside> {
  if (process.env[isolatedVariable] === undefined) throw new Error("this process was expected to be isolated, and is not");
  const hosts: string[] = [];
  const lookup = (address: string, _options: unknown, done: (error: null, address: string, family: number) => void): void =>
    process.nextTick(done, null, address, 4);
  const socket = dgram.createSocket({ type: "udp4", lookup });
  socket.on("message", (query, from) => {
    const found = respond(query, addressOf);
    if (found === undefined) return;
    // Reverse lookups precede no connection.
    if (!found.isKnown && !found.host.endsWith(".arpa")) hosts.push(found.host.replace(/[^\w.-]/g, "?"));
    Reflect.apply(send, socket, [found.response, from.port, from.address]);
  });
  await new Promise((done, fail) => Reflect.apply(bind, socket.on("error", fail), [53, "127.0.0.1", done]));
  socket.unref();
  return { refusals: () => ({ hosts: [...hosts], ...counters() }) };
}

/** What was refused between two moments, as in "api.stripe.com". Undefined if nothing was. */
export function describeRefusals(before: Refusals, after: Refusals): string | undefined {
  const hosts = [...new Set(after.hosts.slice(before.hosts.length))];
  if (hosts.length > 0) return hosts.join(", ");
  if (after.unroutable > before.unroutable) return "an IP address outside the run";
  return after.closedPorts > before.closedPorts ? "a port of localhost on which nothing listens in the run" : undefined;
}
