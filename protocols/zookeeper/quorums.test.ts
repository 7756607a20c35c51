import { describe, expect, it } from "vitest";
import { Story } from "../testing/story.ts";
import { quorumsAnswer } from "./quorums.ts";

describe("quorums answer first", () => {
  const leads = (before: Story, epoch: number, promises = true): Story =>
    before.receive("s2", "s1", { type: "ACKEPOCH", epoch, promises }).fact("s1", "leads", { epoch });
  const start = (): Story => new Story(quorumsAnswer, { nodes: ["s1", "s2", "s3"] });
  const acknowledged = (): Story => leads(start(), 1).receive("s2", "s1", { type: "ACK", zxid: 5 });

  it("does not count a server that had promised the epoch before", () => {
    expect(leads(start(), 1, false).violations).toEqual([expect.stringContaining("only 1 of 3 servers had promised")]);
  });

  it("allows commits up to what a quorum has acknowledged in this epoch", () => {
    expect(acknowledged().send("s1", "s2", { type: "COMMIT", zxid: 5 }).violations).toEqual([]);
    expect(acknowledged().send("s1", "s2", { type: "COMMIT", zxid: 6 }).violations).toHaveLength(1);
    expect(leads(acknowledged(), 2).send("s1", "s2", { type: "UPTODATE", committed: 5 }).violations).toHaveLength(1);
  });
});
