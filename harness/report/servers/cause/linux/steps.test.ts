import { describe, expect, it } from "vitest";
import type { TracedRun } from "../../../../run/run.ts";
import { restartPattern } from "../../../../text/log-lines.ts";
import {
  begin,
  crash,
  delay,
  type Fields,
  invoke,
  log,
  many,
  operation,
  receive,
  respond,
  story,
  storyText,
} from "../../../testing/server-stories.ts";
import { listAbridger } from "./values.ts";

it("shows a counter that a crash has set back, and no other number", () => {
  const usual = [restartPattern, "in term 1", "at index 1", "uses slot 1", "forks pid 1", "has 1 of 2 keys"];
  const printed = (term: number, index: number, slot: number) =>
    [`in term ${term}`, `at index ${index}`, `uses slot ${slot}`, `forks pid ${term}`, `has ${term} of 9 keys`].map((line) =>
      log(line),
    );
  const before = [...printed(1, 1, 70), ...printed(2, 5, 60), ...printed(3, 5, 80)];
  const lines = story([...operation("o1", "put"), ...before, ...crash("f1"), ...printed(0, 5, 10)], usual);
  expect(lines.filter((line) => line.startsWith("logs"))).toEqual(["logs: in term 0 (it logged 3 before its restart)"]);
});

it("shows a log line for its level, its fact, its value or its novelty, and no other", () => {
  const usual = [
    "[ERR] no peer at 1",
    "[INF] loaded 3 keys",
    "[WRN] slow disk",
    "[INF] elected in term 2",
    "[INF] compacted to 12",
  ];
  const lines = story(
    [
      log("[ERR] no peer at 2"),
      ...operation("o1", "put"),
      log("[ERR] no peer at 3"),
      log("[INF] loaded 80 keys"),
      log("[WRN] slow disk"),
      log("[INF] elected in term 4"),
      { kind: "fact", node: "kv1", name: "leader", data: {} },
      log("[INF] compacted to 57"),
      log("[INF] skipping the snapshot"),
      log("sees revision 57", "c1"),
    ],
    usual,
  );
  expect(lines.slice(1, -1)).toEqual([
    "warns: slow disk",
    "logs [leader]: elected in term 4",
    "logs: compacted to 57",
    "logs: skipping the snapshot",
  ]);
});

it("tells an early power cut that lost data in full, however many delays follow", () => {
  const stack = [
    { name: "os.File.Write", isLibrary: true },
    { name: "wal.Save", line: "wal/wal.go:212" },
  ];
  const lines = story([
    { kind: "append", node: "kv1", log: "/data/tmp", index: 3, value: {}, site: "wal/wal.go:212", stack },
    ...crash("cut", {
      cut: { handler: "timer", after: 3, of: 4 },
      stack: [
        { name: "os.Rename", isLibrary: true },
        { name: "pebble.Open", line: "pebble/open.go:88" },
      ],
      losses: [{ path: "/data/wal/7.log", what: "lost", record: "/data/tmp", records: [1], bytes: 41 }],
    }),
    ...many(40, (i) => delay(`delay-${i}`, "kv.go:7")),
  ]);
  expect(lines.slice(1, 4)).toEqual([
    "before os.Rename < pebble.Open (open.go:88)",
    "wal.go:212 wrote 41 bytes to /data/wal/7.log at 0.000 ms, not synced; lost",
    "39 more faults from here on, which timeline.txt lists: 39 delay-thread",
  ]);
});

it("lists first the lost file that the server names in an error before its next crash", () => {
  const losses = [1, 2, 3, 4, 5, 6].map((i) => ({ path: `/data/seg${i}`, what: "lost", record: `/data/seg${i}`, bytes: 9 }));
  const lines = story([
    log("[ERR] cannot open /data/seg2"),
    ...crash("cut", { losses }),
    log("[INF] opens /data/seg3"),
    log("[ERR] cannot open /data/seg4", "kv2"),
    log("[ERR] cannot open /data/seg6"),
    ...crash("next"),
    log("[ERR] cannot open /data/seg5"),
  ]);
  const described = lines.filter((line) => line.includes("9 bytes")).map((line) => /seg\d/.exec(line)![0]);
  expect(described.slice(0, 3)).toEqual(["seg6", "seg1", "seg2"]);
});

it("tells the crashes of a server that has failed in full, before those of others", () => {
  const during = (name: string) => ({ stack: [{ name, line: "db/open.go:8" }] });
  const losses = [{ path: "/data/wal", what: "torn", record: "/data/wal", bytes: 9 }];
  const text = storyText(
    [
      ...crash("own", during("db.Open")),
      ...crash("last", during("db.Replay")),
      ...many(6, (i) => crash(`other-${i}`, { node: "kv2", losses, ...during("db.Other") })),
    ],
    [],
    { violation: { check: "starts", atUs: 300_000, sentence: "", data: { node: "kv1" } } },
  );
  expect(text).toContain("during db.Open");
  expect(text).toContain("during db.Replay");
});

const names = (change: Fields) => ({ kind: "write", node: "kv1", record: "/data/", change, site: "db.go:9" });

it("names a renamed file by its present path, and leaves out a stack without frames", () => {
  const lines = story([
    {
      kind: "append",
      node: "kv1",
      log: "/data/wal.tmp",
      path: "/data/wal",
      index: 0,
      value: { bytes: "a" },
      stack: [{ name: "put" }],
    },
    ...crash("kill-1", { how: "kill", stack: [] }),
  ]);
  expect(lines.slice(1, -1)).toEqual(["after writing to /data/wal in put, at 0.000 ms"]);
});

it.each([
  [0, false],
  [143, true],
])("after a stop with exit code %i, shows the last write: %s", (code, isShown) => {
  const text = story([
    { kind: "append", node: "kv1", atUs: 10_000, log: "/data/wal", index: 0, value: { bytes: "a" }, stack: [{ name: "put" }] },
    { kind: "fact", node: "kv1", name: "exits", exit: { code } },
    ...crash("stop-1", { how: "terminate" }),
  ]).join("\n");
  expect(text).toContain("ends after its stop signal");
  expect(text.includes("after writing to /data/wal")).toBe(isShown);
});

it("says that a response had left before the crash, and counts no sync that came after it", () => {
  const append = { kind: "append", node: "kv1", log: "/data/wal", index: 0, value: { bytes: "a" } };
  const sync = { kind: "sync", node: "kv1", of: "/data/wal", covers: [2] };
  const lines = story([
    invoke("o1", "put"),
    append,
    respond,
    sync,
    ...crash("cut", { losses: [{ path: "/data/db", what: "lost", record: "/data/db" }] }),
    ...receive("o1"),
    ...operation("o2", "get"),
  ]);
  expect(lines).toContain(
    "put -> ok, from kv1, which sent it at 20.000 ms, before it went down; before that response, kv1 wrote to wal and had not synced that",
  );
});

it("shows the delay that overlaps an operation of the finding, and no late messages", () => {
  const lines = story([
    ...many(10, (i) => delay(`early-${i}`, `early.go:${i}`, 5_000)),
    begin("slow", "slow-link"),
    invoke("o1", "put"),
    ...delay("decisive", "store.go:17"),
    { ...respond, by: ["slow"] },
    respond,
    ...receive("o1"),
  ]);
  expect(lines.filter((line) => /delayed|^slow|invokes/.test(line))).toEqual([
    "invokes put",
    "has a goroutine delayed for 1 ms at store.go:17, before Lock",
  ]);
});

it("has 40 lines, with the damage, the restart that complains and the compaction of the missing revision", () => {
  const noise = (from: number) =>
    many(20, (i) => [
      ...operation(`m${from + i}`, "compact", 100 + i),
      ...crash(`cut-${from + i}`, { node: "kv2" }).slice(0, 2),
      log(`[WRN] ${"abcdefghijklmnopqrst".slice(i)}x is ${"very ".repeat(30)}slow`, "kv3"),
    ]);
  const text = storyText([
    begin("rot", "bit-rot"),
    { kind: "disk", node: "kv1", by: "rot", says: "has a bit of /data/snap flipped, at byte 12 of 400" },
    ...operation("o1", "delete"),
    ...noise(0),
    ...operation("m", "compact", 57),
    ...crash("decisive"),
    log("[ERR] the snapshot is corrupt"),
    ...noise(100),
    ...operation("o2", "poll"),
  ]);
  expect(text.trimEnd().split("\n").length).toBeGreaterThan(36);
  expect(text.trimEnd().split("\n").length).toBeLessThanOrEqual(40);
  expect(text).toMatch(/\/data\/snap flipped, at byte 12.*compact -> 57.*kv1 +loses power.*the snapshot is corrupt/s);
});

it("tells a writer that waits from one that holds the lock, and shows a deadlock of two nodes once", () => {
  const group = (name: string, fields: Fields) => ({ count: 1, waits: "for a lock", stack: [{ name, line: "" }], ...fields });
  const groups = [
    group("write", { holders: [1], holds: "read" }),
    group("read", { holders: [0], holds: "queue" }),
    group("serve", { count: 31, threads: ["kv#7", "kv#8"] }),
  ];
  const goroutines = ["kv1", "kv2"].map((node) => ({ node, groups, cycle: [0, 1], omitted: 0 }));
  const text = storyText([log("up")], [], { goroutines }).replace(/\s+/g, " ");
  expect(text).toContain("in write; the lock is held for reading by [2]");
  expect(text).toContain("in read; it is queued behind the writer [1]");
  expect(text).toContain("31 threads (such as kv#7, kv#8)");
  expect([text.includes("kv2 has the same."), text.includes("of kv2")]).toEqual([true, false]);
});

it("counts no bias as a fault, and says how many operations came before the violation", () => {
  const plan = { operations: ["o1", "o2"].map((id) => ({ id, op: {} })), faults: [{ fault: "bias" }, { fault: "kill" }] };
  expect(storyText(operation("o1", "put"), [], { plan })).toContain("2 operations (1 before the violation), 1 fault,");
});

it("tells a torn write before removed files that are back, and the last change where the crash has no stack", () => {
  const removed = ["a", "b", "c"].map((name) => ({ path: `/data/${name}`, what: "back", record: "/data/" }));
  const lines = story([
    { ...names({ call: "create", path: "/data/wal" }), stack: [{ name: "db.Open", line: "open.go:8" }] },
    ...crash("cut", { losses: [...removed, { path: "/data/log", what: "torn", record: "/data/log", bytes: 9, keptBytes: 4 }] }),
  ]);
  expect(lines.slice(1, 3)).toEqual([
    "after creating /data/wal in db.Open (open.go:8), at 0.000 ms",
    "it wrote 9 bytes to /data/log, not synced; torn: 5 of them are lost",
  ]);
});

it("begins a long list of lost files with the one that the restarted server names in an error", () => {
  const losses = [..."abcdefg"].map((name) => ({ path: `/data/${name}.db`, what: "lost", record: name, bytes: 9 }));
  const lines = story([
    log("ERROR cannot read d.db"),
    ...crash("cut", { losses }),
    log("INFO opened e.db"),
    log("ERROR cannot read f.db", "kv2"),
    log("[ERROR] the file './g.db' is too short"),
  ]);
  expect(lines.join("\n").match(/(?<=wrote 9 bytes to \/data\/)\w/g)).toEqual(["g", "a", "b"]);
});

it("blames a stall on the server that the waiting client asks, and shows its last success", () => {
  const request = { ...respond, node: "c1", to: "kv1" };
  const stray = { kind: "deliver", node: "kv2", from: "c2", tcp: "data", channel: "message", message: {} };
  const text = storyText([...operation("o1", "put"), stray, stray, invoke("o2", "get"), request, log("idle")], [], {
    violation: { check: "liveness", atUs: 80_000, sentence: "" },
  }).replace(/\s+/g, " ");
  expect(text).toContain("kv1 is the server that c1 asked last, and last sent data to it at 10.000 ms.");
  expect(text).toContain("put -> ok, from kv1; the clients that wait have no later success");
});

const logsIn = (lines: readonly string[]): string[] => lines.filter((line) => /^(?:logs|warns)/.test(line));

it("leaves out what healthy restarts print, and takes runs without a restart for no comparison", () => {
  const routine = ["[INF] loaded 57 keys", "[WRN] not shut down properly"];
  const records = [...operation("o1", "put"), ...crash("cut"), ...[...routine, "[INF] skips a record"].map((line) => log(line))];
  expect(logsIn(story(records, [restartPattern, ...routine]))).toEqual(["logs: skips a record"]);
  expect(logsIn(story(records))).toEqual(["logs: loaded 57 keys", "warns: not shut down properly"]);
});

it("shows the line of a pattern that is nearest to the failure, and does not call the others equal", () => {
  const slow = (i: number) => [log(`[WRN] slow disk ${i}`)];
  const lines = story([begin("f", "pause"), ...many(3, slow), ...operation("o1", "put"), log("up"), ...slow(3)]);
  expect(logsIn(lines)).toEqual(["warns: slow disk 2 (one of 4 such lines)"]);
});

it("shows every transaction of a long cycle, and each fault with what it did", () => {
  const core = Array.from({ length: 40 }, (_, i) => i);
  const refusal = { kind: "disk", node: "kv1", by: "full", says: "fails to write", isRefusal: true, stack: [{ name: "save" }] };
  const cutOff = { ...respond, to: "kv2", fate: "cut", by: ["split"] };
  const faults = [begin("full", "full-disk"), refusal, refusal, begin("split", "partition"), cutOff, cutOff];
  const judgements = [{ check: "watches", evidence: { core, anomalies: [{ cycle: [] }] } }];
  const text = storyText([...faults, ...many(40, (i) => operation(`o${i}`, "txn"))], [], { judgements });
  expect(text.match(/txn -> ok/g)).toHaveLength(40);
  expect(text).toContain("fails to write (full), in save; it lacks space for 1 more call until 20.000 ms");
  expect(text).toContain("partition; cuts off 2 packets (kv1 -> kv2)");
});

it("says who has worked since the heal, with each distinct error of that time", () => {
  const failure = (op: string, reason: string) => [
    { ...invoke(op, "get"), node: "c2" },
    { ...respond, node: "c2", to: "kv1" },
    { kind: "return", node: "c2", op, outcome: "fail", reason },
  ];
  const records = [
    ...["kv1", "kv2"].map((node) => ({ kind: "start", node })),
    ...failure("o1", "refused"),
    { kind: "heal", node: "" },
    ...operation("o2", "put"),
    ...["no leader", "busy", "no leader"].flatMap((reason, i) => failure(`p${i}`, reason)),
    log("[ERR] no quorum", "kv2"),
  ];
  const text = storyText(records, [], { violation: { check: "liveness", atUs: 900_000, sentence: "" } });
  expect(text.replace(/\s+/g, " ")).not.toContain("client library");
  const [request, send, end] = failure("p9", "timeout");
  const ignored = [request!, send!, { ...respond, to: "c2" }, { ...receive("")[0], node: "c2" }, end!];
  const deaf = storyText([...records, ...ignored], [], { violation: { check: "liveness", atUs: 900_000, sentence: "" } });
  expect(deaf.replace(/\s+/g, " ")).toContain(
    "other clients since the heal (c1), so the cause may be in the client library of c2",
  );
  expect(/Since the heal.*?\n\n/s.exec(text)![0].trim().split("\n  ")).toEqual([
    "Since the heal at 50.000 ms:",
    "c1: 1 of 1 operation succeeded, the last at 90.000 ms",
    "c2: 0 of 3 operations succeeded",
    "kv1: responded to successful operations of c1",
    "kv2: sent no data",
    "c2 got 2 times: no leader",
    "c2 got once: busy",
    "kv2 logged once: no quorum",
  ]);
});

it("tells in full the power cut whose file a failed server names, although later ones lose more", () => {
  const lose = (by: string, path: string) => crash(by, { losses: [{ path, what: "lost", record: path, bytes: 9 }] });
  const records = [...lose("first", "/data/MANIFEST"), ...many(9, (i) => lose(`cut-${i}`, "/data/LOG")), log("bad MANIFEST")];
  const violation = { check: "starts", code: "cannot-start", atUs: 900_000, sentence: "", data: { node: "kv1" } };
  expect(storyText(records, [], { violation })).toContain("wrote 9 bytes to /data/MANIFEST");
});

it("shows a line of the first start that the starts of passing runs lack", () => {
  const lines = story([log("[WRN] no config"), log("[ERR] cannot lock"), ...operation("o1", "put")], ["[WRN] no config"]);
  expect(lines.slice(0, -2)).toEqual(["kv1 logs an error: cannot lock"]);
});

it("blames the server of the last failed operation, even if the client only connects to it", () => {
  const connect = (to: string) => ({ ...respond, node: "c1", to, tcp: "connect" });
  const failure = { kind: "return", node: "c1", op: "o1", outcome: "fail" };
  const records = [invoke("o1", "get"), connect("kv3"), failure, invoke("o2", "get"), connect("kv1")];
  const text = storyText(records, [], { violation: { check: "liveness", atUs: 50_000, sentence: "" } });
  expect(text.replace(/\s+/g, " ")).toContain("kv3 has sent no data to c1.");
});

it("blames the replica that a failed read was meant for, although the client also used the primary", () => {
  const connect = (to: string) => ({ ...respond, node: "c1", to, tcp: "connect" });
  const read = { ...invoke("o1", "get"), input: { f: "get", replica: "kv3" } };
  const records = [read, connect("kv3"), connect("kv1"), { kind: "return", node: "c1", op: "o1", outcome: "fail" }];
  const text = storyText(records, [], { violation: { check: "liveness", atUs: 50_000, sentence: "" } });
  expect(text.replace(/\s+/g, " ")).toContain("kv3 has sent no data to c1.");
});

it("does not count the time in which a client asked nothing as its wait", () => {
  const records = [{ kind: "heal", node: "" }, ...many(4, () => [log("idle")]), invoke("o1", "get")];
  const text = storyText(records, [], { violation: { check: "liveness", atUs: 80_000, sentence: "" } });
  expect(text).toContain("c1 got no response for 30 ms");
});

it("says what followed a failed call, and which rename preceded a kill", () => {
  const failure = { kind: "disk", node: "kv1", by: "error", says: "fails", failedSyncOf: "/data/a" };
  const lines = story([
    failure,
    { kind: "sync", node: "kv1", of: "/data/a" },
    failure,
    names({ call: "rename", from: "/data/a", path: "/data/b" }),
    { ...names({ call: "create", path: "/data/c" }), stack: [] },
    ...crash("kill", { how: "kill" }),
  ]);
  expect(lines.filter((line) => / at /.test(line))).toEqual([
    "another sync of it succeeds at 10.000 ms",
    "it then renames /data/a to b, at 30.000 ms",
    "after creating /data/c, at 40.000 ms",
    "it had renamed /data/a to b at 30.000 ms",
  ]);
});

it("shows the last writes before a read that is wrong by itself", () => {
  const records = [...many(20, (i) => operation(`o${i}`, "add", i)), ...operation("r", "read", 0)];
  const text = storyText(records, [], { judgements: [{ check: "watches", evidence: { core: [20] } }] });
  expect(text.match(/add -> \d+/g)).toEqual(["add -> 17", "add -> 18", "add -> 19"]);
});

it("shows every fault that shrinking has left, and still has room for the logs", () => {
  const records = [...many(45, (i) => crash(`cut-${i}`)), ...operation("o1", "put"), log("[ERR] no index")];
  const size = { nodes: 1, clients: 1, operations: 1, faults: 45 };
  const text = storyText(records, [], {}, { shrinkRuns: 9, minimal: false, before: size, after: size });
  expect(text.match(/loses power/g)).toHaveLength(45);
  expect(text).toContain("no index");
  expect(storyText(records)).toContain("more faults from here on");
});

it("shows the first problem of a restart after a loss, even if the story is full", () => {
  const lose = crash("cut", { losses: [{ path: "/data/a", what: "lost", record: "/data/a", bytes: 9 }] });
  const restart = ["[WRN] no config", "[WRN] snapshot too short", "[ERR] no stream"].map((line) => log(line));
  const judgements = [{ check: "watches", evidence: { core: [...Array(40).keys()], anomalies: [{ cycle: [] }] } }];
  const records = [...lose, ...restart, ...many(40, (i) => operation(`o${i}`, "txn"))];
  const text = storyText(records, [restartPattern, "[WRN] no config"], { judgements });
  expect(text.match(/(?:warns|logs).*/g)).toEqual(["warns: snapshot too short"]);
});

it.each(["[ERR] cannot connect, attempt", `${"waits and ".repeat(15)}counts`])("sees no lost state in: %s", (text) => {
  const lines = (...numbers: number[]) => numbers.map((number) => log(`${text} ${number}`));
  expect(storyText([...operation("o1", "put"), ...lines(1, 2), ...crash("cut"), ...lines(1)])).not.toContain("logged");
});

it("does not list what the machine logs for a fault as the output of a server", () => {
  const order = { kind: "order", node: "kv1", order: "disconnect", by: "cut", breaks: { peer: "c1" } };
  const lines = [{ ...log("the connection with c1 breaks"), event: { kind: "break" } }, log("fatal: reset by c1")];
  const violation = { check: "starts", code: "cannot-start", atUs: 900_000, sentence: "", data: { node: "kv1" } };
  expect(storyText([order, ...lines], [], { violation })).toContain("kv1 printed last:\n  fatal: reset by c1\n");
});

it("shows the other final reads that returned something else", () => {
  const records = [...operation("d1", "drain", "5,6"), ...operation("d2", "drain", "none"), ...operation("d3", "drain", "none")];
  const fields = { judgements: [{ check: "watches", evidence: { core: [2] } }], plan: { operations: [], faults: [] } };
  expect(storyText(records, [], fields).match(/drain -> [^ ]+/g)).toEqual(["drain -> 5,6,", "drain -> none,"]);
});

it("gives the outcome of each operation with which a stall began", () => {
  const by = (node: string, op: string, f: string) => ({ ...invoke(op, f), node });
  const error = (node: string, op: string) => ({ kind: "return", node, op, outcome: "info", reason: "EIO" });
  const records = [by("c1", "o1", "put"), by("c2", "o2", "cas"), error("c1", "o1"), error("c2", "o2")];
  const violation = { check: "liveness", atUs: 900_000, sentence: "" };
  expect(storyText([...records, by("c1", "o3", "get"), by("c2", "o4", "get")], [], { violation })).toContain(
    "cas -> unknown: EIO",
  );
});

it("says that the operations of a headline are not all that the expected response includes", () => {
  const records = [...many(3, (i) => operation(`o${i}`, `add${i}`)), ...operation("r", "read", 1)];
  const violation = { family: "linearizable", check: "linearizable", atUs: 150_000, sentence: "" };
  const textWith = (core: number[]) =>
    storyText(records, [], {
      violation,
      judgements: [{ check: "linearizable", evidence: { model: "counter", core, culprit: 3, expected: [3] } }],
    });
  expect(textWith([1, 2, 3]).replace(/\s+/g, " ")).toContain("At least 1 other operation had also been acknowledged.");
  expect(textWith([0, 1, 2, 3])).not.toContain("least");
});

const write = (op: string, value: number) => [
  { ...invoke(op, "add"), input: { f: "add", value } },
  respond,
  ...receive(op, value),
];
const lostWrite = (core: number[], value: number) => ({
  judgements: [{ check: "watches", evidence: { core, anomalies: [{ values: [value] }] } }],
  plan: { operations: Array(99).fill({ op: {} }), faults: [] },
});

it("shows the write of each value in a short list", () => {
  const records = [...many(5, (i) => write(`o${i}`, 10 + i)), ...operation("r", "read", [10, 13])];
  expect(storyText(records, [], lostWrite([4, 5], 14)).match(/add -> \d+/g)).toEqual(["add -> 10", "add -> 13", "add -> 14"]);
});

it("abridges a long list to the values that matter, and to those that nobody wrote", () => {
  const records = [...many(9, (i) => write(`o${i}`, i)), ...operation("r", "read", "[0,1,2,3,4,77,5,6,7,8]")];
  expect(storyText(records, [], lostWrite([3, 9], 3))).toContain(
    "read -> [3 other values, 3, 1 other value, 77, 4 other values]",
  );
});

it("quotes the server that gave the wrong response, although others have printed worse", () => {
  const noise = many(30, (i) => [log(`[ERR] ${"x".repeat(i + 1)}y failed`, "kv2")]);
  const text = storyText([...operation("o1", "put"), log("[WRN] lease is old"), ...noise, ...operation("o2", "get")]);
  expect(text).toMatch(/kv1 +warns: lease is old/);
});

it("counts only equal events of test commands", () => {
  const ends = ["tests/a exits with code 0", "tests/a exits with code 0", "tests/check exits with code 1"].map((line) => ({
    ...log(line),
    event: { kind: "command" },
  }));
  expect(storyText([begin("f", "pause"), ...ends])).toContain("tests/check exits with code 1\n");
});

it("shows the threads of the server for whose response a stuck one waits", () => {
  const waiting = (node: string, awaitedPeers?: string[]) => {
    const group = {
      count: 1,
      threads: ["main"],
      waits: "in read",
      isInCall: true,
      stack: [{ name: `serve_${node}`, line: "" }],
      awaitedPeers,
    };
    return { node, groups: [group], cycle: [], omitted: 0 };
  };
  const text = storyText([invoke("o1", "get"), { ...respond, node: "c1", to: "kv1" }], [], {
    violation: { check: "liveness", atUs: 50_000, sentence: "" },
    goroutines: [waiting("kv1", ["kv3"]), waiting("kv2"), waiting("kv3", ["kv1"])],
  });
  expect(text.match(/serve_\w+; waiting for data from \w+/g)).toEqual([
    "serve_kv1; waiting for data from kv3",
    "serve_kv3; waiting for data from kv1",
  ]);
});

it("says that another server logged a line too only if it is equal", () => {
  const slow = (node: string, ms: number) => log(`[WRN] slow disk ${ms}`, node);
  const lines = story([begin("f", "pause"), slow("kv2", 7), slow("kv3", 8), slow("kv1", 8), ...operation("o1", "put")]);
  expect(logsIn(lines)).toEqual(["warns: slow disk 8 (one of 3 such lines, also on kv3, with other values on kv2)"]);
});

it("does not count the requests of a membership change as its effects", () => {
  const added = { kind: "fact", node: "kv1", name: "server-added", data: { server: "kv4" } };
  const records = [begin("a", "add-server"), begin("r", "remove-server"), added, ...operation("o1", "put")];
  expect(storyText(records, [], { effects: { a: 3, r: 4 } }).match(/\w+-server.*/g)).toEqual([
    "add-server",
    "remove-server; no removal is confirmed before the violation",
  ]);
});

it.each([
  ["an election", [log("became leader in term 2", "kv2"), { kind: "fact", node: "kv2", name: "leader", data: {} }]],
  ["the beginning of an outage", [begin("split", "partition")]],
])("shows the request of a write that was pending across %s", (_, events) => {
  const records = [invoke("o1", "put"), ...events, respond, ...receive("o1"), ...operation("o2", "get")];
  expect(storyText(records).match(/invokes \w+/g)).toEqual(["invokes put"]);
});

it("has one step for the final requests that timed out", () => {
  const finalRequest = (value: number) => [
    { ...invoke(`probe-${value}`, "add"), input: { f: "add", value } },
    { kind: "return", node: "c1", op: `probe-${value}`, outcome: "info", reason: "timeout" },
  ];
  const records = [...write("o1", 1), ...[2, 3, 4].flatMap(finalRequest), ...operation("r", "read", [2, 3, 4])];
  expect(storyText(records, [], lostWrite([0, 4], 1)).match(/invokes.*/g)).toEqual([
    "invokes add -> unknown: timeout; later the same for 3, 4",
  ]);
});

it.each([
  ["a final read", { plan: { operations: [], faults: [] } }],
  ["a planned read", {}],
])("leaves out %s that begins at the instant of the wrong response", (_, fields) => {
  const next = [{ ...invoke("r2", "read"), atUs: 30_000 }, respond, ...receive("r2", 1)];
  const violation = { check: "watches", atUs: 30_000, sentence: "" };
  const judgements = [{ check: "watches", evidence: { core: [0] } }];
  const text = storyText([...operation("r1", "read", 0), ...next], [], { violation, judgements, ...fields });
  expect(text.match(/c1 +.*read.*/g)).toEqual(["c1  read -> 0, from kv1"]);
});

it("keeps a control character escaped in a list that it abridges", () => {
  const history = many(9, (value) => [{ client: "c1", outcome: "ok", input: { value } }]);
  const run = { violation: { check: "liveness" }, history, trace: [] };
  const abridged = listAbridger(run as unknown as TracedRun)('[0,1,2,3,"\\u009b",4,5,6,7,8]');
  expect(abridged).toContain("4 other values");
  expect(abridged).not.toContain("\u009b");
});

describe("the commands at the end", () => {
  const started = { kind: "start", node: "kv1" };
  const request = { kind: "deliver", node: "kv1", from: "c1", tcp: "data", channel: "message", message: {} };
  const dies = { kind: "fact", node: "kv1", name: "dies of SIGABRT", exit: { code: 134, crash: "SIGABRT" }, data: {} };
  const state = (n: number, process: string) => ({ n, node: "kv1", changed: { process } });
  const endingOf = (records: readonly Fields[], fields: Fields): string[] =>
    storyText(records, [], { inspectableNodes: ["kv1"], states: [state(1, "up")], ...fields })
      .trimEnd()
      .split("\n\n")
      .at(-1)!
      .split("\n")
      .map((line) => line.replace(/^ +npx seedquake replay .*?--seed 1 /, ""));
  const read = [started, invoke("o1", "get"), request, respond, ...receive("o1")];

  it("stop a server before it receives the request to which it responds wrongly", () => {
    expect(endingOf(read, {})).toEqual([
      "To debug kv1 just before it received the request of c1, open a shell on it, or capture the packets:",
      "--until 19.999ms --gdb kv1",
      "--until 19.999ms --exec kv1",
      "--pcap run.pcapng",
    ]);
  });

  it("stop a server before the data on which it crashes", () => {
    const violation = { check: "contract", atUs: 30_000, sentence: "", data: { node: "kv1" } };
    const ending = endingOf([started, request, request, dies], { violation, states: [state(1, "up"), state(3, "down")] });
    expect(ending).toContain("--until 19.999ms --gdb kv1");
  });

  it("stop a server that dies as it starts before its crash, and save the disk that it finds", () => {
    const violation = { check: "starts", code: "cannot-start", atUs: 40_000, sentence: "", data: { node: "kv1" } };
    const records = [started, ...crash("cut"), { ...dies, atUs: 30_000 }];
    expect(endingOf(records, { violation, states: [state(1, "up"), state(4, "down")] }).slice(-4)).toEqual([
      "--until 19.999ms --gdb kv1",
      "--until 19.999ms --exec kv1",
      "--until 39.999ms --save-disks disks/",
      "--pcap run.pcapng",
    ]);
  });

  /** The write arrives at 20 ms. With nothing `between`, the read that lacks it arrives at 70 ms. */
  const endingAfterWrite = (name: string, between: readonly Fields[], later: readonly Fields[] = []): string[] => {
    const [begun, ...rest] = write("o1", 7);
    const records = [started, begun!, request, ...rest, ...between, invoke("r1", "read"), request, respond, ...receive("r1", [])];
    const violation = { check: "watches", atUs: 10_000 * (records.length - 1), sentence: "" };
    const judgements = [{ check: "watches", evidence: { core: [0, 1], anomalies: [{ name, values: [7] }] } }];
    return endingOf([...records, ...later], { violation, judgements });
  };

  it.each(["lost", "duplicated"])("stop a server before it receives the write that is %s", (name) => {
    const [sentence, command] = endingAfterWrite(name, []);
    expect(sentence).toContain(`kv1 just before it received the ${name} write of c1`);
    expect(command).toBe("--until 19.999ms --gdb kv1");
  });

  it("stop a server before a stale read, if a later read has the missing value", () => {
    expect(endingAfterWrite("lost", [], operation("r2", "read", [7]))).toContain("--until 69.999ms --gdb kv1");
  });

  it("save the disks before the crash that has lost data", () => {
    const losses = [{ path: "/data/wal", what: "lost", record: "/data/wal", bytes: 9 }];
    expect(endingAfterWrite("lost", [...crash("harmless"), ...crash("cut", { losses })])).toContain(
      "--until 99.999ms --save-disks disks/",
    );
  });

  it("are absent without executables", () => {
    expect(storyText(read)).not.toContain("--pcap");
  });
});

it("shows what the primary has lost in a power cut of all servers, however much the replicas have lost", () => {
  const lossesOf = (what: string, paths: number) =>
    Array.from({ length: paths }, (_, i) => ({ path: `/data/${what}${i}`, what, record: `/data/${what}${i}`, bytes: 9 }));
  const replicas = Array.from({ length: 30 }, (_, i) => crash("all", { node: `r${i}`, losses: lossesOf("torn", 4) }).slice(1));
  const records = [...crash("all", { losses: lossesOf("lost", 1) }), ...replicas.flat()];
  const textWith = (role: string) =>
    storyText(records, [], { roles: { initial: {}, changes: [{ atUs: 0, node: "kv1", role }] } });
  expect(textWith("primary")).toContain("/data/lost0");
  expect(textWith("replica")).not.toContain("/data/lost0");
});

it("names the server whose data a response may have passed on", () => {
  const relayed = (bytes: string) =>
    storyText([
      invoke("o1", "get"),
      { ...receive("o1")[0], node: "kv1", from: "kv2", message: { bytes } },
      { ...respond, cause: 2, message: { bytes: "value" } },
      ...receive("o1"),
    ]);
  expect(relayed("the value")).toContain("from kv1, right after 9 bytes from kv2");
  expect(relayed("ack")).not.toContain("kv2");
});
