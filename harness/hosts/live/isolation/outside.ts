/** Runs inside a sandbox: serves as its name server, and counts the connections that found nothing there. */

import dgram from "node:dgram";
import { existsSync, readFileSync } from "node:fs";
import { parseQuery } from "../../common/dns-query.ts";
import { isInSandbox } from "./availability.ts";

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
  if (!isInSandbox()) throw new Error("this process was expected to be isolated, and is not");
  const hosts: string[] = [];
  const lookup = (address: string, _options: unknown, done: (error: null, address: string, family: number) => void): void =>
    process.nextTick(done, null, address, 4);
  const socket = dgram.createSocket({ type: "udp4", lookup });
  socket.on("message", (bytes, from) => {
    const query = parseQuery(bytes);
    if (query === undefined) return;
    const address = addressOf(query.name);
    // Reverse lookups precede no connection.
    if (address === undefined && !query.name.endsWith(".arpa")) hosts.push(query.name.replace(/[^\w.-]/g, "?"));
    const response = query.respond(address === undefined ? [] : [{ type: "A", address }], 0);
    Reflect.apply(send, socket, [response, from.port, from.address]);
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
