import { expect, it } from "vitest";
import { hasGainedCopy, type Roles, replicationProblems, type ServerRole } from "./roles.ts";

/** Without faults, a leads, b follows, and c has no copy. */
function rolesWith(now: Record<string, ServerRole>): Roles {
  const healthy = { a: { role: "primary", port: 1 }, b: { role: "replica", port: 1 }, c: { role: "none", port: 1 } } as const;
  const of = (node: string) => ({ node, role: now[node], atUs: 0, askedUs: 0 });
  return { healthy, initial: healthy, polled: ["a", "b", "c"], of };
}

const problemsWith = (now: Record<string, ServerRole>) => replicationProblems(rolesWith(now), ["a", "b", "c"], 0);

it("lets a copy move to another server", () => {
  const moved = { a: "primary", b: "none", c: "replica" } as const;
  expect(["a", "b", "c"].filter((node) => hasGainedCopy(rolesWith(moved), node))).toEqual(["c"]);
  expect(problemsWith(moved)).toEqual([]);
  expect(problemsWith({ a: "primary", b: "replica", c: "none" })).toEqual([]);
});

it("requires a server that has gained a copy to follow", () => {
  expect(problemsWith({ a: "primary", b: "none", c: "detached" })).toMatchObject([{ kind: "unattached", node: "c" }]);
});

it("allows a further primary if a part of the data has moved to its shard", () => {
  expect(problemsWith({ a: "primary", b: "replica", c: "primary" })).toEqual([]);
});

it("still requires that of a server which has then stopped responding", () => {
  const roles = rolesWith({ a: "primary", b: "none" });
  const silent = (lastRole: ServerRole): Roles => ({ ...roles, of: (node) => ({ ...roles.of(node)!, lastRole }) });
  expect(replicationProblems(silent("replica"), ["a", "b", "c"], 0)).toMatchObject([{ kind: "unattached", node: "c" }]);
  expect(replicationProblems(silent("none"), ["a", "b", "c"], 0)).toEqual([]);
});
