import { describe, expect, it } from "vitest";
import type { Context } from "../../harness/protocol.ts";
import type { LockOp } from "./messages.ts";
import { LockServer } from "./server.ts";
import { Fixture } from "./testing/fixture.ts";

const options = { heartbeat: 100, "election-timeout": { min: 300, max: 600 }, try: 200, "snapshot-every": 0 };

/** server1, which leads because it is alone. */
function alone(more: object = {}): Fixture {
  const fixture = new Fixture("server1", ["server1"], (ctx) => new LockServer(ctx as Context, { ...options, ...more })).after(
    700,
  );
  fixture.takeEffects();
  return fixture;
}

function ask(server: Fixture, client: string, serial: number, op: LockOp): string[] {
  return server.receives(client, { type: "ask", id: `${client}.${serial}`, serial, op }).takeEffects();
}

const acquire = (client: string, leaseMs = 1_000): LockOp => ({ f: "acquire", owner: `${client}!`, client, leaseMs });

describe("a server of the lock", () => {
  it("grants the lock with a token once the command is in the log, and states the fact before it answers", () => {
    expect(ask(alone(), "c1", 1, acquire("c1"))).toEqual([
      "fact granted owner=c1! client=c1 token=1",
      "c1 <- answer id=c1.1 result={granted:1}",
    ]);
  });

  it("answers a command that is asked again as it did, and does not carry it out again", () => {
    const server = alone();
    ask(server, "c1", 1, acquire("c1"));
    expect(ask(server, "c1", 1, acquire("c1"))).toEqual(["c1 <- answer id=c1.1 result={granted:1}"]);
    expect(ask(server, "c2", 1, acquire("c2"))).toEqual(["c2 <- answer id=c2.1 result={taken:1}"]);
  });

  it("ends a lease when it has seen it pass, and grants the next token", () => {
    const server = alone();
    ask(server, "c1", 1, acquire("c1"));
    server.after(999);
    expect(ask(server, "c2", 1, acquire("c2"))).toEqual(["c2 <- answer id=c2.1 result={taken:1}"]);
    server.after(1);
    expect(ask(server, "c2", 2, acquire("c2")).at(-1)).toBe("c2 <- answer id=c2.2 result={granted:2}");
  });

  it("counts an extended lease from the extension", () => {
    const server = alone();
    ask(server, "c1", 1, acquire("c1"));
    server.after(900);
    expect(ask(server, "c1", 2, { f: "extend", owner: "c1!" })).toEqual(["c1 <- answer id=c1.2 result=true"]);
    server.after(999);
    expect(ask(server, "c2", 1, acquire("c2")).at(-1)).toBe("c2 <- answer id=c2.1 result={taken:1}");
    server.after(1);
    expect(ask(server, "c2", 2, acquire("c2")).at(-1)).toBe("c2 <- answer id=c2.2 result={granted:2}");
  });

  it("frees the lock only for its owner", () => {
    const server = alone();
    ask(server, "c1", 1, acquire("c1"));
    expect(ask(server, "c2", 1, { f: "release", owner: "c2!" })).toEqual(["c2 <- answer id=c2.1 result=false"]);
    expect(ask(server, "c1", 2, { f: "release", owner: "c1!" })).toEqual(["c1 <- answer id=c1.2 result=true"]);
    expect(ask(server, "c2", 2, { f: "holder" })).toEqual(["c2 <- answer id=c2.2 result=null"]);
  });

  it.each([0, 1])(
    "finds the lock after a restart, from the log or a snapshot, and counts the whole lease again (snapshot-every %i)",
    (every) => {
      const before = alone({ "snapshot-every": every });
      ask(before, "c1", 1, acquire("c1"));
      before.after(900);
      const server = before.restarted().after(700);
      expect(server.takeEffects()).toContain("fact granted owner=c1! client=c1 token=1");
      server.after(200);
      expect(ask(server, "c2", 1, acquire("c2"))).toEqual(["c2 <- answer id=c2.1 result={taken:1}"]);
      server.after(1_000);
      expect(ask(server, "c2", 2, acquire("c2")).at(-1)).toBe("c2 <- answer id=c2.2 result={granted:2}");
    },
  );

  it("stays silent until it knows the leader, and then redirects to it", () => {
    const server = new Fixture("server1", ["server1", "server2", "server3"], (ctx) => new LockServer(ctx as Context, options));
    expect(ask(server, "c1", 1, acquire("c1"))).toEqual([]);
    server.receives("server2", {
      type: "AppendEntries",
      term: 1,
      prevLogIndex: 0,
      prevLogTerm: 0,
      entries: null,
      leaderCommit: 0,
      round: 0,
    });
    expect(server.takeEffects()).toEqual(["c1 <- redirect id=c1.1 to=server2"]);
  });
});
