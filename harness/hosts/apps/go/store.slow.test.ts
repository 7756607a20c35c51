/** A replicated Go server with a Go client, through the command line. hosts/go/native/testing has both. */

import { readdirSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { environment } from "../../../dev/testing/command.ts";
import { copyModule } from "../../go/native/testing/hosted.ts";
import { project } from "../../live/testing/project.ts";

const { folder, write, start, run, read } = project();
copyModule(folder);
write(
  "store.app.ts",
  'import { defineApp } from "seedquake/app";',
  "const args = (node) => node.peers.map((peer) => node.address(peer, 'peer'));",
  "export default defineApp({",
  "  roles: { store: { go: './store', nodes: 3, ports: { client: 7000, peer: 7001 }, args } },",
  "  client: { go: './client' },",
  "  timeoutMs: 300,",
  "});",
);
const store = [
  "app: ./store.app.ts",
  "clients: 2",
  "workload: { lin-kv: { operations: 20, within: 1s, keys: 1, mix: { read: 1, write: 1, cas: 0 } } }",
];
const tolerated = [...store, "supports: [persistence]", "faults: [tolerated]"];
write("right.yaml", ...tolerated, "runs: 6");

/** The digest of all runs together. */
const digestIn = (reports: string): string => JSON.parse(read(`${reports}/summary.json`)).campaigns[0].digest;

describe("a replicated store in Go", () => {
  it("passes under the faults that it tolerates, with the same digests in a new process with two workers", async () => {
    expect((await run("right.yaml", "--out", "one")).said).toContain("1 as expected");
    expect(read("one/summary.json")).toContain("tolerated-power-cut");
    expect((await start("run", "right.yaml", "--out", "two", "--workers", "2").ended).said).toContain("1 as expected");
    expect(digestIn("one")).toMatch(/^[\da-f]{8,}$/);
    expect(digestIn("two")).toBe(digestIn("one"));
    expect(readdirSync(join(folder, "store"))).toEqual(["main.go"]);
  });

  it("loses a write without its fsync, which is shrunk and replayed", async () => {
    write("wrong.yaml", ...tolerated, "runs: 100", "env: { BUG: no-sync }");
    const { said } = await run("wrong.yaml", "--bail", "--futures", "1");
    expect(said).toMatch(/linearizable is violated.*loses power.*\/data\/journal/);
    expect(Number(/ operations -> (\d+),/.exec(said)![1])).toBeLessThan(20);
    const replayed = await start("replay", /replay (reports\/\S+\.yaml)/.exec(said)![1]!).ended;
    expect(replayed.said).toContain("linearizable is violated");
    expect(replayed.said).toContain("the digest matches");
  });
});

it("every fault of the network, the process, the clock and the disk has an effect on it", async () => {
  const during = "at: 200ms, for: 500ms";
  const faults = [
    ...["partition: minority", "hold: any", "swizzle: minority", "pause: any", "clock-freeze: any", "reorder: all"].map(
      (fault) => `${fault}, ${during}`,
    ),
    ...["loss", "duplicate"].map((fault) => `${fault}: all, share: 50%, ${during}`),
    `slow-link: all, extra: 50ms, ${during}`,
    `slow-lane: all, extra: 50ms, share: 50%, ${during}`,
    `bandwidth: all, rate: 20/s, ${during}`,
    `jam: all, keeps: 1, ${during}`,
    `slow: all, extra: 5ms, ${during}`,
    "disconnect: all, at: 500ms",
    ...["kill", "terminate", "power-cut"].map((fault) => `${fault}: any, ${during}`),
    "rolling-restart: all, at: 200ms, down: 20ms, pace: 50ms",
    "clock-jump: all, at: 200ms, by: 5s",
    "clock-offset: all, by: 5s",
    `clock-drift: all, by: 10%, ${during}`,
    ...["full-disk", "sync-error", "slow-sync"].map((fault) => `${fault}: store1, ${during}`),
    "read-error: store1, at: 300ms, for: 400ms }, { power-cut: store1, at: 400ms, for: 10ms",
    "lost-sync: store1, beyond: true }, { power-cut: store1, at: 600ms, for: 10ms",
    "torn-write: store1, beyond: true }, { lost-sync: store1, beyond: true }, { power-cut: store1, at: 600ms, for: 10ms",
    "bit-rot: store1, beyond: true, at: 500ms }, { power-cut: store1, at: 600ms, for: 10ms",
    "old-disk: store1, beyond: true, at: 600ms, for: 10ms, age: 400ms",
  ];
  const nameOf = (fault: string): string => fault.split(":")[0]!;
  const cases = faults.map((fault) => `  ${nameOf(fault)}: { faults: [{ ${fault} }] }`);
  const { said } = await run(
    write("faults.yaml", ...store, "runs: 1", "strategy: random", "cases:", ...cases),
    "--shrink",
    "none",
  );
  expect(said).toContain(`${faults.length} as expected`);
});

it("is upgraded from an older package", async () => {
  write("v1/main.go", read("store/main.go").replace("recovered %d", "the first version has %d"));
  write("v1.app.ts", read("store.app.ts").replace("./store", "./v1"));
  write("upgrade.yaml", ...store, "old: { app: ./v1.app.ts }", "faults: [{ upgrade: store, at: 400ms, pace: 50ms }]");
  const { said, status } = await start("replay", "upgrade.yaml", "--seed", "1").ended;
  expect(status, said).toBe(0);
  expect(read("reports/upgrade-1.replay/run.log").match(/the first version has \d|recovered \d/g)).toEqual([
    ...Array(3).fill("the first version has 0"),
    ...Array(3).fill("recovered 1"),
  ]);
});

/** `go` downloads this release if it is not installed. */
it("builds and passes with the latest supported release of Go", async () => {
  const { GOTOOLCHAIN } = environment;
  write(
    "version/main.go",
    read("store/main.go").replace('"sync"', '"runtime"\n"sync"').replace("log.SetFlags(0)", "log.Print(runtime.Version())"),
  );
  write("version.app.ts", read("store.app.ts").replace("./store", "./version"));
  write("version.yaml", read("right.yaml").replace("store.app", "version.app"));
  environment["GOTOOLCHAIN"] = "go1.27.3";
  try {
    expect((await run("version.yaml", "--check-determinism")).said).toContain("1 as expected");
    await start("replay", "version.yaml", "--seed", "1").ended;
  } finally {
    environment["GOTOOLCHAIN"] = GOTOOLCHAIN;
  }
  expect(read("reports/version-1.replay/run.log")).toContain("go1.27.3");
});
