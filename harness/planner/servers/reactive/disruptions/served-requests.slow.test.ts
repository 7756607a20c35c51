/** Bugs that fail only some requests, each with its correction and with the limit that forbids it. */

import { describe, expect, it } from "vitest";
import { controller, object } from "../../../../hosts/containers/kubernetes/manifests/testing/samples.ts";
import { listen, perlStack, program, web } from "./testing/perl-stack.ts";

const { compose, pods, seedquake, write } = perlStack();

const timeout = (us: number) => `setsockopt(D, 1, $_, pack("qq", 0, ${us})) for 20, 21`;

describe("a rollout", () => {
  /** Each connection has a process, and a response takes 0.3 s. */
  async function rollOut(
    onStop: string,
    whenIdle = "exit",
    limits: object = { "no-failures-in": ["web:restart"] },
    options = "",
  ) {
    const server =
      program(`${listen} $SIG{TERM} = sub { close L; kill "USR1", -$$; ${onStop}; exit }; setpgrp; $SIG{USR1} = sub {};
      while (accept(C, L)) {
        close C, next if fork;
        close L; $SIG{USR1} = sub { $busy ? $last = 1 : ${whenIdle} };
        while (!$last && sysread(C, $x, 9999)) {
          $busy = 1; nap(0.1) for 1..3; syswrite(C, "HTTP/1.1 200 OK\\r\\nContent-Length: 0\\r\\n\\r\\n"); $busy = 0 }
        exit }`);
    const readinessProbe = { tcpSocket: { port: 80 }, periodSeconds: 1 };
    const main = { name: "main", ...server, readinessProbe, lifecycle: { preStop: { sleep: { seconds: 5 } } } };
    const items = [
      controller("Deployment", "web", { replicas: 2 }, { containers: [main] }),
      object("Service", "web", { spec: { selector: { app: "web" }, ports: [{ port: 80 }] } }),
    ];
    write("web.json", JSON.stringify({ kind: "List", items }));
    const system = { kubernetes: "web.json", images: ["images.tar"], connect: "http://web/", supports: ["recreation"] };
    const rest = { faults: ["tolerated"], limits, strategy: "disruptions", runs: 3 };
    write("s.yaml", JSON.stringify({ ...system, ...rest }));
    return seedquake(`run s.yaml --workers 1 --shrink none --bail ${options}`.trim());
  }

  it("fails the requests that a server drops at its stop, although they succeed when sent again", async () => {
    const { status, said } = await rollOut("");
    expect(said).toMatch(/web: rolling restart .*over limit.* x the server closed the connection while the request was waiting/);
    expect(status, said).toBe(1);
  });

  it("fails them without a limit too, and so does the counterexample", async () => {
    const { status, said } = await rollOut("", "exit", {});
    expect([status, said]).toEqual([1, expect.stringContaining("allow: [{ code: dropped-request, at: web }]")]);
    const replayed = await seedquake(`replay ${/\S+counterexample\.yaml/.exec(said)![0]}`);
    expect([replayed.status, replayed.said]).toEqual([1, expect.stringContaining("dropped-request is violated")]);
  });

  it("only lists them under failed-requests", async () => {
    const { status, said } = await rollOut("", "exit", { "failed-requests": 0 }, "--verbose");
    expect([status, said]).toEqual([0, expect.stringContaining("no-failures-in: [web:restart]")]);
  });

  it("fails none if the server finishes them", async () => {
    const { status, said } = await rollOut("sleep 2", "exit", {});
    expect(status, said).toBe(0);
  });

  it("fails those that the server has left unread until its exit", async () => {
    const { status, said } = await rollOut("sleep 1", "sleep 9", {});
    expect([status, said]).toEqual([1, expect.stringContaining("allow: [{ code: dropped-request, at: web }]")]);
  });
});

it("does not blame the only pod for a surge that its UDP port prevents", async () => {
  const server = program(`${listen} $SIG{TERM} = sub { exit }; socket(U, 2, 2, 0); bind(U, pack("Snx12", 2, 53));
    while (accept(C, L)) { sysread(C, $x, 9999); syswrite(C, "HTTP/1.0 200 OK\\r\\n\\r\\n"); close C }`);
  const main = { name: "main", ...server, readinessProbe: { tcpSocket: { port: 80 }, periodSeconds: 1 } };
  const items = [
    controller("Deployment", "web", { replicas: 1 }, { containers: [main] }),
    object("Service", "web", { spec: { selector: { app: "web" }, ports: [{ port: 80 }] } }),
  ];
  write("web.json", JSON.stringify({ kind: "List", items }));
  const system = { kubernetes: "web.json", images: ["images.tar"], connect: "http://web/", supports: ["recreation"] };
  write("s.yaml", JSON.stringify({ ...system, faults: ["tolerated"], runs: 1 }));
  const { status, said } = await seedquake("run s.yaml --workers 1 --shrink none --verbose");
  expect(said).toContain("web: is recreated");
  expect([status, said]).toEqual([0, expect.stringContaining("because it has a UDP port")]);
});

describe("a pool", () => {
  const supports = ["persistence", "host-failure"];
  const limits = { "no-failures-in": ["db:idle-kill"] };
  const stale = web("", timeout(500_000));
  const checked = web("", timeout(500_000), '(ask("q"), ask("q"))[1]');
  const gap = /not tested: requests failed after db had restarted and was ready again.*db:idle-kill.*1 request; 1 x HTTP 500/;

  it("that hands out a closed connection is listed", async () => {
    const { status, said } = await compose(stale, 1, { supports }, {}, "--verbose");
    expect([status, said]).toEqual([0, expect.stringMatching(gap)]);
  });

  it("that hands out a closed connection exceeds the limit on its row", async () => {
    const { status, said } = await compose(stale, 1, { supports, limits });
    expect(said).toContain('1 request failed in the row "db: is killed while clients are idle"');
    expect(status, said).toBe(1);
  });

  it("that hands out a closed connection is new to a baseline in which only other rows have failed", async () => {
    const keys = { supports, limits: { "no-failures-in": ["db"] } };
    await compose(checked, 1, keys, {}, "--baseline known.json --update-baseline");
    const { status, said } = await compose(stale, 1, keys, {}, "--baseline known.json");
    expect(said).toContain('no-failures-in was 1 in the row "db: is killed while clients are idle"');
    expect(status, said).toBe(1);
  });

  it("of a pod is judged in the same way", async () => {
    const [failed, passed] = [await pods(stale, 1, {}, { supports, limits }), await pods(checked, 1, {}, { supports, limits })];
    expect(failed.said).toContain('1 request failed in the row "db: is killed while clients are idle"');
    expect([failed.status, passed.status], passed.said).toEqual([1, 0]);
  });

  it("that checks its connection passes", async () => {
    const { status, said } = await compose(checked, 1, { supports, limits }, {}, "--verbose");
    expect(said).not.toMatch(/warning|requests failed after db/);
    expect(status, said).toBe(0);
  });

  it.each([
    [{ limits, supports: ["persistence"] }, 3, /no value for db:idle-kill, because the table has no such row/],
    [
      { limits: { "no-failures-in": ["db:interrupted-start"] } },
      3,
      /during its start" does not apply \(its start gets no response from a dependency/,
    ],
    [{ limits: { "no-failures-in": ["bd"] } }, 2, /there is no service "bd"/],
    [{ limits: { "no-failures-in": ["db:idle"] } }, 2, /there is no row "db:idle"/],
  ])("is not judged under %j", async (keys, expected, message) => {
    const { status, said } = await compose(stale, 1, keys);
    expect([status, said]).toEqual([expected, expect.stringMatching(message)]);
  });
});

describe("an optional cache", () => {
  const keys = { supports: ["persistence"], limits: { "no-failures-in": ["db"] } };

  it("for which requests wait shows in its row, and exceeds the limit on its service", async () => {
    const { status, said } = await compose(web("", timeout(100_000), 'do { nap(0.1) until ask("q"); 1 }'), 1, keys);
    expect(said).toMatch(/db: is down for 1m [\d.]+ s after it returned, but requests hung while it was down [^:]*over limit/);
    expect(status, said).toBe(1);
  });

  it("that is left out after a short timeout passes", async () => {
    const { status, said } = await compose(web("", timeout(50_000), '(ask("q"), 1)[1]'), 1, keys);
    expect(status, said).toBe(0);
  });
});
