import * as fc from "fast-check";
import { expect, it } from "vitest";
import { Secrets } from "../../../text/secrets.ts";
import { ConnectError, findPasswords, parseConnectionString } from "../connection-string.ts";

const variables = { PASSWORD: "p@ss/#?", BASE: "https://web:8443", ID: "7", BOT_TOKEN: "zq-1234" };
const parse = (text: string) => parseConnectionString(text, variables);

it.each(["/", "/a/", "//a/../b", "/a%2Fb%zz", "/@ann/a,b", "/?to=a@b,http://c&tls=1&&x", "/a?"])(
  "sends %s as it is written",
  (requestTarget) =>
    expect(parse(`http://Web:80${requestTarget}`)).toMatchObject({
      requestTarget,
      options: { host: "Web:80" },
      user: undefined,
      tls: undefined,
    }),
);

it.each([
  ["http://web", { requestTarget: "/", hosts: [{ name: "web", port: undefined }] }],
  ["http://web?$$top=$ID&q=é", { requestTarget: "/?$top=7&q=%C3%A9" }],
  ["http://a%40b:$PASSWORD@web/@c", { user: "a@b", password: variables.PASSWORD, requestTarget: "/@c" }],
  ["$BASE/a#host=shop.test&cacert=a.pem", { options: { host: "shop.test" }, tls: { mode: "require", ca: "a.pem" } }],
])("reads %s", (text, parts) => expect(parse(text)).toMatchObject(parts));

it.each([
  ["http://web/a b", "percent-encode"],
  ["http://web/#hots=a", '"host"'],
  ["http://web/#host=a%0D%0AX", "a name with an optional port"],
  ["http://web/#cacert=a.pem", "need https://"],
  ["https://web/#tls=false", "contradicts"],
  ["http://web/#password=a", "before the host"],
  ["http://ann:a/b@web/", "%2F"],
  ["jdbc:http://web", 'remove "jdbc:"'],
])("refuses %s", (text, advice) => expect(() => parse(text)).toThrow(advice));

it("masks secrets, and nothing else", () => {
  const text = "http://a:b@web/bot$BOT_TOKEN?author=somebody&api_key=zq%2Bzq&key=item";
  const { requestSecrets, requestTarget, path } = parse(text);
  expect(new Secrets(requestSecrets!).mask(`${requestTarget} zq+zq ${btoa("a:b")}`)).toBe(
    "/bot$BOT_TOKEN?author=somebody&api_key=$QUERY_SECRET&key=item $QUERY_SECRET $CREDENTIALS",
  );
  expect(path).not.toContain("zq");
  expect(findPasswords(text)!.map((piece) => piece.text)).toEqual(["b", "zq%2Bzq", "item"]);
});

it("parses or refuses any URL, quotes no password, and gives a valid request line", () => {
  const marks = fc.constantFrom(..."$:@/?&=,%#{}- \n\0é\ud800", "web", "70", "$ID", "%2", "#host=", "?token=");
  const pieces = fc.array(marks, { maxLength: 5 }).map((parts) => parts.join(""));
  let accepted = 0;
  const property = fc.property(pieces, pieces, (more, rest) => {
    const text = `http://ann:!zq${more}zq@web/${rest}`;
    try {
      expect(parse(text).requestTarget).toMatch(/^\/[!-~]*$/);
      expect(findPasswords(text)?.[0]?.text ?? "!zq").toContain("!zq");
      accepted++;
    } catch (error) {
      if (!(error instanceof ConnectError)) throw error;
      expect(error.message).not.toContain("zq");
    }
  });
  fc.assert(property, { seed: 1, numRuns: 1_000 });
  expect(accepted).toBeGreaterThan(100);
});
