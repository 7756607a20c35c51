import { expect, it } from "vitest";
import { shorten } from "./shorten.ts";

it("keeps a text that fits, and marks one that does not", () => {
  expect(shorten("write y = 1000001", 17)).toBe("write y = 1000001");
  expect(shorten("write y = 1000001", 13)).toBe("write y~");
  expect(shorten("AppendEntries", 7)).toBe("Append~");
  expect(shorten("1000001", 4)).toBe("");
});

it("shows a number whole or not at all, at every width", () => {
  const text = "cas k17 -12.5 to 1000001 -> 6.02e+23, n10";
  const numbersOf = (some: string): string[] => some.match(/-?\d[\d.e+]*/g) ?? [];
  for (let width = 0; width <= text.length; width++) {
    const short = shorten(text, width);
    expect(short.length).toBeLessThanOrEqual(width);
    expect(numbersOf(short)).toEqual(numbersOf(text).slice(0, numbersOf(short).length));
  }
});
