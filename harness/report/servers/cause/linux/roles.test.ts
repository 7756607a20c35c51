import { expect, it } from "vitest";
import { log, many, operation, storyText } from "../../../testing/server-stories.ts";

/** Each change is "ms node role follows", with "-" for a server that does not respond. The violation is at 990 ms. */
function rolesOf(changes: string[]) {
  const parsed = changes.map((change) => {
    const [ms, node, role, follows] = change.split(" ");
    return { atUs: 1_000 * Number(ms), node, role: role === "-" ? undefined : role, follows };
  });
  return { initial: {}, changes: parsed };
}

function reports(...changes: string[]): string[] {
  const records = [...operation("o1", "put"), ...many(96, () => [log("idle")])];
  const text = storyText(records, ["idle"], { roles: rolesOf(changes) });
  return (text.match(/.*(?:reports|of role).*/g) ?? []).map((line) => line.trim().replace(/\.000 ms +| +/g, " "));
}

const start = ["0 kv1 primary", "0 kv2 replica kv1", "0 kv3 replica kv1", "0 proxy proxy"];
const first = "0 kv1 reports that it is the primary, followed by kv2, kv3";

it("tells the first primary and each change until the violation", () => {
  const failover = ["100 kv1 -", "200 kv2 primary", "300 kv3 detached kv1", "400 kv3 replica kv2", "500 kv1 replica kv2"];
  expect(reports(...start, ...failover, "995 kv3 primary")).toEqual([
    first,
    "200 kv2 reports that it has become the primary",
    "300 kv3 reports that it is not connected to kv1, which it should follow",
    "400 kv3 reports that it follows kv2",
    "500 kv1 reports that it is no longer the primary, and follows kv2",
  ]);
});

it("tells no change for a server that returns in its role, and no role of a single server", () => {
  expect(reports(...start, "100 kv1 -", "200 kv1 primary")).toEqual([first]);
  expect(reports("0 kv1 primary", "0 proxy proxy")).toEqual([]);
});

it("keeps a failover although a replica flaps after it, and counts the rest", () => {
  const flaps = [1, 2, 3, 4, 5, 6, 7, 8].map((i) => `${200 + i} kv3 ${i % 2 === 1 ? "detached" : "replica kv2"}`);
  const lines = reports(...start, "100 kv2 primary", ...flaps);
  expect(lines.slice(1, 3)).toEqual([
    "100 kv2 reports that it has become the primary",
    "201 3 more changes of role from here on",
  ]);
  expect(lines).toHaveLength(8);
});

it("says that no primary is left only if every server has responded as something else", () => {
  const demoted = [...start, "100 kv1 detached kv2"];
  const ending = (...changes: string[]) => {
    const records = [...operation("o1", "put"), ...many(96, () => [log("idle")])];
    return storyText(records, ["idle"], { roles: rolesOf([...demoted, ...changes]) }).replace(/\s+/g, " ");
  };
  expect(ending()).toContain("which it should follow; no server is the primary any more");
  expect(ending("200 kv2 primary")).not.toContain("any more");
  expect(ending("200 kv2 -")).not.toContain("any more");
});
