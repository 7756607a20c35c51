/** The invariants on stories that they must accept and on those that they must reject. */

import { describe, expect, it } from "vitest";
import { named, Story } from "../testing/story.ts";
import { invariants } from "./invariants.ts";

const partition = "orders-0";
const nodes = ["broker1", "broker2", "broker3"];
const options = { acks: "all", "min-insync-replicas": 2 };
const record = (offset: number, epoch: number, value: number) => ({ offset, epoch, value });
const about = (name: string): Story => new Story(named(invariants, name), { nodes, options });
const appends = (story: Story, node: string, ...records: object[]): Story => story.fact(node, "appended", { partition, records });
const send = { f: "send", key: "k1", value: 7 };

describe("acknowledged records are kept", () => {
  it("rejects a later leader without one", () => {
    const story = appends(about("acknowledged records are kept"), "broker1", record(0, 1, 7));
    story.fact("broker1", "leads", { partition, epoch: 1 }).answer("c1", send, { partition, offset: 0 });
    expect(story.violations).toEqual([]);
    expect(story.fact("broker2", "leads", { partition, epoch: 2 }).violations).toEqual([
      "broker2 leads orders-0 in epoch 2 without record 7, which was acknowledged to c1 at offset 0.",
    ]);
  });
});

describe("only committed records are read", () => {
  const poll = (story: Story, value: number): Story =>
    story.answer("c2", { f: "poll", work: 1 }, [{ partition, offset: 0, value }]);
  const sent = (): Story =>
    appends(about("only committed records are read"), "broker1", record(0, 1, 7)).send("c1", "broker1", {
      type: "Produce",
      partition,
      value: 7,
    });

  it("rejects what may still be lost, and what was never sent", () => {
    expect(poll(sent().fact("broker1", "committed", { partition, epoch: 1, end: 1 }), 7).violations).toEqual([]);
    expect(poll(sent(), 7).violations).toEqual([
      "c2 read record 7 at offset 0 of orders-0, which is not committed and may still be lost.",
    ]);
    expect(poll(sent(), 8).violations[0]).toBe("c2 read record 8 at offset 0 of orders-0, which no producer has sent there.");
  });
});

describe("committed records", () => {
  const commits = (name: string, ...values: number[]): Story => {
    const story = about(name);
    for (const value of [7, 8]) story.send("c1", "broker1", { type: "Produce", partition, value });
    appends(story, "broker1", ...values.map((value, offset) => record(offset, 1, value)));
    return story.fact("broker1", "committed", { partition, epoch: 1, end: values.length });
  };

  it("appear once", () => {
    expect(commits("no record twice", 7, 8).violations).toEqual([]);
    expect(commits("no record twice", 7, 8, 7).violations).toEqual([
      "Record 7 is committed twice in orders-0: at offset 0 and at offset 2.",
    ]);
  });

  it("appear in the order of sending", () => {
    expect(commits("order in a partition", 7, 8).violations).toEqual([]);
    expect(commits("order in a partition", 8, 7).violations).toEqual([
      "c1 sent record 7 before record 8, but record 7 comes later in orders-0, at offset 1.",
    ]);
  });
});

describe("the lemmas", () => {
  it("reject two leaders in one epoch", () => {
    const story = about("one leader per epoch").fact("broker1", "leads", { partition, epoch: 3 });
    expect(story.fact("broker1", "leads", { partition, epoch: 3 }).violations).toEqual([]);
    expect(story.fact("broker2", "leads", { partition, epoch: 3 }).violations).toHaveLength(1);
  });

  it("reject two records of one epoch at one offset", () => {
    const story = appends(about("log matching"), "broker1", record(0, 1, 7));
    expect(appends(story, "broker2", record(0, 1, 7)).violations).toEqual([]);
    expect(appends(story, "broker3", record(0, 1, 8)).violations).toHaveLength(1);
  });

  it("reject an in-sync replica without a committed record", () => {
    const story = appends(about("in-sync replicas have every committed record"), "broker1", record(0, 1, 7));
    story.fact("controller", "partition", { partition, isr: ["broker1"] });
    expect(story.fact("broker1", "committed", { partition, epoch: 1, end: 1 }).violations).toEqual([]);
    expect(story.fact("controller", "partition", { partition, isr: ["broker1", "broker2"] }).violations).toEqual([
      "broker2 counts as in sync without the committed record 7 at offset 0 of orders-0.",
    ]);
  });

  it("reject an acknowledgement with too few copies", () => {
    const story = appends(about("acknowledged on enough disks"), "broker1", record(0, 1, 7));
    expect(story.answer("c1", send, { partition, offset: 0 }).violations).toEqual([
      "The record 7 at offset 0 of orders-0 was acknowledged while 1 of the brokers had it on disk; min.insync.replicas is 2.",
    ]);
  });
});

describe("the consumer group", () => {
  const assigned = (story: Story, client: string, generation: number, position: number): Story =>
    story.fact(client, "assigned", { generation, positions: { [partition]: position } });
  const processed = (story: Story, generation: number, offset: number): Story =>
    story.fact("c1", "processed", { generation, records: [{ partition, offset }] });
  /** `at`: the place of the commit in the log. */
  const committed = (story: Story, generation: number, offset: number, at = 0): Story =>
    story.fact("broker1", "offsets-committed", { generation, offsets: { [partition]: offset }, at });

  it("skips no record", () => {
    const story = processed(about("no record is skipped"), 1, 0);
    expect(assigned(story, "c2", 2, 1).violations).toEqual([]);
    expect(assigned(story, "c2", 2, 2).violations).toEqual([
      "c2 begins to read orders-0 at offset 2, but the record at offset 1 was never processed.",
    ]);
  });

  it("keeps committed offsets", () => {
    const story = committed(about("committed offsets are kept"), 1, 4);
    expect(assigned(story, "c2", 2, 4).violations).toEqual([]);
    expect(assigned(story, "c2", 2, 3).violations).toEqual([
      "c2 begins to read orders-0 at offset 3 in generation 2, although offset 4 was committed in generation 1.",
    ]);
  });

  it("has one consumer for a partition, whose predecessor commits nothing more", () => {
    expect(assigned(assigned(about("one consumer for a partition"), "c1", 1, 0), "c2", 1, 0).violations).toHaveLength(1);
    const story = about("commits of the current generation").fact("broker1", "generation-committed", { generation: 2, at: 5 });
    expect(committed(story, 2, 1, 6).violations).toEqual([]);
    // A coordinator that was paused states late what had been committed before.
    expect(committed(story, 1, 1, 4).violations).toEqual([]);
    expect(committed(story, 1, 1, 7).violations).toHaveLength(1);
  });

  it("never sets an offset back, in the order of the log", () => {
    const story = committed(about("committed offsets only grow"), 1, 4, 8);
    expect(committed(story, 1, 3, 7).violations).toEqual([]);
    expect(committed(story, 1, 3, 9).violations).toEqual(["broker1 has set the committed offset of orders-0 back from 4 to 3."]);
  });

  it("reads every offset in turn", () => {
    const story = assigned(about("consumers read every offset"), "c1", 1, 3);
    expect(processed(processed(story, 1, 3), 1, 4).violations).toEqual([]);
    expect(processed(story, 1, 6).violations).toEqual([
      "c1 processes offset 6 of orders-0 in generation 1, where offset 5 is next.",
    ]);
  });
});
