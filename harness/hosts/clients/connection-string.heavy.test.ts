import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { ConnectError, findPasswords, parseConnectionString } from "./connection-string.ts";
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
    ["redis://a b", "found a space"],
    ["redis://u:p@a,u:p@b", "two readings"],
    ["postgres://app:123/x@db", "two readings"],
    ["redis://:p@ss/w@db", "two readings"],
    ["nats://u:p@a,nats://u:q@b", "more than one password"],
    ["postgres://u:p@db?password=q", "more than one password"],
    ["redis://a/1,redis://b/2", "more than one path"],
    ["redis://a,rediss://b", "different schemes"],
    ["rediss://db?tls=false", "contradicts"],
    ["mongodb+srv://db", "records in DNS"],
    ["http://a:2379,b:2379", "etcd+http:// or s3+http://"],
    ["mongodb://db?readPreference=secondary", "one of primary"],
    ["host=a,b,c port=1,2", "one for each host"],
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

  it.each([
    ["nats://u:p@a:1,nats://u:p@b:1", "nats://u:p@a:1,b:1"],
    ["nats://u:p@a, nats://b", "nats://u:p@a,b"],
    ["nats://token@a", "nats://:token@a"],
    ["redis://secret@db", "redis://:secret@db"],
    ["redis://app:@db", "redis://db?user=app"],
    ["redis://:p/a?s#s@db", "redis://:p%2Fa%3Fs%23s@db"],
    ["redis://:p@ss@db", "redis://:p%40ss@db"],
    ["postgres://me@host:p@db", "postgres://me%40host:p@db"],
    ["postgres://u:p@db/shop/?application_name=a@b", "postgres://u:p@db/shop"],
    ["postgresql+psycopg2://u@db?connect_timeout=5", "postgres://u@db"],
    ["jdbc:mysql://db/shop?user=u&password=a+b%26&serverTimezone=UTC", "mysql://u:a+b&@db/shop"],
    ["mysql://db?password=$PASSWORD", "mysql://:$PASSWORD@db"],
    [
      "host=a,b port=1 user=u password='x y\\'z' dbname = shop sslmode=require",
      "postgres://u:x%20y'z@a:1,b:1/shop?sslmode=require",
    ],
    ["mongodb://db/?AuthSource=admin&retryWrites=true&w=MAJORITY", "mongodb://db?authSource=admin&w=majority"],
    ["rediss://db", "redis://db?ssl=true"],
    ["tls://db", "nats://db?tls=true"],
    ["SASL_SSL://db", "kafka://db?security.protocol=SASL_SSL"],
  ])("%s means %s", (pasted, usual) => {
    const { ignoredOptions: _ignored, isPasswordUser: _word, ...meaning } = parse(usual);
    expect({ ...parse(pasted), isPasswordUser: undefined }).toEqual({ ...meaning, ignoredOptions: expect.anything() });
  });

  it.each([
    ["sslmode=disable&sslrootcert=a", undefined],
    ["tlsInsecure=true", undefined],
    ["tls=true", { mode: "require", verification: undefined }],
    ["sslmode=prefer", { mode: "prefer", verification: "none" }],
    ["sslmode=require", { mode: "require", verification: "none" }],
    ["sslmode=require&sslrootcert=a", { mode: "require", verification: "authority", ca: "a" }],
    ["ssl-mode=REQUIRED&ssl-ca=a", { mode: "require", verification: "none", ca: "a" }],
    ["sslMode=VERIFY_CA", { mode: "require", verification: "authority" }],
    ["ssl-mode=verify_identity", { mode: "require", verification: "full" }],
    ["tlsCAFile=a&tlsAllowInvalidCertificates=true", { mode: "require", verification: "none", ca: "a" }],
    ["cert=c&key=k&sslpassword=p", { mode: "require", verification: undefined, cert: "c", key: "k", passphrase: "p" }],
  ])("has the options for TLS %s", (query, tls) => expect(parse(`postgres://db?${query}`)).toMatchObject({ tls, options: {} }));

  it("lists an option about verification as having no effect if nothing turns TLS on", () => {
    expect(parse("mysql://db?ssl_verify_cert=true")).toMatchObject({ tls: undefined, ignoredOptions: ["ssl_verify_cert"] });
    expect(parse("mysql://db?ssl_verify_cert=true&tls=true").ignoredOptions).toEqual([]);
    expect(parse("mysql://db?sslmode=disable").ignoredOptions).toEqual([]);
  });

  it("does not quote the rest of a password from a variable that holds the options", () => {
    const parseWith = () => parseConnectionString("mysql://db?$OPTIONS", { OPTIONS: "user=u&password=ab&zq" });
    expect(parseWith).toThrow(/^(?!.*zq).*lacks one of the options/);
  });

  it("keeps a second password apart from the options", () => {
    const { options, secretOptions } = parse("redis+sentinel://s?wait=off&sentinelPassword=$PASSWORD");
    expect([options, secretOptions]).toEqual([{ wait: "off" }, { sentinelPassword: variables.PASSWORD }]);
  });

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

  describe("with any password that is not encoded", () => {
    const forms = [
      (password: string) => `redis://app:${password}@db/1`,
      (password: string) => `redis://${password}@db`,
      (password: string) => `nats://u:${password}@a,nats://u:${password}@b`,
      (password: string) => `jdbc:postgresql://db/shop?user=u&password=${password}&ssl=true`,
      (password: string) => `redis+sentinel://db?sentinelPassword=${password}`,
      (password: string) => `host=db password=${password} user=u`,
    ];
    const marks = fc.constantFrom(..."$:@/?&=,%#}- '\\\n\0é", "70", "%2", "zq", "zq", "zq", "zq=", "?zq", "://");
    const passwords = fc.array(marks, { maxLength: 7 }).map((parts) => `${parts.join("")}zq`);
    const strings = fc.tuple(fc.constantFrom(...forms), passwords).map(([form, password]) => form(password));
    const check = (holds: (text: string) => void) =>
      fc.assert(
        fc.property(strings, (text) => void holds(text)),
        { seed: 1, numRuns: 1_000 },
      );

    it("no message quotes a part of it", () => check((text) => expect(errorOf(text) ?? "").not.toContain("zq")));

    it("no part of it is taken for anything else, or left where a counterexample would keep it", () =>
      check((text) => {
        if (errorOf(text) !== undefined) return;
        const { hosts, path, options } = parse(text);
        expect(JSON.stringify([hosts, path, options])).not.toContain("zq");
        // What comes before a colon is a user.
        const kept = findPasswords(text)!.reduceRight((rest, { start, end }) => rest.slice(0, start) + rest.slice(end), text);
        expect(kept.replace(/^redis:\/\/[^:]*:/, "")).not.toContain("zq");
      }));
  });

  it("is parsed or refused whatever it has", () => {
    const pieces = fc.array(fc.constantFrom(..."$:@/?&=,%#{}- \n\0é", "db", "wait", "off", "70", "$HOSTS", "%2", ",redis://"));
    const property = fc.property(pieces, pieces, pieces, (user, more, rest) => {
      expect(errorOf(`redis://${user.join("")}:!hunter${more.join("")}@${rest.join("")}`) ?? "").not.toContain("hunter");
      expect(errorOf(`redis://:!$hunter${more.join("")}@${rest.join("")}`) ?? "").not.toContain("hunter");
    });
    fc.assert(property, { seed: 1, numRuns: 1_000 });
  });
});

it("no two clients have the same scheme", () => {
  const schemes = builtInClients.flatMap((client) => Object.keys({ ...client.schemes, ...client.aliases }));
  expect(schemes).toEqual([...new Set(schemes)]);
});
