import { expect, it } from "vitest";
import { nameTraffic } from "./traffic.ts";

it("names a request without its query and its tokens, since a plan stores that name", () => {
  const request = "GET /users/7/confirm/k3x9q7w2z8v4?next=home HTTP/1.1\r\nHost: api\r\n\r\n";
  expect(nameTraffic(request, { isUpgraded: false })).toBe("GET /users/7/confirm/*");
});
