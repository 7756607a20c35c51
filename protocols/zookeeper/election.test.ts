import { expect, it } from "vitest";
import { FakeContext, FakeDisk } from "../locking/testing/fake-context.ts";
import { Server } from "./server.ts";

/** Only three of five servers are up, and server2 has decided before its vote reached server1. */
function afterHearing(round: number): unknown {
  const servers = [1, 2, 3, 4, 5].map((n) => `server${n}`);
  const server = new Server(new FakeContext("server1", new FakeDisk(), servers), { tick: 100 });
  const vote = { leader: "server3", currentEpoch: 0, lastZxid: 0 };
  server.onStart();
  server.onMessage("server3", { type: "NOTIFICATION", vote, round: 2, state: "LOOKING" });
  server.onMessage("server2", { type: "NOTIFICATION", vote, round, state: "FOLLOWING" });
  server.onTimer("settle");
  return server.inspect();
}

it("counts the vote of a server that has already decided, but only in its round", () => {
  expect(afterHearing(2)).toMatchObject({ state: "FOLLOWING", leader: "server3" });
  expect(afterHearing(1)).toMatchObject({ state: "LOOKING" });
});
