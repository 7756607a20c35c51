import { expect, it } from "vitest";
import { RedisServer } from "../../../hosts/simulated-databases/redis/server.ts";
import { describe } from "../../../hosts/simulated-databases/redis/statements.ts";
import type { TracedRun } from "../../../run/run.ts";
import { lastWritesOf } from "./last-writes.ts";

/** Job 1001 is lost after these commands, which come 1 ms apart. */
function linesAfter(...commands: readonly string[]): string[] {
  const trace: object[] = [];
  const server = new RedisServer({
    now: () => 0,
    draw: () => 0,
    after: () => () => {},
    logged() {},
    stated: (statement) => trace.push({ kind: "statement", from: "api", atUs: 1_000 * trace.length, ...describe(statement) }),
  });
  const session = server.connect({ name: "api", address: "", send() {}, close() {} });
  for (const command of commands) server.receive(session, `${command}\r\n`);
  return lastWritesOf({ trace, violation: { data: { job: "1001" } } } as unknown as TracedRun);
}

const giveUp = ["MULTI", 'HSET job:1001 reason "too many stalls"', "SET job:10011 done", "SADD failed 1001", "EXEC"];

it("shows the writes of the last transaction about a lost job, and none about other jobs", () => {
  expect(linesAfter("SET job:1001:lock a", ...giveUp, "HGETALL job:1001", "SET job:1002 done")).toEqual([
    "",
    "the last writes that name 1001, in api's EXEC at 1.000 ms:",
    '  HSET job:1001 reason "too many stalls"',
    "  SADD failed 1001",
  ]);
});

it("shows nothing if a plain command has written later", () => {
  expect(linesAfter(...giveUp, "DEL job:1001")).toEqual([]);
});
