import { expect, it } from "vitest";
import { builtInClients } from "../../../hosts/clients/index.ts";
import { hostsAmong } from "../compose/stack.ts";
import { connectOf } from "../stores/entry.ts";
import { recognize, type Surroundings } from "../stores/recognize.ts";
import type { DescribedService } from "../stores/stack.ts";

function service(name: string, image: string, command = "", more: Partial<DescribedService> = {}): DescribedService {
  return { name, image, command: command.split(" "), env: {}, ports: [], files: {}, needs: [], hostnames: [name], ...more };
}

const three = (role: string, ...rest: [string, string?, Partial<DescribedService>?]): DescribedService[] =>
  [1, 2, 3].map((number) => service(`${role}${number}`, ...rest));

/** Numbered services have one role. */
function stringsOf(services: readonly DescribedService[], more: Partial<Surroundings> = {}): string[] {
  const roleOf = ({ name }: DescribedService): string => name.replace(/\d$/, "");
  const roles = [...new Set(services.map(roleOf))].map((name) => {
    const own = services.filter((one) => roleOf(one) === name).map((one) => one.name);
    return { name, services: own, nodes: own };
  });
  const stores = recognize(services, { roles, variables: [], secrets: [], ...more }, builtInClients);
  return stores.map(({ entry }) => connectOf(entry, { hostsOf: (servers) => hostsAmong(roles, servers) }));
}

it("names a whole role, and reads the configuration that a command names", () => {
  const files = { "/etc/r.conf": "# port 1\nport 7000\ncluster-enabled yes\n", "/etc/other.conf": "requirepass no" };
  const tools = [service("create", "redis:7", "redis-cli --cluster create"), service("ui", "redis/redisinsight")];
  expect(stringsOf([...three("node", "redis:7", "redis-server /etc/r.conf", { files }), ...tools])).toEqual([
    "redis+cluster://node:7000",
  ]);
});

it("joins a primary and its replica, but not unrelated servers", () => {
  const replica = service("replica", "redis", "redis-server --replicaof primary 6379");
  expect(stringsOf([service("cache", "redis"), service("primary", "redis"), replica])).toEqual([
    "redis://primary,replica",
    "redis://cache",
  ]);
});

it("prefers sentinels to the servers that they monitor", () => {
  const files = { "/s.conf": "sentinel monitor main db1 6379 2\nsentinel auth-pass main a/b" };
  const sentinel = service("watcher", "redis", "redis-server /s.conf --sentinel", { files });
  expect(stringsOf([...three("db", "redis"), sentinel])).toEqual(["redis+sentinel://:a%2Fb@watcher", "redis://db"]);
});

it("prefers a proxy in front of the servers, and no other", () => {
  const files = { "/h.cfg": "listen stats\n  bind *:9000\n  stats enable\nlisten db\n  bind *:5000\n  server a db1:6379" };
  const others = [...three("db", "redis"), service("web", "nginx", "", { needs: ["app"] })];
  expect(stringsOf(others)).toEqual(["redis://db"]);
  expect(stringsOf([...others, service("entry", "haproxy:2", "", { files })])).toEqual(["redis://entry:5000"]);
});

it("writes TLS as an option", () => {
  expect(stringsOf([service("db", "redis", "redis-server --port 0 --tls-port 6379")])).toEqual(["redis://db?tls=true"]);
});

it("never writes a secret", () => {
  const services = [service("db", "redis", "redis-server --requirepass hunter22")];
  const secrets = [{ URL: "redis://:hunter22@db" }];
  expect(stringsOf(services, { secrets, variables: [["DB_AUTH", "hunter22"]] })).toEqual([`redis://:\${DB_AUTH}@db`]);
  expect(stringsOf(services, { secrets })).toEqual([`redis://:\${SEEDQUAKE_PASSWORD}@db`]);
});

it("copies no password from an encoded secret, or from a file of the application", () => {
  const url = "postgres://me:a%40b@db/shop";
  const hidden = [`postgres://me:\${SEEDQUAKE_PASSWORD}@db/shop`];
  const stackWith = (more: Partial<DescribedService>) => [service("app", "app", "", more), service("db", "own")];
  expect(stringsOf(stackWith({ env: { url } }), { secrets: [{ url }] })).toEqual(hidden);
  expect(stringsOf(stackWith({ files: { "/settings": url } }))).toEqual(hidden);
});

it("names the variable of the user's own password among equal ones", () => {
  const env = { MARIADB_PASSWORD: "same", MARIADB_ROOT_PASSWORD: "same" };
  const [connect] = stringsOf([service("db", "mariadb", "", { env })], { variables: Object.entries(env) });
  expect(connect).toContain(`root:\${MARIADB_ROOT_PASSWORD}@`);
});

it("finds nothing among other services", () => {
  expect(stringsOf([service("app", "node:22", "node server.js", { env: { REDIS_URL: "redis://cache" } })])).toEqual([]);
});

it("leaves out a service that only sets up the others", () => {
  const servers = three("db", "mongo", "mongod --replSet rs", { ports: [27017] });
  const needs = servers.map(({ name }) => name);
  expect(stringsOf([...servers, service("connector", "mongo-connector", "", { needs })])).toEqual(["mongodb://db"]);
  expect(stringsOf([...servers, service("last", "mongo", "", { needs, ports: [27017] })])).toEqual([
    "mongodb://db1,db2,db3,last",
  ]);
});

it("knows a server by its configuration", () => {
  const nats = (text: string) => ({ files: { "/n.conf": text } });
  const routers = three("router", "nats", "-c /n.conf", nats("cluster { routes: [nats://js1:6222] }"));
  expect(stringsOf([...three("js", "nats", "-c /n.conf", nats("jetstream {}")), ...routers])).toEqual(["nats://js"]);
  expect(stringsOf(three("node", "node", "", { files: { "/etc/mysql/conf.d/my.cnf": "" } }))).toEqual(["mysql://root@node"]);
});

const probed = (command: string) => ({ checks: [{ title: "probe", command }] });
const properties = "listeners=CLIENT://:9000\nlistener.security.protocol.map=CLIENT:SASL_PLAINTEXT";

it.each<[string | undefined, Partial<DescribedService>]>([
  ["postgres://postgres@db:6000", { ports: [6000], portNames: new Map([[6000, "tcp-postgresql"]]) }],
  ["postgres://postgres@db", { command: ["sh", "/run.sh"], files: { "/run.sh": "set -e\nexec postgres -D /data" } }],
  ["redis://:pw@db:7000", { ...probed('redis-cli -p 7000 -a "$A" ping'), env: { A: "pw" } }],
  [
    "kafka://me:pw@db:9000",
    { image: "kafka", command: ['echo user_me=\\"$A\\"'], env: { A: "pw" }, files: { "/p": properties } },
  ],
  [undefined, { ports: [3000, 3306] }],
  [undefined, probed("pg_isready -h other")],
  [undefined, { command: ["app", "--driver", "postgres"] }],
])("finds %s by other clues than the image", (expected, own) => {
  expect(stringsOf([service("db", "own", "", own)])[0]).toBe(expected);
});

it("uses the application's connection string, and the password of an init container", () => {
  const app = service("app", "app", "", { env: { URL: "postgresql+psycopg://me:pw@db/shop?pool=3" } });
  expect(stringsOf([app, service("db", "own")])).toEqual(["postgres://me:pw@db/shop"]);
  const writer = service("db", "redis", "printf 'requirepass %s' $PASSWORD", { isPreparation: true, env: { PASSWORD: "pw" } });
  expect(stringsOf([writer, service("db", "redis")])).toEqual(["redis://:pw@db"]);
});

it("gives each unknown password its own variable", () => {
  const passwords = { a: "hunter22", b: "hunter33", c: "hunter22" };
  const services = Object.entries(passwords).map(([name, one]) => service(name, "redis", `redis-server --requirepass ${one}`));
  const variables = stringsOf(services, { secrets: [passwords] }).map((text) => /\{(.*)\}/.exec(text)![1]);
  expect(variables).toEqual(["SEEDQUAKE_PASSWORD", "SEEDQUAKE_PASSWORD_2", "SEEDQUAKE_PASSWORD"]);
});
