import { expect, it } from "vitest";
import type { Lab } from "../runner/scripted-runner.ts";
import type { Execution } from "../runner/sequence.ts";
import type { Recipe } from "./builder.ts";
import { findState } from "./flows.ts";
import { Trials } from "./trials.ts";

const post = (url: string, ...after: Recipe[]): Recipe => ({
  f: `POST ${url}`,
  sources: [],
  after,
  make: () => ({ call: { f: `POST ${url}`, url }, things: [] }),
  lookAt: () => [],
});

it("keeps an earlier write without which a form redirects to another page", () => {
  const [basket, newsletter] = [post("/basket"), post("/newsletter")];
  const order = post("/order", basket, newsletter);
  const experiment = findState(new Trials({} as Lab), order, new Set());
  for (let next = experiment.next(); next.done !== true; ) {
    const { moves } = Object(next.value).course as { readonly moves: readonly { id: string; call: { url: string } }[] };
    const location = moves.some(({ call }) => call.url === "/basket") ? `/orders/${moves.length}` : "/basket";
    const attempts = new Map(moves.map(({ id }) => [id, { outcome: "ok", output: { status: 302, headers: { location } } }]));
    next = experiment.next({ attempts } as unknown as Execution);
  }
  expect(order.after).toEqual([basket]);
});
