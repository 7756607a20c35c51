import { expect, it } from "vitest";
import type { Step } from "../../check/checkers/instruments.ts";
import { likelyWebhooksIn } from "./deliveries.ts";
import { pointsBetweenLocks, withReversedLists } from "./lock-order.ts";

it("suggests the operations that receive webhooks, and not those that manage them or finish a log-in", () => {
  const receivers = ["POST /webhooks/stripe", "POST /api/stripe-webhook", "POST /hooks/{provider}", "POST /payments/callback"];
  const others = [
    "POST /v1/webhooks",
    "DELETE /v1/webhooks/{id}",
    "POST /v1/webhooks/{id}/test",
    "POST /oauth/callback",
    "POST /fishhooks",
  ];
  expect(likelyWebhooksIn([...others, ...receivers])).toEqual(receivers);
});

it("holds a request after the first step of each loop, updates first", () => {
  const step = (verb: string, table: string): Step => ({
    kind: "sql",
    verb,
    text: "",
    from: "api",
    to: "db",
    reads: [],
    writes: [table],
    commits: false,
    turn: 0,
  });
  const item = [step("INSERT", "lines"), step("UPDATE", "products")];
  expect(pointsBetweenLocks({ steps: [step("UPDATE", "baskets"), ...item, ...item] })).toEqual([{ after: 3 }, { after: 2 }]);
  expect(pointsBetweenLocks({ steps: item })).toEqual([]);
});

it("reverses the lists of a body, if any has different items", () => {
  const call = { f: "POST /orders", url: "/orders" };
  expect(withReversedLists({ ...call, body: { order: { ids: [1, 2] } } })?.body).toEqual({ order: { ids: [2, 1] } });
  expect([call, { ...call, body: { ids: [1, 1] } }].map(withReversedLists)).toEqual([undefined, undefined]);
});
