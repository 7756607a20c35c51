import { describe, expect, it } from "vitest";
import type { Activity, Snapshot } from "../../check/checkers/instruments.ts";
import { conditionsOf } from "../../live-runs/databases/conditions.ts";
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

describe("a request of another test", () => {
  const snapshot = (tables: Record<string, number[]>) =>
    ({
      tables: Object.fromEntries(
        Object.entries(tables).map(([name, ids]) => [
          name,
          { kind: "sql", key: "id", rows: ids.map((id) => JSON.stringify({ id })) },
        ]),
      ),
    }) as unknown as Snapshot;
  const known = (call: Call, before: Snapshot) => {
    const activity = { steps: [{ text: "", reads: ["carts", "products"], writes: [] }] } as unknown as Activity;
    const test = { file: "", name: "" };
    return { call, test, activity, references: referencesOf({ call, test, activity, before }) };
  };
  const other = known(
    { f: "POST /items", url: "/items", headers: { authorization: "old" }, body: { cartId: 1, productId: 1, quantity: 1 } },
    snapshot({ carts: [1], products: [1] }),
  );
  const pay = { f: "POST /carts/{id}/pay", url: "/carts/8/pay", headers: { authorization: "new" } };

  it("gets this test's ids and credentials", () => {
    const state = snapshot({ carts: [7, 8, 9], products: [20] });
    expect(transplant(other, known(pay, state), state)).toMatchObject({
      call: { headers: { authorization: "new" }, body: { cartId: 8, productId: 20, quantity: 1 } },
      sharesRow: true,
    });
  });

  it("is not sent if this test has no row for one of its ids", () => {
    const state = snapshot({ carts: [8], products: [] });
    expect(transplant(other, known(pay, state), state)).toBeUndefined();
  });
});

describe("the rows that requests use", () => {
  const tableOf = (...rows: object[]) => ({ kind: "sql", key: "id", rows: rows.map((row) => JSON.stringify(row)) });
  const dishes = tableOf({ id: 5, part_of: 7 }, { id: 6, part_of: 8 });
  const before = { tables: { bills: tableOf({ id: 7 }, { id: 8 }), dishes } } as unknown as Snapshot;
  const activityOf = (...texts: string[]) =>
    ({
      steps: texts.map((text) => {
        const [verb, reads] = [text.split(" ")[0], text.match(/bills|dishes/g)];
        return { verb, text, reads, writes: verb === "SELECT" ? [] : reads, conditions: conditionsOf(text, "postgres") };
      }),
    }) as unknown as Activity;
  const known = (body: object, ...texts: string[]) => {
    const request = { call: { f: "POST /", url: "/", body }, test: { file: "", name: "" }, activity: activityOf(...texts) };
    return { ...request, references: referencesOf({ ...request, before }) };
  };
  const showBill = known({ id: 7 }, "SELECT FROM bills WHERE id = 7", "SELECT FROM dishes WHERE part_of = 7");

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
