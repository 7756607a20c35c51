import { expect, it } from "vitest";
import { Story } from "../testing/story.ts";
import { caughtUp } from "./caught-up.ts";

const partition = "orders-0";
const first = { partition, records: [{ offset: 0, epoch: 1, value: 7 }] };
const healed = (): Story =>
  new Story(caughtUp, {})
    .fact("controller", "partition", { partition, isr: ["b1", "b2"] })
    .fact("controller", "partition", { partition, isr: ["b1"] })
    .fact("b1", "appended", first)
    .fact("b1", "committed", { partition, end: 1 })
    .heal();

it("blames a replica that has left the in-sync set and never fetches again", () => {
  expect(healed().end().violations).toEqual([expect.stringContaining("b2 has 0 records of orders-0")]);
});

it("waits only until the replica has the records, or is down", () => {
  expect([healed(), healed().fact("b2", "appended", first), healed().crash("b2")].map(({ awaits }) => awaits)).toEqual([
    true,
    false,
    false,
  ]);
});
