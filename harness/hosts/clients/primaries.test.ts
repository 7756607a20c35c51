import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { readyWhen } from "./primaries.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

it("forms the cluster once, and afterwards is ready only if the restarted server has rejoined", async () => {
  const calls: string[] = [];
  const down = new Set(["db2"]);
  const ready = readyWhen({
    form: async () => calls.push("form"),
    async rejoin(server) {
      calls.push(`rejoin ${server}`);
      if (down.has(server)) throw new Error(`${server} is down`);
    },
  });
  async function outcome(...servers: string[]): Promise<unknown> {
    const asked = { servers, client: "c1", nodes: () => servers, signal: new AbortController().signal };
    const result = ready(asked).catch((error: Error) => error.message);
    await vi.runAllTimersAsync();
    return result;
  }

  expect(await outcome("db1", "db2")).toBe(true);
  expect(await outcome("db2", "db1")).toBe("db2 is down");
  down.clear();
  expect(await outcome("db2", "db1")).toBe(true);
  expect(calls).toEqual(["form", "rejoin db2", "rejoin db2"]);
});
