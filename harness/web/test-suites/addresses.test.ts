import { expect, it } from "vitest";
import { fillPlaceholders, hostsIn, usualVariables } from "./addresses.ts";

const ports = { postgres: 1, mysql: 2, mongodb: 3, redis: 4 };

it("finds the hosts and ports of database URLs", () => {
  const variables = { A: "postgresql+psycopg://u:p@ss@db.test:5433/app", B: "redis://cache", C: "https://example.com:8080" };
  expect(hostsIn([variables])).toEqual([
    { kind: "postgres", host: "db.test", port: 5433 },
    { kind: "redis", host: "cache" },
  ]);
});

it("changes only the host and port of a project's URL, and leads the general variables to its kind", () => {
  const variables = usualVariables([{ SHOP_DB: "mysql2://shop:secret@localhost:3306/shop_test?charset=utf8" }], ports);
  expect(variables).toMatchObject({
    SHOP_DB: "mysql2://shop:secret@127.0.0.1:2/shop_test?charset=utf8",
    DATABASE_URL: "mysql://root@127.0.0.1:2/app",
    DB_PORT: "2",
    PGPORT: "1",
  });
});

it.each([
  ["postgresql://db.example:5432/app?user=admin@srv", "postgresql://127.0.0.1:1/app?user=admin@srv"],
  ["postgres://u@localhost/app?host=/cloudsql/x&sslmode=disable", "postgres://u@127.0.0.1:1/app?sslmode=disable"],
  ["postgresql:///app?host=/run/postgresql", "postgresql://127.0.0.1:1/app"],
  ["postgres://u@[::1]:5432/app", "postgres://u@127.0.0.1:1/app"],
  ["mongodb://a:27017,b:27017/app?replicaSet=rs", "mongodb://127.0.0.1:3/app"],
])("leaves no way to the server of %s", (url, expected) => {
  expect(usualVariables([{ OWN: url }], ports)["OWN"]).toBe(expected);
});

it("changes a host only together with a port that the project reads", () => {
  expect(usualVariables([{ DB_HOST: "ci-db" }], ports)).not.toHaveProperty("DB_HOST");
  expect(usualVariables([{ DB_HOST: "ci-db", DB_PORT: "5432" }], ports)).toMatchObject({ DB_HOST: "127.0.0.1", DB_PORT: "1" });
});

it("fills placeholders and leaves other braces alone", () => {
  expect(fillPlaceholders({ A: '{"port": {redis.port}, "x": {other}}' }, ports)).toEqual({ A: '{"port": 4, "x": {other}}' });
});
