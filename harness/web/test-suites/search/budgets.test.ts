import { describe, expect, it } from "vitest";
import type { Activity, Snapshot } from "../../../check/checkers/instruments.ts";
import { Activities } from "../../../hosts/common/activities.ts";
import { clausesOf } from "../../../hosts/simulated-databases/sql-clauses.ts";
import type { Statement } from "../../../sim/model/trace.ts";
import type { Call } from "../../races/call.ts";
import { CodePaths } from "./code-paths.ts";
import { isMainHold } from "./main-holds.ts";
import { Reads } from "./reads.ts";
import { Refusals } from "./refusals.ts";
import { isReset } from "./resets.ts";

/** Each statement names its table last, or before its WHERE. */
function activityOf(...texts: string[]): Activity {
  const steps = texts.map((text, turn) => {
    const [verb, tables] = [text.split(" ")[0], [/(\w+)(?: WHERE .*)?$/.exec(text)![1]]];
    const statement = { language: "sql", verb, text: text.slice(0, 300), from: "app", connection: 1, reads: tables };
    const more = { writes: verb === "SELECT" ? [] : tables, clauses: clausesOf(text, "postgres") };
    return { ...new Activities().stepOf({ ...statement, ...more } as Statement, "db"), turn };
  });
  return { steps, files: { reads: [], writes: [] } } as unknown as Activity;
}

describe("the code paths of a route", () => {
  const requestOf = (name: string, table: string, body = {}) => ({
    call: { f: "POST /a", url: "/a", body },
    test: { file: "", name },
    activity: activityOf(`SELECT FROM ${table}`, `UPDATE ${table}`),
  });

  /** Returns which of the requests get attempts, if each gives a verdict. */
  function admitted(paths: CodePaths, requests: ReturnType<typeof requestOf>[]): boolean[] {
    return requests.map((request) => {
      const isAdmitted = paths.admit(request);
      paths.of(request).isRaced ||= isAdmitted;
      return isAdmitted;
    });
  }

  it("are raced however many requests another path has had, and so is a request with new fields", () => {
    const paths = new CodePaths();
    const many = Array.from({ length: 50 }, (_, i) => requestOf(`test ${i}`, "a"));
    expect(admitted(paths, many).filter(Boolean)).toHaveLength(5);
    expect(admitted(paths, [requestOf("b", "b"), requestOf("c", "a", { version: 1 })])).toEqual([true, true]);
    expect(paths.notes(() => true)).toEqual([expect.stringContaining("45 requests of POST /a")]);
  });

  it("are listed with the reason if they gave no verdict", () => {
    const paths = new CodePaths();
    paths.of(requestOf("test", "a")).failures.push("it got 500");
    expect(paths.notes(() => true)).toEqual([expect.stringContaining("1 code path of POST /a: it got 500")]);
  });

  it("are listed if there are too many", () => {
    const paths = new CodePaths();
    const requests = Array.from({ length: 19 }, (_, i) => requestOf("test", `table${i}`));
    expect(admitted(paths, requests).filter(Boolean)).toHaveLength(16);
    expect(paths.notes(() => true)).toEqual([expect.stringContaining("3 code paths of POST /a")]);
    expect(paths.surplusRoutes).toContain("POST /a");
  });
});

it("saves the state before a GET while it may write, and races the write of a middleware once", () => {
  const reads = new Reads();
  for (let i = 0; i < 5; i++) reads.isWrite("GET /a", undefined);
  expect([reads.mayWant("GET /a"), reads.mayWant("GET /b")]).toEqual([false, true]);
  const touch = activityOf("UPDATE sessions");
  expect([reads.isWrite("GET /a", touch), reads.mayWant("GET /a")]).toEqual([true, true]);
  reads.wasRaced("GET /a", touch);
  expect([reads.isWrite("GET /b", touch), reads.isWrite("GET /c", activityOf("UPDATE carts"))]).toEqual([false, true]);
  expect(reads.notes()).toEqual([expect.stringMatching(/GET \/b: it writes the same as GET \/a/)]);
});

it.each([
  [true, "/all", ["TRUNCATE carts"]],
  [true, "/all", ["DELETE FROM carts WHERE 1=1", "INSERT INTO carts"]],
  [true, "/all", ["DELETE FROM carts WHERE id IN (1)", "DELETE FROM items WHERE id IN (1)"], ["carts"]],
  [false, "/mine", ["DELETE FROM carts WHERE owner = 1", "DELETE FROM items WHERE owner = 1"], ["carts", "products"]],
  [false, "/mine", ["DELETE FROM carts WHERE owner = 1"], ["carts"]],
  [false, "/long", [`DELETE /* ${"-".repeat(300)} */ FROM carts WHERE expired`]],
  [false, "/some", ["DELETE FROM carts WHERE 1=1 AND expired"]],
  [false, "/rebuild", ["DELETE FROM carts", "SELECT FROM products", "INSERT INTO carts"]],
  [false, "/all?owner=1", ["DELETE FROM carts"]],
  [true, "/all", ["SELECT FROM carts", "DELETE FROM carts", "DELETE FROM items"], ["carts"]],
  [false, "/drain", ["SELECT FROM jobs", "DELETE FROM jobs"]],
  [false, "/me", ["DELETE FROM carts WHERE owner = 1", "DELETE FROM items WHERE owner = 1"], ["carts"], { cookie: "s=1" }],
])(
  "tells whether a request only empties the database: %s for %s with %j",
  (expected, url, texts, used: string[] = [], headers: Record<string, string> = {}) => {
    const call: Call = { f: "DELETE /", url, headers };
    const after = { tables: { products: { kind: "sql", rows: ["{}"] } } } as unknown as Snapshot;
    expect(isReset({ call, activity: activityOf(...texts) }, after, used)).toBe(expected);
  },
);

it("repeats the holds before a write, and before the last read of a table that is then written", () => {
  const texts = ["SELECT FROM users", "SELECT FROM carts", "SELECT FROM users", "SELECT FROM carts", "SELECT FROM carts"];
  const activity = activityOf(...texts, "UPDATE carts", "SELECT FROM carts");
  expect([1, 2, 3, 4, 5, 6].filter((after) => isMainHold([[0, [{ after }]]], [activity, activity]))).toEqual([4, 5]);
});

it("repeats a hold between reads of two tables that the other request writes", () => {
  const invoice = activityOf("SELECT FROM prices", "SELECT FROM taxes", "INSERT INTO invoices");
  const others = [activityOf("UPDATE prices", "UPDATE taxes"), activityOf("UPDATE taxes")];
  expect(others.map((other) => isMainHold([[0, [{ after: 1 }]]], [invoice, other]))).toEqual([true, false]);
});

it("gives each check of a table its own tries, although both refuse with the same status", () => {
  const requestOf = (id: number, ...texts: string[]) => ({
    call: { f: "POST /jobs/{id}", url: `/jobs/${id}` },
    test: { file: "", name: "claims" },
    activity: activityOf(`SELECT * FROM jobs WHERE id = ${id}`, ...texts),
  });
  const [refusals, claim] = [new Refusals(), requestOf(1, "UPDATE jobs")];
  for (const id of [2, 3]) refusals.tried(claim, requestOf(id), 302, false);
  const later = [requestOf(4), requestOf(5, "SELECT count(*) FROM jobs")];
  expect(later.map((refused) => refusals.isOpen(claim, refused, 302))).toEqual([false, true]);
});
