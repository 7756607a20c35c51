import { expect, it } from "vitest";
import type { Cause } from "../../../cause/model.ts";
import { crash, type Fields, invoke, log, many, operation, runOf } from "../../../testing/server-stories.ts";
import { stepAt } from "./clue.ts";
import { serviceCause } from "./service.ts";

const stop = { node: "proxy", atUs: 1e7, when: "" };
const general: Cause = { headline: "general", steps: [], inspection: { stop, disks: undefined } };
const heal = { kind: "heal", node: "" };
const start = [log("pg.Error: connection is closed", "web"), ...operation("a", "request"), log('"GET /" 200', "web")];

function failure(id: string, reason: string): Fields[] {
  const lines = ["Traceback (most recent call last):", "pg.Error: connection is closed", '"GET /" 500'];
  return [
    invoke(id, "request"),
    ...lines.map((line) => log(line, "web")),
    { kind: "return", node: "c1", op: id, outcome: "fail", reason },
  ];
}

function causeOf(records: readonly Fields[], fields: Fields = {}): Cause {
  const violation = { check: "liveness", family: "liveness", atUs: 1e7, sentence: "requests fail" };
  return serviceCause(runOf([...start, ...records], [], { violation, ...fields }), general);
}

it("has the errors by status, and the lines of the failing service even without a level", () => {
  const { sections } = causeOf([
    ...crash("f1"),
    log("WARNING: recovery in progress"),
    log("giving up on the pool", "web"),
    heal,
    ...failure("b", "HTTP 502: id 1f"),
    ...many(2, (i) => failure(`c${i}`, `HTTP 500: id ${i}a`)),
  ]);
  expect(sections!.map(({ lines }) => lines)).toEqual([
    ["2 x HTTP 500: id 0a", "1 x HTTP 502: id 1f"],
    [
      expect.stringContaining("web: giving up on the pool"),
      expect.stringContaining("web: pg.Error: connection is closed (the last of 3"),
    ],
  ]);
});

it("names a former address only if a node has used it last", () => {
  const moved = { ...log("has a new address"), event: { kind: "address", address: "10.0.0.9", previous: "10.0.0.2" } };
  const records = [...crash("f1"), moved, heal, ...failure("b", "HTTP 502")];
  const activity = { staleConnections: [{ node: "web", address: "10.0.0.2", port: 5432 }] };
  expect(causeOf(records).headline).not.toContain("former");
  expect(causeOf(records, { activity }).headline).toContain("web last tried to reach kv1 at its former address 10.0.0.2:5432.");
});

it("changes only the unit of time if requests have recovered", () => {
  expect(causeOf([...crash("f1"), ...failure("b", "HTTP 500"), heal, ...operation("c", "request")])).toEqual({
    ...general,
    timeUnit: "s",
  });
});

it("gives the moments in a step and a section in seconds, but no duration and no quoted line", () => {
  const run = runOf([...crash("f1"), log("failed at 12.500 ms", "web")], [], { violation: { check: "starts" } });
  const steps = [
    { ...stepAt(run.trace[0]!, "restarts after 0.664 ms"), details: ["after writing to /data/items, at 71473.406 ms"] },
    stepAt(run.trace.at(-1)!, "failed at 12.500 ms"),
  ];
  const sections = [{ title: "Warnings", lines: ["2500.000 ms, web: failed at 12.500 ms"] }];
  expect(serviceCause(run, { ...general, steps, sections })).toMatchObject({
    steps: [
      { text: "restarts after 0.664 ms", details: ["after writing to /data/items, at 71.473 s"] },
      { text: "failed at 12.500 ms" },
    ],
    sections: [{ lines: ["2.500 s, web: failed at 12.500 ms"] }],
  });
});

it("opens the shell behind the proxy, on a server that is silent or else logs errors", () => {
  const inspectableNodes = ["proxy", "web", "hung"];
  const states = inspectableNodes.map((node) => ({ node, n: 1, changed: { process: "up" } }));
  const records = [...crash("f1"), log("upstream error", "proxy"), heal, ...failure("b", "HTTP 502")];
  const nodeOf = (more: Fields[]) => causeOf([...records, ...more], { states, inspectableNodes }).inspection?.stop?.node;
  const request = { kind: "deliver", node: "hung", from: "proxy", tcp: "data", channel: "message", message: {} };
  expect(nodeOf([])).toBe("web");
  expect(nodeOf([request, request])).toBe("hung");
});

it("leaves out what other servers log after a container has exited for good", () => {
  const exit = { kind: "fact", node: "web", name: "exits", exit: { code: 1 } };
  const violation = { check: "starts", code: "cannot-start", data: { node: "web" } };
  const run = runOf([log("shutting down"), exit, log("redo starts")], [], { violation });
  const steps = run.trace.map((record) => stepAt(record, record.kind, "operation"));
  expect(serviceCause(run, { ...general, steps }).steps).toMatchObject(steps.slice(0, 2));
});

it("shows the last exit of a container that stays down", () => {
  const exit = (code: number) => ({ kind: "fact", node: "web", name: "exits", exit: { code } });
  const violation = { check: "starts", code: "cannot-start", data: { node: "web" } };
  const run = runOf([exit(1), log("starting", "web"), exit(2)], [], { violation });
  expect(serviceCause(run, general).steps).toMatchObject([{ who: "web", atUs: run.trace[2]!.atUs, text: "exits with code 2" }]);
});
