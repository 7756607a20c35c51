import { describe, expect, it } from "vitest";
import type { FactSource, Monitor, NodeId } from "../../harness/protocol.ts";
import { invariants } from "./invariants.ts";

/** Feeds synthetic facts to an invariant, and collects its violations. */
class MonitorFixture {
  readonly sentences: string[] = [];
  private readonly monitor: Monitor;

  constructor(name: string) {
    const cluster = { nodes: ["n1", "n2", "n3"], spares: [], role: () => "server" };
    this.monitor = invariants.find((one) => one.name === name)!.monitor(cluster, (sentence) => this.sentences.push(sentence));
  }

  hear(node: NodeId, name: string, data: object, key = "d1"): this {
    const hear = this.monitor.facts?.[name] as ((data: object, source: FactSource) => void) | undefined;
    hear?.({ key, ...data }, { node, atMs: 0 });
    return this;
  }
}

it("agreement rejects two decisions for one key, even by one server, but not for different keys", () => {
  const one = (): MonitorFixture => new MonitorFixture("agreement").hear("n1", "decided", { value: 5 });
  expect(one().hear("n2", "decided", { value: 4 }).sentences).toEqual(["n2 has decided 4 for d1, but n1 has decided 5."]);
  expect(one().hear("n1", "decided", { value: 4 }).sentences).toHaveLength(1);
  expect(one().hear("n2", "decided", { value: 5 }).hear("n2", "decided", { value: 4 }, "d2").sentences).toEqual([]);
});

it("validity rejects a value that was no server's input", () => {
  const input = (): MonitorFixture => new MonitorFixture("validity").hear("n1", "input", { value: 5 });
  expect(input().hear("n2", "decided", { value: 5 }).sentences).toEqual([]);
  expect(input().hear("n2", "decided", { value: 5 }, "d2").sentences).toEqual([
    "n2 has decided 5 for d2, which was no server's input.",
  ]);
});

describe("equal sets", () => {
  it("rejects two ends of which one knows more, although both decide the same", () => {
    const one = new MonitorFixture("equal sets").hear("n1", "flooded", { values: [3, 5] });
    expect(one.hear("n2", "flooded", { values: [3, 5] }).sentences).toEqual([]);
    expect(one.hear("n3", "flooded", { values: [3] }).sentences).toEqual([
      "After the last round for d1, n3 knows 3, but n1 knew 3, 5.",
    ]);
  });
});
