import { expect, it } from "vitest";
import type { RoleChange } from "../../../sim/servers/roles.ts";
import { starts } from "../../machine/restart-invariant.ts";
import { awaitReplication } from "./replication.ts";

/** Each change is "node role", with the server that it follows. The first three are the roles before the faults. */
function blamedAfter(gone: string, ...texts: string[]): string[] {
  const changes = texts.map((text, atUs) => {
    const [node, role, follows] = text.split(" ");
    return { atUs, node, role, follows } as RoleChange;
  });
  const initial = Object.fromEntries(changes.slice(0, 3).map(({ node, role }) => [node, { role: role!, port: 1 }]));
  const of = (server: string) => ({ ...changes.findLast(({ node }) => node === server)!, askedUs: 0 });
  const roles = { healthy: initial, initial, polled: ["a", "b", "c"], log: { initial, changes }, of, hurry() {} };
  const blamed: string[] = [];
  const cluster = {
    nowUs: 0,
    damagedServers: new Set(),
    isGone: (node: string) => node === gone,
    runWhile() {},
    role: () => "db",
    stateFact: (node: string) => blamed.push(node),
  };
  awaitReplication({ scenario: { settleUs: 1 }, invariants: [starts] } as never, cluster as never, roles);
  return blamed;
}

const chain = ["a primary", "b replica a", "c replica b"];

it("excuses the replica of a replica that is gone, also if it no longer names its source", () => {
  expect(blamedAfter("b", ...chain, "c detached b")).toEqual([]);
  expect(blamedAfter("b", ...chain, "c detached")).toEqual([]);
  expect(blamedAfter("b", "a primary", "b replica", "c replica", "c detached")).toEqual([]);
});

it("blames a replica whose source is there", () => {
  expect(blamedAfter("", ...chain, "c detached")).toEqual(["c"]);
  expect(blamedAfter("c", ...chain, "b detached")).toEqual(["b"]);
});

it("blames a replica that has missed a failover", () => {
  expect(blamedAfter("a", "a primary", "b replica a", "c replica a", "b primary", "c detached")).toEqual(["c"]);
  expect(blamedAfter("a", "a primary", "b replica", "c replica", "b primary", "c detached")).toEqual(["c"]);
});

it("goes on waiting until a replica has reported its new role twice", () => {
  const initial = { a: { role: "primary", port: 1 }, b: { role: "replica", port: 1 } } as const;
  const waitsWith = (askedUs: number): boolean => {
    const of = (node: string) => ({ node, role: initial[node as "a" | "b"].role, atUs: node === "b" ? 20 : 0, askedUs });
    const roles = { healthy: initial, initial, polled: ["a", "b"], log: { initial, changes: [] }, of, hurry() {} };
    let waits = false;
    const runWhile = (_: number, isWaiting: () => boolean): void => {
      waits = isWaiting();
    };
    const cluster = { nowUs: 0, damagedServers: new Set(), isGone: () => false, runWhile };
    awaitReplication({ scenario: { settleUs: 1 }, invariants: [starts] } as never, cluster as never, roles);
    return waits;
  };
  expect([waitsWith(10), waitsWith(30)]).toEqual([true, false]);
});

it("does not trust a replica's first report at the deadline", () => {
  const initial = { a: { role: "primary", port: 1 }, b: { role: "replica", port: 1 } } as const;
  const blamedAfterSecondReport = (role: string): string[] => {
    let replica = { node: "b", role: "replica", atUs: 20, askedUs: 10 };
    const of = (node: string) => (node === "b" ? replica : { node, role: "primary", atUs: 0, askedUs: 10 });
    const roles = { healthy: initial, initial, polled: ["a", "b"], log: { initial, changes: [] }, of, hurry() {} };
    const blamed: string[] = [];
    const cluster = {
      nowUs: 0,
      damagedServers: new Set(),
      isGone: () => false,
      runWhile(untilUs: number, isWaiting: () => boolean) {
        if (!isWaiting()) return;
        if (cluster.nowUs > 0) replica = { ...replica, role, askedUs: 30 };
        cluster.nowUs = untilUs;
      },
      role: () => "db",
      stateFact: (node: string) => blamed.push(node),
    };
    awaitReplication({ scenario: { settleUs: 20 }, invariants: [starts] } as never, cluster as never, roles as never);
    return blamed;
  };
  expect(blamedAfterSecondReport("detached")).toEqual(["b"]);
  expect(blamedAfterSecondReport("replica")).toEqual([]);
});
