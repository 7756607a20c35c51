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

it("fills placeholders and leaves other braces alone", () => {
  expect(fillPlaceholders({ A: '{"port": {redis.port}, "x": {other}}' }, ports)).toEqual({ A: '{"port": 4, "x": {other}}' });
});
