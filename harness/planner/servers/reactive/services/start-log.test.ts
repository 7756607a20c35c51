import { expect, it } from "vitest";
import { momentsOf, StartLog } from "./start-log.ts";
import { ModelStack } from "./testing/stack.ts";

it("tells commits from other responses, and ignores what others do", () => {
  const stack = new ModelStack();
  const log = new StartLog(stack.stage, "web");
  const ask = (c: number, ...uses: ("sync" | "change")[]) => {
    stack.send("web", "db", { kind: "data", c, bytes: "?" });
    for (const use of uses) stack.listener!.onDiskUse!("db", use);
    for (const bytes of ["first part", "second part"]) stack.send("db", "web", { kind: "data", c: -c, bytes });
  };
  stack.listener!.onDiskUse!("db", "sync");
  ask(1);
  ask(1, "change", "sync", "change");
  ask(2, "change");
  stack.exchange("worker-1", "db");
  stack.exchange("c1", "web");
  for (const use of ["sync", "change", "volume", "volume"] as const) stack.listener!.onDiskUse!("web", use);
  expect(log.counts).toEqual({ commit: 1, write: 1, response: 1, volume: 1 });
  log.close();
  expect(stack.listener).toBeUndefined();
});

it("lists each moment once, with the commits before the last one first", () => {
  const moments = momentsOf({ commit: 4, volume: 0, write: 1, response: 7 }).map(({ kind, nth }) => `${kind[0]}${nth}`);
  expect(moments.join(" ")).toBe("c3 c1 c2 w1 r4 r2 r6 c4 r1 r3 r5 r7");
});
