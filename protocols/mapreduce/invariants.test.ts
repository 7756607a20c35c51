/** The invariants on stories that they must accept and on those that they must reject. */

import { describe, expect, it } from "vitest";
import { named, Story } from "../testing/story.ts";
import { invariants } from "./invariants.ts";

const about = (name: string): Story => new Story(named(invariants, name), {});

describe("output of a sequential run", () => {
  it("counts every word once", () => {
    const asked = { f: "count", documents: ["a b", "b"] };
    const story = about("output of a sequential run").answer("c1", asked, { a: 1, b: 2 });
    expect(story.violations).toEqual([]);
    expect(story.answer("c1", asked, { a: 1, b: 4 }).answer("c1", asked, { a: 1 }).violations).toEqual([
      'c1 received a count of 4 for "b"; a sequential run counts 2.',
      'c1 received a count of 0 for "b"; a sequential run counts 2.',
    ]);
  });
});

describe("output files are whole", () => {
  it("hold all words of their reduce task", () => {
    const story = about("output files are whole");
    const task = { kind: "map", job: "c1#1", number: 0, document: "a b", regions: 1 };
    story.send("master1", "worker1", { type: "assign", task });
    expect(story.fact("storage", "output", { file: "c1#1/output-0", counts: { a: 1, b: 1 } }).violations).toEqual([]);
    expect(story.fact("storage", "output", { file: "c1#1/output-0", counts: { a: 1 } }).violations).toEqual([
      'The output file c1#1/output-0 counts "b" 0 times instead of 1.',
    ]);
  });
});

describe("output is renamed into place", () => {
  it("and never written where readers look for it", () => {
    const story = about("output is renamed into place");
    const task = { kind: "reduce", job: "c1#1", number: 0, maps: [], regions: 1 };
    story.send("master1", "worker1", { type: "assign", task });
    const write = (file: string) => ({ type: "write-file", file, part: "a", counts: {} });
    expect(story.send("worker1", "storage", write("c1#1/output-0 of 1.1")).violations).toEqual([]);
    expect(story.send("worker1", "storage", write("c1#1/output-0")).violations).toEqual([
      "worker1 writes to the output file c1#1/output-0 directly, so readers and other executions can see a partial file.",
    ]);
  });
});

describe("the masters", () => {
  it("are one in each epoch", () => {
    const story = about("one master per epoch").fact("master1", "master", { epoch: 1 }).fact("master2", "master", { epoch: 2 });
    expect(story.violations).toEqual([]);
    expect(story.fact("master1", "master", { epoch: 2 }).violations).toEqual([
      "master2 and master1 are both the master of epoch 2.",
    ]);
  });
});
