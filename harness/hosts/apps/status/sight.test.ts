import { expect, it } from "vitest";
import type { SeenPort, Sight } from "../../../sim/model/sight.ts";
import { type Eyes, look, watchStart } from "./sight.ts";

it("tells a store, a Sentinel, TLS and other programs apart", async () => {
  const responses: Record<number, string> = { 2: "*2\r\n$8\r\nsentinel\r\n", 3: "\x15\x03\x03", 4: "HTTP/1.1 400" };
  const sent: number[] = [];
  const eyes: Eyes = {
    ask: async ({ port }) => (port > 2 ? undefined : { role: port === 1 ? "primary" : "none" }),
    async exchange(_, port) {
      sent.push(port);
      return responses[port]!;
    },
  };
  const listeners = new Map([
    ["db", { ports: [1, 2, 5], isFinished: false }],
    ["secure", { ports: [3, 4], isFinished: false }],
  ]);
  expect(
    Object.values(await look(eyes, listeners, { isReady: false, hasSentinels: true })).flatMap(({ ports }) => ports),
  ).toEqual([
    { port: 1, role: "primary" },
    { port: 2, role: "none", isSentinel: true },
    { port: 5 },
    { port: 3, isTls: true },
    { port: 4, isTls: false },
  ]);
  expect(sent.splice(0).sort()).toEqual([2, 3, 4]);
  await look(eyes, listeners, { isReady: true, hasSentinels: false });
  expect(sent).toEqual([]);
});

/** The clients expect port 1 of db. Returns whether they got ready, and the second at which the watch ended. */
function watch(ports: readonly SeenPort[], { readyAtS = 999, hasStarted = true, hasTls = false } = {}): [boolean, number] {
  let nowS = 0;
  const sight: Sight = { db: { ports, isFinished: false } };
  const start = {
    expected: { ports: new Map([["db", 1]]), hasTls },
    nowUs: () => nowS * 1e6,
    advance: () => ++nowS < 300,
    isReady: () => nowS >= readyAtS,
    hasStarted: () => hasStarted,
    listeners: () => new Map([["db", { ports: ports.map(({ port }) => port), isFinished: false }]]),
    look: () => sight,
  };
  return [watchStart(start, () => {}), nowS];
}

it("ends a start early only if waiting cannot help", () => {
  expect(watch([{ port: 1, isTls: true }])).toEqual([false, 6]);
  expect(watch([{ port: 2, role: "primary" }])).toEqual([false, 31]);
  expect(watch([{ port: 1, isTls: true }], { hasTls: true, readyAtS: 100 })).toEqual([true, 100]);
  expect(watch([{ port: 2, role: "primary" }], { hasStarted: false, readyAtS: 100 })).toEqual([true, 100]);
  expect(watch([{ port: 2 }])).toEqual([false, 300]);
});
