import { expect, it } from "vitest";
import type { RoleChange } from "../../../sim/model/roles.ts";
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
