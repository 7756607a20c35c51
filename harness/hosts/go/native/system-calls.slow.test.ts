/** The system calls of a simulated Go process, against those of real Linux. testing/probes has the programs. */

import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, statfsSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { Cluster } from "../../../sim/cluster.ts";
import { EXT4_SUPER_MAGIC } from "../../syscalls/abi/files.ts";
import type { GoProgram } from "./process.ts";
import { buildProbes, buildRealProbes, simulate } from "./testing/hosted.ts";

const folder = mkdtempSync(join(tmpdir(), "seedquake-go-"));
afterAll(() => rmSync(folder, { recursive: true }));

let program: GoProgram;
let realProgram: string;
beforeAll(async () => {
  program = await buildProbes();
  realProgram = await buildRealProbes();
});

/** What the probe prints in a new folder of the real machine and of a simulated one. */
function both(probe: string, ...args: string[]) {
  const options = { encoding: "utf8", env: { REAL: "1" } } as const;
  const real = execFileSync(realProgram, [probe, mkdtempSync(join(folder, "probe-")), ...args], options);
  const { lines, unsupported } = simulate(program, { a: [probe, "/data", ...args] });
  return { real: `${real}exit 0`.split("\n"), simulated: lines("a"), unsupported };
}

describe("random sequences of calls", () => {
  const [seeds, steps] = [process.env["SEEDQUAKE_SEEDS"] ?? "20", "120"];

  const isOnExt4 = statfsSync(folder).type === EXT4_SUPER_MAGIC;

  it.for<[string, string[]]>([
    ["sparse", ["no such device or address", "operation not supported", "not a directory", "file exists"]],
    ["files", ["file exists", "is a directory", "not a directory", "directory not empty", "too many levels"]],
    ["locks", ["temporarily unavailable", "bad file descriptor"]],
    ["mappings", ["permission denied", "mremap", "read into"]],
    ["pipes", ["broken pipe", "temporarily unavailable", "illegal seek"]],
    ["unix", ["broken pipe", "connection refused", "reset by peer", "already in use"]],
    ["tcp", ["broken pipe", "connection refused", "reset by peer", "already in use"]],
    ["udp", ["message too long", "destination address required", "already in use"]],
    ["udp-errors", ["connection refused", "broken pipe"]],
    ["tcp-ports", ["connection refused", "already in use", "already connected"]],
    ["unix-stream", ["file", "connection refused", "not connected", "already in use"]],
    ["unix-datagram", ["file", "connection refused", "not permitted"]],
    ["unix-seqpacket", ["file", "broken pipe", "already connected"]],
    ["options", ["protocol not available", "out of domain", "no such device"]],
    ["readiness", ["file exists", "no such file", "too many levels"]],
    ["fifos", ["no such device or address", "not permitted"]],
  ])("give the results of Linux: %s", ([probe, covered], { skip }) => {
    skip(probe === "sparse" && !isOnExt4, "the temporary folder is not on ext4");
    const { real, simulated, unsupported } = both(probe, "1", seeds, steps);
    const first = real.findIndex((line, i) => line !== simulated[i]);
    if (first >= 0) {
      const seed = `${real[first]!.split(" ")[0]} `;
      const story = (lines: string[]) => lines.slice(0, first + 1).filter((line, i) => line.startsWith(seed) || i === first);
      expect(story(simulated)).toEqual(story(real));
    }
    expect(unsupported).toEqual([]);
    for (const outcome of covered) expect(real.join("\n")).toContain(outcome);
  });
});

describe("the standard library", () => {
  it.each([
    "http2",
    "backpressure",
    "deadlines",
    "large-file",
    "time-zones",
    "second-result",
    "polling",
    "threads",
    "pprof",
    "blocking-pipe",
    "blocking-lock",
    "epoll",
    "socket-timeouts",
    "closed-while-waiting",
    "backlog",
    "small-buffers",
    "timers",
    "blocking-fifo",
    "own-signal",
  ])("behaves as on Linux: %s", (probe) => {
    const { real, simulated, unsupported } = both(probe);
    expect(simulated).toEqual(real);
    expect(unsupported).toEqual([]);
  });

  it("finds the names and the interfaces of the cluster", () => {
    expect(simulate(program, { a: ["names"], b: ["sleep"] }).lines("a")).toEqual([
      "a",
      "b [10.0.0.2] false",
      "localhost [127.0.0.1] false",
      "b. [10.0.0.2] false",
      "nowhere.invalid [] true",
      "[b] <nil>",
      "lo up|loopback|running [127.0.0.1/8]",
      "eth0 up|broadcast|running [10.0.0.1/16]",
      "exit 0",
    ]);
  });

  it("reaches a server on another machine", () => {
    const { lines } = simulate(program, {
      a: ["get", "b:80", "b:81", "b:82"],
      b: ["serve", "127.0.0.1:80", "10.0.0.2:80", ":81"],
    });
    expect(lines("a")).toEqual(["10.0.0.2:80", ":81", "connect: connection refused", "exit 0"]);
  });

  it("gets its random numbers, orderings and addresses from the seed", () => {
    const [first, again, other] = [1, 1, 2].map((seed) => simulate(program, { a: ["random"] }, { seed }).lines("a"));
    expect(first).toEqual([expect.stringMatching(/ 0x1000\w+ /), "exit 0"]);
    expect(again).toEqual(first);
    expect(other).not.toEqual(first);
  });
});

it("a panic is blamed on an absent feature, unless the program has fallen back", () => {
  expect(simulate(program, { a: ["needs-sctp", "gives-up"] }).cluster.stop?.sentence).toContain("with IPPROTO_SCTP");
  expect(
    simulate(program, { a: ["needs-sctp", "falls-back"] })
      .lines("a")
      .at(-1),
  ).toContain("exit 2");
});

it("SIGTERM ends a process at once, unless it has a handler", () => {
  const endedMs: Record<string, number> = {};
  const during = (cluster: Cluster) =>
    cluster.at(100_000, () => {
      for (const node of ["a", "b"])
        cluster.terminate("stop", node, 10e6, () => (endedMs[node] = Math.round(cluster.nowUs / 100_000) * 100));
    });
  const { lines } = simulate(program, { a: ["sleep"], b: ["graceful"] }, { during });
  expect(lines("a")).toEqual(["exit 143"]);
  expect(lines("b")).toEqual(["has shut down", "exit 0"]);
  expect(endedMs).toEqual({ a: 100, b: 1_100 });
});

describe("a store to a mapped file", () => {
  /** What the next process finds on each of several machines. */
  function foundAfter(only: "process" | undefined, how: string): string[] {
    const nodes = [..."abcdefgh"];
    const during = (cluster: Cluster) => {
      for (const node of nodes) {
        cluster.at(100_000, () => cluster.crash("fault", node, only));
        cluster.at(200_000, () => cluster.restart("fault", node, only));
      }
    };
    const { lines } = simulate(program, Object.fromEntries(nodes.map((node) => [node, ["persist", how]])), { during });
    return [...new Set(nodes.map((node) => lines(node).filter((line) => line.startsWith("finds"))[1]!))];
  }

  it("survives a kill, and may be lost in a power cut", () => {
    expect(foundAfter("process", "nothing")).toEqual(["finds 1"]);
    expect(foundAfter(undefined, "nothing")).toContain("finds 0");
  });

  it.each(["msync", "fsync", "sync", "syncfs"])("survives a power cut after %s", (how) => {
    expect(foundAfter(undefined, how)).toEqual(["finds 1"]);
  });
});
