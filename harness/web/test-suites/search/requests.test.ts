import { describe, expect, it } from "vitest";
import type { Activity, Snapshot } from "../../../check/checkers/instruments.ts";
import { conditionsOf } from "../../../hosts/live/databases/conditions.ts";
import type { Call } from "../../races/call.ts";
import { callOfRequest, fieldsOf, guessRoute, requestOfCall, withFields } from "./captured.ts";
import { referencesOf, transplant } from "./references.ts";
import { mayShareRow } from "./used-rows.ts";

const base64 = (text: string) => Buffer.from(text).toString("base64");
const requestOf = (type: string, text: string, url = "/") => ({
  method: "POST",
  url,
  headers: { "content-type": type },
  body: base64(text),
});

describe("a captured request", () => {
  it("is sent again byte for byte", () => {
    const request = requestOf("application/json", '{ "a" :1.0 }');
    expect(requestOfCall(callOfRequest(request, "POST /"))).toEqual(request);
  });

  it.each([
    ["application/json", '{"name":"ann","tags":["a","b"]}'],
    ["application/x-www-form-urlencoded", "name=ann&tags=a&tags=b"],
    [
      "multipart/form-data; boundary=X",
      `${[
        ["name", "ann"],
        ["tags", "a"],
        ["tags", "b"],
      ]
        .map(([name, value]) => `--X\r\nContent-Disposition: form-data; name="${name}"\r\n\r\n${value}\r\n`)
        .join("")}--X--\r\n`,
    ],
  ])("keeps its encoding when a field of %s changes", (type, text) => {
    const call = callOfRequest(requestOf(type, text), "POST /");
    expect(fieldsOf(call)).toEqual({ name: "ann", tags: ["a", "b"] });
    expect(requestOfCall(withFields(call, { ...fieldsOf(call), name: "bob" })).body).toBe(base64(text.replace("ann", "bob")));
  });

  it("gets a route where the router is unknown", () => {
    expect(guessRoute("PUT", "/v2/users/17/mail/ann@example.com?x=1")).toBe("PUT /v2/users/{id}/mail/{id}");
  });
});

const tableOf = (...rows: object[]) => ({ kind: "sql", key: "id", rows: rows.map((row) => JSON.stringify(row)) });
const activityOf = (...texts: string[]) =>
  ({
    steps: texts.map((text) => {
      const [verb, reads] = [text.split(" ")[0], text.match(/bills|dishes|carts|products|users|members/g)];
      return { verb, text, reads, writes: verb === "SELECT" ? [] : reads, conditions: conditionsOf(text, "postgres") };
    }),
  }) as unknown as Activity;

/** `app` returns the statements for a body. `sent`: how many requests it took to find the references. */
function knownRequest(call: Call, before: Snapshot, app: (body: Record<string, number>) => string[], tried = new Map()) {
  const request = { call, test: { file: "", name: "" }, activity: activityOf(...app(Object(call.body))) };
  const search = referencesOf({ ...request, before }, tried);
  let [next, sent] = [search.next(), 0];
  for (; next.done !== true; sent++) {
    const varied = activityOf(...app(Object(next.value).sequence.actions[0].call.body));
    next = search.next({ activities: new Map([["o1", varied]]) } as never);
  }
  return { ...request, references: next.value, sent };
}

describe("a request of another test", () => {
  const snapshot = (tables: Record<string, number[]>) =>
    ({
      tables: Object.fromEntries(Object.entries(tables).map(([name, ids]) => [name, tableOf(...ids.map((id) => ({ id })))])),
    }) as unknown as Snapshot;
  const first = snapshot({ users: [1], carts: [1], products: [1] });
  const add = { f: "POST /items", url: "/items", headers: { authorization: "old" }, body: { a: 1, b: 1, userId: 1, version: 1 } };
  /** The request ends early if it is no member of the cart. */
  const app = ({ a, b, version }: Record<string, number>) => [
    "SELECT FROM users WHERE id = 1",
    `SELECT FROM products WHERE id = ${a} AND version = ${version}`,
    `SELECT FROM members WHERE cart = ${b}`,
    ...(b === 1 ? ["UPDATE carts SET total = 1 WHERE id = 1"] : []),
  ];
  const pay = { f: "POST /carts/{id}/pay", url: "/carts/8/pay", headers: { authorization: "new" } };
  const paying = (state: Snapshot) => knownRequest(pay, state, () => ["UPDATE carts SET paid = true WHERE id = 8"]);

  it("gets this test's ids where it looks a number up, whatever its name is, and this test's credentials", () => {
    const state = snapshot({ users: [3], carts: [7, 8, 9], products: [20] });
    expect(transplant(knownRequest(add, first, app), paying(state), state)).toMatchObject({
      call: { headers: { authorization: "new" }, body: { a: 20, b: 8, userId: 1, version: 1 } },
      sharesRow: true,
    });
  });

  it("is not sent if this test has no row for one of its ids", () => {
    const state = snapshot({ carts: [8], products: [] });
    expect(transplant(knownRequest(add, first, app), paying(state), state)).toBeUndefined();
  });

  it("is tried once for each field of its route, and not for a path that names only one row", () => {
    const tried = new Map();
    const requests = [
      knownRequest(add, first, app, tried),
      knownRequest(add, first, app, tried),
      paying(snapshot({ carts: [8] })),
    ];
    expect(requests.map(({ sent, references }) => `${sent} ${references.map(({ table }) => table)}`)).toEqual([
      "4 products,carts",
      "0 products,carts",
      "0 carts",
    ]);
  });
});

describe("the rows that requests use", () => {
  const dishes = tableOf({ id: 5, part_of: 7 }, { id: 6, part_of: 8 });
  const before = { tables: { bills: tableOf({ id: 7 }, { id: 8 }), dishes } } as unknown as Snapshot;
  const known = (body: object, ...texts: string[]) => knownRequest({ f: "POST /", url: "/", body }, before, () => texts);
  const showBill = knownRequest({ f: "POST /", url: "/", body: { bill: 7 } }, before, ({ bill }) => [
    `SELECT FROM bills WHERE id = ${bill}`,
    `SELECT FROM dishes WHERE part_of = ${bill}`,
  ]);

  it("include the row that a named row refers to", () => {
    const remove = known({ what: "dish-6" }, "DELETE FROM dishes WHERE id = 6");
    expect(transplant(showBill, remove, before)).toMatchObject({ call: { body: { bill: 8 } }, sharesRow: true });
  });

  it.each([
    (id: number) => base64(`Dish:${id}`),
    (id: number) => `gid://shop/Dish/${id}`,
    (id: number) => Buffer.from(`${id}|dish`).toString("hex"),
  ])("decide the id that a partner gets, in its own spelling: %#", (spell) => {
    const remove = known({ what: spell(6) }, "DELETE FROM dishes WHERE id = 6");
    expect(transplant(remove, showBill, before)).toMatchObject({ call: { body: { what: spell(5) } }, sharesRow: true });
  });

  it("are not named by a text that is stored as it is, or by an amount", () => {
    expect(known({ title: "part-6", count: 6 }, "UPDATE dishes SET title = 'part-6' WHERE id = 6").references).toEqual([]);
  });

  it("show whether two requests can meet", () => {
    const shares = (text: string) => mayShareRow(showBill.activity, activityOf(text), [before]);
    const texts = ["DELETE FROM dishes WHERE id = 5", "DELETE FROM dishes WHERE id = 6", "DELETE FROM dishes WHERE id > 5"];
    expect([...texts, "SELECT FROM dishes WHERE id = 5"].map(shares)).toEqual([true, false, true, false]);
  });
});
