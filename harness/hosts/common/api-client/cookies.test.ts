import { expect, it } from "vitest";
import { storeCookies } from "./cookies.ts";

it.each([
  ["sid=a=b%20; Path=/; HttpOnly", ["sid=a=b%20"]],
  ["theme=dark; Expires=Wed, 01 Jan 2025 00:00:00 GMT", ["sid=old", "theme=dark"]],
  ["sid=new; Max-Age=60; Expires=Thu, 01 Jan 1970 00:00:00 GMT", ["sid=new"]],
  ["sid=; Path=/", []],
  ["sid=deleted; Max-Age=0", []],
  ["sid=deleted; Expires=Thu, 01 Jan 1970 00:00:01 GMT", []],
])("applies Set-Cookie: %s", (header, expected) => {
  const cookies = new Map([["sid", "sid=old"]]);
  storeCookies(cookies, [header]);
  expect([...cookies.values()]).toEqual(expected);
});
