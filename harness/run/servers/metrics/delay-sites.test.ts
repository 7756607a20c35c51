import { expect, test } from "vitest";
import { DelaySiteTotals, delaySitesOf } from "./delay-sites.ts";

const run = (ran: number[], delayed: number[]) =>
  delaySitesOf({ ran: new Set(ran.map((n) => `a.go:${n}`)), delayed: new Set(delayed.map((n) => `a.go:${n}`)) });

function totalsOf(...parts: ReturnType<typeof run>[]): DelaySiteTotals {
  const totals = new DelaySiteTotals();
  for (const part of parts) totals.merge(JSON.parse(JSON.stringify(part)));
  return totals;
}

test("each line counts once, however the runs are divided among workers", () => {
  const [a, b, c] = [run([1, 2, 3], [2]), run([3, 4], []), run([5, 2], [2, 5])] as const;
  expect(totalsOf(a, b, c).counts()).toEqual({ ran: 5, delayed: 2 });
  expect(totalsOf(totalsOf(c, a).data(), totalsOf(b).data()).data()).toEqual(totalsOf(a, b, c).data());
});
