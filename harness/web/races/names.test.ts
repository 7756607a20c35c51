import { expect, it } from "vitest";
import { isTimeNumber, withoutVolatile } from "../../text/volatile.ts";
import { nounOf } from "./names.ts";

it.each([
  ["statuses", "status"],
  ["aliases", "alias"],
  ["people", "person"],
  ["order-items", "orderitem"],
  ["userCookies", "usercookie"],
  ["", ""],
])("the noun of %j is %j", (name, noun) => {
  expect([nounOf(name), nounOf(noun)]).toEqual([noun, noun]);
});

it.each([2005, 2026, 2028, 2040, 2100])("recognizes a Unix time of the year %i, as a number and in a text", (year) => {
  const ms = Date.UTC(year, 5, 1);
  expect([ms, ms / 1_000].map(isTimeNumber)).toEqual([true, true]);
  expect(withoutVolatile(`from ${ms / 1_000} to ${ms}, 25 times`)).toBe("from <time> to <time>, 25 times");
});
