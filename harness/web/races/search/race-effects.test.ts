import { expect, it } from "vitest";
import { describeCalls } from "../checks/explanation.ts";
import { executionOf, type Sketch } from "../testing/executions.ts";
import { effectsOf } from "./race-effects.ts";

/** Each statement is a verb and a table. */
function executionWith(statements: string[], sketch: Sketch = { requests: [{}] }) {
  const steps = statements.map((text) => {
    const [verb, table] = text.split(" ");
    return { verb, reads: verb === "INSERT" ? [] : [table], writes: verb === "SELECT" ? [] : [table] };
  });
  return { ...executionOf(sketch), activities: new Map([["o1", { steps }]]) };
}

function namesOf(difference: object, statements: string[], sketch?: Sketch) {
  const execution = executionWith(statements, sketch);
  const attempt = { serial: execution, differences: [{ kind: "value", field: "", found: 1, expected: 2, ...difference }] };
  return Object(effectsOf({ execution } as never, [attempt as never], false, undefined as never).next().value).names;
}

it.each([
  ["alice", { requests: [{ f: "POST /cart/{name}", url: "/cart/alice" }] }],
  ["zoë", { requests: [{ f: "POST /cart/{name}", url: "/cart/zo%C3%AB" }] }],
  ["alice", { requests: [{ url: "/cart?cart=alice" }], tables: {} }],
  ["o'neil (jr.)", { requests: [{ body: { cart: { owner: "O'Neil (Jr.)" }, size: "a" } }] }],
  ["alice", { requests: [{ headers: { cookie: "cart=alice" } }] }],
  ["alice", { requests: [{}], tables: { users: [{ name: "alice" }], unread: [{ name: "total" }] } }],
])("leaves the test's value %s out of the name of a Redis key: %j", (value, { requests, ...sketch }) => {
  const difference = { store: "command", source: `redis cart:${value}:total`, field: "value" };
  const names = namesOf(difference, ["SELECT users"], { ...sketch, requests: [{ f: "POST /cart", ...requests[0] }] });
  expect(names).toEqual(["lost update in redis cart:*:total.value"]);
});

it("leaves such a value out of the URL of a call, but not out of the name of a table", () => {
  const sketch = { requests: [{ body: { to: "alice" } }] };
  const differences = [
    { store: "call", source: "crm:8080/users/alice", kind: "length", found: 2, expected: 1 },
    { store: "sql", source: "alice", field: "cents" },
  ];
  expect(differences.flatMap((one) => namesOf(one, [], sketch))).toEqual([
    "repeated call to crm/users/*",
    "lost update in alice.cents",
  ]);
});

it("names a wrong response by its table, also after a middleware and an audit log are added", () => {
  const own = ["SELECT tickets", "UPDATE tickets", "SELECT prices"];
  const versions = [own, ["SELECT users", "UPDATE users", ...own, "INSERT audit"], ["SELECT seats", "UPDATE seats"]];
  expect(versions.flatMap((statements) => namesOf({ id: "o1", source: "POST /orders" }, statements))).toEqual(
    ["tickets", "tickets", "seats"].map((table) => `wrong response in ${table}`),
  );
});

it("names a broken limit by the table of its check, whatever the error page reads", () => {
  const execution = executionWith(["SELECT users", "SELECT seats", "INSERT seats", "UPDATE users"]);
  const serial = executionWith(["SELECT users", "SELECT seats", "SELECT users"], { requests: [{ status: 409 }] });
  const { value } = effectsOf({ execution } as never, [{ serial, differences: [] } as never], true, undefined as never).next();
  expect(value).toMatchObject({ names: ["broken limit in seats"] });
});

it("describes long requests by the fields in which they differ", () => {
  const calls = ["ann", "bob"].map((name) => ({ f: "POST /a", url: "/a", form: { token: "x".repeat(80), name } }));
  expect(describeCalls(calls).map((text) => text.slice(0, 19))).toEqual(["POST /a {name: ann,", "POST /a {name: bob,"]);
});
