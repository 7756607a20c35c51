import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { Cluster } from "./fault.ts";
import { type Choice, generateTarget, parseTarget } from "./target.ts";

function cluster(count: number): Cluster {
  const servers = Array.from({ length: count }, (_, i) => ({ id: `n${i + 1}`, role: "server" }));
  return { servers, clients: ["c1", "c2"], selectors: ["leader"] };
}

const mixed: Cluster = {
  servers: [
    { id: "coordinator", role: "coordinator" },
    { id: "participant1", role: "participant" },
    { id: "participant2", role: "participant" },
  ],
  clients: [],
  selectors: ["leader"],
};

function sizes(value: string | number, count: number): [number, number] {
  const { min, max } = parseTarget(value, cluster(count)) as Extract<Choice, { min: number }>;
  return [min, max];
}

describe("what a target means", () => {
  test("a name is that node, server or client", () => {
    expect(parseTarget("n2", cluster(3))).toEqual({ pool: ["n2"], min: 1, max: 1 });
    expect(parseTarget("c1", cluster(3))).toEqual({ pool: ["c1"], min: 1, max: 1 });
  });

  test("a role is one of its nodes, but a node of that name goes first", () => {
    expect(parseTarget("participant", mixed)).toEqual({ pool: ["participant1", "participant2"], min: 1, max: 1 });
    expect(parseTarget("coordinator", mixed)).toEqual({ pool: ["coordinator"], min: 1, max: 1 });
  });

  test("a selector stays what it is: only the run can resolve it", () => {
    expect(parseTarget("leader", cluster(3))).toEqual({ select: "leader" });
  });

  test.each([
    [3, [1, 1], [2, 2]],
    [4, [1, 1], [3, 3]],
    [5, [1, 2], [3, 4]],
    [7, [1, 3], [4, 6]],
  ])("of %i servers a minority is %j, a majority %j", (count, minority, majority) => {
    expect(sizes("minority", count)).toEqual(minority);
    expect(sizes("majority", count)).toEqual(majority);
    expect(minority[1]! * 2).toBeLessThan(count);
    expect(majority[0]! * 2).toBeGreaterThan(count);
  });

  test("any picks every server eventually, and never a client", () => {
    const generated = fc.sample(generateTarget("any", cluster(3)), { numRuns: 100, seed: 1 });
    expect(new Set(generated.map((chosen) => JSON.stringify(chosen)))).toEqual(
      new Set(['{"nodes":["n1"]}', '{"nodes":["n2"]}', '{"nodes":["n3"]}']),
    );
  });

  test("a number is that many servers", () => {
    for (const chosen of fc.sample(generateTarget(2, cluster(5)), { numRuns: 50, seed: 1 })) {
      expect("nodes" in chosen && new Set(chosen.nodes).size).toBe(2);
    }
  });
});

describe("an invalid target is reported", () => {
  test.each([
    ["leadr", '"leadr" is not a node, role or selector of this cluster; did you mean "leader"?'],
    ["n9", '"n9" is not a node, role or selector of this cluster; expected one of n1, n2, n3, c1, c2, leader, server, any'],
    [4, "4 servers cannot be chosen: this cluster has only 3; write 3 or less"],
    [["n1", "n1"], 'the node "n1" is listed twice; list it once'],
    [["n1", "c9"], 'there is no node "c9" in this cluster'],
  ] as const)("%j", (value, sentence) => {
    expect(parseTarget(value, cluster(3))).toContain(sentence);
  });

  test("a minority of one or two servers", () => {
    expect(parseTarget("minority", cluster(1))).toContain("a cluster of 1 server has no minority");
    expect(parseTarget("minority", cluster(2))).toContain("a cluster of 2 servers has no minority");
  });

  test("a client where there is none", () => {
    expect(parseTarget("one client", mixed)).toBe("there is no client in this cluster");
  });
});
