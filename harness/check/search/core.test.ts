/** The budget of the search for a core. */

import { expect, it } from "vitest";
import type { Operation } from "../history.ts";
import { checkLinearizable } from "../linearizable.ts";
import { type MultiRegisterInput, multiRegister } from "../models/transactions.ts";

it("takes fewer steps where states are large, and still gives a core that holds the stale read", () => {
  // Ten transactions in turn read and write each key, and the names of the keys make a state long.
  const stale = 95;
  const history = Array.from({ length: 100 }, (_, n): Operation<MultiRegisterInput> => {
    const key = `${Math.floor(n / 10)}`.padEnd(1_000, "k");
    const write = ["write", key, n] as const;
    const output = [["read", key, n % 10 === 0 ? null : n - (n === stale ? 2 : 1)], write];
    const input = { f: "txn", value: [["read", key, null], write] } as const;
    return { process: 0, input, output, outcome: "ok", invoked: 2 * n, returned: 2 * n + 1 };
  });
  let steps = 0;
  const step: typeof multiRegister.step = (state, input, output) => {
    steps++;
    return multiRegister.step(state, input, output);
  };
  const { verdict, culprit, core } = checkLinearizable(history, { ...multiRegister, step });
  expect([verdict, culprit]).toEqual(["invalid", history[stale]]);
  expect(core).toEqual(expect.arrayContaining(history.slice(stale - 1, stale + 1)));
  expect(steps).toBeLessThan(50_000);
});
