import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { finishedImport } from "./foreign-code.ts";

beforeEach(() => void vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] }));
afterEach(() => void vi.useRealTimers());

/** An import that loads our own modules for `oursS` seconds, and then files of the user that each wait for some seconds. */
async function importTaking(oursS: number, ...filesS: number[]): Promise<string | undefined> {
  const wait = (seconds: number) => new Promise((resolve) => setTimeout(resolve, seconds * 1_000));
  const result = finishedImport(async (startClock) => {
    await wait(oursS);
    for (const seconds of filesS) {
      startClock();
      await wait(seconds);
    }
    return "imported";
  });
  await vi.runAllTimersAsync();
  return result;
}

it("does not count the time in which seedquake's own modules load", async () => {
  expect(await importTaking(600, 29)).toBe("imported");
});

it("gives each file of the user 30 s", async () => {
  expect(await importTaking(0, 29, 29)).toBe("imported");
  expect(await importTaking(0, 1, 31)).toBeUndefined();
});
