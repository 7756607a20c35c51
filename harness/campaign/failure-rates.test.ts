import { expect, it } from "vitest";
import { fisherPValue, isWorse } from "./failure-rates.ts";

const rate = (failed: number, runs: number) => ({ failed, runs });
const choose = (n: number, k: number): number => (k < 0 || k > n ? 0 : k === 0 ? 1 : (choose(n - 1, k - 1) * n) / k);

it("agrees with the hypergeometric sum on every small table", () => {
  const [earlier, later] = [9, 13];
  for (let a = 0; a <= earlier; a++) {
    for (let b = 0; b <= later; b++) {
      let tables = 0;
      for (let k = b; k <= later; k++) tables += choose(later, k) * choose(earlier, a + b - k);
      expect(fisherPValue(rate(a, earlier), rate(b, later))).toBeCloseTo(tables / choose(earlier + later, a + b), 10);
    }
  }
});

it("needs both a doubled rate and significance", () => {
  expect(isWorse(rate(8, 40), rate(40, 40))).toBe(true);
  expect(isWorse(rate(8, 40), rate(18, 40))).toBe(false);
  expect(isWorse(rate(100_000, 1e6), rate(199_999, 1e6))).toBe(false);
  expect(isWorse(rate(100_000, 1e6), rate(200_000, 1e6))).toBe(true);
  expect(isWorse(rate(8, 40), rate(80, 400))).toBe(false);
  expect(isWorse(rate(40, 40), rate(8, 40))).toBe(false);
});
