/** The timers of a tab that stays hidden. The comments have what Chromium 156 did with the same code. */

import { expect, it } from "vitest";
import { runPage } from "../testing/pages.ts";

/** The gaps between the calls of `tick`, in whole seconds. `code` runs once the tab has been hidden for `afterMs`. */
async function gapsOf(code: string, afterMs: number, hiddenMs = 500_000): Promise<number[]> {
  const page = `
    let last;
    const tick = () => { console.log(Math.round((Date.now() - last) / 1000)); last = Date.now(); };
    const chain = (ms, left = 9) => left > 0 && setTimeout(() => { tick(); chain(ms, left - 1); }, ms);
    addEventListener("visibilitychange", () => setTimeout(() => {
      const { port1, port2 } = new MessageChannel();
      port1.onmessage = () => { last = Date.now(); ${code}; };
      port2.postMessage("a task that is nested in no timer");
    }, ${afterMs}), { once: true });`;
  const faults = [{ hide: "tab", at: "1s", for: `${hiddenMs}ms` }];
  const scenario = { workload: { counter: { operations: 1, within: "510s" } } };
  return (await runPage({ page, faults, scenario })).lines("tab").map(Number);
}

const upToAMinute = expect.toSatisfy((seconds: number) => seconds > 1 && seconds <= 60);

it("runs six nested timers without a delay at once", async () => {
  // At 0, 0, 0, 0, 0, 0, 943, 1943 and 2950 ms.
  expect(await gapsOf("chain(0)", 3_000)).toEqual([0, 0, 0, 0, 0, 0, 1, 1, 1]);
});

it("runs deeply nested timers once a minute after five minutes", async () => {
  // At 0.4, 1.4, 2.4, 3.4, 4.4, 5.4, 34.4 and 94.4 s, beside an interval.
  const later = "setTimeout(() => port2.postMessage(0), 313_000)";
  const code = `setInterval(() => {}, 1000); ${later}; port1.onmessage = () => { last = Date.now(); chain(10); }`;
  expect(await gapsOf(code, 0)).toEqual([1, 1, 1, 1, 1, 1, upToAMinute, 60, 60]);
});

it("does so with an interval, until the tab is shown again", async () => {
  // Each second until 299 s, and then at 348 and 408 s.
  const gaps = await gapsOf("setInterval(tick, 1000)", 0, 440_000);
  const first = gaps.findIndex((seconds) => seconds > 2);
  expect(first).toBeOneOf([298, 299, 300]);
  expect(gaps.slice(first, first + 5)).toEqual([upToAMinute, 60, upToAMinute, 1, 1]);
});

it("does not delay an interval of more than a minute", async () => {
  expect(
    await gapsOf("let n = 0; const again = () => (++n < 8 ? setTimeout(again) : setInterval(tick, 70_000)); again()", 0),
  ).toEqual(Array(7).fill(expect.toBeOneOf([70, 71, 72])));
});
