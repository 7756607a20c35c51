import { describe, expect, it } from "vitest";
import type { FactSource, Monitor, NodeId } from "../../harness/protocol.ts";
import { named, Story } from "../testing/story.ts";
import { invariants } from "./invariants.ts";

const cluster = { nodes: ["server1", "server2", "resource"], spares: [], role: () => "server" };

/** Feeds synthetic facts to an invariant, and collects its violations. */
class MonitorFixture {
  readonly sentences: string[] = [];
  private readonly monitor: Monitor;
  private ms = 0;

  constructor(name: string) {
    const invariant = invariants.find((one) => one.name === name)!;
    this.monitor = invariant.monitor(cluster, (sentence) => this.sentences.push(sentence));
  }

  at(ms: number): this {
    this.ms = ms;
    return this;
  }

  handleAnswer(node: NodeId, name: string, data: object): this {
    const handleAnswer = this.monitor.facts?.[name] as ((data: object, source: FactSource) => void) | undefined;
    handleAnswer?.(data, { node, atMs: this.ms });
    return this;
  }

  granted(owner: string, token: number, node = "server1"): this {
    return this.handleAnswer(node, "granted", { owner, client: owner.slice(0, 2), token });
  }

  /** For 1000 ms from now. */
  acquired(owner: string): this {
    return this.handleAnswer(owner.slice(0, 2), "acquired", { owner, leaseMs: 1_000, leftMs: 1_000 });
  }
}

describe("one grant a token", () => {
  const heard = (): MonitorFixture => new MonitorFixture("one grant a token").granted("c1#1.1", 4);

  it("rejects one token for two owners, and two for one", () => {
    expect(heard().granted("c2#1.1", 4, "server2").sentences).toEqual([
      "server2 granted the lock to c2#1.1 with the token 4, with which server1 had granted it to c1#1.1.",
    ]);
    expect(heard().granted("c1#1.1", 5).sentences).toHaveLength(1);
  });

  it("lets all servers say the same, and one say it again after a restart", () => {
    expect(heard().granted("c1#1.1", 4, "server2").granted("c2#1.1", 5).granted("c1#1.1", 4).sentences).toEqual([]);
  });
});

describe("lease is kept", () => {
  const heard = (): MonitorFixture => new MonitorFixture("lease is kept").granted("c1#1.1", 4).acquired("c1#1.1");

  it("rejects a grant while another client counts on its lease", () => {
    expect(heard().at(400).granted("c2#1.1", 5).sentences).toEqual([
      "server1 granted the lock to c2#1.1, while c1#1.1 held it with 590 ms of its lease left.",
    ]);
  });

  it("lets the lock change hands when the lease is over, or its holder has left it", () => {
    expect(heard().at(1_000).granted("c2#1.1", 5).sentences).toEqual([]);
    expect(heard().handleAnswer("c1", "left", {}).granted("c2#1.1", 5).sentences).toEqual([]);
  });

  it("accepts a server that lags behind", () => {
    expect(heard().at(2_000).granted("c2#1.1", 5).acquired("c2#1.1").granted("c1#1.1", 4, "server2").sentences).toEqual([]);
  });
});

describe("refuses only the stale", () => {
  const heard = (): MonitorFixture => new MonitorFixture("refuses only the stale").acquired("c1#1.1").acquired("c2#1.1");
  const write = (hearing: MonitorFixture, what: "accepted" | "refused", owner: string): MonitorFixture =>
    hearing.handleAnswer("resource", what, { owner });

  it("rejects a refusal of the newest, and one before anything was accepted", () => {
    expect(write(write(heard(), "accepted", "c2#1.1"), "refused", "c2#1.1").sentences).toHaveLength(1);
    expect(write(heard(), "refused", "c1#1.1").sentences).toHaveLength(1);
  });

  it("lets a write be refused after that of a later holder", () => {
    expect(write(write(heard(), "accepted", "c2#1.1"), "refused", "c1#1.1").sentences).toEqual([]);
  });
});

describe("granted by the log", () => {
  /** c1 has the lock, has extended it once, and c2 asks for it. */
  const held = (): Story => {
    const story = new Story(named(invariants, "granted by the log"), {});
    const ask = (client: string, serial: number, f: string): Story =>
      story.send(client, "server1", { type: "ask", id: `${client}.${serial}`, serial, op: { f, owner: client, client } });
    ask("c1", 1, "acquire");
    ask("c1", 2, "extend");
    ask("c2", 1, "acquire");
    applied(story, 1, "c1.1").fact("server1", "granted", { owner: "c1", token: 1 });
    return applied(story, 2, "c1.2");
  };
  const applied = (story: Story, index: number, request: string): Story =>
    story.fact("server1", "applied", { index, term: 1, request });
  const granted = (story: Story): Story => applied(story, 4, "c2.1").fact("server1", "granted", { owner: "c2", token: 2 });

  it("lets the lock change hands after an expiry that knows the latest extension", () => {
    expect(granted(applied(held(), 3, "expiry#1.1")).violations).toEqual([]);
  });

  it("rejects a grant after an expiry that does not", () => {
    expect(granted(applied(held(), 3, "expiry#1.0")).violations).toEqual([
      "server1 granted the lock to c2, but according to the log c1 still has it, with 1 extensions.",
    ]);
  });

  it("says nothing when a crash has taken a part of what was stated", () => {
    expect(granted(held()).violations).toEqual([]);
  });
});
