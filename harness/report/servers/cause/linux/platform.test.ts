/** The stories of pods and of recreated containers. */

import { describe, expect, it } from "vitest";
import { logsPart } from "../../../html/logs-part.ts";
import { begin, type Fields, invoke, log, many, operation, runOf, storyText } from "../../../testing/server-stories.ts";

const event = (change: string, message: string, fields: Fields = {}): Fields => ({
  ...log(message),
  event: { kind: "platform", change, ...fields },
});
const ofContainer = (container: string, change: string, predicate: string): Fields =>
  event(change, `the container ${container} ${predicate}`, { container, isInit: container === "init" });
const printed = (container: string, message: string): Fields => ({
  ...log(message),
  event: { kind: "output", container, isInit: container === "init" },
});
const exit = (container: string): Fields => ({
  kind: "fact",
  node: "kv1",
  name: "exits with code 1",
  exit: { code: 1 },
  data: { container },
});
const stop = (fault: string, how: string): Fields[] => [
  begin("f", fault),
  { kind: "crash", node: "kv1", how, lost: 0, torn: 0, by: "f", losses: [] },
  { kind: "restart", node: "kv1" },
];
const started = ofContainer("db", "started", "starts");
const ready = event("ready", "is ready");
const init = (...lines: string[]): Fields[] => [
  ofContainer("init", "started", "starts"),
  ...lines.map((line) => printed("init", line)),
  ofContainer("init", "completed", "has finished"),
];
const newAddress = { ...log("has a new address"), event: { kind: "address", previous: "10.0.0.1", address: "10.0.0.9" } };
const cannotStart = { violation: { check: "starts", code: "cannot-start", atUs: 900_000, sentence: "", data: { node: "kv1" } } };

/** On one line, without times. */
const told = (records: readonly Fields[], fields: Fields = {}): string =>
  storyText(records, [], fields)
    .replace(/^ *[\d.]+ ms {2}/gm, "| ")
    .replace(/\s+/g, " ");
const between = (records: readonly Fields[]): Fields[] => [...operation("o1", "put"), ...records, ...operation("o2", "get")];

describe("a fault", () => {
  it("that kills a container is one step, which lasts until that container restarts", () => {
    const kill = [...stop("kill", "kill"), ofContainer("db", "killed", "is killed"), ofContainer("other", "started", "restarts")];
    const text = told([started, ready, ...between([...kill, started, ready])]);
    expect(text).toMatch(/\| kv1 the container db is killed, restarts after 40 ms \| c1 get/);
    expect(text.match(/killed/g)).toHaveLength(1);
  });

  it.each([
    ["terminate", [started], "is deleted, has a new pod after 20 ms"],
    ["recreate", [], "is stopped to be recreated, has a new container after 20 ms"],
  ])("%s has the platform's words, and what the replacement lacks is a step", (fault, first, expected) => {
    const replaced = (losesFiles: boolean) => event("recreated", "gets a new one", { losesFiles });
    const textWith = (losesFiles: boolean) => told([...first, ...between([...stop(fault, "terminate"), replaced(losesFiles)])]);
    expect(textWith(true)).toContain(`${expected} | kv1 gets a new one |`);
    expect(textWith(false)).toContain(`${expected} | c1 get`);
  });
});

describe("the platform's events", () => {
  const loop = many(5, (i) => [
    ofContainer("db", "started", "restarts"),
    printed("db", "recovering"),
    printed("exporter", "scraped"),
    ofContainer("db", "probe-failed", "fails its probe"),
    exit("db"),
    ofContainer("db", "back-off", `waits ${10 * 2 ** i}s`),
  ]);

  it("of a crash loop are one step of each kind, and no output", () => {
    const text = told([started, ...stop("power-cut", "power-cut"), ...loop], cannotStart);
    expect(text.match(/kv1 the container db (?:fails|waits)[^|]*/g)).toEqual([
      "kv1 the container db fails its probe (5 times, until 310.000 ms) ",
      "kv1 the container db waits 160s (the last of 5) ",
    ]);
    expect(text).toContain("kv1 (db) printed last: recovering (5 times)");
    expect(text).not.toContain("kv1 (exporter) printed last");
  });

  it("say how long a pod was pending or unready, but not at its first start", () => {
    const [pending, unready] = [event("pending", "is pending"), event("unready", "is unready")];
    const text = told(
      [pending, started, ready, begin("f", "pause"), unready, ready, ...stop("terminate", "terminate"), pending],
      cannotStart,
    );
    expect(text.match(/is (?:pending|unready)[^|]*/g)).toEqual(["is unready (for 10 ms) ", "is pending (until the violation) "]);
  });

  it("have a health check that has failed only if it has not succeeded afterwards", () => {
    const records = [...stop("kill", "kill"), event("unhealthy", "its check fails")];
    expect(told(records, cannotStart)).toContain("| kv1 its check fails |");
    expect(told([...records, ready], cannotStart)).not.toContain("its check fails");
  });

  it("keep a new address in a full story if a server still names the old one", () => {
    const errors = many(30, (i) => [log(`[ERR] ${"x".repeat(i + 1)}y has failed ${"badly ".repeat(25)}`, "kv2")]);
    const outages = many(30, (i) => [begin(`p${i}`, "pause"), { kind: "pause", node: "kv1", by: `p${i}` }]);
    const moves = many(10, (i) => [{ ...event("overdue", "is overdue"), node: `other${i}` }]);
    const textWith = (line: string) => told(between([...outages, newAddress, ...moves, ...errors, log(line, "kv2")]));
    expect(textWith("no route to 10.0.0.1")).toContain("kv1 has a new address");
    expect(textWith("no route to 10.0.0.12")).not.toContain("kv1 has a new address");
  });

  it("are events on the page, where printed lines have their container", () => {
    const { lines } = logsPart(runOf([started, { ...printed("db", "[ERR] a"), more: ["[ERR] b"] }]));
    expect(lines.map((line) => line.slice(2).join("|"))).toEqual([
      "kv1|event|the container db starts",
      "kv1 (db)|error|a",
      "kv1 (db)|error|b",
    ]);
  });
});

describe("the output of a start after a fault", () => {
  const deletion = stop("recreate", "terminate");

  it("is quoted for an init container, although its first start printed the same", () => {
    const start = [...init("looking", "no primary found"), started, ready];
    expect(told([...start, ...between([...deletion, ...start])])).toContain(
      "| kv1 the init container init runs, and prints: - looking - no primary found | c1 get",
    );
  });

  it("has the new lines of a long output besides its last", () => {
    const usual = ["step a", "step b", "step c", "step d", "step e"];
    const text = told([...init(...usual), ...between([...deletion, ...init("wiping the data", ...usual)])]);
    expect(text).toContain("among other lines: - wiping the data - step c - step d - step e |");
    expect(text.match(/wiping/g)).toHaveLength(1);
  });

  it("is quoted for a script up to the log of its server", () => {
    const start = [started, log("starting as primary"), log("[INFO] version 1"), log("a banner"), ready];
    expect(told([...start, ...between([...deletion, ...start])])).toContain("before its server's log: - starting as primary |");
  });
});

it("names the container of a line that is evidence", () => {
  expect(told(between([begin("f", "pause"), printed("sentinel", "[ERR] no quorum")]))).toContain(
    "| kv1 (sentinel) logs an error: no quorum",
  );
});

it("names the pod that has responded through a Service", () => {
  const packet = { tcp: "data", fate: "sent", channel: "message", message: {} };
  const records = [
    { ...log("", "front"), event: { kind: "service", name: "db" } },
    invoke("o1", "get"),
    { ...packet, kind: "send", node: "kv1", to: "front" },
    { ...packet, kind: "deliver", node: "front", from: "kv1" },
    { ...packet, kind: "send", node: "front", to: "c1", cause: 4 },
    { ...packet, kind: "deliver", node: "c1", from: "front" },
    { kind: "return", node: "c1", op: "o1", outcome: "ok" },
  ];
  expect(told(records)).toContain("from kv1 through the Service db");
});
