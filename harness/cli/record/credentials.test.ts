import fc from "fast-check";
import { afterEach, expect, it, vi } from "vitest";
import { forgetSecrets } from "../../project/output-mask.ts";
import { withVariables } from "../../project/secret-variables.ts";
import { leaksIn, secretArbitrary } from "../../text/testing/leaks.ts";
import { credentialsOf } from "../../web/races/requests/credentials.ts";
import { type Recording, readRecording } from "../../web/races/requests/har.ts";
import { withoutCredentials } from "./credentials.ts";

afterEach(() => {
  vi.unstubAllEnvs();
  forgetSecrets();
});

const pairs = (headers) => Object.entries(headers).map(([name, value]) => ({ name, value }));
const post = (path, headers, text, replyHeaders = {}, reply = {}) => ({
  startedDateTime: "2024-01-01",
  request: { method: "POST", url: `http://localhost:3000${path}`, headers: pairs(headers), postData: { mimeType: "", text } },
  response: { status: 200, headers: pairs(replyHeaders), content: { mimeType: "application/json", text: JSON.stringify(reply) } },
});
const missing = (name: string): never => {
  throw new Error(name);
};

it("stores no credential, restores those that were given, and keeps the links of those that were issued", () => {
  const plain = secretArbitrary.map((secret) => secret.replace(/\W/g, "-"));
  const all = fc.noBias(fc.tuple(secretArbitrary, secretArbitrary, plain, plain, plain));
  for (const [password, other, key, token, cookie] of fc.sample(all, { seed: 1, numRuns: 5 })) {
    const asPython = JSON.stringify({ password }).replace("é", "\\u00e9").replace("/", "\\/");
    const basic = Buffer.from(`ann:${password}`).toString("base64");
    const { entries, typed } = withoutCredentials(
      [
        post("/login", { "X-Api-Key": key }, asPython, { "Set-Cookie": `sid=${cookie}; Path=/` }, { data: token }),
        post("/orders", { Authorization: `Bearer ${token}`, Cookie: `a=1; sid=${cookie}` }, '{"key":"colour"}', {}, { cookie }),
        post(`/users/${token}`, { Authorization: `Basic ${basic}` }, new URLSearchParams({ password: other }).toString()),
      ],
      [{ SHOP_API_KEY: key }],
    );
    expect(leaksIn(JSON.stringify(entries), [password, other, key, token, cookie].join(" "))).toEqual([]);
    expect(typed).toEqual([
      { variable: "SEEDQUAKE_PASSWORD", place: "password in POST /login" },
      { variable: "SEEDQUAKE_AUTHORIZATION", place: expect.stringContaining("authorization in POST /users/") },
      { variable: "SEEDQUAKE_PASSWORD_2", place: expect.stringContaining("password in POST /users/") },
    ]);

    const variables = {
      SHOP_API_KEY: key,
      SEEDQUAKE_PASSWORD: password,
      SEEDQUAKE_PASSWORD_2: other,
      SEEDQUAKE_AUTHORIZATION: basic,
    };
    for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value);
    forgetSecrets();
    const [login, order, user] = (readRecording(withVariables({ log: { entries } }, missing)) as Recording).exchanges;
    const { data: standIn } = login.response.body;
    expect([JSON.parse(login.request.text), login.request.headers["x-api-key"]]).toEqual([{ password }, key]);
    expect(order.request).toMatchObject({ headers: { authorization: `Bearer ${standIn}` }, text: '{"key":"colour"}' });
    expect(user.request).toMatchObject({ url: `/users/${standIn}`, headers: { authorization: `Basic ${basic}` } });
    expect(new URLSearchParams(user.request.text).get("password")).toBe(other);
  }
});

it.each(['email: "a@b.test", password: "plum-tree!"', 'password:"plum-tree!" email:"a@b.test"'])(
  "finds the password among the GraphQL arguments %s",
  (list) => {
    const recorded = [post("/graphql", {}, JSON.stringify({ query: `mutation { login(${list}) { id } }` }))];
    const { entries, typed } = withoutCredentials(recorded, []);
    expect(JSON.stringify(entries)).not.toContain("plum-tree");
    vi.stubEnv(typed[0].variable, "plum-tree!");
    expect(withVariables(entries, missing)).toEqual(recorded);
    const { exchanges } = readRecording({ log: { entries: recorded } }) as Recording;
    expect(credentialsOf(exchanges)).toEqual([{ HAR_QUERY_PASSWORD: "plum-tree!" }]);
  },
);
