import { afterEach, expect, it, vi } from "vitest";
import { hedged, s3 } from "./s3.ts";
import { targetWith } from "./testing/status.ts";

afterEach(() => void vi.useRealTimers());

const hang = (signal: AbortSignal): Promise<never> =>
  new Promise((_, fail) => signal.addEventListener("abort", () => fail(signal.reason)));

it("sends a read again while it hangs, and cancels the others after the first response", async () => {
  vi.useFakeTimers();
  const signals: AbortSignal[] = [];
  const read = hedged(new AbortController().signal, async (signal) => (signals.push(signal) < 3 ? hang(signal) : "third"));
  await vi.advanceTimersByTimeAsync(1_000);
  expect(await read).toBe("third");
  expect(signals.map(({ aborted }) => aborted)).toEqual([true, true, true]);
});

it("ends at an error, and when the operation is aborted", async () => {
  await expect(hedged(new AbortController().signal, () => Promise.reject(new Error("503")))).rejects.toThrow("503");
  const operation = new AbortController();
  const read = hedged(operation.signal, hang);
  operation.abort(new Error("timeout"));
  await expect(read).rejects.toThrow("timeout");
});

it("takes no truncated listing for a complete one", async () => {
  const { operate } = s3.create({} as never, targetWith({ scheme: "s3" }));
  const readOf = (page: object) => {
    const connection = { listObjectsV2: async () => page };
    return operate({ f: "read" }, { connection, signal: new AbortController().signal, run: { workload: "records" } } as never);
  };
  expect(await readOf({ IsTruncated: false })).toEqual([]);
  await expect(readOf({ IsTruncated: true })).rejects.toThrow("no continuation token");
});
