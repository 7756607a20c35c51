/** The story of a long run with chatty logs stays short. Work that grows with the square of the trace would not end within the timeout. */

import { expect, it } from "vitest";
import type { RecordedOperation, TracedRun } from "../../run/run.ts";
import { noPaint } from "../reporter.ts";
import { run as sample, traceOf, words } from "../testing/sample.ts";
import { causeOf } from "./cause.ts";
import { causeLines } from "./lines.ts";

type Row = Parameters<typeof traceOf>[0][number];

/** A leader replicates each write to two followers, which log it and write it to a file. Every 40th write meets a fault. */
function longRun(world: "app" | "protocol", family: "linearizable" | "liveness"): TracedRun {
  const rows: Row[] = [];
  const history: RecordedOperation[] = [];
  let atUs = 0;
  const add = (node: string, record: object, cause = 0): number => rows.push([atUs, node, record as Row[2], cause]);
  const pass = (from: string, to: string, message: object, cause: number): number => {
    const carried = { channel: "message", message, ...(world === "app" && { tcp: "data" }) };
    const sent = add(from, { kind: "send", ...carried, to, fate: "sent" }, cause);
    atUs += 100;
    return add(to, { kind: "deliver", ...carried, from }, sent);
  };
  for (let i = 0; rows.length < 100_000; i++) {
    const [op, input, invokedAtUs] = [`o${i}`, { f: "write", key: "x", value: i }, atUs];
    const request = pass("c1", "n1", { type: "put", c: 1, value: i }, add("c1", { kind: "invoke", op, process: 0, input }));
    for (const node of ["n2", "n3"]) {
      const append = pass("n1", node, { type: "Append", c: 2, index: i }, request);
      for (const level of ["debug", "info", "warn"])
        add(node, { kind: "log", message: `{"level":"${level}","index":${i}}` }, append);
      add(node, { kind: "append", log: "/data/wal", index: i, value: { bytes: `entry ${i}` } }, append);
      add(node, { kind: "fact", name: "writes /data/wal", data: { index: i } }, append);
    }
    add("c1", { kind: "return", op, process: 0, outcome: "ok", output: null }, pass("n1", "c1", { type: "ok", c: -1 }, request));
    const times = { invoked: 2 * i, returned: 2 * i + 1, invokedAtUs, returnedAtUs: atUs };
    history.push({ id: op, client: "c1", process: 0, input, outcome: "ok", output: null, ...times });
    if (i % 40 !== 0) continue;
    add("", { kind: "fault", id: `crash.${i}`, fault: "crash", phase: "begin", what: "crash: n2" });
    add("n2", { kind: "crash", lost: 1, torn: 0, damaged: ["/data/wal"], by: `crash.${i}` });
    add("n2", { kind: "restart" });
  }
  const plan = { ...sample.plan, operations: history.map(({ id, client, input }) => ({ id, client, atUs: 0, op: input })) };
  return {
    ...sample,
    story: world,
    plan,
    history,
    trace: traceOf(rows),
    violation: { family, check: family, sentence: "Wrong.", atUs },
  };
}

it.each([
  ["app", "linearizable"],
  ["app", "liveness"],
  ["protocol", "linearizable"],
] as const)("tells 100,000 records on one screen: %s, %s", (world, family) => {
  const lines = causeLines(causeOf(longRun(world, family), words)!, 120, noPaint);
  expect(lines.length).toBeLessThan(45);
  expect(lines.join("\n")).toMatch(/\d+ more faults from here on/);
  expect(lines.join("\n")).toContain("lost: /data/wal");
});
