import { inspect } from "node:util";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { printedSettingsIn, Secrets, withNames } from "./secrets.ts";
import { leaksIn, secretArbitrary } from "./testing/leaks.ts";

const key = 'k3y "with"/odd+signs-0123456789';
const secrets = new Secrets([{ KEY: key, URL: "postgres://shop:hunter2@db/shop" }, { KEY: "another-value" }]);
const missing = (id: string): never => {
  throw new Error(id);
};

describe("secrets", () => {
  it.each([
    [`row (1, '${key.slice(0, 14)}...'), and more`, "row (1, '$KEY...'), and more"],
    [`got ${key.slice(0, 7)}…} later`, "got $KEY…} later"],
    [JSON.stringify(JSON.stringify({ key })), '"{\\"key\\":\\"$KEY\\"}"'],
    [new URLSearchParams({ key }).toString(), "key=$KEY"],
    [JSON.stringify(JSON.stringify(JSON.stringify(key))), JSON.stringify(JSON.stringify('"$KEY"'))],
    [encodeURI(`/a?key=${key}`), "/a?key=$KEY"],
    ["postgres://shop:other@cache", "postgres://shop:other@cache"],
  ])("masks %s", (text, masked) => {
    expect(secrets.mask(text)).toBe(masked);
  });

  it.each(["", "a:", "ab:", "api:"])("masks a key in base64 after %j, and can restore it", (user) => {
    const encoded = Buffer.from(`${user}${key}:`).toString("base64");
    expect(secrets.mask(encoded)).toMatch(/^[\w+/]{0,6}\$KEY[\w+/=]{0,5}$/);
    expect(secrets.resolve(secrets.refer(encoded), missing)).toBe(encoded);
  });

  it("masks a decoded password and most of a key, but no setting that only looks like a secret", () => {
    const { mask } = new Secrets([
      { URL: "postgres://u:p%40ssw0rd!x@db/x", KEY: "sk_live_abcdef123456", SHIPPING_DAYS: "1000", AUTH_ENABLED: "true" },
    ]);
    expect(mask("p@ssw0rd!x, sk_live_abcdef1234, 1000, true")).toBe("$URL, $KEY, 1000, true");
  });

  it("restores exactly what it has replaced with references", () => {
    const text = [key, encodeURIComponent(key), JSON.stringify(key), "hunter2", "another-value"].join(" ");
    const referring = secrets.refer(text);
    expect(referring).toBe('{{secret:KEY}} {{secret:KEY:url}} "{{secret:KEY:json}}" {{secret:URL.password}} {{secret:KEY.2}}');
    expect(secrets.resolve(referring, missing)).toBe(text);
    expect(() => secrets.resolve("{{secret:GONE}}", missing)).toThrow("GONE");
  });
});

it("masks a very long value, and resolves a reference to the whole of it", () => {
  const value = Array.from({ length: 10_000 }, (_, i) => i).join();
  const secrets = new Secrets([{ TOKEN: value }]);
  expect(secrets.mask(value)).toMatch(/^(?:\$TOKEN)+$/);
  for (const text of [secrets.refer(value), "{{secret:TOKEN}}"]) expect(secrets.resolve(text, expect.unreachable)).toBe(value);
});

describe("a password that is a short number", () => {
  const { mask } = new Secrets([{ PASSWORD: "1234" }]);

  it.each(["1234 events", "seed 1234, after 1234ms", "passed 1234 runs", "read key 1234", "o1234 at 0.1234 s", "password 51234"])(
    "stays in %s",
    (text) => expect(mask(text)).toBe(text),
  );

  it.each([
    "1234",
    "redis://:1234@db",
    "--requirepass 1234",
    "PGPASSWORD=1234 psql",
    "mysql -p1234",
    "redis-cli -a 1234 ping",
    "identified by '1234'",
    "*2\r\n$4\r\nauth\r\n$4\r\n1234\r\n",
    JSON.stringify("*3\r\n$4\r\nAUTH\r\n$3\r\napp\r\n$4\r\n1234\r\n"),
  ])("is masked in %j", (text) => expect(mask(text)).toBe(text.replace("1234", () => "$PASSWORD")));
});

describe("an ordinary value", () => {
  const variables = { POSTGRES_PASSWORD: "postgres", ROOT_PASSWORD: "warehouse", DB_PASS: "time", URL: "http://localhost:3000" };
  const { mask, distinctive } = new Secrets([variables, { NODE_ENV: "production" }], { names: ["warehouse-db"] });

  it.each([
    "/var/lib/postgresql/data",
    "postgres",
    'role "postgres" does not exist',
    "the password of postgres is wrong",
    "postgres@db",
    "warehouse-db exits after some time",
    "password timeout",
    "production listens on http://localhost:3000",
  ])("stays in %s", (text) => expect(mask(text)).toBe(text));

  it.each([
    ["postgres://postgres:postgres@db", "postgres://postgres:$POSTGRES_PASSWORD@db"],
    ['{"password":"warehouse"}', '{"password":"$ROOT_PASSWORD"}'],
    ["redis-cli -a warehouse", "redis-cli -a $ROOT_PASSWORD"],
    ["identified by 'time'", "identified by '$DB_PASS'"],
  ])("is masked in %s", (text, masked) => expect(mask(text)).toBe(masked));

  it("is not masked in formatted files", () => expect(distinctive).toEqual([]));

  it("is no name if it looks generated", () => {
    expect(new Secrets([{ HOOK: "k3x9q7w2z" }], { names: ["POST /hooks/k3x9q7w2z"] }).mask("/hooks/k3x9q7w2z")).toBe(
      "/hooks/$HOOK",
    );
  });
});

describe("any secret", () => {
  const spellings: Record<string, (secret: string) => string> = {
    hex: (secret) => Buffer.from(secret).toString("hex"),
    base64url: (secret) => Buffer.from(`a${secret}`).toString("base64url"),
    "UTF-16": (secret) => Buffer.from(secret, "utf16le").toString("latin1"),
    "an inspected text": (secret) => inspect({ secret }),
    "an inspected Buffer": (secret) => inspect(Buffer.from(secret)),
    "an inspected Uint8Array": (secret) => inspect(new TextEncoder().encode(secret)),
    "a Uint8Array in JSON": (secret) => JSON.stringify(JSON.stringify(new TextEncoder().encode(`{"key":"${secret}"}`))),
    "a Buffer in JSON": (secret) => JSON.stringify(Buffer.from(secret)),
    "a slice of Go": (secret) => `[${[...Buffer.from(secret)].join(" ")}]`,
    SQL: (secret) => `'${secret.replaceAll("'", "''")}'`,
    "a shell word": (secret) => `'${secret.replaceAll("'", "'\\''")}'`,
    "a URL inside a URL": (secret) => encodeURIComponent(encodeURIComponent(secret)),
  };

  it.each(Object.entries(spellings))("cannot be read from %s", (_, spell) => {
    fc.assert(
      fc.property(secretArbitrary, (secret) => {
        const text = `before ${spell(secret)} after`;
        expect(leaksIn(text, secret)).not.toEqual([]);
        const masked = new Secrets([{ API_KEY: secret }]).mask(text);
        expect(leaksIn(masked, secret)).toEqual([]);
        expect(masked).toMatch(/^before .*\$API_KEY.* after$/s);
      }),
      { seed: 1, numRuns: 30 },
    );
  });
});

it("restores a name that contains a secret, but no secret", () => {
  const { mask } = new Secrets([{ DB: "warehouse", DB_PASS: "my-warehouse-0-x" }]);
  const text = "my-warehouse-1 my-warehouse warehouse my-my-warehouse-0-x";
  const names = ["my-warehouse", "warehouse"];
  expect(withNames(mask(text), names, mask)).toBe("my-warehouse-1 my-warehouse $DB my-$DB_PASS");
});

it("masks a password in the escapes of HTML, and a key that is the user of a URL", () => {
  const { mask } = new Secrets([
    { DB_PASSWORD: `Zq7&m<K'x"2/é`, DSN: "https://0f3a9c41d7e25b86@sentry.example/1", DB: "pg://postgres@db/a" },
  ]);
  const spellings = [
    "Zq7&amp;m&lt;K&#39;x&quot;2/é",
    "Zq7&#38;m&#x3C;K&#x27;x&#34;2&#x2F;&eacute;",
    String.raw`Zq7\u0026m\u003cK'x\"2\/\u00e9`,
  ];
  for (const text of spellings) expect(mask(`<p>${text}</p>`)).toBe("<p>$DB_PASSWORD</p>");
  expect(mask("sentry_key=0f3a9c41d7e25b86, user postgres")).toBe("sentry_key=$DSN, user postgres");
});

it("masks a token that a service has issued", () => {
  const { mask } = new Secrets([{ TOKEN: "Zq7mKx2Lw9" }]);
  expect(mask("Authorization: Bearer Zq7mKx2Lw9")).toBe("Authorization: Bearer $TOKEN");
  expect(mask('{"authorization":"Bearer 17|Lw9vRt4pQ"}')).toBe('{"authorization":"Bearer ***"}');
  expect(mask("{'authorization': 'Bearer 17|Lw9vRt4pQ'} { apiKey: 'k3x9q7w2z8v4', secret: 'not-generated' }")).toBe(
    "{'authorization': 'Bearer ***'} { apiKey: '***', secret: 'not-generated' }",
  );
  expect(mask("bad token eyJhbGciOiJIUzI1NiJ9.eyJzdWIiOjF9.c2ln-_x, sorry")).toBe("bad token ***, sorry");
});

it("ends for a value that resembles its own name", () => {
  const { mask } = new Secrets([{ JWT_ACCESS_SECRET: "ACCESS_SECRET", SESSION_SECRET: "SESSION_SECRET_DEV" }]);
  const masked = mask("JWT_ACCESS_SECRET=ACCESS_SECRET and SESSION_SECRET_DEV");
  expect(masked).toBe("JWT_ACCESS_SECRET=$JWT_ACCESS_SECRET and $SESSION_SECRET");
  expect(mask(masked)).toBe(masked);
});

it("keeps a list of numbers that only counts", () => {
  const list = "[47, 48, 49, 50, 51, 52, 53]";
  expect(new Secrets([{ API_KEY: "test-key-1234" }]).mask(list)).toBe(list);
});

it("masks a stored text in which the numbers of a secret were replaced", () => {
  const secrets = new Secrets([{ API_KEY: "tenant-key-2024", HOST: "localhost:3000" }]);
  expect(secrets.remask("no row for tenant-key-# at $HOST", (text) => text.replace(/\d+/g, "#"))).toBe(
    "no row for $API_KEY at localhost:#",
  );
});

it("finds a printed setting whatever its punctuation, and leaves a call of a function alone", () => {
  const text = "{ apiKey: 'sk_live_840173926584', password: 'k3x9&q7w2z8pear', authToken: 'k3x9q7w2z8pear' }";
  expect(printedSettingsIn(text).flatMap(Object.values)).toEqual(["sk_live_840173926584", "k3x9&q7w2z8pear", "k3x9q7w2z8pear"]);
  expect(printedSettingsIn("where password = sha256(convert_to($1, 'UTF8'))")).toEqual([]);
});

it("masks a printed value under any name of a credential, and a well-known kind of key anywhere", () => {
  const { mask } = new Secrets([], { hidesTokens: "always" });
  const names = ["stripeKey", "db_pass", "x-hook-signature", "SESSION_ID"];
  for (const name of names) expect(mask(`{ ${name}: 'k3x9q7w2z8v4' }`)).toBe(`{ ${name}: '***' }`);
  expect(mask("url: 'http://a/?token=k3x9q7w2z8v4&b=1', bad key sk_live_840173926584.")).toBe(
    "url: 'http://a/?token=***&b=1', bad key ***.",
  );
  const data = "{ key: 'k3x9q7w2z8v4', cacheKey: 'k3x9q7w2z8v4', fencingToken: 1700000000123, storageKey: 'totalsByUserId' }";
  expect(mask(data)).toBe(data);
});

it.each([
  ["k3x9q7w2z8,plum-tree-house", "k3x9q7w2z8"],
  ["k3x9q7w2z8, plum-tree-house", "plum-tree-house"],
  ['["k3x9q7w2z8","v4b6n8m1c5"]', "v4b6n8m1c5"],
  ["anna:marmalade,ben:plum-tree", "marmalade"],
  ["neo4j/plum-tree", "plum-tree"],
])("masks a part that a program splits from the credential %s, and can restore it", (value, part) => {
  const secrets = new Secrets([{ AUTH: value }]);
  expect(secrets.mask(`got ${part} from anna`)).toBe("got $AUTH from anna");
  expect(secrets.refer(part)).toMatch(/^\{\{secret:AUTH\.item\d\}\}$/);
  expect(secrets.resolve(secrets.refer(part), missing)).toBe(part);
});

it("does not mask the single words of a phrase or a document", () => {
  const { mask } = new Secrets([{ PASSPHRASE: "purchase the warehouse", CREDENTIALS: '{"type":"service_account"}' }]);
  expect(mask("a purchase by a service_account")).toBe("a purchase by a service_account");
});

it.each(["SLACK_WEBHOOK_URL", "RPC_URL"])("masks the key in the path of %s, which a request has without the host", (name) => {
  const secrets = new Secrets([{ [name]: "https://partner.example/incoming-notifications/v2/k3x9q7w2z8v4b6n8?wait=true" }]);
  const request = "POST /incoming-notifications/v2/k3x9q7w2z8v4b6n8?wait=true";
  expect(secrets.mask(request)).toBe(`POST /incoming-notifications/v2/$${name}?wait=true`);
  expect(secrets.resolve(secrets.refer(request), missing)).toBe(request);
});

it("masks the lines of a private key whose line breaks were escaped", () => {
  const key = `-----BEGIN PRIVATE KEY-----\n${"Bc3kmpQr".repeat(8)}\n${"Dg7wxyLm".repeat(3)}\n-----END PRIVATE KEY-----\n`;
  for (const value of [key.replaceAll("\n", "\\n"), JSON.stringify({ type: "service", private_key: key })])
    expect(leaksIn(new Secrets([{ ACCOUNT: value }]).mask(inspect({ key })), "Bc3kmpQr Dg7wxyLm")).toEqual([]);
});

it("masks the password of a printed URL that it does not know", () => {
  const { mask } = new Secrets([], { hidesTokens: "always" });
  expect(mask("to postgres://shop:Summer2024@db:5432/shop and redis://:P@k3x9q7@cache")).toBe(
    "to postgres://shop:***@db:5432/shop and redis://:***@cache",
  );
  const others = 'pg://postgres:postgres@db pg://a:$DB_PASSWORD@db http://api:3000/@anna {"url":"http://api:3000","to":"a@b"}';
  expect(mask(others)).toBe(others);
});

it("masks a key in base64 in the query of a URL", () => {
  const { mask } = new Secrets([{ RUN_URL: "https://partner.example/run?code=Fh5ntuZp/Ce8qrsWkGd4vwzNj==" }]);
  expect(mask("GET /run?code=Fh5ntuZp/Ce8qrsWkGd4vwzNj==")).toBe("GET /run?code=$RUN_URL==");
});

it.each(["shop_e2e_development", "oauth2-authorization", "2024-02-15-preview"])("keeps the name %s from a URL", (name) => {
  const id = "3f2b8c1e-7a4d-4e9b-b6c2-9d1f5a7e3c80";
  const { mask } = new Secrets([{ SERVICE_URL: `https://partner.example/${name}/${id}` }]);
  expect(mask(`${name} of ${id}`)).toBe(`${name} of $SERVICE_URL`);
});

it("masks the lines of a private key that was given in base64", () => {
  const key = `-----BEGIN PRIVATE KEY-----\n${"Bc3kmpQr".repeat(8)}\n-----END PRIVATE KEY-----\n`;
  expect(leaksIn(new Secrets([{ JWT_PRIVATE_KEY: btoa(key) }]).mask(key), "Bc3kmpQr")).toEqual([]);
});

it("tells the password of a printed URL from a port", () => {
  const { mask } = new Secrets([], { hidesTokens: "always" });
  expect(mask("smtp://a@b.test:Bc3kmpQr@mail pg://a:Dg7wxyLm/Fh5ntuZp@db amqp://a:$Ce8qrsWk@mq")).toBe(
    "smtp://a@b.test:***@mail pg://a:***@db amqp://a:***@mq",
  );
  const others = "http://api:3000?to=anna@b.test http://api:3000,anna@b.test http://api:3000/users/anna@b.test";
  expect(mask(others)).toBe(others);
});
