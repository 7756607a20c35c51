/** Links to a moment, and label overlap. */

import { describe, expect, it } from "vitest";
import { type Box, overlap } from "../draw/labels.ts";
import { nothingHidden } from "../filter.ts";
import { type Address, readAddress, writeAddress } from "./address.ts";

describe("an address", () => {
  const whole: Address = {
    event: 42.5,
    from: 1_000,
    to: 9_000,
    axis: "clock",
    operation: "probe-c1-0",
    filter: { nodes: new Set(["n3"]), names: new Set(["request write & more"]), groups: new Set(["timers"]) },
  };

  it("restores the view", () => {
    expect(readAddress(writeAddress(whole))).toEqual(whole);
    expect(readAddress(writeAddress({ event: 7, filter: nothingHidden }))).toEqual({ event: 7, filter: nothingHidden });
  });

  it("is undefined for a section anchor, and ignores unknown parameters", () => {
    expect(readAddress("#measures")).toBeUndefined();
    expect(readAddress("#event=x&from=9&to=1&without-kind=cats")).toEqual({ filter: nothingHidden });
    expect(writeAddress({ filter: nothingHidden })).toBe("");
  });
});

describe("two labels", () => {
  const box = (x: number, y: number, angle = 0): Box => ({ text: "", x, y, w: 30, h: 6, angle });

  it("overlap where they cover each other, rotated or not", () => {
    expect(overlap(box(0, 0), box(50, 5))).toBe(true);
    expect(overlap(box(0, 0), box(70, 0))).toBe(false);
    expect(overlap(box(0, 0), box(0, 20))).toBe(false);
    expect(overlap(box(0, 0), box(0, 20, Math.PI / 2))).toBe(true);
    // Side by side on a slope, where the upright rectangles around them would meet.
    expect(overlap(box(0, 0, Math.PI / 4), box(20, -20, Math.PI / 4))).toBe(false);
  });
});
