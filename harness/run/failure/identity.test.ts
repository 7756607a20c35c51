/** Groups violations of the same kind: by code, or by message where a user's invariant has no code. */

import { describe, expect, it } from "vitest";
import type { Violation } from "../run.ts";
import { coversCause, shapeKey, violationShape } from "./identity.ts";

const violation = (sentence: string, check = "election safety"): Violation => ({ family: "invariant", check, sentence, atUs: 1 });

describe("the shape of a violation", () => {
  it("leaves out nodes, numbers, times and values", () => {
    const [a, b] = [
      violation('n3 was elected leader of term 2, which had elected n1 already, with {"x":1} after 3.5ms (raft.ts:12)'),
      violation('n12 was elected leader of term 77, which had elected n4 already, with {"y":[2]} after 812ms (raft.ts:13)'),
    ];
    expect(violationShape(a!)).toBe(
      "invariant/election safety: n# was elected leader of term #, which had elected n# already, with . after #",
    );
    expect(shapeKey(a!)).toBe(shapeKey(b!));
  });

  it("treats a list like a single element", () => {
    expect(violationShape(violation("n1, n2 and n3 agree"))).toBe(violationShape(violation("n1 and n5 agree")));
  });

  it("treats all unrepeatable runs as one bug, whichever event differs first", () => {
    const [a, b] = ["4e627c9c594fb161", "efd6f02ec3f1ad4f"].map((digest) =>
      violation(`seed 1 gave the digest ${digest}; they part at event 9: send at n1, and then timer at n2`, "determinism"),
    );
    expect(shapeKey(a!)).toBe(shapeKey(b!));
  });

  it("tells different sentences and different checks apart", () => {
    expect(shapeKey(violation("n1 lost entry 3"))).not.toBe(shapeKey(violation("n1 was elected twice")));
    expect(shapeKey(violation("n1 lost entry 3"))).not.toBe(shapeKey(violation("n1 lost entry 3", "log matching")));
  });

  it("has a bounded number of variants for one check, whatever the sentences say", () => {
    const names = Array.from({ length: 5_000 }, (_, i) =>
      shapeKey(violation(`reason ${"abcdefghij"[i % 10]}${"x".repeat(i % 500)}`)),
    );
    expect(new Set(names).size).toBeLessThanOrEqual(64);
  });

  it("is the code, however the sentence is worded", () => {
    const coded = { family: "invariant", check: "one vote a term", code: "voted-twice", data: { node: "n1" }, atUs: 1 } as const;
    const [a, b] = ["n1 voted twice", "a second vote of n1"].map((sentence) => violationShape({ ...coded, sentence }));
    expect(a).toBe("invariant/one vote a term: voted-twice");
    expect(b).toBe(a);
  });

  it("is the sentence of the first release for what that release could find, as baselines store it", () => {
    const data = { node: "n3", term: 2, other: "n1" };
    const reworded = {
      family: "invariant",
      check: "election safety",
      sentence: "Two leaders.",
      code: "two-leaders",
      atUs: 1,
    } as const;
    const stored = "n# was elected leader of term #, which had elected n# already.";
    expect(violationShape({ ...reworded, data })).toBe(`invariant/election safety: ${stored}`);
    // The same invariant of one part of a protocol.
    const ofPart = { ...reworded, check: "shard: election safety", data: { ...data, part: "shard" } };
    expect(violationShape(ofPart)).toBe(`invariant/shard: election safety: shard: ${stored}`);
  });

  it("tells wrong calls of ctx apart, as the first release did", () => {
    const call = { family: "contract", check: "contract", sentence: "", code: "wrong-call", atUs: 1 } as const;
    const data = { call: "ctx.setTimer", node: "n1", timer: "retry", afterMs: Number.NaN, handler: "start" };
    expect(violationShape({ ...call, data })).toBe(
      'contract: n# called ctx.setTimer(".", NaN); expected a number of ms, # or more, in start',
    );
  });
});

it("one error at one line is one bug in whichever handler, and keeps the shapes that baselines store", () => {
  const crash = (handler: string, site: string): Violation => ({
    ...{ family: "contract", check: "contract", code: "handler-threw", sentence: "", atUs: 1, site },
    data: { node: "api", handler, error: "TypeError: x is null" },
  });
  expect(shapeKey(crash("timer ", "a.js:4"))).toBe(shapeKey(crash("order reset db", "a.js:4")));
  expect(shapeKey(crash("timer ", "a.js:4"))).not.toBe(shapeKey(crash("timer ", "a.js:5")));
  expect(violationShape(crash("order reset db", "a.js:4"))).toBe("contract: api threw in order reset db: TypeError: x is null");
});

it.each([
  ["no cause accepts any", undefined, ["SIGSEGV", "waits in f"], true],
  ["a cause accepts itself", ["SIGSEGV"], ["SIGSEGV"], true],
  ["a cause accepts no other", ["SIGSEGV"], ["SIGABRT"], false],
  ["no place accepts a hang anywhere", ["no port"], ["no port", "waits in f"], true],
  ["a place accepts itself", ["no port", "waits in f"], ["no port", "waits in f"], true],
  ["a place accepts no other", ["no port", "waits in f"], ["no port", "waits in g"], false],
  ["a place accepts a hang whose place is unknown", ["no port", "waits in f"], ["no port"], true],
  ["one conflict does not accept two of it", ["UPDATE a"], ["UPDATE a", "UPDATE a"], false],
])("a baseline's entry with %s", (_name, known, found, expected) => {
  expect(coversCause(known, found)).toBe(expected);
});
