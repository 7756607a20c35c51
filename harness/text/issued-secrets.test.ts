import { expect, it } from "vitest";
import { IssuedSecrets } from "./issued-secrets.ts";

const secrets = new IssuedSecrets();
secrets.learn(
  [
    "HTTP/1.1 200 OK",
    "set-cookie: shop_session_v2=s%3AZq7mKx2Lw9vRt4p.Hn5Bc8Yd3Fg6Js1; Domain=shop-2024-staging.example",
    "Cookie: locale=international; id=7f3a9c1e-5b2d-4e8f-a6c0-d91b3e7f5a24",
    "Authorization: Bearer 12|Wm4Xe8Uo2Pa6Sd0",
    "",
    '{"order":"order-2024-000017","refresh_token":"Tb9Vc3Nk7Qr1Ly5"}',
  ].join("\r\n"),
);

it.each([
  ["GET sess:Zq7mKx2Lw9vRt4p", "GET sess:***"],
  ["s%3AZq7mKx2Lw9vRt4p.Hn5Bc8Yd3Fg6Js1", "s%3A***.***"],
  ["open /tmp/sess_7f3a9c1e-5b2d-4e8f-a6c0-d91b3e7f5a24_lock", "open /tmp/sess_***_lock"],
  ["unknown session 7f3a9c1e-5b2d-4e...", "unknown session ***..."],
  ['{"access":"12|Wm4Xe8Uo2Pa6Sd0","again":"Tb9Vc3Nk7Qr1Ly5"}', '{"access":"12|***","again":"***"}'],
])("masks %s", (text, masked) => {
  expect(secrets.mask(text)).toBe(masked);
});

it("keeps the names and attributes of cookies, ordinary words and other fields", () => {
  const text = "shop_session_v2 shop-2024-staging international order-2024-000017";
  expect(secrets.mask(text)).toBe(text);
});

it.each(["base64", "base64url", "hex"] as const)("masks a token in a session that is stored in %s", (encoding) => {
  for (const before of ["", " ", "  "]) {
    const stored = Buffer.from(`${before}{"token":"Tb9Vc3Nk7Qr1Ly5"}`).toString(encoding);
    const [start, end] = secrets.mask(stored).split("***");
    // A character at each end also depends on the bytes around the token.
    expect(stored.length - start.length - end.length).toBeGreaterThanOrEqual(19);
  }
});

it("keeps a number, such as a fencing token", () => {
  const issued = new IssuedSecrets();
  issued.learn('{"fencingToken":"1700000000000123","token":"k3x9q7w2z8v4"}');
  expect(issued.mask("1700000000000123 k3x9q7w2z8v4")).toBe("1700000000000123 ***");
});
