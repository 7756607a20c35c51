import { expect, it } from "vitest";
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
