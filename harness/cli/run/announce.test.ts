import { expect, it } from "vitest";
import { run, scenario, violation } from "../../report/testing/sample.ts";
import { announcer } from "./announce.ts";

function announced(items: number): string {
  const list = (last: number) => `[${"1000, ".repeat(items)}${last}]`;
  const lines: string[] = [];
  const found = { ...run, seed: 3, violation: { ...violation, sentence: `read ${list(7)}, expected ${list(8)}` } };
  announcer((line) => lines.push(line), true).onViolation!({ ...scenario, expect: { kind: "valid" } }, found);
  return lines.join("\n");
}

it("prints the values of a violation whole, or not at all", () => {
  expect(announced(40)).toMatch(/^found at seed 3, .* is violated: read \[.*, 7\], expected \[.*, 8\]$/);
  expect(announced(400)).toMatch(/^found at seed 3, .* is violated$/);
});

it("prints a violation that is not shrunk only if it is slow to repeat", () => {
  const linesOf = (isOfServers: boolean): string[] => {
    const lines: string[] = [];
    const found = { seed: 3, violation, isOfServers };
    announcer((line) => lines.push(line), false).onViolation!({ ...scenario, expect: { kind: "valid" } }, found);
    return lines;
  };
  expect(linesOf(true)).toEqual([
    expect.stringMatching(/^found at seed 3, to be repeated: .* is violated/),
    expect.stringMatching(/^ {2}replay {2}npx seedquake replay \S+ --seed 3$/),
    expect.stringContaining("Ctrl-C"),
  ]);
  expect(linesOf(false)).toEqual([]);
});
