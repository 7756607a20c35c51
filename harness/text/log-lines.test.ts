import { expect, it } from "vitest";
import { parseLogLine, patternOf, reasonAmong } from "./log-lines.ts";

it.each([
  ["Redis", "7:M 01 Jan 2026 00:00:01.250 # Bad file format", "warning", "Bad file format"],
  ["Redis", "7:S 01 Jan 2026 00:00:01.250 * MASTER <-> REPLICA sync started", "info", "MASTER <-> REPLICA sync started"],
  ["PostgreSQL", "2026-01-01 00:00:01.250 UTC [42] LOG:  redo done at 0/1547E68", "info", "redo done at 0/1547E68"],
  ["PostgreSQL", "2026-01-01 00:00:01.250 UTC [42] app@shop FATAL:  the system is starting", "error", "the system is starting"],
  ["log4j", "2026-01-01 00:00:01,250 [myid:1] - WARN  [QuorumPeer[myid=1]:Follower@129] - No leader", "warning", "No leader"],
  ["log4j", "00:00:01.250 [main] ERROR org.example.Store - Cannot load", "error", "Cannot load"],
  [
    "log4j",
    "[2026-01-01 00:00:01,250] INFO Shrinking ISR (kafka.cluster.Partition)",
    "info",
    "Shrinking ISR (kafka.cluster.Partition)",
  ],
  [
    "MongoDB",
    '{"t":{"$date":"2026-01-01T00:00:01Z"},"s":"W","c":"REPL","id":21,"ctx":"main","msg":"Rolling back","attr":{"term":3}}',
    "warning",
    "Rolling back term=3",
  ],
  [
    "zap",
    '{"level":"warn","ts":"2026","caller":"wal/wal.go:8","msg":"slow fdatasync","took":"2s"}',
    "warning",
    "slow fdatasync took=2s",
  ],
  ["zap", '2026-01-01T00:00:01.250Z\twarn\twal/wal.go:8\tslow fdatasync\t{"took": 2}', "warning", 'slow fdatasync  {"took": 2}'],
  ["slog", 'time=2026-01-01T00:00:01Z level=ERROR msg="no \\"wal\\"" size=0', "error", 'no "wal" size=0'],
  ["slog", '{"time":"2026","level":"WARN+2","msg":"behind","by":4}', "warning", "behind by=4"],
  ["slog", "2026/01/01 00:00:01 INFO elected term=2", "info", "elected term=2"],
  ["env_logger", "[2026-01-01T00:00:01Z WARN  store::wal] torn record", "warning", "torn record"],
  ["NATS", "[7] 2026/01/01 00:00:01.250000 [WRN] Snapshot corrupt", "warning", "Snapshot corrupt"],
  ["glog", "E0101 00:00:01.250000       7 store.go:88] cannot load", "error", "cannot load"],
  ["no level", "2026/01/01 00:00:01 the last ERROR was ignored", undefined, "the last ERROR was ignored"],
  ["no level", "log replayed up to 7", undefined, "log replayed up to 7"],
])("reads a line of %s", (_format, line, level, text) => {
  expect(parseLogLine(line)).toMatchObject({ level, text });
});

it("gives the lines of one statement the same pattern, and other statements another", () => {
  const pattern = (line: string): string => patternOf(parseLogLine(line));
  const first = pattern(
    "[7] 2026/01/01 00:00:01.25 [INF] 10.0.0.2:6222 - rid:8 - stream 'a b' of yrzKKRBu1 restored from /data/x",
  );
  expect(pattern("[9] 2026/01/01 00:03:00.00 [INF] 10.0.0.3:41 - rid:12 - stream 'c' of S1Nunr6R restored from /data/y")).toBe(
    first,
  );
  expect(pattern("[9] 2026/01/01 00:03:00.00 [INF] 10.0.0.3:41 - rid:12 - stream 'c' of S1Nunr6R deleted from /data/y")).not.toBe(
    first,
  );
  expect(pattern('{"level":"info","msg":"saved","name":"one"}')).toBe(pattern('{"level":"info","msg":"saved","name":"other"}'));
});

it("takes the error before a hint as the reason of an exit, and otherwise the last line", () => {
  const [fatal, hint] = ['[42] FATAL:  lock file "pid" is empty', "[42] HINT:  Remove it."];
  expect(reasonAmong([fatal, hint, ""])).toBe('lock file "pid" is empty');
  expect(reasonAmong([fatal, hint, hint, hint])).toBe(hint);
  expect(reasonAmong([fatal, "no such file"])).toBe("no such file");
  expect(reasonAmong([" "])).toBeUndefined();
});
