import { spawnSync } from "node:child_process";
import { expect, it } from "vitest";
import { collectorFlags } from "./webassembly.ts";

// For a flag that it no longer has, V8 would print an error in the middle of a campaign.
it("sets only flags that this version of V8 has", () => {
  const { status, stderr } = spawnSync(process.execPath, [...collectorFlags, "--eval", "0"], { encoding: "utf8" });
  expect({ status, stderr }).toEqual({ status: 0, stderr: "" });
});
