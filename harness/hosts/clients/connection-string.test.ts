import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { ConnectError, parseConnectionString } from "./connection-string.ts";
import { builtInClients } from "./index.ts";

const variables = { PASSWORD: "p@ss:w/%rd$X", HOSTS: "a,b:7", URL: "redis://u:s%2Fx$Y@db/3" };
const parse = (text: string) => parseConnectionString(text, variables);
const braced = (text: string): string => `\${${text}}`;

function errorOf(text: string): string | undefined {
  try {
    parse(text);
    return undefined;
  } catch (error) {
    if (!(error instanceof ConnectError)) throw error;
    return error.message;
  }
}

describe("a connection string", () => {
  it("has a scheme, credentials, hosts, a path and options", () => {
    expect(parse("REDIS+Sentinel://a%20b:c%40d@s1:1,s_2/my%2Fname?wait=off")).toMatchObject({
      scheme: "redis+sentinel",
      user: "a b",
      password: "c@d",
      hosts: [
        { name: "s1", port: 1 },
        { name: "s_2", port: undefined },
      ],
      path: "my/name",
      options: { wait: "off" },
    });
    expect(parse(" redis://db/ \n")).toMatchObject({ user: undefined, password: undefined, path: undefined, options: {} });
  });

  it("takes the value of a variable as it is", () => {
    expect(parse(`redis://:${braced("PASSWORD")}@$HOSTS`)).toMatchObject({ password: variables.PASSWORD, hosts: { length: 2 } });
    expect(parse(`redis://${braced("NONE:-a@b:c")}:x$$y@db`)).toMatchObject({ user: "a@b:c", password: "x$y" });
    expect(parse(`redis://:${braced(`NONE:-${braced("PASSWORD:?set it")}`)}@db`).password).toBe(variables.PASSWORD);
    expect(parse("$URL")).toMatchObject({ user: "u", password: "s/x$Y", path: "3" });
  });

  it.each([
    ["db:6379", "begins with a scheme"],
    ["reddis://db", 'did you mean "redis"?'],
    ["redis://", "found none"],
    ["redis://a,,b", "found none"],
    ["redis://a, b", "found a space"],
    ["redis://[::1]", "name of a service"],
    ["redis://db:0", "port from 1 to 65535"],
    ["redis://:50%@db", "percent sign as %25"],
    ["redis://db?wiat=off", 'did you mean "wait"?'],
    ["redis://db?wait=no", "one of on, off"],
    ["redis://db?wait=on&wait=off", "twice"],
    [`redis://:${braced("NONE")}@db`, "NONE has no value"],
    ["redis://:Xy7$kQ9@db", /^(?!.*kQ9).*%24 for a dollar sign/],
    ["redis://:$constructor@db", "has no value"],
    ["redis://:${PASSWORD@db", "no closing brace"],
    [`redis://:${braced("PASSWORD:+x")}@db`, "another form"],
    [`redis://${"a".repeat(2_000)}`, "at most 2000"],
  ])("%s is refused", (text, message) => expect(errorOf(text)).toMatch(message));

  it("agrees with the URL parser about any credentials", () => {
    const text = fc.string({ unit: "grapheme", minLength: 1 });
    const property = fc.property(text, text, (user, password) => {
      const written = `redis://${encodeURIComponent(user)}:${encodeURIComponent(password)}@db:1/2`;
      const url = new URL(written);
      expect(parse(written)).toMatchObject({
        user: decodeURIComponent(url.username),
        password: decodeURIComponent(url.password),
      });
    });
    fc.assert(property, { seed: 1, numRuns: 300 });
  });

  it("is parsed or refused whatever it has, and no message quotes the password", () => {
    const pieces = fc.array(fc.constantFrom(..."$:@/?&=,%#{}- \n\0é", "db", "wait", "off", "70", "$HOSTS", "%2"), {
      maxLength: 8,
    });
    const property = fc.property(pieces, pieces, pieces, (user, more, rest) => {
      expect(errorOf(`redis://${user.join("")}:!hunter${more.join("")}@${rest.join("")}`) ?? "").not.toContain("hunter");
      expect(errorOf(`redis://:!$hunter${more.join("")}@${rest.join("")}`) ?? "").not.toContain("hunter");
    });
    fc.assert(property, { seed: 1, numRuns: 3_000 });
  });
});

it("no two clients have the same scheme", () => {
  const schemes = builtInClients.flatMap((client) => Object.keys(client.schemes));
  expect(schemes).toEqual([...new Set(schemes)]);
});
