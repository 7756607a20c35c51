import { expect, it } from "vitest";
import { refusingPort } from "../../machine/network/addressing.ts";
import { Resolver } from "../../machine/network/resolver.ts";
import type { Connection, TcpStack } from "../../machine/network/tcp.ts";
import type { ProcessHost } from "../../machine/process.ts";
import { AddressTable } from "./address-table.ts";

const servers = ["a", "b", "c"];
const draws = { silent: 0, unreachable: 1, reused: 2 } as const;

/** The nodes begin with 10.0.0.1 to 10.0.0.3. c has an open and a new connection to a, and one to b. */
function networkOf(fate: keyof typeof draws, first: Readonly<Record<string, string>> = {}) {
  const connections = [
    { peer: "a", state: "open" },
    { peer: "a", state: "connecting" },
    { peer: "b", state: "open" },
  ] as Connection[];
  const lost = new Set<string>();
  const tcp = {
    loseConnections(isChosen: (connection: Connection) => boolean): void {
      for (const { peer, state } of connections.filter(isChosen)) lost.add(`${peer} ${state}`);
    },
  } as TcpStack;
  const view = { draw: () => draws[fate], stacks: new Map([["c", tcp]]) };
  const table = new AddressTable({ addresses: new Map(Object.entries(first)), aliases: new Map() }, view);
  const lines: string[] = [];
  const ctx = { servers, nodes: () => [], logEvent: (line: string) => lines.push(line) };
  const host = (id: string) => ({ id, ctx, draw: () => 0, tcp: { loseConnections() {} } }) as unknown as ProcessHost;
  return { table, host, lines, lost, resolver: new Resolver(host("c"), () => ({ addressing: table })) };
}

it.each([
  ["silent", { node: "a", port: 80, address: "10.0.0.1", isLost: true }, ["a open", "a connecting"], "does not respond any more"],
  ["unreachable", undefined, ["a open", "a connecting"], "is unreachable"],
  ["reused", { node: "a", port: refusingPort, address: "10.0.0.1" }, ["a connecting"], "is reused"],
] as const)("gives a node a new address, and its old one is %s", (fate, destination, lostConnections, sentence) => {
  const { table, host, lines, lost, resolver } = networkOf(fate);
  table.release(host("a"));
  expect(resolver.route("10.0.0.1", 80)).toEqual(destination);
  table.renew(host("a"));
  expect(resolver.route("10.0.0.1", 80)).toEqual(destination);
  expect(resolver.route("a", 80)).toEqual({ node: "a", port: 80, address: "10.0.0.4" });
  expect([...lost]).toEqual(lostConnections);
  expect(lines).toEqual([`has the new address 10.0.0.4; its old address 10.0.0.1 ${sentence}`]);
});

it("hands a reused address to the next other node that needs one", () => {
  const { table, host, lines, resolver } = networkOf("reused");
  for (const id of ["a", "a", "b"]) table.renew(host(id));
  expect(servers.map((id) => resolver.address(id))).toEqual(["10.0.0.5", "10.0.0.1", "10.0.0.3"]);
  expect(resolver.route("10.0.0.1", 80)?.node).toBe("b");
  expect(lines[2]).toContain("10.0.0.1, which a had before");
});

it("reaches a new node while the one that was removed before it is still away", () => {
  const { table, host, resolver } = networkOf("reused", { a: "10.244.0.2" });
  table.release(host("a"));
  table.renew(host("b"));
  expect(resolver.route(resolver.address("b"), 80)).toMatchObject({ node: "b", port: 80 });
});

it.each([
  ["10.244.0.254", "10.244.1.2"],
  ["10.0.0.254", "10.0.2.2"],
])("skips the addresses of broadcasts, gateways and clients after %s", (first, next) => {
  const { table, host } = networkOf("silent", { a: first });
  table.renew(host("a"));
  expect(table.addresses.get("a")).toBe(next);
});
