import { expect, it } from "vitest";
import { hasRoute, routeOf, withoutPathTokens } from "./route.ts";

it.each([
  ["GET /users/7/confirm/k3x9q7w2z8v4", "GET /users/7/confirm/*"],
  ["message POST /links/qwrtzplkjhgfd", "message POST /links/*"],
  ["GET /v2/{{secret:S3KEY_OF_PARTNER}}", "GET /v2/{{secret:S3KEY_OF_PARTNER}}"],
  ["POST /password-reset-requests", "POST /password-reset-requests"],
  ["/data/k3x9q7w2z8v4", "/data/k3x9q7w2z8v4"],
])("names %s as %s", (text, name) => expect(withoutPathTokens(text)).toBe(name));

it("gives a route a star for a token without digits", () => {
  expect(routeOf("GET", "/users/7/links/qwrtzplkjhgfd?a=b")).toBe("GET /users/*/links/*");
});

it.each([
  ["GET /users/7/confirm/*", "GET /users/7/confirm/*", true],
  ["GET /users/7/confirm/*", "GET /users/*/confirm/*", true],
  ["GET /users/me", "GET /users/*", false],
  ["GET /users/me", "GET /users/**", true],
  ["PUT /users/7", "GET /users/*", false],
  ["GET /users/7/mails", "GET /users/*", false],
])("matches %s with %s: %s", (request, route, matches) => expect(hasRoute(request, route)).toBe(matches));
