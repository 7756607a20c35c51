import { expect, it } from "vitest";
import type { Mutant } from "../../../harness/protocol.ts";
import { FakeContext, FakeDisk } from "../../locking/testing/fake-context.ts";
import { redlock } from "../index.ts";
import { options } from "../testing/nodes.ts";
import { mutants } from "./mutants.ts";

it("one-failure-too-few gets no lock while two of five servers are down", () => {
  const servers = ["redis1", "redis2", "redis3", "redis4", "redis5"];
  const acquires = ({ createClient }: Pick<Mutant, "createClient">, up: number): boolean => {
    const ctx = new FakeContext("c1", new FakeDisk(), servers);
    const client = createClient!(ctx, { ...options, fencing: false }, {}, redlock.client);
    client.onRequest!({ id: "c1#1", client: "c1", serial: 1, op: { f: "use", lease: 5_000, hold: 300, value: 7 } });
    for (const server of servers.slice(0, up)) client.onMessage(server, { type: "granted", owner: "c1#1.1" });
    return ctx.effects.some((line) => line.startsWith("fact acquired"));
  };
  const mutant = mutants.find(({ name }) => name === "one-failure-too-few")!;
  expect([acquires(redlock, 3), acquires(mutant, 3), acquires(mutant, 4)]).toEqual([true, false, true]);
});
