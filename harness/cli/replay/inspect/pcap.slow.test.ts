/** tshark reads captures: of known bytes, and of Redis and PostgreSQL under faults. */

import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { describe, expect, it } from "vitest";
import { composeProject, script } from "../../../hosts/containers/common/testing/compose-project.ts";
import { lacks } from "../../../hosts/live/databases/testing/servers.ts";
import { project } from "../../../hosts/live/testing/project.ts";
import { scratchFolder } from "./testing/scratch.ts";
import { captureTraffic } from "./testing/traffic.ts";

function tshark(file: string, ...args: string[]): string {
  const checks = ["ip", "tcp", "udp"].flatMap((protocol) => ["-o", `${protocol}.check_checksum:TRUE`]);
  // -N n: names come from the file alone.
  return execFileSync("tshark", ["-r", file, "-N", "n", ...checks, ...args], {
    encoding: "utf8",
    stdio: "pipe",
    maxBuffer: 2 ** 28,
  });
}

const columns = {
  time: "frame.time_relative",
  protocols: "frame.protocols",
  from: "ip.src_host",
  to: "ip.dst_host",
  comments: "frame.comment",
  problems: "_ws.expert.message",
  severities: "_ws.expert.severity",
  summary: "_ws.col.Info",
  query: "pgsql.query",
} as const;
type Row = Record<keyof typeof columns, string>;

/** Expects that no packet is malformed or has a wrong checksum, and that no stream has a gap. */
function dissect(file: string): Row[] {
  const lines = tshark(file, "-T", "fields", ...Object.values(columns).flatMap((field) => ["-e", field]))
    .trimEnd()
    .split("\n");
  const rows = lines.map((line) => {
    const values = line.split("\t");
    return Object.fromEntries(Object.keys(columns).map((name, i) => [name, values[i] ?? ""])) as Row;
  });
  const error = String(0x80_0000);
  expect(
    rows.filter((row) => row.severities.includes(error) || /malformed|not captured|wasn't captured/i.test(row.problems)),
  ).toEqual([]);
  return rows;
}

describe.skipIf(lacks("tshark"))("tshark", () => {
  it.each([1, 2])("reassembles the bytes that were sent, at seed %i", (seed) => {
    const { file, conversations } = captureTraffic(seed);
    const path = join(scratchFolder(), "run.pcapng");
    writeFileSync(path, file);
    const rows = dissect(path);
    expect(rows).toContainEqual(expect.objectContaining({ time: "1.500000000", comments: "fault begins: n2 cannot reach n1" }));
    expect(rows).toContainEqual(expect.objectContaining({ from: "n2", to: "n1", protocols: "raw:ip:udp:data" }));
    expect(rows.map(({ summary }) => summary).join()).toContain("Port unreachable");

    const followed = tshark(path, "-q", ...conversations.flatMap((_, i) => ["-z", `follow,tcp,raw,${i}`]));
    const bytesOf = (text: string, line: RegExp): string =>
      Buffer.from([...text.matchAll(line)].map(([, hex]) => hex).join(""), "hex").toString("latin1");
    const streams = conversations.map((_, i) => followed.split(`tcp.stream eq ${i}\n`)[1]!.split("=====")[0]!);
    expect(
      streams.map((text) => ({ request: bytesOf(text, /^([\da-f]+)$/gm), response: bytesOf(text, /^\t([\da-f]+)$/gm) })),
    ).toEqual(conversations);
  });
});

describe.skipIf(lacks("tshark"))("replay --pcap", () => {
  const { folder, write, start } = project();
  const root = relative(folder, join(import.meta.dirname, "../../../.."));
  const rowsOf = (rows: readonly Row[], protocol: string): Row[] => rows.filter(({ protocols }) => protocols.includes(protocol));

  async function capture(...args: string[]): Promise<Row[]> {
    const { status, said } = await start("replay", "s.yaml", "--seed", "1", "--pcap", "run.pcapng", ...args).ended;
    expect([status, said]).toEqual([0, expect.stringContaining("the data is not masked")]);
    return dissect(join(folder, "run.pcapng"));
  }

  it.skipIf(lacks("redis-server"))("has Redis's protocol, and ends at the moment of --until", async () => {
    const redis = { executable: "redis-server", ports: { client: 6379 }, args: ["--protected-mode", "no"] };
    const app = JSON.stringify({ roles: { redis }, connect: "redis://redis" });
    write("redis.app.ts", 'import { defineApp } from "seedquake/app";', `export default defineApp(${app});`);
    write(
      "s.yaml",
      "app: ./redis.app.ts",
      "workload: { set-full: { operations: 40, within: 2s } }",
      "faults: [{ partition: redis, at: 200ms, for: 300ms }, { power-cut: redis, at: 1s, for: 100ms }]",
    );
    const whole = await capture();
    const commands = rowsOf(whole, "resp").filter(
      ({ to, summary }) => to === "redis" && /^Request: rpush \S+ \d+$/.test(summary),
    );
    expect(commands.length).toBeGreaterThan(5);
    expect(whole.map(({ comments }) => comments).join()).toMatch(
      /fault begins.*dropped: the link is cut.*redis goes down.*redis restarts/,
    );

    const headOf = (rows: readonly Row[]): string[] => rows.map(({ time, from, to }) => `${time} ${from} ${to}`);
    expect(headOf(await capture("--until", "800ms"))).toEqual(headOf(whole.filter(({ time }) => Number(time) <= 0.8)));
  });

  it.skipIf(lacks("postgres"))("has PostgreSQL's protocol, with that of its replication", async () => {
    write(
      "s.yaml",
      `app: ${root}/harness/dev/testing/fixtures/clients/postgres.app.ts`,
      "workload: { records: { operations: 20, within: 1s } }",
      "faults: [{ partition: db2, at: 200ms, for: 300ms }, { power-cut: db1, at: 700ms, for: 100ms }]",
    );
    const rows = await capture();
    const queries = rowsOf(rows, "pgsql").map(({ from, query }) => `${from} ${query}`);
    expect(queries.filter((query) => /^c\d+ .*insert/i.test(query)).length).toBeGreaterThan(5);
    expect(queries).toContainEqual(expect.stringMatching(/^db2 START_REPLICATION/));
  });
});

describe.skipIf(lacks("tshark"))("replay --pcap of containers", () => {
  const { folder, describe: setUp, seedquake } = composeProject();

  it("has the datagrams that do not leave a node", async () => {
    const lookUps = "busybox nslookup -type=a other; busybox nslookup -type=a local 127.0.0.1 || true";
    setUp({ services: { test: script(lookUps, { depends_on: ["other"] }), other: script("sleep 1000") } });
    const { status, said } = await seedquake("replay s.yaml --seed 1 --pcap run.pcapng");
    expect(status, said).toBe(0);
    const packets = dissect(join(folder, "run.pcapng")).map(({ from, to, summary }) => `${from} > ${to}: ${summary}`);
    expect(packets).toContainEqual(expect.stringMatching(/^127.0.0.11 > test: Standard query response .* other A 10.0.0.\d$/));
    expect(packets).toContainEqual(expect.stringMatching(/^test > test: Standard query .* local$/));
  });
});
