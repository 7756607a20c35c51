import { expect, it } from "vitest";
import { namesCredential } from "./credential-names.ts";
import {
  basicCredentialsIn,
  credentialsAmong,
  credentialsInArguments,
  credentialsInCode,
  credentialsInData,
  generatedCredentialsInCode,
} from "./credentials.ts";
import { looksGenerated } from "./ordinary-values.ts";

const words = (text) => text.trim().split(/\s+/);

it.each(
  words(`DB_PASSWORD PGPASSWORD MYSQL_PWD requirepass auth.secretKey x-api-key STRIPE_KEY OPENAI_API_KEY_2 AWS_ACCESS_KEY_ID
  SECRET_KEY_BASE GITHUB_TOKEN TOKEN_FOR_BILLING npm_config__authToken SLACK_WEBHOOK_URL JWT_SECRET HASH_SALT GITHUB_PAT user[password]
  Authorization cookie passwords.anna STRIPE_KEY_LIVE NO_REPLY_PASSWORD EXISTING_USER_PASSWORD COSMOS_PRIMARY_KEY SNAPSHOT_KEY`),
)("%s is the name of a credential", (name) => expect(namesCredential(name)).toBe(true));

it.each(
  words(`PWD OLDPWD PATH SSH_AUTH_SOCK PASSWORD_FILE TOKEN_URL TOKEN_TTL MAX_TOKENS PARTITION_KEY Idempotency-Key SONAR_PROJECT_KEY author
  keyword SPIN proxy_pass existingSecret POSTGRES_HOST_AUTH_METHOD XDG_SESSION_ID ALLOW_EMPTY_PASSWORD KEY_PREFIX`),
)("%s is not", (name) => expect(namesCredential(name)).toBe(false));

it("finds credentials by name, and inside other values", () => {
  const found = credentialsAmong(
    Object.entries({
      API_KEY: "/Zk3+abc",
      PIN: 4711,
      DATABASE_URL: "postgres://app:plum-tree@db/shop?sslpassword=pear-tree&x=1",
      JAVA_OPTS: "-Xmx1g -Ddb.password=fig-tree",
      TOKEN: "/run/secrets/token",
      DB_PASSWORD: `\${OTHER}`,
      key: "account",
      REDIS_KEY: "counter",
      CACHE_KEY: "user-profile-cache",
      PARTITION_KEY: "k3x9q7w2z",
      ADMIN_PASSWORD: "$uperhorse",
      HOST: "db.internal",
    }),
  );
  expect(found.flatMap(Object.values).sort()).toEqual([
    "$uperhorse",
    "/Zk3+abc",
    "4711",
    "fig-tree",
    "k3x9q7w2z",
    "pear-tree",
    "plum-tree",
  ]);
});

it.each([
  [["serve", "--api-key", "plum tree", "--port", "1"], "plum tree"],
  [["serve", "--password=plum-tree"], "plum-tree"],
  [["redis-cli", "-h", "db", "-a", "plum-tree", "ping"], "plum-tree"],
  [["sh", "-c", "mysql -uroot -pplum-tree shop"], "plum-tree"],
  [["curl", "-u", "anna:plum-tree", "localhost"], "plum-tree"],
  [["curl", "-H", "Authorization: Bearer plum-tree"], "plum-tree"],
])("finds the credential in %j", (command, secret) => {
  expect(credentialsInArguments(command).flatMap(Object.values)).toContain(secret);
});

it("takes the address of a webhook for a credential, but not the route that receives one", () => {
  expect(credentialsInData({ webhooks: ["POST /hooks/*", "POST /v2beta/n8n", "handlePayment"] })).toEqual([]);
  const secrets = [{ WEBHOOK: "https://chat.test/hook" }, { webhooks: "POST /k3x9q7w2" }, { SECRET_FOR_WEBHOOKS: "plain words" }];
  expect(credentialsInData(secrets)).toEqual(secrets);
});

it("takes no option for a credential", () => {
  expect(credentialsInData({ args: ["--auth", "--verbose", "--token-ttl", "3600"] })).toEqual([]);
});

it("finds only quoted credentials in code", () => {
  expect(credentialsInCode('args: ["--api-key=pear-tree"], "token": user.token')).toContainEqual({ API_KEY: "pear-tree" });
  expect(credentialsInCode('headers: { authorization: "Bearer fig-tree" }').flatMap(Object.values)).toContain("fig-tree");
  expect(credentialsInCode('const password = user.password;\nconst env = { API_KEY: "plum-tree", port: 1 };')).toEqual([
    { API_KEY: "plum-tree" },
  ]);
});

it.each([
  'const API_KEY: string = "k3x9q7w2z8";',
  'const secret = process.env.SECRET ?? "k3x9q7w2z8";',
  'headers.set("x-auth-token", `k3x9q7w2z8`);',
  'headers: { authorization:\n  "Bearer k3x9q7w2z8" }',
  'args: ["--api-key",\n  "k3x9q7w2z8"]',
  'args: ["--api-key=k3x9q7w2z8"]',
  'new Headers([["accept", "text/plain"], ["x-api-key", "k3x9q7w2z8"]])',
  'fetch("http://app:k3x9q7w2z8@api/")',
])("finds the generated credential in %j", (code) => {
  expect(generatedCredentialsInCode(code).flatMap(Object.values)).toEqual(["k3x9q7w2z8"]);
});

it("takes no ordinary text of an app file for a credential", () => {
  const code =
    'fetch(url, { credentials: "same-origin" }); const STOCK_KEY = "warehouse:north", session = "checkout", id = "k3x9q7w2z8";';
  expect(generatedCredentialsInCode(code)).toEqual([]);
});

it("knows a name with a version, and takes no name of a header for a credential", () => {
  expect(namesCredential("PAY_KEY_V2")).toBe(true);
  expect(generatedCredentialsInCode('const forwarded = ["authorization", "traceparent-v2", "cookie", "k3x9q7w2z8"];')).toEqual(
    [],
  );
});

it.each(words("k3x9q7w2z8 sk_live_840173926584 qWxRTyuKopBsdFGh zqkvmxwrtplbnaoe 7f3a9c1e-5b2d-4e8f"))(
  "%s looks generated",
  (value) => expect(looksGenerated(value)).toBe(true),
);

it.each(words("totalsByUserId totalsByUserIdAndMonthOfYear exportAsCSV international x-correlation-id shop-2024-staging"))(
  "%s does not look generated, and is no credential as the key of a cache",
  (value) => {
    expect(looksGenerated(value)).toBe(false);
    expect(credentialsInCode(`const cacheKey = "${value}";`)).toEqual([]);
  },
);

it("finds a password that consists of words in code", () => {
  expect(generatedCredentialsInCode('const password = "plumTreeHouse";')).toEqual([{ PASSWORD: "plumTreeHouse" }]);
});

it("finds a well-known kind of key under any name, but no identifier with a prefix", () => {
  const random = "k3X9q7W2z8".repeat(4);
  const keys = ["sk_live_", "sk-proj-", "ghp_", "xoxb-", "npm_"].map((prefix) => prefix + random);
  const others = [`price_${random}`, random, "sk-translations-for-the-shop"];
  expect(credentialsAmong([...keys, ...others].map((value) => ["STRIPE_SK", value])).flatMap(Object.values)).toEqual(keys);
  expect(generatedCredentialsInCode(`new Stripe("${keys[0]}")`)).toEqual([{ SECRET: keys[0] }]);
});

it("finds a Basic login in its header and where code encodes it", () => {
  const found = [{ PASSWORD: "plum tree" }, { AUTHORIZATION: btoa("admin:plum tree") }];
  expect(basicCredentialsIn(`GET / HTTP/1.1\r\nauthorization: Basic ${btoa("admin:plum tree")}\r\n`)).toEqual(found);
  expect(generatedCredentialsInCode('"Basic " + btoa("admin:plum tree")')).toEqual(found);
  expect(generatedCredentialsInCode("Buffer.from('admin:plum tree').toString('base64')")).toEqual(found);
  expect(generatedCredentialsInCode("Buffer.from('order:created')")).toEqual([]);
});

it.each([
  ["postgres://shop:P@ssw0rd@db:5432/shop?owner=a@b", ["P@ssw0rd"]],
  ["smtp://me@example.com:plum-tree@mail", ["plum-tree"]],
  ["postgres://shop:k3x/9q+7w=@db/shop", ["k3x/9q+7w="]],
  ["redis://:plum-tree@a,redis://:pear-tree@b", ["plum-tree", "pear-tree"]],
  ["http://api:3000/users/anna@example.com", []],
  ["git+ssh://git@example.com:shop/tools@main", []],
])("finds the passwords in %s", (url, passwords) => {
  expect(credentialsAmong([["ADDRESS", url]]).flatMap(Object.values)).toEqual(passwords);
});

it("takes the setting of a feature for a credential only if it looks generated", () => {
  const ordinary = { PASSWORD_RESET_QUEUE: "outgoing-mail", TOKEN_REFRESH_STRATEGY: "rotating", TOKEN_BUCKET_BURST: "1000" };
  const secret = { PASSWORD_RESET_TOKEN: "marmalade", PASSWORD_DB_ADMIN: "plum-tree", TOKEN_REFRESH_GITHUB: "k3x9q7w2z8" };
  expect(Object.assign({}, ...credentialsAmong(Object.entries({ ...ordinary, ...secret })))).toEqual(secret);
});
