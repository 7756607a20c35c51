import { expect, it } from "vitest";
import type { Mutant } from "../../harness/protocol.ts";
import { FakeContext, FakeDisk } from "../locking/testing/fake-context.ts";
import type { Call, FromClient, FromServer } from "./client-messages.ts";
import { zookeeper } from "./index.ts";
import type { Message } from "./messages.ts";
import { mutants } from "./mutants.ts";
import type { Server } from "./server.ts";
import { childrenOf } from "./tree.ts";
import { zxidOf } from "./zxid.ts";

type Variant = Pick<Mutant, "create" | "createClient">;

/** The decision that a mutant gets wrong: a story, and what comes of it with the right nodes and with the wrong ones. */
interface Difference {
  readonly mutant: string;
  story(variant: Variant): unknown;
  readonly right: unknown;
  readonly wrong: unknown;
}

const options = { tick: 100, "init-limit": 1_000, "sync-limit": 500, "session-timeout": 2_000, try: 150 };
const servers = ["server1", "server2", "server3"];
const zxid = zxidOf(1, 1);

function started({ create }: Variant, disk = new FakeDisk()): { ctx: FakeContext; node: Server } {
  const ctx = new FakeContext("server1", disk, servers);
  const node = create(ctx, options) as Server;
  node.onStart();
  return { ctx, node };
}

/** Hears that server3 leads, and that server2 follows it. */
function meetEnsemble(node: Server): void {
  const vote = { leader: "server3", currentEpoch: 0, lastZxid: 0 };
  node.onMessage("server2", { type: "NOTIFICATION", vote, round: 2, state: "FOLLOWING" });
  node.onMessage("server3", { type: "NOTIFICATION", vote, round: 2, state: "LEADING" });
}

/** A follower that has received one transaction, and waits for NEWLEADER. */
function synchronising(variant: Variant): { ctx: FakeContext; node: Server } {
  const { ctx, node } = started(variant);
  meetEnsemble(node);
  node.onMessage("server3", { type: "LEADERINFO", epoch: 1, attempt: 1 });
  node.onMessage("server3", {
    type: "DIFF",
    entries: [{ index: 1, zxid, txn: { f: "createSession", client: "c1" }, origin: null }],
  });
  return { ctx, node };
}

/** Is elected by server2, which has the same history. */
function establish(node: Server, currentEpoch = 0, lastZxid = 0): void {
  const vote = { leader: "server1", currentEpoch, lastZxid };
  node.onMessage("server2", { type: "NOTIFICATION", vote, round: 3, state: "LOOKING" });
  node.onTimer("settle");
  node.onMessage("server2", { type: "FOLLOWERINFO", acceptedEpoch: currentEpoch, attempt: 1 });
  node.onMessage("server2", { type: "ACKEPOCH", epoch: currentEpoch + 1, promises: true, currentEpoch, lastZxid });
  node.onMessage("server2", { type: "ACK", zxid: lastZxid });
}

/** A leader at which c1 has opened a session. */
function withSession(variant: Variant): { ctx: FakeContext; node: Server } {
  const { ctx, node } = started(variant);
  establish(node);
  node.onMessage("c1", { type: "connect", attempt: 1, session: null, seen: 0, watches: [] });
  node.onMessage("server2", { type: "ACK", zxid });
  return { ctx, node };
}

/** Lets time pass at a leader that hears no client, and returns whether it has ended a session. */
function expiresWithin(ctx: FakeContext, node: Server, ms: number): boolean {
  for (let passed = 0; passed < ms; passed += options.tick) {
    ctx.elapsedMs += options.tick;
    node.onMessage("server2", { type: "PING", sessions: [] });
    node.onTimer("tick");
  }
  return ctx.effects.includes("sometimes session expired");
}

/** The client c1, connected to one server at a time. server2 acknowledges whatever that server proposes. */
class Wired {
  readonly ctx = new FakeContext("c1", new FakeDisk(), servers);
  server: ReturnType<typeof started>;
  /** The next calls whose answers are lost with the connection. */
  loses: string[] = [];
  private readonly client;
  private readonly queue: (() => void)[] = [];
  private serial = 0;

  constructor(variant: Variant) {
    this.server = started(variant);
    establish(this.server.node);
    this.client = variant.createClient!(this.ctx, options, {}, zookeeper.client);
    this.ctx.send = (_to, message) => this.queue.push(() => this.deliver(message as FromClient));
  }

  /** Returns the outcome of the operation, if it ends. */
  ask(op: object): string | undefined {
    const id = `c1#${++this.serial}`;
    this.client.onRequest!({ id, client: "c1", serial: this.serial, op });
    this.settle();
    return this.ctx.effects.find((line) => /^(reply|fail|info)/.test(line) && line.includes(id));
  }

  reconnect(): void {
    this.ctx.elapsedMs += 700;
    this.client.onTimer!("beat");
    this.settle();
  }

  private settle(): void {
    while (this.queue.length > 0) this.queue.shift()!();
  }

  private deliver(message: FromClient): void {
    const { ctx, node } = this.server;
    const isLost = message.type === "call" && message.op.f === this.loses[0];
    ctx.send = (to, sent) => {
      const packet = sent as Message | FromServer;
      if (packet.type === "PROPOSAL") this.queue.push(() => node.onMessage(to, { type: "ACK", zxid: packet.entry.zxid }));
      else if (packet.type === "REVALIDATE")
        this.queue.push(() => node.onMessage(to, { ...packet, type: "VALIDATED", alive: true }));
      else if (to === "c1") this.queue.push(() => (isLost ? this.reconnect() : this.client.onMessage("server1", packet)));
    };
    if (isLost) this.loses.shift();
    node.onMessage("c1", message);
  }
}

const differences: readonly Difference[] = [
  {
    mutant: "session-replaced-silently",
    story(variant) {
      const { ctx, node } = synchronising(variant);
      node.onMessage("server3", { type: "NEWLEADER", epoch: 1 });
      node.onMessage("server3", { type: "UPTODATE", committed: zxid });
      node.onMessage("c1", { type: "connect", attempt: 2, session: zxid, seen: zxid, watches: [] });
      return ctx.effects.at(-1);
    },
    right: expect.stringContaining("server3 <- REVALIDATE"),
    wrong: expect.stringContaining("server3 <- REQUEST 0"),
  },
  {
    mutant: "barrier-disowns-its-znode",
    story(variant) {
      const ctx = new FakeContext("c1", new FakeDisk(), servers);
      const client = variant.createClient!(ctx, options, {}, zookeeper.client);
      client.onRequest!({ id: "c1#1", client: "c1", serial: 1, op: { f: "close", hold: 300 } });
      client.onMessage("server1", { type: "connected", attempt: 1_001, connection: 1, session: zxid });
      client.onMessage("server1", { type: "closed", connection: 1 });
      // The znode was created before the connection broke.
      const results: Record<string, object> = { create: { error: "NodeExists" }, sync: {}, getData: { znode: { owner: zxid } } };
      const calls: Call[] = [];
      ctx.send = (_to, message) => calls.push(message as Call);
      client.onMessage("server2", { type: "connected", attempt: 1_002, connection: 2, session: zxid });
      for (const { cxid, op } of calls)
        client.onMessage("server2", {
          type: "answer",
          connection: 2,
          cxid,
          zxid,
          result: results[op.f],
          lastEvent: 0,
          events: [],
        });
      return ctx.effects.at(-1);
    },
    right: "timer next 300ms",
    wrong: "reply c1#1 false",
  },
  {
    mutant: "refuses-history-ahead-of-epoch",
    story(variant) {
      const { ctx } = synchronising(variant);
      try {
        started(variant, ctx.disk);
        return "starts";
      } catch (error) {
        return (error as Error).message;
      }
    },
    right: "starts",
    wrong: "the current epoch is older than the last zxid",
  },
  {
    mutant: "interrupted-sync-stays-in-memory",
    story(variant) {
      const { ctx, node } = synchronising(variant);
      node.onDisconnect("server3");
      meetEnsemble(node);
      node.onMessage("server3", { type: "LEADERINFO", epoch: 2, attempt: 2 });
      node.onMessage("server3", { type: "NEWLEADER", epoch: 2 });
      expect(ctx.effects.at(-1)).toBe(`server3 <- ACK ${zxid}`);
      return started(variant, ctx.disk).node.inspect();
    },
    right: expect.objectContaining({ lastZxid: zxid }),
    wrong: expect.objectContaining({ lastZxid: 0 }),
  },
  {
    mutant: "sessions-on-the-wall-clock",
    story(variant) {
      const expires = (jumpMs: number, withinMs: number): boolean => {
        const { ctx, node } = withSession(variant);
        ctx.aheadMs += jumpMs;
        return expiresWithin(ctx, node, withinMs);
      };
      return { live: expires(5_000, 100), dead: expires(-600_000, 60_000) };
    },
    right: { live: false, dead: true },
    wrong: { live: true, dead: false },
  },
  {
    mutant: "sessions-of-a-diff-unknown",
    story(variant) {
      const { ctx, node } = synchronising(variant);
      node.onMessage("server3", { type: "NEWLEADER", epoch: 1 });
      node.onMessage("server3", { type: "UPTODATE", committed: zxid });
      const txn = { f: "create", path: "/barrier", data: null, owner: zxid } as const;
      node.onMessage("server3", { type: "PROPOSAL", entry: { index: 2, zxid: zxid + 1, txn, origin: null } });
      node.onDisconnect("server3");
      establish(node, 1, zxid + 1);
      return { barrier: "/barrier" in node["tree"].znodes, expires: expiresWithin(ctx, node, 60_000) };
    },
    right: { barrier: true, expires: true },
    wrong: { barrier: false, expires: false },
  },
  {
    mutant: "serves-a-closing-session",
    story(variant) {
      const { ctx, node } = withSession(variant);
      expect(expiresWithin(ctx, node, 2_100)).toBe(true);
      const op = { f: "create", path: "/barrier", data: null, ephemeral: true } as const;
      node.onMessage("c1", { type: "call", connection: 1, cxid: 1, op, heard: 0 });
      node.onMessage("server2", { type: "ACK", zxid: zxid + 1 });
      node.onMessage("server2", { type: "ACK", zxid: zxid + 2 });
      expect(node["tree"].sessions).toEqual({});
      return Object.keys(node["tree"].znodes);
    },
    right: ["/"],
    wrong: ["/", "/barrier"],
  },
  {
    mutant: "barrier-passed-on-reconnect",
    story(variant) {
      const wired = new Wired(variant);
      const { node } = wired.server;
      node.onMessage("c2", { type: "connect", attempt: 1, session: null, seen: 0, watches: [] });
      node.onMessage("server2", { type: "ACK", zxid });
      const op = { f: "create", path: "/barrier", data: null, ephemeral: true } as const;
      node.onMessage("c2", { type: "call", connection: 1, cxid: 1, op, heard: 0 });
      node.onMessage("server2", { type: "ACK", zxid: zxid + 1 });
      expect(wired.ask({ f: "pass" })).toBeUndefined();
      wired.reconnect();
      return wired.ctx.effects.includes("reply c1#1 null");
    },
    right: false,
    wrong: true,
  },
  {
    mutant: "swap-retried-blindly",
    story(variant) {
      const wired = new Wired(variant);
      wired.ask({ f: "swap", key: "a", value: 1 });
      wired.loses = ["setData"];
      return wired.ask({ f: "swap", key: "a", value: 2 });
    },
    right: "reply c1#2 1",
    wrong: "reply c1#2 2",
  },
  {
    mutant: "failed-acquire-leaves-its-znode",
    story(variant) {
      const wired = new Wired(variant);
      const use = { f: "use", hold: 300, value: 7 };
      const { node } = wired.server;
      node.onMessage("c2", { type: "connect", attempt: 1, session: null, seen: 0, watches: [] });
      node.onMessage("server2", { type: "ACK", zxid });
      node.onMessage("c2", { type: "call", connection: 1, cxid: 1, op: { f: "create", path: "/lock", data: null }, heard: 0 });
      wired.loses = ["getChildren", "getChildren"];
      if (wired.ask(use)?.startsWith("fail")) wired.ask(use);
      const acquired = wired.ctx.effects.some((line) => line.startsWith("fact acquired"));
      return { acquired, waiting: childrenOf(wired.server.node["tree"], "/lock").length };
    },
    right: { acquired: true, waiting: 1 },
    wrong: { acquired: false, waiting: 2 },
  },
  {
    mutant: "follower-reads-without-zxid",
    story(variant) {
      const wired = new Wired(variant);
      const peek = { f: "peek", key: "a" };
      wired.ask(peek);
      // The leader is paused and replaced. The client moves to a follower of the next one, and back.
      const old = wired.server;
      wired.server = started(variant);
      const { node } = wired.server;
      meetEnsemble(node);
      node.onMessage("server3", { type: "LEADERINFO", epoch: 2, attempt: 1 });
      const created = {
        index: 2,
        zxid: zxidOf(2, 1),
        txn: { f: "create", path: "/a", data: 7, owner: null },
        origin: null,
      } as const;
      node.onMessage("server3", { type: "DIFF", entries: [...old.node["history"].after(0), created] });
      node.onMessage("server3", { type: "NEWLEADER", epoch: 2 });
      node.onMessage("server3", { type: "UPTODATE", committed: created.zxid });
      wired.reconnect();
      expect(wired.ask(peek)).toBe("reply c1#2 7");
      wired.server = old;
      wired.reconnect();
      return wired.ask(peek);
    },
    right: undefined,
    wrong: "reply c1#3 null",
  },
  {
    mutant: "refuses-an-empty-log-file",
    story(variant) {
      const { ctx, node } = started(variant);
      establish(node);
      // The crash comes after the first write for a transaction.
      ctx.disk.recordEffect = () => {
        throw new Error("crash");
      };
      expect(() => node.onMessage("c1", { type: "connect", attempt: 1, session: null, seen: 0, watches: [] })).toThrow("crash");
      try {
        started(variant, ctx.disk);
        return "starts";
      } catch (error) {
        return (error as Error).message;
      }
    },
    right: "starts",
    wrong: "the newest log file is empty",
  },
];

it.each(differences)("$mutant differs in one decision", ({ mutant, story, right, wrong }) => {
  expect(story(zookeeper)).toEqual(right);
  expect(story(mutants.find(({ name }) => name === mutant)!)).toEqual(wrong);
});

it.each([
  [1, false],
  [2, true],
])("the correct leader of epoch 1 meets a server that has promised epoch %i; it steps down: %s", (acceptedEpoch, stepsDown) => {
  const { ctx, node } = started(zookeeper);
  const vote = { leader: "server1", currentEpoch: 0, lastZxid: 0 };
  node.onMessage("server2", { type: "NOTIFICATION", vote, round: 1, state: "LOOKING" });
  node.onTimer("settle");
  node.onMessage("server2", { type: "FOLLOWERINFO", acceptedEpoch: 0, attempt: 1 });
  const before = ctx.effects.length;
  node.onMessage("server3", { type: "FOLLOWERINFO", acceptedEpoch, attempt: 1 });
  expect(ctx.effects.slice(before).some((line) => line.includes("LOOKING"))).toBe(stepsDown);
});
