import { expect, it } from "vitest";
import { StartBackoff } from "./backoff.ts";

it("lengthens the pauses with the wait, and ends them when the servers listen", async () => {
  const [woken, pausesMs] = [[] as string[], [] as number[]];
  const cluster = { nowUs: 0, wake: (id: string): void => void woken.push(id) };
  const client = { id: "c1", enqueue: (work: () => void): void => work() };
  const backoff = new StartBackoff(cluster);
  const pauseAt = (atMs: number): Promise<void> => {
    cluster.nowUs = 1_000 * atMs;
    return backoff.pause(client, 5, (ms) => new Promise(() => pausesMs.push(ms)));
  };
  const last = [100, 3_200, 60_000].map(pauseAt).at(-1);
  backoff.reset();
  await last;
  void pauseAt(60_100);
  expect([pausesMs, woken]).toEqual([[5, 100, 500, 5], ["c1"]]);
});
