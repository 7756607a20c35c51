import { expect, test } from "vitest";
import { Traffic } from "./traffic.ts";

function afterHeartbeats() {
  const traffic = new Traffic(["c1"], true);
  let n = 0;
  const send = (from: string, to: string, length: number, atMs: number) =>
    traffic.onSend(from, to, { kind: "data", c: 1, n: n++, bytes: "x".repeat(length) }, atMs * 1_000);
  for (let atMs = 0; atMs <= 1_000; atMs += 100) for (const to of ["b", "c"]) send("a", to, 8, atMs);
  traffic.unusualUs = 350_000;
  traffic.reset();
  return { traffic, send };
}

test("a reaction begins with an unusual message, and counts the rounds of each sender", () => {
  const { traffic, send } = afterHeartbeats();
  send("a", "b", 8, 1_100);
  expect(traffic.reaction).toEqual([]);
  send("b", "a", 20, 1_200);
  send("b", "c", 20, 1_200);
  send("c", "b", 12, 1_202);
  send("b", "c", 8, 1_204);
  expect(traffic.reaction.map(({ from, nth }) => `${from}${nth}`)).toEqual(["b1", "c1", "b2"]);
});

test("a follower's own message is unusual although it has the length of its replies", () => {
  const { traffic, send } = afterHeartbeats();
  send("b", "a", 8, 1_002);
  traffic.reset();
  send("a", "b", 8, 1_100);
  send("b", "a", 8, 1_102);
  expect(traffic.reaction).toEqual([]);
  send("b", "a", 8, 1_300);
  expect(traffic.reaction).toHaveLength(1);
});

test("retransmissions, clients and servers that are out cause no reaction", () => {
  const { traffic, send } = afterHeartbeats();
  traffic.onSend("a", "b", { kind: "data", c: 1, n: 0, bytes: "unusual" }, 2_000_000);
  send("c1", "b", 30, 2_100);
  send("b", "c1", 30, 2_200);
  traffic.ignored = ["a"];
  send("a", "b", 40, 2_300);
  expect(traffic.reaction).toEqual([]);
  expect([...traffic.entries]).toEqual(["b"]);
});
