import { expect, it } from "vitest";
import { startTimesOf } from "./lead.ts";

it.each([
  { ready: 8, lead: 10, allowed: 10 },
  { ready: 240, lead: 250, allowed: 300 },
])("after a start of $ready s, plans begin at $lead s and limits allow for $allowed s", ({ ready, lead, allowed }) => {
  expect(startTimesOf(ready * 1e6)).toEqual({ leadUs: lead * 1e6, allowedUs: allowed * 1e6 });
});
