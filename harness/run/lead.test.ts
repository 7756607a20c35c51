import { expect, it } from "vitest";
import { startTimesOf } from "./lead.ts";

it.each([
  { ready: 8, saved: 0, lead: 10, allowed: 10 },
  { ready: 200, saved: 0, lead: 210, allowed: 250 },
  { ready: 40, saved: 60, lead: 41, allowed: 125 },
])("begins a plan soon after a start of $ready s, and allows for all its delays", ({ ready, saved, lead, allowed }) => {
  expect(startTimesOf(ready * 1e6, saved * 1e6)).toEqual({ leadUs: lead * 1e6, allowedUs: allowed * 1e6 });
});
