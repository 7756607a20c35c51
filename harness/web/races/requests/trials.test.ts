import { expect, it } from "vitest";
import type { AppRunner } from "../runner/runner.ts";
import type { Execution } from "../runner/sequence.ts";
import type { RequestTemplate } from "./builder.ts";
import { findState } from "./flows.ts";
import { Trials } from "./trials.ts";

const post = (url: string, ...after: RequestTemplate[]): RequestTemplate => ({
  f: `POST ${url}`,
  sources: [],
  after,
  make: () => ({ call: { f: `POST ${url}`, url }, resources: [] }),
  lookAt: () => [],
});

it("keeps an earlier write without which a form redirects to another page", () => {
  const [basket, newsletter] = [post("/basket"), post("/newsletter")];
  const order = post("/order", basket, newsletter);
  const experiment = findState(new Trials({} as AppRunner), order, new Set());
  for (let next = experiment.next(); next.done !== true;) {
    const { actions } = Object(next.value).sequence as { readonly actions: readonly { id: string; call: { url: string } }[] };
    const location = actions.some(({ call }) => call.url === "/basket") ? `/orders/${actions.length}` : "/basket";
    const attempts = new Map(actions.map(({ id }) => [id, { outcome: "ok", output: { status: 302, headers: { location } } }]));
    next = experiment.next({ attempts, activities: new Map() } as unknown as Execution);
  }
  expect(order.after).toEqual([basket]);
});
