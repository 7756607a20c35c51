/** The three probes. Their ticks count from the creation of the pod at 200 ms, and the container starts at 400 ms. */

import { describe, expect, it } from "vitest";
import type { Recording } from "../../../../check/checkers/recording.ts";
import { withObservations } from "../../../machine/observed.ts";
import { FakePod, podAddress, type Script } from "./testing/fake-pod.ts";

const probe = (command: string, more: object = {}): object => ({ exec: { command: [command] }, ...more });
const podOf = (main: object, script: Script = {}): FakePod => new FakePod({ main }, { main: script });
const ok = (): string => "HTTP/1.1 200 OK\r\n\r\n";

/** Its attempts succeed at each "+". The last result repeats. */
function results(signs: string): Script {
  let count = 0;
  return { run: () => ({ code: Number(signs[Math.min(count++, signs.length - 1)] !== "+") }) };
}

describe("a readiness probe", () => {
  it("runs at once, and then every 10 s", () => {
    const node = podOf({ readinessProbe: probe("ready") }).runUntil(25_000);
    expect([node.timesOf("main runs ready"), node.timesOf("serving")]).toEqual([[600, 10_200, 20_200], [600]]);
  });

  it("waits for the first tick after its initial delay", () => {
    const node = podOf({ readinessProbe: probe("ready", { initialDelaySeconds: 6, periodSeconds: 3 }) }).runUntil(13_000);
    expect(node.timesOf("main runs ready")).toEqual([9_200, 12_200]);
  });

  it("changes the state only after enough equal results in a row, and never restarts the container", () => {
    const node = podOf({ readinessProbe: probe("ready", { successThreshold: 2 }) }, results("+-++--+---+-++"));
    expect(node.runUntil(95_000).pod.problem).toBe(
      "unready: the readiness probe of the container main failed: its command exits with code 1",
    );
    expect(node.runUntil(200_000).since(400, /serving|starts/)).toEqual([
      "400 main starts",
      "30200 serving",
      "90200 not serving",
      "130200 serving",
    ]);
  });

  it("kills a command at its timeout, and makes up for the tick that it has missed", () => {
    const readinessProbe = probe("ready", { periodSeconds: 2, timeoutSeconds: 3 });
    const node = podOf({ readinessProbe }, { run: () => ({ afterMs: 3_001 }) }).runUntil(4_000);
    expect(node.since(600)).toEqual(["600 main runs ready", "3600 main loses ready", "3600 main runs ready"]);
    expect(node.pod.problem).toContain("timed out after 3s");
  });

  it("starts again in a restarted container, without the result that the old one had pending", () => {
    const node = podOf({ readinessProbe: probe("ready") }, { run: () => ({ afterMs: 900 }) });
    node.runUntil(1_000).kill().pod.release();
    expect(node.runUntil(11_000).since(1_001, /runs|serving/)).toEqual([
      "1400 main runs ready",
      "2300 serving",
      "10200 main runs ready",
    ]);
  });
});

describe("a liveness probe", () => {
  it("stops the container after three failures, with the probe's grace period, and pauses until the restart", () => {
    const livenessProbe = probe("live", { terminationGracePeriodSeconds: 15 });
    const node = podOf({ livenessProbe }, { ...results("--+-"), stopMs: Number.POSITIVE_INFINITY }).runUntil(91_000);
    expect(node.since(60_000, /runs|SIGTERM|ends|starts/)).toEqual([
      "60200 main runs live",
      "60200 main gets SIGTERM",
      "75200 main ends",
      "75400 main starts",
      "80200 main runs live",
      "90200 main runs live",
    ]);
    expect(node.exits).toMatchObject([
      { code: 137, stopReason: "its liveness probe failed 3 times in a row: its command exits with code 1" },
    ]);
  });

  it("has no effect if its command cannot be executed, unlike a script that lacks a program", () => {
    const main = { livenessProbe: probe("live") };
    const absent = podOf(main, { run: () => ({ code: 127, limit: "cannot be executed: ENOENT" }) });
    const { observations } = withObservations(() => absent.runUntil(60_000) && ({} as Recording));
    expect(absent.exits).toEqual([]);
    expect(observations).toMatchObject([{ text: expect.stringContaining("a probe has no effect") }]);
    expect(podOf(main, { run: () => ({ code: 127 }) }).runUntil(31_000).exits).toHaveLength(1);
  });
});

describe("a startup probe", () => {
  const main = { startupProbe: probe("up"), livenessProbe: probe("live"), readinessProbe: probe("ready") };

  it("suspends the other probes until it succeeds, and then ends", () => {
    expect(podOf(main, results("--+")).runUntil(41_000).since(401)).toEqual([
      "10200 main runs up",
      "20200 main runs up",
      "30200 main runs up",
      "30400 main runs ready",
      "30400 serving",
      "40200 main runs live",
      "40200 main runs ready",
    ]);
  });

  it("stops the container when it has failed too often, and runs again after the restart", () => {
    const node = podOf(main, results("---+")).runUntil(41_000);
    expect([node.timesOf("main starts"), node.timesOf("serving")]).toEqual([[400, 30_400], [40_400]]);
    expect(node.exits[0]?.stopReason).toContain("its startup probe failed 3 times in a row");
  });
});

describe.each([
  ["exec", probe("live"), true],
  ["HTTP", { httpGet: { port: 80 } }, true],
  ["TCP", { tcpSocket: { port: 80 } }, false],
])("a paused container with a liveness probe by %s", (_, action, isNoticed) => {
  function pausedUntil(untilMs: number, more: object): FakePod {
    const node = podOf({ livenessProbe: { ...action, ...more } }, { respond: ok }).runUntil(10_000);
    node.pod.setPaused(true);
    node.runUntil(untilMs).pod.setPaused(false);
    return node.runUntil(untilMs + 20_000);
  }

  it(isNoticed ? "is killed and replaced" : "stays, because its kernel accepts connections", () => {
    const node = pausedUntil(200_000, {});
    expect(node.timesOf("main starts")).toEqual(isNoticed ? [400, 61_400] : [400]);
    expect(node.pod.isReady).toBe(true);
  });

  it("passes if it continues before the timeout", () => {
    expect(pausedUntil(11_000, { failureThreshold: 1 }).exits).toEqual([]);
  });

  it("runs no command later whose probe has timed out", () => {
    expect(
      pausedUntil(25_000, {})
        .since(0, /runs|SIGTERM/)
        .filter((one) => one.startsWith("25000")),
    ).toEqual([]);
  });
});

describe("a probe of a port", () => {
  const redirect = (to: string): string => `HTTP/1.1 302 Found\r\nLocation: ${to}\r\n\r\n`;
  const pages: Readonly<Record<string, string>> = {
    "/ok": ok(),
    "/bad": "HTTP/1.1 503 Unavailable\r\n\r\n",
    "/to-ok": redirect("ok"),
    "/to-bad": redirect(`http://${podAddress}/bad`),
    "/to-port": redirect(`http://${podAddress}:81/ok`),
    "/away": redirect("http://login.example/bad"),
    "/loop": redirect("/loop"),
    "/nothing": "",
  };

  it.each([
    [{ path: "/to-ok" }, undefined],
    [{ path: "/away" }, undefined],
    [{ path: "/to-bad" }, "HTTP status 503"],
    [{ path: "/to-port" }, "connection refused"],
    [{ path: "/loop" }, "stopped after 10 redirects"],
    [{ path: "/nothing" }, "the connection was closed without a response"],
    [{ path: "/ok", host: "localhost" }, "cannot connect to localhost"],
  ])("with %j has the problem: %s", (fields, problem) => {
    const node = podOf({ readinessProbe: { httpGet: { port: 80, ...fields } } }, { respond: (path) => pages[path]! });
    expect(node.runUntil(5_000).pod.problem?.split("failed: ")[1]).toBe(problem);
    expect(node.tcp.open).toBe(0);
  });
});
