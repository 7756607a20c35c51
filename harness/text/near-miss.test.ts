import { describe, expect, it } from "vitest";
import { nearCount, nearDurations, nearRange, nearShares } from "./near-miss.ts";

describe("what was probably meant by", () => {
  it.each([
    ["5sec", ["5s"]],
    ["5 seconds", ["5s"]],
    ["5 s", ["5s"]],
    ["5S", ["5s"]],
    ["0,5s", ["0.5s"]],
    ["100µs", ["100us"]],
    ["1min", ["1m"]],
    ["1 hour", ["1h"]],
    ["2 min 30 s", ["150s"]],
    ["30", ["30s", "30ms"]],
    ["soon", []],
    ["5 apples", []],
    ["", []],
  ])("the duration %j", (text, meant) => {
    expect(nearDurations(text)).toEqual(meant);
  });

  it.each([
    ["500ms-2s", "500ms..2s"],
    ["500ms - 2s", "500ms..2s"],
    ["500ms...2s", "500ms..2s"],
    ["500ms .. 2s", "500ms..2s"],
    ["500ms to 2s", "500ms..2s"],
    ["500..2000ms", "500ms..2000ms"],
    ["500ms..2", "500ms..2s"],
    ["1-3s", "1s..3s"],
    ["2s", undefined],
    ["never", undefined],
  ])("the range %j", (text, meant) => {
    expect(nearRange(text)).toBe(meant);
  });

  it.each([
    [0.05, ["5%", "0.05%"]],
    ["0.05", ["5%", "0.05%"]],
    [5, ["5%"]],
    ["5 %", ["5%"]],
    ["0,5%", ["0.5%"]],
    ["5 percent", ["5%"]],
    [120, []],
    ["much", []],
  ])("the share %j", (written, meant) => {
    expect(nearShares(written)).toEqual(meant);
  });

  it.each([
    ["1,000", 1_000],
    ["1_000", 1_000],
    ["10k", 10_000],
    ["100 runs", 100],
    ["many", undefined],
  ])("the count %j", (text, meant) => {
    expect(nearCount(text)).toBe(meant);
  });
});
