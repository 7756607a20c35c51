import { expect, it } from "vitest";
import type { RequestStep } from "../../../check/checkers/instruments.ts";
import type { AppRunner } from "../runner/runner.ts";
import type { Execution } from "../runner/sequence.ts";
import { likelyWebhooksIn } from "./deliveries.ts";
import { pointsBetweenLocks, withReversedLists } from "./lock-order.ts";
import { judgeBurst } from "./pools.ts";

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
  const step = (verb: string, table: string): RequestStep => ({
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

it.each([
  ["blames the pool if a smaller burst is fast", 30, [], true],
  ["does not blame the pool for requests that queue behind a lock", 550, [], false],
  ["does not blame the pool for a failed statement", 30, [{ error: "40001" }], false],
])("%s", (_name, controlMs, steps, isBlamed) => {
  const op = { f: "POST /sales", url: "/sales", copies: 32, group: 1, preempt: [] };
  const burst = (status: number, ms: number): Execution =>
    ({
      attempts: new Map([["o1", { input: op, outcome: "ok", output: { status }, invokedAtUs: 0, returnedAtUs: ms * 1_000 }]]),
      activities: new Map([["o1", { steps, connections: { "api db": [...Array(10).keys()] } }]]),
    }) as unknown as Execution;
  const judging = judgeBurst({} as AppRunner, [{ id: "o1", client: "c1", atUs: 0, op }], burst(500, 3_000));
  let next = judging.next();
  while (next.done !== true) next = judging.next(burst(200, controlMs));
  expect(next.value).toEqual(isBlamed ? expect.objectContaining({ kind: "no-response" }) : undefined);
});
