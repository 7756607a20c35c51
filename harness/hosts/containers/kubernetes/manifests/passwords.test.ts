/** Passwords are masked wherever manifests or values have them, and ordinary words are not. */

import { expect, it } from "vitest";
import { Secrets } from "../../../../text/secrets.ts";
import type { NamedValue } from "./passwords.ts";
import { manifestsIn } from "./read.ts";
import { object, pod } from "./testing/samples.ts";

function masked(text: string, objects: object[], values: NamedValue[] = []): string {
  const documents = objects.map((one) => JSON.stringify(one)).join("\n---\n");
  const source = { name: "m.yaml", text: documents, isRendered: false };
  return new Secrets(manifestsIn([source], {}, { values }).secrets).mask(text);
}

const secret = (file: string): object => object("Secret", "db-login", { stringData: { file, "admin-login": "" } });
const configMap = (data: object): object => object("ConfigMap", "c", { data });
const password = "plum-tree";
const mask = /^\$\w+$/;

it.each([
  "db:5432:shop:app:plum-tree",
  '"app" "plum-tree"',
  "CREATE USER app IDENTIFIED WITH caching_sha2_password BY 'plum-tree';",
  "ALTER ROLE app PASSWORD 'plum-tree';",
  "masterauth plum-tree",
  "sentinel auth-pass main plum-tree",
  "user app on >plum-tree ~* +@all",
  "primary_conninfo = 'host=db password=plum-tree'",
  '{"user":"app","secretKey":"plum-tree"}',
  "  default_pass: plum-tree",
  "password: >-\n  plum-tree",
  "<password>plum-tree</password>",
  "amqp://app:plum-tree@queue/",
  "app:plum-tree@tcp(db)/shop",
  "serve --verbose --password plum-tree --port 1",
])("masks the password of %s in a Secret, a ConfigMap, env, a command and values", (line) => {
  const file = `first line\r\n${line}\r\n`;
  expect(masked(password, [pod(), secret(file)])).toMatch(mask);
  expect(masked(password, [pod(), configMap({ file })])).toMatch(mask);
  expect(masked(password, [pod({ env: [{ name: "EXTRA", value: line }] })])).toMatch(mask);
  expect(masked(password, [pod({ args: line.split(" ") })])).toMatch(mask);
  expect(masked(password, [pod()], [["CONFIG", file]])).toMatch(mask);
});

it.each(["ADMIN_PASSWORD", "replPassword", "secretKey", "requirepass", "masterauth", "PASSWORDS_0", "PASSWORDS_ANNA"])(
  "has one rule for the name %s",
  (name) => {
    expect(masked(password, [pod({ env: [{ name, value: password }] })])).toMatch(mask);
    expect(masked(password, [pod(), configMap({ [name]: password })])).toMatch(mask);
    expect(masked(password, [pod()], [[name, password]])).toMatch(mask);
  },
);

it.each([
  ["app:plums", "plums"],
  ["app:%plum{s", "%plum{s"],
  ["add_user app RipePlumTree admin", "RipePlumTree"],
])("masks more in a Secret: %s", (file, word) => {
  expect(masked(word, [pod(), secret(file)])).toMatch(mask);
  expect(masked(word, [pod(), configMap({ file })])).toBe(word);
});

it("keeps the ordinary words of a file", () => {
  const file = `appendfsync everysec
maxClientCnxns=60
database:5432:inventory:replicator:plum-tree
zookeeper:2181
GRANT REPLICATION SLAVE ON *.* TO replicator;
echo "wrong login: authentication failed"
PGPASSWORD=$ADMIN_LOGIN psql`;
  const words = "everysec maxClientCnxns inventory replicator '2181' REPLICATION authentication $ADMIN_LOGIN";
  expect(masked(words, [pod(), secret(file), configMap({ file })])).toBe(words);
});

it.each([
  ["POSTGRES_PASSWORD", "postgres"],
  ["DB_PASSWORD", "clickhouse"],
  ["ALLOW_EMPTY_PASSWORD", "false"],
  ["PASSWORD_FILE", "logins.txt"],
  ["TOKEN", "/run/login"],
  ["proxy_pass", "back_ends"],
  ["TLS_SECRET", "db-login"],
  ["SECRETKEY", "admin-login"],
  ["TOPOLOGYKEY", "kubernetes.io/hostname"],
])("keeps the value of %s, %s", (name, value) => {
  expect(masked(value, [pod({ image: "clickhouse:1", env: [{ name, value }] }), secret("")])).toBe(value);
});
