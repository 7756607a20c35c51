/** The order in which a pod starts and stops its containers. A pod is created at 200 ms, and its first container starts at 400 ms. */

import { createHash } from "node:crypto";
import { describe, expect, it } from "vitest";

import { FakePod, type Script } from "./testing/fake-pod.ts";

const exec = (command: string): object => ({ exec: { command: [command] } });
const sidecar = { init: true, restartPolicy: "Always" };
const takes = (afterMs: number, code = 0): Script => ({ exit: () => ({ afterMs, code }) });
const slowHook = (afterMs: number, code = 0): Script => ({ run: () => ({ afterMs, code }) });
const deaf: Script = { stopMs: Number.POSITIVE_INFINITY };
const preStop = { lifecycle: { preStop: exec("drain") } };
const postStart = { lifecycle: { postStart: exec("join") } };

describe("the start", () => {
  it("runs init containers one after the other, and goes on once a sidecar has passed its startup probe", () => {
    const proxy = { ...sidecar, startupProbe: { ...exec("up"), periodSeconds: 1, failureThreshold: 9 } };
    const node = new FakePod(
      { first: { init: true }, proxy, second: { init: true }, a: {}, b: {} },
      { first: takes(1_000), second: takes(500), proxy: { run: (_, nowMs) => ({ code: Number(nowMs < 3_000) }) } },
    );
    expect(node.runUntil(1_000).pod.problem).toBe("unready: the init container first has not finished");
    expect(node.runUntil(60_000).since(0, /starts|serving/)).toEqual([
      "200 not serving",
      "400 first starts",
      "1600 proxy starts",
      "3200 second starts",
      "3900 a starts",
      "3900 b starts",
      "3900 serving",
    ]);
    expect(node.exits).toEqual([]);
  });

  it("repeats only the init container that has failed", () => {
    const second: Script = { exit: (start) => ({ afterMs: 100, code: Number(start < 3) }) };
    const node = new FakePod({ first: { init: true }, second: { init: true }, main: {} }, { first: takes(100), second });
    expect(node.runUntil(60_000).since(0, /starts/)).toEqual([
      "400 first starts",
      "700 second starts",
      "1000 second starts",
      "11300 second starts",
      "11600 main starts",
    ]);
  });

  it("holds probes and later containers back until a postStart hook has ended", () => {
    const a = { ...postStart, readinessProbe: exec("ready") };
    const node = new FakePod({ a, b: {} }, { a: { run: (command) => ({ afterMs: command === "join" ? 5_000 : 0 }) } });
    expect(node.runUntil(5_000).pod.problem).toBe("unready: the postStart hook of the container a has not finished");
    expect(node.runUntil(9_000).since(400)).toEqual([
      "400 a starts",
      "400 a runs join",
      "5400 b starts",
      "5600 a runs ready",
      "5600 serving",
    ]);
  });

  it("stops a container whose postStart hook fails, and starts it again", () => {
    const node = new FakePod(
      { main: { lifecycle: { postStart: exec("join"), preStop: exec("drain") } } },
      { main: slowHook(100, 1) },
    );
    expect(node.runUntil(800).since(500)).toEqual([
      "500 main runs drain",
      "600 main gets SIGTERM",
      "600 main ends",
      "800 main starts",
      "800 main runs join",
    ]);
    expect(node.exits).toMatchObject([{ stopReason: "its postStart hook failed" }]);
  });

  it("accepts any status in the response to a hook, but not a refused connection", () => {
    const main = { lifecycle: { postStart: { httpGet: { port: 80 } } } };
    const failing = new FakePod({ main }, { main: { respond: () => "HTTP/1.1 500 Error\r\n\r\n" } }).runUntil(5_000);
    expect(failing.since(400)).toEqual(["400 main starts", "400 main serves /", "400 serving"]);
    expect(new FakePod({ main }).runUntil(500).exits).toMatchObject([{ stopReason: "its postStart hook failed" }]);
  });

  it("waits for its controller", () => {
    const node = new FakePod({ main: {} });
    node.obstacle = "db-0 is not ready";
    expect(node.runUntil(5_000).pod).toMatchObject({ isPending: true, problem: "pending: db-0 is not ready" });
    node.obstacle = undefined;
    expect(node.runUntil(9_000).since(0)).toEqual(["5200 not serving", "5400 main starts", "5400 serving"]);
    expect(node.pod).toMatchObject({ isPending: false, problem: undefined });
  });

  it("completes a Job's pod when all but its sidecars have succeeded", () => {
    const b: Script = { exit: (start) => ({ afterMs: 2_000, code: Number(start === 1) }) };
    const node = new FakePod({ proxy: sidecar, a: {}, b: {} }, { a: takes(100), b }, { restartPolicy: "OnFailure" });
    expect(node.runUntil(2_500).pod.problem).toContain("the container b is in a restart back-off");
    expect(node.runUntil(60_000).since(500, /starts|fails|completed/)).toEqual([
      "2400 b fails",
      "2600 b starts",
      "4800 completed",
    ]);
  });
});

describe("restarts", () => {
  function waitsOf(uptimesMs: readonly number[], code = 1): number[] {
    const exit = (start: number) => (start > uptimesMs.length ? undefined : { afterMs: uptimesMs[start - 1]!, code });
    const node = new FakePod({ main: {} }, { main: { exit } }).runUntil(9e6);
    const starts = node.timesOf("main starts");
    return node.timesOf("main ends").map((ms, i) => (starts[i + 1]! - ms - 200) / 1_000);
  }

  it.each([0, 1])("wait twice as long each time, up to five minutes, after the exit code %i", (code) => {
    expect(waitsOf(Array(8).fill(50), code)).toEqual([0, 10, 20, 40, 80, 160, 300, 300]);
  });

  it("forget the back-off after ten minutes of running, in which the wait does not count", () => {
    expect(waitsOf([50, 50, 50, 599_000, 601_000, 50])).toEqual([0, 10, 20, 40, 0, 10]);
  });

  it("say when the back-off ends, and why the pod is unready", () => {
    const { pod } = new FakePod({ main: {} }, { main: takes(100, 3) }).runUntil(5_000);
    expect(pod.restartsAtUs).toBe(11_000_000);
    expect(pod.problem).toBe("unready: the container main is in a restart back-off after 2 starts; it last ended with code 3");
  });

  it("mention no back-off if the container stays down", () => {
    const node = new FakePod({ main: {} }, { main: takes(100, 3) }, { restartPolicy: "Never" });
    node.afterExit = "failed";
    expect(node.runUntil(5_000).pod.problem).toBe("unready: the container main ended with code 3");
  });
});

describe("a kill", () => {
  const running = (): FakePod => new FakePod({ prepare: { init: true }, a: {}, b: {} }, { prepare: takes(1_000) });

  it("ends the main container until the fault is over, and runs no init container again", () => {
    const node = running().runUntil(5_000);
    const { present } = node.pod;
    node.kill().runUntil(9_000);
    expect([present.isDead, node.pod.present.isDead, [...node.pod.running.keys()]]).toEqual([true, false, ["b"]]);
    node.pod.release();
    expect(node.runUntil(60_000).since(5_000)).toEqual(["5000 a ends", "5000 not serving", "9000 a starts", "9000 serving"]);
    expect(node.exits).toEqual([]);
  });

  it("counts towards the back-off", () => {
    const node = running();
    for (const ms of [5_000, 6_000]) node.runUntil(ms).kill("b").pod.release();
    expect(node.runUntil(60_000).timesOf("b starts")).toEqual([1_600, 5_200, 16_200]);
  });

  it("strikes the init container while that runs, and otherwise only a running container", () => {
    const node = running();
    expect(node.pod.mayKill({ container: "any", choice: 3 })).toBe(false);
    node.runUntil(500).kill().pod.release();
    expect(node.runUntil(5_000).timesOf("prepare starts")).toEqual([400, 700]);
    node.kill("any", 3);
    expect(["a", "b"].map((container) => node.pod.mayKill({ container, choice: 0 }))).toEqual([true, false]);
  });
});

describe("a deletion", () => {
  const deleted = (...args: ConstructorParameters<typeof FakePod>): string[] =>
    new FakePod(...args)
      .runUntil(10_000)
      .delete()
      .runUntil(99_000)
      .since(10_000, /^(?!not serving|.* fails)/);

  it("runs the preStop hook before the signal, in all containers at once", () => {
    expect(deleted({ a: preStop, b: {} }, { a: { ...slowHook(3_000), stopMs: 500 } })).toEqual([
      "10000 a runs drain",
      "10000 b gets SIGTERM",
      "10000 serving, terminating",
      "10000 b ends",
      "13000 a gets SIGTERM",
      "13500 a ends",
      "13500 stopped",
    ]);
  });

  it.each([
    ["counts the hook in the grace period", 30, 5_000, 15_000, 40_000],
    ["leaves 2 s after a hook that ends late", 30, 29_000, 39_000, 41_000],
    ["leaves 2 s after a hook that never ends", 30, 1e9, 40_000, 42_000],
    ["skips the hook without a grace period", 0, 5_000, 10_000, 12_000],
  ])("%s", (_, terminationGracePeriodSeconds, hookMs, signalMs, endMs) => {
    const events = deleted({ a: preStop }, { a: { ...slowHook(hookMs), ...deaf } }, { terminationGracePeriodSeconds });
    expect(events).toContain(`${endMs} a ends`);
    expect(events).toContain(`${signalMs} a gets SIGTERM`);
  });

  it("runs the hooks of sidecars at once, but signals them after the main containers, the last first", () => {
    const scripts = { one: { stopMs: 100 }, two: { stopMs: 100 }, main: { stopMs: 5_000 } };
    expect(deleted({ one: { ...sidecar, ...preStop }, two: sidecar, main: {} }, scripts)).toEqual([
      "10000 one runs drain",
      "10000 main gets SIGTERM",
      "10000 serving, terminating",
      "15000 main ends",
      "15000 two gets SIGTERM",
      "15100 two ends",
      "15100 one gets SIGTERM",
      "15200 one ends",
      "15200 stopped",
    ]);
  });

  it("signals all sidecars at the end of the grace period, and kills them 2 s later", () => {
    const events = deleted({ one: sidecar, two: sidecar, main: {} }, { one: deaf, two: deaf, main: deaf });
    expect(events.filter((one) => /one|stopped/.test(one))).toEqual([
      "40000 one gets SIGTERM",
      "42000 one ends",
      "42000 stopped",
    ]);
  });

  it("starts nothing more in a pod that initializes", () => {
    const events = deleted({ proxy: sidecar, prepare: { init: true }, main: {} }, { prepare: { stopMs: 300 } });
    expect(events).toEqual([
      "10000 prepare gets SIGTERM",
      "10000 proxy gets SIGTERM",
      "10000 proxy ends",
      "10300 prepare ends",
      "10300 stopped",
    ]);
  });

  it("restarts no container that waits in a back-off, and ends at once if no other runs", () => {
    expect(deleted({ a: {}, b: {} }, { a: takes(100, 1), b: deaf })).toEqual([
      "10000 b gets SIGTERM",
      "40000 b ends",
      "40000 stopped",
    ]);
    expect(deleted({ a: {} }, { a: takes(100, 1) })).toEqual(["10000 stopped"]);
  });

  it("ends the liveness probe, but not the readiness probe", () => {
    const main = { livenessProbe: exec("live"), readinessProbe: exec("ready") };
    const events = deleted({ main }, { main: deaf }).filter((one) => one.includes("runs"));
    expect(events).toEqual(["10200 main runs ready", "20200 main runs ready", "30200 main runs ready"]);
  });

  it("runs the hook of a paused container when that continues, and leaves the kill to a fault with its own grace period", () => {
    const node = new FakePod({ main: preStop }, { main: deaf }).runUntil(1_000);
    node.pod.setPaused(true);
    node.delete(false).runUntil(4_000).pod.setPaused(false);
    expect(node.runUntil(999_000).since(1_001)).toEqual(["4000 main runs drain", "4000 main gets SIGTERM"]);
  });
});

it("gets ready again or stops in time after any mix of faults, and leaves no process behind", () => {
  const main = {
    lifecycle: { postStart: exec("join"), preStop: exec("drain") },
    startupProbe: { ...exec("up"), periodSeconds: 1 },
    livenessProbe: { httpGet: { port: 80 }, periodSeconds: 2 },
    readinessProbe: { tcpSocket: { port: 80 }, periodSeconds: 2 },
  };
  const respond = (): string => "HTTP/1.1 200 OK\r\n\r\n";
  const scripts = { prepare: takes(700), proxy: deaf, main: { ...slowHook(300), stopMs: 900, respond } };
  const containers = { proxy: { ...sidecar, ...preStop }, prepare: { init: true }, main };
  for (let seed = 0; seed < 24; seed++) {
    let draws = 0;
    const random = (limit: number): number => createHash("sha256").update(`${seed} ${draws++}`).digest().readUInt32BE() % limit;
    const node = new FakePod(containers, scripts);
    const { pod } = node;
    const faults = [
      () => node.kill("any", random(9)),
      () => pod.release(),
      () => pod.setPaused(true),
      () => pod.setPaused(false),
    ];
    for (let count = random(8); count >= 0; count--) {
      node.runUntil(node.nowMs + random(seed % 3 === 0 ? 9_000 : 900));
      faults[random(faults.length)]!();
    }
    if (seed % 2 === 0) {
      pod.setPaused(false);
      pod.release();
      node.runUntil(Math.max(node.nowMs, pod.restartsAtUs / 1_000) + 90_000);
      expect(pod.problem, `seed ${seed}`).toBeUndefined();
      expect(node.processes.filter(({ isDead }) => !isDead)).toHaveLength(2);
    }
    const deletedMs = node.nowMs;
    node.delete().runUntil(deletedMs + 32_000);
    expect(node.timesOf("stopped"), `seed ${seed}`).toHaveLength(1);
    expect(node.since(deletedMs + 1, /starts/)).toEqual([]);
    expect(node.processes.every(({ isDead }) => isDead)).toBe(true);
  }
});
