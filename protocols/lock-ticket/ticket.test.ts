import { describe, expect, it } from "vitest";
import type { Options } from "../../harness/protocol.ts";
import { FakeContext, FakeDisk } from "../locking/testing/fake-context.ts";
import { MonitorFixture } from "../locking/testing/monitor-fixture.ts";
import { TicketClient } from "./client.ts";
import { invariants } from "./invariants.ts";
import type { ToServer } from "./messages.ts";
import { TicketServer } from "./server.ts";

const options: Options = { fencing: true, silent: 500, try: 100, "back-off": { min: 20, max: 80 }, patience: 10_000 };
const names = ["server", "resource"];

class Server {
  readonly ctx: FakeContext;
  private readonly node: TicketServer;

  constructor(disk = new FakeDisk()) {
    this.ctx = new FakeContext("server", disk, names);
    this.node = new TicketServer(this.ctx, options);
    this.node.onStart();
  }

  restarted(): Server {
    return new Server(this.ctx.disk);
  }

  at(ms: number): this {
    this.ctx.elapsedMs = ms;
    return this;
  }

  receives(message: ToServer): this {
    this.node.onMessage(message.owner.slice(0, 2), message);
    return this;
  }

  takes(owner: string, nth = 0): this {
    return this.receives({ type: "take", owner, nth, leaseMs: 1_000 });
  }

  timeIsUp(): this {
    this.node.onTimer("up");
    return this;
  }

  /** What it has sent since the last call. */
  takeSent(): string[] {
    return this.takeActions().filter((line) => line.includes("<-"));
  }

  takeActions(): string[] {
    const { effects } = this.ctx;
    this.ctx.effects = [];
    return effects;
  }
}

describe("the server", () => {
  it("logs each ticket before it issues it, and calls the first at once", () => {
    const server = new Server();
    server.takeActions();
    expect(server.takes("c1#1.1").takeActions()).toEqual([
      "append book taken 1 c1#1.1 c1 1000 0",
      "sync",
      "fact taken 1 c1#1.1",
      "append book called 1 0 1",
      "sync",
      "fact called 1 c1#1.1",
      "timer up 1000ms",
      "c1 <- called c1#1.1 1 0 1000",
    ]);
    expect(server.takes("c2#1.1").takeSent()).toEqual(["c2 <- wait c2#1.1 2"]);
    expect(server.takes("c2#1.1", 1).takeSent()).toEqual(["c2 <- wait c2#1.1 2"]);
  });

  it("calls the next when a number comes back, and names the latest request that it has received", () => {
    const server = new Server().takes("c1#1.1").takes("c2#1.1").takes("c3#1.1").takes("c2#1.1", 1);
    server.takeActions();
    expect(server.receives({ type: "return", owner: "c1#1.1" }).takeSent()).toEqual([
      "c1 <- returned c1#1.1",
      "c2 <- called c2#1.1 2 1 1000",
    ]);
    expect(server.receives({ type: "return", owner: "c1#1.1" }).takeSent()).toEqual(["c1 <- returned c1#1.1"]);
  });

  it("expires a holder's lease, and skips a client that has stopped asking", () => {
    const server = new Server().takes("c1#1.1").takes("c2#1.1").takes("c3#1.1");
    server.at(600).takes("c3#1.1", 6).takeActions();
    expect(server.at(1_000).timeIsUp().takeSent()).toEqual(["c3 <- called c3#1.1 3 6 1000"]);
  });

  it("gives a skipped client a new number", () => {
    const server = new Server().takes("c1#1.1").takes("c2#1.1").at(1_000).timeIsUp();
    server.takeActions();
    expect(server.takes("c2#1.1", 9).takeSent()).toEqual(["c2 <- called c2#1.1 3 9 1000"]);
  });

  it("gives the called client a full lease after a restart, and then continues in order", () => {
    const server = new Server().takes("c1#1.1").takes("c2#1.1").restarted();
    expect(server.takeActions()).toEqual([
      "fact recovered 1,2 3",
      "sometimes ticket being served at a restart",
      "timer up 1000ms",
    ]);
    expect(server.takes("c2#1.1", 4).takeSent()).toEqual(["c2 <- wait c2#1.1 2"]);
    expect(server.at(900).takes("c2#1.1", 9).at(1_000).timeIsUp().takeSent()).toContain("c2 <- called c2#1.1 2 9 1000");
  });

  it("gives those who wait time to ask again after a restart", () => {
    const server = new Server().takes("c1#1.1").takes("c2#1.1").restarted();
    expect(server.at(499).timeIsUp().takeSent()).toEqual(["c2 <- called c2#1.1 2 0 1000"]);
    const late = new Server().takes("c1#1.1").takes("c2#1.1").restarted();
    expect(late.at(500).timeIsUp().takeSent()).toEqual([]);
  });

  it("extends the lease only for the client that it has called", () => {
    const server = new Server().takes("c1#1.1").takes("c2#1.1");
    server.takeActions();
    expect(server.receives({ type: "extend", owner: "c1#1.1", ticket: 1, nth: 3 }).takeActions()).toEqual([
      "timer up 1000ms",
      "c1 <- extended c1#1.1 3",
    ]);
    expect(server.receives({ type: "extend", owner: "c2#1.1", ticket: 2, nth: 3 }).takeSent()).toEqual([
      "c2 <- not-yours c2#1.1",
    ]);
    expect(server.at(1_000).receives({ type: "extend", owner: "c1#1.1", ticket: 1, nth: 4 }).takeSent()).toEqual([
      "c1 <- not-yours c1#1.1",
    ]);
  });

  it("does not extend a closed ticket, even if a late request gave its owner a new one", () => {
    const server = new Server().takes("c1#1.1");
    server.at(1_000).timeIsUp().takes("c1#1.1");
    server.takeActions();
    expect(server.receives({ type: "extend", owner: "c1#1.1", ticket: 1, nth: 3 }).takeSent()).toEqual([
      "c1 <- not-yours c1#1.1",
    ]);
    expect(server.receives({ type: "extend", owner: "c1#1.1", ticket: 2, nth: 3 }).takeSent()).toEqual([
      "c1 <- extended c1#1.1 3",
    ]);
  });
});

describe("the client", () => {
  it("asks until its number is called, writes with the number, and returns tickets that it no longer needs", () => {
    const ctx = new FakeContext("c1", new FakeDisk(), names);
    const node = new TicketClient(ctx, options);
    node.onRequest({
      id: "c1#1",
      client: "c1",
      serial: 1,
      op: { f: "use", lease: 1_000, hold: 100, value: 7, write: "resource" },
    });
    node.onMessage("server", { type: "wait", owner: "c1#1.1", ticket: 5 });
    ctx.elapsedMs = 100;
    node.onTimer("next");
    node.onMessage("server", { type: "called", owner: "c1#1.1", ticket: 5, nth: 1, leaseMs: 1_000 });
    node.onTimer("next");
    node.onMessage("server", { type: "wait", owner: "c1#0.1", ticket: 4 });
    expect(ctx.effects.filter((line) => /<-|acquired/.test(line))).toEqual([
      "server <- take c1#1.1 1000 0",
      "server <- take c1#1.1 1000 1",
      "fact acquired c1#1.1 1000 990 5",
      "resource <- write c1#1.1 7 5",
      "server <- return c1#0.1",
    ]);
  });
});

describe("the invariants", () => {
  const lastRequests = (name: string): MonitorFixture => new MonitorFixture(invariants, name);
  const say = (all: MonitorFixture, name: "taken" | "called" | "closed", ticket: number): MonitorFixture =>
    all.hear("server", name, { ticket, owner: `c${ticket}#1` });

  it("tickets-are-new refuses a number twice, and a count that has gone back", () => {
    expect(say(say(lastRequests("tickets-are-new"), "taken", 1), "taken", 1).sentences).toEqual([
      "c1#1 got ticket 1 after c1#1 had got ticket 1.",
    ]);
    const back = say(lastRequests("tickets-are-new"), "taken", 7).hear("server", "recovered", { open: [], next: 7 });
    expect(back.sentences).toEqual(["After a restart the next ticket is 7, but c7#1 had already got ticket 7."]);
    expect(
      say(lastRequests("tickets-are-new"), "taken", 7).wiped("server").hear("server", "recovered", { open: [], next: 1 })
        .sentences,
    ).toEqual([]);
  });

  it("order-of-tickets refuses a smaller number after a greater one", () => {
    expect(say(say(lastRequests("order-of-tickets"), "called", 2), "called", 1).sentences).toEqual([
      "Ticket 1 of c1#1 was called after ticket 2 of c2#1.",
    ]);
    expect(say(say(lastRequests("order-of-tickets"), "called", 2), "called", 4).sentences).toEqual([]);
  });

  it("nobody-is-forgotten refuses a number while a smaller one is open", () => {
    const out = (): MonitorFixture => say(say(lastRequests("nobody-is-forgotten"), "taken", 1), "taken", 2);
    expect(say(out(), "called", 2).sentences).toEqual([
      "Ticket 2 of c2#1 was called, while c1#1 was still waiting with ticket 1.",
    ]);
    expect(say(say(out(), "closed", 1), "called", 2).sentences).toEqual([]);
    expect(say(out().hear("server", "recovered", { open: [2], next: 3 }), "called", 2).sentences).toEqual([]);
  });
});
