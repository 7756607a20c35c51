import { describe, expect, it } from "vitest";
import type { FactSource, Monitor, NodeId } from "../../harness/protocol.ts";
import { invariants } from "./invariants.ts";

/** Feeds synthetic facts about "d1" of five servers to an invariant, and collects its violations. */
class MonitorFixture {
  readonly sentences: string[] = [];
  private readonly monitor: Monitor;

  constructor(name: string) {
    const cluster = { nodes: ["n1", "n2", "n3", "n4", "n5"], spares: [], role: () => "server" };
    this.monitor = invariants.find((one) => one.name === name)!.monitor(cluster, (sentence) => this.sentences.push(sentence));
  }

  reports(node: NodeId, round: number, value: 0 | 1): this {
    return this.receive("report", { key: "d1", round, value }, node);
  }
  proposes(node: NodeId, round: number, value: 0 | 1 | "?"): this {
    return this.receive("proposal", { key: "d1", round, value }, node);
  }
  decides(node: NodeId, value: 0 | 1, round?: number, key = "d1"): this {
    return this.receive("decided", { key, value, ...(round !== undefined && { round }) }, node);
  }
  wiped(node: NodeId): this {
    this.monitor.onWipe?.(node);
    return this;
  }

  private receive(name: string, data: object, node: NodeId): this {
    const receive = this.monitor.facts?.[name] as ((data: object, source: FactSource) => void) | undefined;
    receive?.(data, { node, atMs: 0 });
    return this;
  }
}

describe("agreement", () => {
  it("rejects two decisions for one key, even by one server, but not for different keys", () => {
    expect(new MonitorFixture("agreement").decides("n1", 0).decides("n2", 1).sentences).toEqual([
      "n2 has decided 1 for d1, but n1 has decided 0.",
    ]);
    expect(new MonitorFixture("agreement").decides("n1", 0).decides("n1", 1).sentences).toHaveLength(1);
    expect(new MonitorFixture("agreement").decides("n1", 0).decides("n2", 0).decides("n2", 1, 1, "d2").sentences).toEqual([]);
  });
});

describe("validity", () => {
  it("rejects a value that was no server's input", () => {
    expect(new MonitorFixture("validity").reports("n1", 1, 0).reports("n2", 2, 1).decides("n1", 1).sentences).toEqual([
      "n1 has decided 1 for d1, which was no server's input.",
    ]);
    expect(new MonitorFixture("validity").reports("n1", 1, 0).decides("n2", 0).sentences).toEqual([]);
  });
});

describe("one word a step", () => {
  it("rejects a server that comes back and says something else", () => {
    expect(new MonitorFixture("one word a step").reports("n1", 2, 0).reports("n1", 2, 1).sentences).toEqual([
      "n1 had sent the report 0 in round 2 of d1, and now sends 1.",
    ]);
    expect(new MonitorFixture("one word a step").proposes("n1", 2, "?").proposes("n1", 2, 1).sentences).toHaveLength(1);
  });

  it("lets it say the same again, another thing in another step, and anything after its disk is gone", () => {
    const all = new MonitorFixture("one word a step")
      .reports("n1", 2, 0)
      .reports("n1", 2, 0)
      .reports("n1", 3, 1)
      .proposes("n1", 2, 1);
    expect(all.reports("n2", 2, 1).wiped("n1").reports("n1", 2, 1).sentences).toEqual([]);
  });
});

describe("majority behind a proposal", () => {
  it("rejects a proposal with half of the servers behind it, or with reports of another round", () => {
    const two = new MonitorFixture("majority behind a proposal").reports("n1", 1, 0).reports("n2", 1, 0);
    expect(two.reports("n3", 2, 0).reports("n4", 1, 1).proposes("n1", 1, 0).sentences).toEqual([
      "n1 proposes 0 in round 1 of d1, which 2 of 5 servers have reported.",
    ]);
  });

  it("counts a server once, and accepts any empty proposal", () => {
    const two = new MonitorFixture("majority behind a proposal").reports("n1", 1, 0).reports("n2", 1, 0);
    expect(two.reports("n2", 1, 0).proposes("n1", 1, "?").sentences).toEqual([]);
    expect(two.proposes("n1", 1, 0).sentences).toHaveLength(1);
    expect(two.reports("n5", 1, 0).proposes("n2", 1, 0).sentences).toHaveLength(1);
  });
});

describe("one proposal a round", () => {
  it("rejects two, lets some propose nothing, and takes each round for itself", () => {
    const received = new MonitorFixture("one proposal a round").proposes("n1", 1, 0).proposes("n2", 1, "?").proposes("n2", 2, 1);
    expect(received.sentences).toEqual([]);
    expect(received.proposes("n3", 1, 1).sentences).toEqual(["n3 proposes 1 in round 1 of d1, but n1 proposes 0."]);
  });
});

describe("decision binds", () => {
  const sentence = "n1 has decided 0 in round 2 of d1, but n2 reports 1 in round 3.";

  it("rejects another value in a later round, whichever was heard first", () => {
    expect(new MonitorFixture("decision binds").decides("n1", 0, 2).reports("n2", 3, 1).sentences).toEqual([sentence]);
    expect(new MonitorFixture("decision binds").reports("n2", 3, 1).decides("n1", 0, 2).sentences).toEqual([sentence]);
  });

  it("ignores earlier rounds, and decisions learned from another server", () => {
    const received = new MonitorFixture("decision binds").reports("n2", 2, 1).decides("n1", 0, 2).reports("n3", 3, 0);
    expect(received.decides("n4", 0).sentences).toEqual([]);
  });
});
