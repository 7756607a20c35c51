/** What messages of two-phase commit promise, on stories that keep it and on those that do not. */

import { describe, expect, it } from "vitest";
import { named, Story } from "../testing/story.ts";
import { invariants } from "./invariants.ts";

const cluster = {
  nodes: ["coordinator", "p1", "p2"],
  role: (node: string) => (node.startsWith("p") ? "participant" : "coordinator"),
};

describe("logged before it is sent", () => {
  const story = (): Story => new Story(named(invariants, "logged before it is sent"), cluster);

  it("rejects a commit that is sent or acknowledged before it is in the sender's log", () => {
    expect(
      story().fact("p1", "committed", { txn: "t1" }).send("p1", "coordinator", { type: "ack", txn: "t1" }).violations,
    ).toEqual([]);
    expect(story().send("p1", "coordinator", { type: "ack", txn: "t1" }).violations).toEqual([
      "p1 acknowledged the commit of transaction t1, which is not in its log.",
    ]);
    expect(story().send("coordinator", "p1", { type: "commit", txn: "t1" }).violations).toHaveLength(1);
  });
});

describe("refusals bind", () => {
  const story = (): Story => new Story(named(invariants, "refusals bind"), cluster);
  const vote = (yes: boolean) => ({ type: "vote", txn: "t1", yes });

  it("rejects a yes by a participant that has told another one to abort", () => {
    const refused = (): Story => story().send("p1", "p2", { type: "abort", txn: "t1" });
    expect(refused().send("p1", "coordinator", vote(false)).violations).toEqual([]);
    expect(refused().crash("p1").restart("p1").send("p1", "coordinator", vote(true)).violations).toEqual([
      "p1 voted yes on transaction t1, after it had told p2 to abort it.",
    ]);
    expect(
      story().send("coordinator", "p1", { type: "abort", txn: "t1" }).send("p1", "coordinator", vote(true)).violations,
    ).toEqual([]);
  });
});
