/** The pod is created at 200 ms, and its container starts at 400 ms. */

import { expect, it } from "vitest";
import { FakePod, type Script } from "./kubelet/testing/fake-pod.ts";
import type { Workload } from "./manifests/model.ts";
import { OverlappedStart } from "./overlapped-start.ts";

const probe = (command: string, more: object = {}): object => ({
  exec: { command: [command] },
  initialDelaySeconds: 20,
  ...more,
});
const readinessProbe = probe("ready");

function start(main: object, script: Script = {}, more: object = {}) {
  const node = new FakePod({ main }, { main: script }).runUntil(200);
  const workload = { name: "db", isOrdered: true, pods: [{ node: "p" }, { node: "q" }], ...more };
  const publish = (): void => node.note("early");
  const slot = { node: "p", workload: workload as unknown as Workload, failures: 0, publish };
  const overlap = new OverlappedStart();
  overlap.onCreation(slot, node.pod);
  return { node, slot, overlap };
}

it("publishes a pod when its probes succeed, and still waits for the kubelet", () => {
  const run: Script["run"] = (_command, nowMs) => ({ code: Number(nowMs < 3_000) });
  const { node, slot, overlap } = start({ readinessProbe }, { run });
  expect(node.runUntil(30_000).timesOf("early")).toEqual([3_200]);
  expect(overlap.isEarly(slot)).toBe(true);
  expect(node.runUntil(32_000).timesOf("serving")).toEqual([30_200]);
  expect([overlap.isEarly(slot), overlap.isDoubtful]).toEqual([false, false]);
  expect(overlap.savedUs).toBeGreaterThanOrEqual(27_000_000);
  expect(overlap.savedUs).toBeLessThanOrEqual(28_000_000);
});

it("lets no probe stop a container during its initial delay", () => {
  const strict = { failureThreshold: 1 };
  const probes = { startupProbe: probe("up", strict), livenessProbe: probe("alive", strict) };
  const { node } = start(probes, { run: (_command, nowMs) => ({ code: Number(nowMs < 15_000) }) });
  expect(node.runUntil(45_000).since(0, /starts|early|alive|SIGTERM/)).toEqual([
    "400 main starts",
    "15200 early",
    "40200 main runs alive",
  ]);
});

it.each([
  ["a short delay", { readinessProbe: probe("ready", { initialDelaySeconds: 9 }) }, {}],
  ["Parallel", { readinessProbe }, { isOrdered: false }],
  ["the last pod", { readinessProbe }, { pods: [{ node: "p" }] }],
])("leaves the start alone for %s", (_name, main, workload) => {
  const { node, overlap } = start(main, {}, workload);
  expect(node.runUntil(9_000).timesOf("main runs ready")).toEqual([]);
  expect(overlap.hasBegun).toBe(false);
});

it.each<[string, Script]>([
  ["a container restarts", { exit: (nth) => (nth === 1 ? { afterMs: 5_000, code: 0 } : undefined) }],
  ["the probe fails when it is due", { run: (_command, nowMs) => ({ code: Number(nowMs > 9_000) }) }],
  ["a script ends during the delay", { programs: (nowMs) => (nowMs < 12_000 ? ["sh", "db", "sh"] : ["sh", "db"]) }],
])("doubts the start if %s", (_name, script) => {
  const { node, overlap } = start({ readinessProbe }, script);
  node.runUntil(40_000);
  expect(overlap.isDoubtful).toBe(true);
});

it("doubts the start if the pod opens a port during its delay", () => {
  const { node, overlap } = start({ readinessProbe });
  node.runUntil(5_000).tcp.listen(81, { accept() {} });
  node.runUntil(7_000);
  expect(overlap.isDoubtful).toBe(true);
});

it("accepts a loop in the background, and further processes", () => {
  const programs = (nowMs: number): string[] => {
    if (nowMs < 9_000) return ["db", "sleep"];
    return ["db", "db", nowMs < 12_000 ? "check" : "sleep"];
  };
  const { node, overlap } = start({ readinessProbe }, { programs });
  node.runUntil(40_000);
  expect([overlap.hasBegun, overlap.isDoubtful]).toEqual([true, false]);
});

it("ignores what happens after the start", () => {
  const { node, overlap } = start({ readinessProbe });
  node.runUntil(32_000);
  overlap.end();
  node.kill().pod.release();
  expect(node.runUntil(60_000).pod.restarts).toBe(1);
  expect(overlap.isDoubtful).toBe(false);
});
