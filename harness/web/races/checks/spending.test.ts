import { createHash } from "node:crypto";
import { describe, expect, it } from "vitest";
import { type Example, spendingRuleIn } from "../testing/effects.ts";

const spends = (example: Example): boolean =>
  spendingRuleIn({ generated: [otherUuid, sha256(""), newPassword[1].hash], ...example }) !== undefined;

const sha256 = (text: string): string => createHash("sha256").update(text).digest("hex");
const [uuid, otherUuid] = ["3f2b8c1e-9a4d-4e6f-8b7a-1c2d3e4f5a6b", "7a1b8c1e-0a4d-4e6f-8b7a-1c2d3e4f5a00"];
const [earlier, now] = ["2026-01-01T10:00:00.000Z", "2026-01-02T10:00:00.000Z"];
const verified = [{ verified: false }, { verified: true }] as const;
const newPassword = [{ hash: sha256("old") }, { hash: "$2b$04$N9qo8uLOickgx2ZMRZoMye.IjZAgcfl7p92ldGxad68" }] as const;
const touched = [
  { updated: earlier, version: 3 },
  { updated: now, version: 4 },
] as const;

describe.each(["abc", "123456", "sampleToken", uuid])("the value %s", (token) => {
  const body = { token };
  const byPath = { f: "POST /things/{id}/do", url: `/things/${token}/do` };

  it.each<[string, Example]>([
    ["its row is deleted", { body, rows: { tokens: [{ token }, null], users: verified } }],
    ["its row is marked", { body, rows: { tokens: [{ token, used: null }, { used: now }], users: verified } }],
    [
      "its column is cleared",
      {
        ...byPath,
        rows: {
          users: [
            { token, verified: 0 },
            { token: null, verified: 1 },
          ],
        },
      },
    ],
    ["the password stays the same", { body: { token, password: "same" }, rows: { users: [{ token }, { token: null }] } }],
    ["it is stored as a hash", { ...byPath, rows: { tokens: [{ hash: sha256(token) }, null], users: verified } }],
    ["it is the primary key", { body, rows: { tokens: [{ id: token }, null], users: newPassword } }],
    ["it is signed, and not stored", { body: { token, password: "new" }, rows: { users: newPassword } }],
    ["it buys a session", { body, rows: { codes: [{ token }, null] }, gets: { jwt: "eyJhbGciOiJIUzI1.eyJzdWIi.c2ln" } }],
    ["it is a Redis key that expires", { url: `/do?t=${token}`, command: `DEL verify:${token}`, rows: { users: verified } }],
  ])("is a credential if %s", (_, example) => expect(spends(example)).toBe(true));

  it.each<[string, Example]>([
    ["a removal by its key", { body, rows: { posts: [{ id: token }, null], blogs: [{ empty: false }, { empty: true }] } }],
    ["a removal by a public id", { ...byPath, rows: { posts: [{ token }, null], blogs: [{ state: "a" }, { state: "b" }] } }],
    ["a removal by a form", { body: { token, csrf: otherUuid }, rows: { members: [{ token }, null], teams: touched } }],
    [
      "a soft delete",
      {
        body,
        rows: {
          posts: [
            { token, deleted: null },
            { token: `${token}-old`, deleted: now },
          ],
        },
      },
    ],
    ["a cancellation", { ...byPath, body: { why: "late" }, rows: { orders: [{ id: token, why: null }, { why: "late" }] } }],
    ["a new revision", { ...byPath, rows: { posts: [{ id: token, etag: "" }, { etag: otherUuid }] }, gets: { etag: otherUuid } }],
    ["a trace id", { ...byPath, rows: { posts: [{ id: token, archived: 0 }, { archived: 1 }] }, gets: { trace: otherUuid } }],
    ["a rename", { ...byPath, body: { name: "other" }, rows: { tags: [{ token }, { token: "other" }] } }],
    ["a log-out", { body, rows: { users: [{ token }, { token: null }] }, refusal: { status: 401 } }],
    [
      "a removal whose responses have a request id",
      { body, rows: { posts: [{ token }, null] }, gets: { id: otherUuid }, refusal: { status: 404, body: { id: sha256("") } } },
    ],
  ])("is no credential in %s", (_, example) => expect(spends(example)).toBe(false));
});

describe("a response to a request that deletes its code", () => {
  const redeem = (value: string, isGenerated: boolean, earlier = "none"): boolean =>
    spends({
      body: { code: "sesame" },
      rows: { codes: [{ code: "sesame", earlier }, null] },
      gets: { value },
      generated: isGenerated ? [value] : [],
    });

  it.each(["7f3a", "481516", "1815162342", "qwertzui", "QWERTZUI", "tok_481516", uuid])(
    "spends it for the generated value %s",
    (value) => {
      expect([redeem(value, true), redeem(value, false), redeem(value, true, value)]).toEqual([true, false, false]);
    },
  );

  it("spends it for a session in a cookie", () => {
    const example = { body: { code: "sesame" }, rows: { codes: [{ code: "sesame" }, null] } } as const;
    expect([otherUuid, ""].map((id) => spends({ ...example, cookies: [`sid=${id}; Path=/`] }))).toEqual([true, false]);
  });

  it("does not spend it for a duration", () => {
    expect(redeem("12", true)).toBe(false);
  });
});
