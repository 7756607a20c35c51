import { expect, it } from "vitest";
import type { RoleChange } from "../../sim/servers/roles.ts";
import { failoversIn } from "./failovers.ts";

/** Each change is "node role", with the server that it follows. "?" stands for no response. */
function takeovers(...texts: string[]): string[] {
  const changes = texts.map((text, atUs) => {
    const [node, role, follows] = text.split(" ");
    return { atUs, node, role: role === "?" ? undefined : role, follows } as RoleChange;
  });
  return failoversIn({ initial: {}, changes }).map(({ node }) => node);
}

const pair = ["a primary", "b replica a"];

it("counts a replica that becomes the primary, and the way back", () => {
  expect(takeovers(...pair, "a ?", "b primary", "a replica b", "b ?", "a primary")).toEqual(["b", "a"]);
  expect(takeovers(...pair, "b primary", "a detached", "b detached", "a primary")).toEqual(["b", "a"]);
});

it("does not count a deposed primary that returns as one, and then follows", () => {
  expect(takeovers(...pair, "a ?", "b primary", "a primary", "a replica b")).toEqual(["b"]);
  expect(takeovers(...pair, "a ?", "b primary", "a detached", "a primary", "a replica b")).toEqual(["b"]);
});

it("does not count primaries that restart", () => {
  expect(takeovers("a primary", "b primary", "a ?", "b ?", "a detached", "a primary", "b primary")).toEqual([]);
});

it("does not count the first election, or the first response of a shard", () => {
  expect(takeovers("a detached", "b detached", "a primary", "b replica a")).toEqual([]);
  expect(takeovers("a primary", "b ?", "b primary")).toEqual([]);
});

it("does not count a replica that starts as a primary, and is then attached again", () => {
  expect(takeovers(...pair, "b primary", "b detached a", "b replica a")).toEqual([]);
  expect(takeovers(...pair, "a ?", "b ?", "b primary", "a primary", "b replica a")).toEqual([]);
  expect(takeovers(...pair, "a ?", "b primary", "a primary", "b replica a")).toEqual(["b"]);
});
