import { expect, it } from "vitest";
import type { PortScan, SeenPort } from "../../../sim/servers/port-scan.ts";
import { type Eyes, look, type Start, watchStart } from "./port-scan.ts";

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
  const scan: PortScan = { db: { ports, isFinished: false } };
  const start = {
    expected: { ports: new Map([["db", 1]]), hasTls },
    nowUs: () => nowS * 1e6,
    advance: () => ++nowS < 300,
    isReady: () => nowS >= readyAtS,
    hasStarted: () => hasStarted,
    listeners: () => new Map([["db", { ports: ports.map(({ port }) => port), isFinished: false }]]),
    activityOf: () => "active" as const,
    look: () => scan,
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

/** The clients expect db and shell, which has no port. Returns the second at which the watch ended, and whether shell counts as idle. */
function watchShell(activity: ReturnType<Start["activityOf"]>, role: SeenPort["role"], hasStarted = true): [number, boolean] {
  let [nowS, isIdle] = [0, false];
  const scan: PortScan = { db: { ports: [{ port: 1, role }], isFinished: false }, shell: { ports: [], isFinished: false } };
  const start: Start = {
    expected: { ports: new Map(Object.keys(scan).map((server) => [server, 1])), hasTls: false },
    nowUs: () => nowS * 1e6,
    advance: () => ++nowS < 300,
    isReady: () => false,
    hasStarted: () => hasStarted,
    listeners: () => new Map(),
    activityOf: () => activity,
    look: () => scan,
  };
  watchStart(start, (seen) => {
    isIdle = seen["shell"]!.isIdle === true;
  });
  return [nowS, isIdle];
}

it("stops waiting for a service that never listens, once the others have formed", () => {
  expect(watchShell("asleep", "primary")).toEqual([6, true]);
  expect(watchShell("active", "peer")).toEqual([91, true]);
  expect(watchShell("dead", "primary")).toEqual([300, false]);
  expect(watchShell("asleep", "detached")).toEqual([300, false]);
  expect(watchShell("asleep", "primary", false)).toEqual([300, false]);
});
