import { describe, expect, it } from "vitest";
import type { TraceRecord } from "../../sim/model/trace.ts";
import { callerMark, columnMark } from "../nodejs/places.ts";
import { withHandlerLines } from "./handler-lines.ts";

/** Each statement is its text, and then its lines from the innermost outwards. */
function sitesOf(...statements: readonly (readonly string[])[]): (string | undefined)[] {
  const trace = statements.map(([text, ...lines]) => ({
    kind: "statement",
    text,
    ...(text !== "COMMIT" && { reads: ["t"] }),
    site: lines.map((line) => `${line}${columnMark}1`).join(callerMark),
  }));
  return withHandlerLines(trace as unknown as TraceRecord[]).map(({ site }) => site);
}

describe("the line of a statement", () => {
  it("is the handler's if a helper passes on what its callers give it", () => {
    expect(
      sitesOf(
        ["SELECT n FROM t", "db.js:11", "db.js:7", "server.js:8", "router.js:3"],
        ["UPDATE t SET n = 1", "db.js:11", "db.js:7", "server.js:9", "router.js:3"],
        ["COMMIT", "db.js:20", "server.js:9", "router.js:3"],
      ),
    ).toEqual(["server.js:8", "server.js:9", "server.js:9"]);
  });

  it("stays where the statement is written, whoever calls that function", () => {
    expect(
      sitesOf(
        ["SELECT * FROM t WHERE id = 1", "users.js:4", "server.js:8"],
        ["SELECT * FROM t WHERE id = 2", "users.js:4", "server.js:20"],
      ),
    ).toEqual(["users.js:4", "users.js:4"]);
  });

  it("stays at a call of an ORM that makes several statements", () => {
    expect(
      sitesOf(["SELECT n FROM t", "users.js:4", "server.js:8"], ["UPDATE t SET n = 1", "users.js:4", "server.js:8"]),
    ).toEqual(["users.js:4", "users.js:4"]);
  });
});
