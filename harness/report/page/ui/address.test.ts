/** The fields of an address, the command of a moved report, and label overlap. */

import { describe, expect, it } from "vitest";
import { type Box, overlap } from "../draw/labels.ts";
import { numberIn, readRange, withChanges, writeRange } from "./address.ts";
import { movedCommand } from "./moved-command.ts";

describe("an address", () => {
  it("keeps the fields that do not change, and any text in those that do", () => {
    const names = ["request write & more", "a=b#c"];
    const changed = withChanges(new URLSearchParams("select=step-3&view=history"), { view: undefined, key: "", without: names });
    expect([...new URLSearchParams(String(changed))]).toEqual([
      ["select", "step-3"],
      ["key", ""],
      ...names.map((name) => ["without", name]),
    ]);
  });

  it("restores a range, and ignores one that is not on the axis", () => {
    expect(readRange(writeRange({ from: 1.25, to: 900 }), 800)).toEqual({ from: 1.25, to: 800 });
    for (const text of [undefined, "", "9_1", "x_5", "_5", "-1_5", "800_900"]) expect(readRange(text, 800)).toBeUndefined();
    expect(["", " ", "1e999", "4.5"].map(numberIn)).toEqual([undefined, undefined, undefined, 4.5]);
  });
});

describe("the command of a report", () => {
  const file = { written: "my reports/a-1/counterexample.yaml", link: "./counterexample.yaml" };
  const command = `npx seedquake replay "${file.written}" --until 5ms`;

  it.each([
    ["file:///home/me/artifact/a-1/report.html#select=step-2", "/home/me/artifact/a-1/counterexample.yaml"],
    ["file:///C:/Users/me/reports%20(1)/a-1/report.html", '"C:/Users/me/reports (1)/a-1/counterexample.yaml"'],
    ["file://nas/ci/a-1/report.html", "//nas/ci/a-1/counterexample.yaml"],
    ["file:///tmp/%C3%A9%60id%60$&/report.html", "'/tmp/é`id`$&/counterexample.yaml'"],
    ["https://ci.example/job/7/a-1/report.html", `"${file.written}"`],
  ])("names its file as seen from %s", (url, path) => {
    expect(movedCommand(command, file, url)).toBe(`npx seedquake replay ${path} --until 5ms`);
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
