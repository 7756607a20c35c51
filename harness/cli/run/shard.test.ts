/** The shard of this machine: given explicitly, or read from each CI server's variables. */

import { describe, expect, it } from "vitest";
import { readShard } from "./shard.ts";

describe("--shard", () => {
  it.each([
    ["2/4", {}, { index: 2, of: 4 }],
    ["auto", { CI_NODE_INDEX: "2", CI_NODE_TOTAL: "4" }, { index: 2, of: 4 }],
    ["auto", { JOB_COMPLETION_INDEX: "0", JOB_COMPLETIONS: "3" }, { index: 1, of: 3 }],
    ["auto", { CIRCLE_NODE_INDEX: "1", CIRCLE_NODE_TOTAL: "2" }, { index: 2, of: 2 }],
  ])("%s with %j", (text, env, shard) => {
    expect(readShard(text, env)).toEqual(shard);
  });

  it.each([
    ["0/4", {}, "--shard 0/4"],
    ["5/4", {}, "--shard 5/4"],
    ["two", {}, "--shard two"],
    ["auto", {}, "CI_NODE_INDEX"],
    ["auto", { JOB_COMPLETION_INDEX: "0" }, "JOB_COMPLETIONS"],
    ["auto", { CI_NODE_INDEX: "0", CI_NODE_TOTAL: "4" }, '"0"'],
  ])("%s with %j is refused", (text, env, what) => {
    expect(() => readShard(text, env)).toThrow(
      expect.objectContaining({ code: "shards", message: expect.stringContaining(what) }),
    );
  });
});
