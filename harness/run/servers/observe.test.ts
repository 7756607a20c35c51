import { expect, it } from "vitest";
import type { Replication } from "../../planner/common/context.ts";
import type { RoleChange } from "../../sim/servers/roles.ts";
import { showsTakeover } from "./observe.ts";

it("takes resumed writes for a takeover only if the roles agree", () => {
  const resumed = { leaders: "asked", leaderOutageUs: 1_000, isReplicated: true } as Replication;
  const before: RoleChange[] = [
    { atUs: 0, node: "a", role: "primary" },
    { atUs: 0, node: "b", role: "replica", follows: "a" },
  ];
  const promoted = { initial: {}, changes: [...before, { atUs: 9, node: "b", role: "primary" } as const] };
  expect(showsTakeover(resumed, promoted)).toBe(true);
  expect(showsTakeover(resumed, { initial: {}, changes: before })).toBe(false);
  expect(showsTakeover({ ...resumed, leaderOutageUs: undefined }, promoted)).toBe(false);
  expect(showsTakeover({ ...resumed, leaders: "none" }, undefined)).toBe(true);
  expect(showsTakeover({ ...resumed, leaders: "inferred", isReplicated: false }, undefined)).toBe(false);
});
