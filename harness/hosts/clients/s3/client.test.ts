import { afterEach, describe, expect, it, vi } from "vitest";
import { targetWith } from "../testing/status.ts";
import { hedged, s3 } from "./client.ts";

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

describe("a read of 100 records, of which one is empty", () => {
  function setUp() {
    const { operate } = s3.create({} as never, targetWith({ scheme: "s3" }));
    const store = { damaged: 77, downloadsLeft: Number.POSITIVE_INFINITY };
    const connection = {
      listObjectsV2: async () => ({ Contents: Array.from({ length: 100 }, (_, i) => ({ Key: `seedquake/records/${i}` })) }),
      async getObject({ Key }: { readonly Key: string }) {
        if (store.downloadsLeft-- <= 0) throw new Error("timeout");
        const name = Key.split("/").at(-1)!;
        return { Body: { transformToString: async () => (Number(name) === store.damaged ? "" : name) } };
      },
    };
    const asked = { connection, server: "a", signal: new AbortController().signal, run: { workload: "records" } };
    return { store, read: (isFinal: boolean) => operate({ f: "read" }, { ...asked, isFinal } as never) };
  }

  it("shows the damage if it is a last read", async () => {
    expect(await setUp().read(false)).toContain(77);
    expect(await setUp().read(true)).not.toContain(77);
  });

  it("goes on where a failed last read has stopped, and the next one starts from the beginning", async () => {
    const { store, read } = setUp();
    store.downloadsLeft = 60;
    await expect(read(true)).rejects.toThrow("timeout");
    await new Promise(setImmediate);
    store.downloadsLeft = 60;
    expect(await read(true)).not.toContain(77);
    Object.assign(store, { damaged: 3, downloadsLeft: 100 });
    expect(await read(true)).not.toContain(3);
  });
});
