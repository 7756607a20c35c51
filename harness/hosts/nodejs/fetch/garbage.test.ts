/** Garbage collection happens in real time, so it must have no effect on a run. */

import type * as Http from "node:http";
import { setImmediate } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { expect, test } from "vitest";
import { type Around, host } from "../testing/hosted.ts";

/** Returns when the finalizers of all present garbage have run. */
async function collectGarbage(): Promise<void> {
  setFlagsFromString("--expose-gc");
  const collect: () => void = runInNewContext("gc");
  let isFinalized = false;
  const registry = new FinalizationRegistry(() => {
    isFinalized = true;
  });
  // V8 serves one registry in each task, so the second round comes after all others of the first.
  for (const _ of [1, 2]) {
    isFinalized = false;
    registry.register({}, undefined);
    while (!isFinalized) {
      await setImmediate();
      collect();
      await setImmediate();
    }
  }
}

test("the collection of a response neither cancels its unread body nor closes its connection", async () => {
  const server = ({ require }: Around): void => {
    require<typeof Http>("node:http")
      .createServer((_request, response) => response.write("a"))
      .listen(3000);
  };
  const bodies: ReadableStream[] = [];
  const client = async ({ fetch }: Around): Promise<void> => {
    bodies.push((await fetch("http://server:3000/")).body!);
    const response = await fetch("http://server:3000/");
    bodies.push(response.clone().clone().body!, response.body!);
  };
  const { cluster } = await host({ server, client }, 100);
  await collectGarbage();
  expect(cluster.stop).toBeUndefined();
  const firstChunks = await Promise.all(bodies.map((body) => body.getReader().read()));
  expect(firstChunks.map(({ done }) => done)).toEqual([false, false, false]);
});
