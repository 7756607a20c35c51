import { expect, it } from "vitest";
import type { Mutant } from "../../../harness/protocol.ts";
import { FakeContext, FakeDisk } from "../../locking/testing/fake-context.ts";
import { lockRedisReplicated } from "../index.ts";
import { options } from "../testing/nodes.ts";
import { mutants } from "./mutants.ts";

it("wait-result-unchecked grants the lock on both sides of a partition", () => {
  const grants = ({ create }: Pick<Mutant, "create">): string[] =>
    [1, 2].flatMap((n) => {
      const ctx = new FakeContext(`redis${n}`, new FakeDisk(), ["redis1", "redis2", "sentinel"]);
      const node = create(ctx, { ...options, fencing: false, wait: 1 });
      node.onStart?.();
      node.onMessage("sentinel", { type: "ping", epoch: n, primary: ctx.id });
      node.onMessage(`c${n}`, { type: "set-nx", owner: `c${n}#1.1`, leaseMs: 5_000 });
      ctx.elapsedMs = 50;
      for (const timer of ctx.effects.flatMap((line) => /^timer (.+) \S+$/.exec(line)?.[1] ?? [])) node.onTimer?.(timer);
      return ctx.effects.filter((line) => line.includes("<- granted"));
    });
  expect(grants(lockRedisReplicated)).toEqual([]);
  expect(grants(mutants.find(({ name }) => name === "wait-result-unchecked")!)).toEqual([
    "c1 <- granted c1#1.1",
    "c2 <- granted c2#1.1",
  ]);
});
