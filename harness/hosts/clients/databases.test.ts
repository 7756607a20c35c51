/** Which errors the clients of PostgreSQL, MySQL, MongoDB and S3 count as definite failures, and what they suggest for a service. */

import { EventEmitter } from "node:events";
import { MongoNetworkError, MongoServerError, MongoWriteConcernError } from "mongodb";
import { describe, expect, it } from "vitest";
import { type Asked, NotDone, type Operation } from "../common/define.ts";
import type { BuiltInClient, Target } from "./client.ts";
import { isRefusal, mongodb } from "./mongodb/client.ts";
import { mysql } from "./mysql/client.ts";
import { postgres } from "./postgres/client.ts";
import { s3 } from "./s3/client.ts";

const targetWith = (options: Target["options"] = {}): Target => ({
  scheme: "",
  user: "app",
  password: "",
  path: "app",
  options,
  portOf: () => 1,
});
const failure = (fields: object): Error => Object.assign(new Error("refused"), fields);

interface Attempt {
  readonly op?: Operation;
  readonly workload?: string;
  readonly options?: Target["options"];
  readonly servers?: readonly string[];
}

function askedOf(servers: readonly string[]): Asked {
  return { servers, client: "c1", nodes: () => servers, signal: new AbortController().signal, session: undefined };
}

/** Sends one operation to db1. Returns its result, or "not done" or "unknown". */
async function outcome(client: BuiltInClient, drivers: object, attempt: Attempt = {}): Promise<unknown> {
  const { op = { f: "append", value: 7 }, workload = "records", options, servers = ["db1"] } = attempt;
  const { connect, operate } = client.create(drivers as never, targetWith(options));
  const asked = askedOf(servers);
  const connection = await connect("db1", asked);
  return operate(op, { ...asked, server: "db1", connection, run: { workload, random: 0 } }).catch((error: unknown) =>
    error instanceof NotDone ? "not done" : "unknown",
  );
}

/** Returns rows, or undefined for the usual response of a primary. */
type Script = (sql: string, host: string, connection: EventEmitter) => readonly object[] | undefined;

function pgWith(script: Script): object {
  class Client extends EventEmitter {
    readonly connection = { stream: { destroy() {} } };
    readonly host: string;
    constructor({ host }: { readonly host: string }) {
      super();
      this.host = host;
    }
    async connect(): Promise<void> {}
    async query(sql: string): Promise<object> {
      return { rows: script(sql, this.host, this) ?? [] };
    }
  }
  return { pg: { default: { Client } } };
}

function mysqlWith(script: Script): object {
  async function createConnection({ host }: { readonly host: string }): Promise<object> {
    const connection = new EventEmitter();
    const query = async (sql: string) => [
      script(sql, host, connection) ?? (sql.includes("@@read_only") ? [{ read_only: 0 }] : []),
    ];
    return Object.assign(connection, { query, destroy() {} });
  }
  return { "mysql2/promise": { default: { createConnection } } };
}

const failing =
  (start: string, fields: object): Script =>
  (sql) => {
    if (sql.startsWith(start)) throw failure(fields);
    return undefined;
  };

const transaction = { workload: "list-append", op: { f: "txn", value: [["append", "k1", 7]] } };

describe("the PostgreSQL client", () => {
  it.each([
    ["insert", "ECONNRESET", "not done"],
    ["commit", "40001", "not done"],
    ["commit", "40P01", "not done"],
    ["commit", "40003", "unknown"],
    ["commit", "57P01", "unknown"],
    ["commit", "ECONNRESET", "unknown"],
  ])("counts %s with %s as %s", async (statement, code, expected) => {
    expect(await outcome(postgres, pgWith(failing(statement, { code })))).toBe(expected);
  });

  it.each(["insert", "commit"])("aborts a transaction whose %s conflicts", async (statement) => {
    expect(await outcome(postgres, pgWith(failing(statement, { code: "40001" })), transaction)).toBe(false);
  });

  it("does not count a commit whose wait for the standby was cancelled as acknowledged", async () => {
    const cancelled: Script = (sql, _host, client) =>
      void (sql === "commit" && client.emit("notice", { code: "57014", message: "canceling wait" }));
    expect(await outcome(postgres, pgWith(cancelled))).toBe("unknown");
    expect(
      await outcome(
        postgres,
        pgWith(() => undefined),
      ),
    ).toBeUndefined();
  });

  it.each([
    [{}, ["db2 insert", "db2 select"]],
    [{ reads: "plain" }, ["db2 select"]],
  ])("sends a read with the options %o from a standby to the primary", async (options, expected) => {
    const sent: string[] = [];
    const script: Script = (sql, host) => {
      if (sql.includes("seedquake_")) sent.push(`${host} ${sql.split(" ")[0]}`);
      return sql.startsWith("show") ? [{ transaction_read_only: host === "db2" ? "off" : "on" }] : undefined;
    };
    expect(await outcome(postgres, pgWith(script), { op: { f: "read" }, options, servers: ["db1", "db2", "db3"] })).toEqual([]);
    expect(sent).toEqual(expected);
  });
});

describe("the MySQL client", () => {
  it.each([
    ["insert", 1213, "not done"],
    ["insert", 1047, "not done"],
    ["commit", 1213, "unknown"],
    ["commit", 1180, "unknown"],
  ])("counts %s with the error %i as %s", async (statement, errno, expected) => {
    expect(await outcome(mysql, mysqlWith(failing(statement, { errno })))).toBe(expected);
  });

  it("does not assume that Galera is serializable", async () => {
    const galera = mysqlWith((sql) => (sql.includes("'wsrep_on'") ? [{ Value: "ON" }] : undefined));
    expect(await outcome(mysql, galera, transaction)).toBe("not done");
    expect(await outcome(mysql, galera, { ...transaction, options: { isolation: "repeatable-read" } })).toEqual(
      transaction.op.value,
    );
  });

  it("does without group_replication_consistency only in a group with one primary", async () => {
    const sent: string[] = [];
    const group = (mode: string) =>
      mysqlWith((sql) => {
        sent.push(sql);
        if (sql.includes("_consistency")) throw failure({ errno: 1193, sqlState: "HY000" });
        return sql.includes("like 'group_replication") ? [{ Value: mode }] : undefined;
      });
    expect(await outcome(mysql, group("ON"))).toBeUndefined();
    expect(sent.filter((sql) => sql.includes("wait_for_executed_gtid_set"))).toHaveLength(1);
    await expect(outcome(mysql, group("OFF"))).rejects.toThrow("8.0.14");
  });

  it("refuses several servers if the user cannot see which is a replica", async () => {
    const denied = mysqlWith(failing("show", { errno: 1227, sqlState: "42000" }));
    await expect(outcome(mysql, denied, { servers: ["db1", "db2"] })).rejects.toThrow("connect as root");
    expect(await outcome(mysql, denied)).toBeUndefined();
  });
});

describe("the MongoDB client", () => {
  const refused = (code: number): Error => new MongoServerError({ message: "refused", code });

  it("creates the document of the records before the first operation", async () => {
    const upserted: unknown[] = [];
    const collection = () => ({ insertOne: async () => {}, updateOne: async (filter: object) => upserted.push(filter) });
    class MongoClient {
      async connect(): Promise<void> {}
      async close(): Promise<void> {}
      db = () => ({ command: async () => ({ ismaster: true }), collection });
    }
    await mongodb.create({ mongodb: { MongoClient } } as never, targetWith()).ready(askedOf(["db1"]));
    expect(upserted).toEqual([{ _id: "records" }]);
  });

  it("checks transactions for snapshot isolation only with w=majority", () => {
    const checks = [{}, { w: "1" }].map((options) => mongodb.checks!(targetWith(options))["list-append"]);
    expect(checks).toEqual(["snapshot-isolation", "read-committed"]);
  });

  it("counts only a refusal before the write as a definite failure", () => {
    expect(isRefusal(refused(10_107), false)).toBe(true);
    expect(isRefusal(refused(10_107), true)).toBe(false);
    // InterruptedDueToReplStateChange.
    expect(isRefusal(refused(11_602), false)).toBe(false);
    expect(isRefusal(new MongoNetworkError("closed"), false)).toBe(false);
    expect(isRefusal(new MongoWriteConcernError({ ok: 1, writeConcernError: { code: 10_107, errmsg: "" } }), false)).toBe(false);
  });
});

describe("the S3 client", () => {
  const s3With = (methods: object): object => ({
    "@aws-sdk/client-s3": {
      S3: function S3() {
        return methods;
      },
    },
  });
  const objectWith = (text: string): object => ({ Body: { transformToString: async () => text } });

  it.each([403, 412, 500, 503])("counts a write with the status %i as unknown", async (httpStatusCode) => {
    expect(await outcome(s3, s3With({ putObject: () => Promise.reject(failure({ $metadata: { httpStatusCode } })) }))).toBe(
      "unknown",
    );
  });

  it("reads the contents of the records on all pages of a listing", async () => {
    const page = (...records: number[]): object[] => records.map((record) => ({ Key: `seedquake/records/${record}` }));
    const drivers = s3With({
      listObjectsV2: async ({ ContinuationToken }: { ContinuationToken?: string }) =>
        ContinuationToken ? { Contents: page(3) } : { Contents: page(1, 2), IsTruncated: true, NextContinuationToken: "2" },
      async getObject({ Key }: { Key: string }) {
        if (Key.endsWith("2")) throw failure({ name: "NoSuchKey" });
        return objectWith(Key.endsWith("1") ? "1" : "");
      },
    });
    expect(await outcome(s3, drivers, { op: { f: "read" } })).toEqual([1, ""]);
  });

  it("fails a read for an unreadable object only if its write was acknowledged", async () => {
    const drivers = s3With({
      putObject: async () => ({}),
      listObjectsV2: async () => ({ Contents: [{ Key: "seedquake/records/7" }] }),
      getObject: () => Promise.reject(failure({ $metadata: { httpStatusCode: 500 } })),
    });
    const { connect, operate } = s3.create(drivers as never, targetWith());
    const asked = askedOf(["db1"]);
    const context = { ...asked, server: "db1", connection: await connect("db1", asked), run: { workload: "records", random: 0 } };
    expect(await operate({ f: "read" }, context)).toEqual([7]);
    await operate({ f: "append", value: 7 }, context);
    await expect(operate({ f: "read" }, context)).rejects.toThrow("refused");
  });

  it("uses conditional writes only on request", async () => {
    const drivers = s3With({ getObject: async () => objectWith("1"), putObject: async () => ({}) });
    const cas = { workload: "register", op: { f: "cas", from: 1, to: 2 } };
    expect(await outcome(s3, drivers, cas)).toBe("not done");
    expect(await outcome(s3, drivers, { ...cas, options: { conditionalWrites: "true" } })).toBe(true);
  });
});

describe("suggest", () => {
  /** Each client's suggestion as a connection string without its host. */
  function suggested(image: string, command: string, variables: string): string[] {
    const env = Object.fromEntries(variables.split(" ").map((pair) => pair.split("=")));
    const service = { name: "db", image, command: command.split(" "), env, ports: [] };
    return [postgres, mysql, mongodb, s3].flatMap((client) => {
      const found = client.suggest(service);
      if (found === undefined) return [];
      const { scheme, user = "", password = "", port, path = "", options } = found;
      return `${scheme}://${user}:${password}@:${port}/${path}${options ? `?${new URLSearchParams(options)}` : ""}`;
    });
  }

  it.each([
    [
      "postgres:17-alpine",
      "postgres -c port=5433",
      "POSTGRES_USER=u POSTGRES_PASSWORD=p POSTGRES_DB=d",
      "postgres://u:p@:5433/d",
    ],
    ["docker.io/bitnami/postgresql-repmgr:16", "", "POSTGRESQL_PASSWORD=p", "postgres://postgres:p@:5432/"],
    ["bitnami/pgpool:4", "", "PGPOOL_POSTGRES_PASSWORD=p", "postgres://postgres:p@:5432/"],
    ["ghcr.io/zalando/spilo-16:3.3-p1", "", "", "postgres://postgres:zalando@:5432/"],
    ["my-image", "", "PATRONI_SUPERUSER_USERNAME=u PATRONI_SUPERUSER_PASSWORD=p", "postgres://u:p@:5432/"],
    ["cockroachdb/cockroach:v24.1.0", "start --sql-addr=db:26258", "", "postgres://root:@:26258/defaultdb?reads=plain"],
    ["yugabytedb/yugabyte", "bin/yugabyted start", "", "postgres://yugabyte:yugabyte@:5433/yugabyte?reads=plain"],
    ["mysql:8.4", "--require-secure-transport=ON", "", "mysql://root:@:3306/?tls=true"],
    ["mongo:7", "mongod --tlsMode requireTLS", "", "mongodb://:@:27017/?tls=true"],
    ["mysql:8.4", "", "MYSQL_ROOT_PASSWORD=p MYSQL_USER=u MYSQL_DATABASE=d", "mysql://root:p@:3306/d"],
    ["mariadb@sha256:ab", "--port 3307", "MARIADB_USER=u MARIADB_PASSWORD=p MARIADB_DATABASE=d", "mysql://u:p@:3307/d"],
    ["percona/percona-xtradb-cluster:8.0", "", "MYSQL_ROOT_PASSWORD=p", "mysql://root:p@:3306/"],
    ["pingcap/tidb", "--store=tikv", "", "mysql://root:@:4000/?reads=plain"],
    ["mongo:7", "mongod --replSet rs --port 30001", "", "mongodb://:@:30001/"],
    ["percona/percona-server-mongodb", "", "MONGO_INITDB_ROOT_USERNAME=u MONGO_INITDB_ROOT_PASSWORD=p", "mongodb://u:p@:27017/"],
    ["localhost:5000/bitnami/mongodb", "", "MONGODB_ROOT_PASSWORD=p", "mongodb://root:p@:27017/"],
    ["ghcr.io/ferretdb/ferretdb:2", "", "FERRETDB_POSTGRESQL_URL=postgres://u:p@pg/postgres", "mongodb://u:p@:27017/"],
    ["quay.io/minio/minio", "server --console-address :9001 /data", "", "s3://minioadmin:minioadmin@:9000/"],
    ["minio/minio", "server --address :9100", "MINIO_ROOT_USER=u MINIO_ROOT_PASSWORD=p", "s3://u:p@:9100/"],
    ["chrislusf/seaweedfs", "s3 -filer=filer:8888 -port=8334", "", "s3://:@:8334/"],
    ["dxflrs/garage:v2.1.0", "", "", "s3://:@:3900/?region=garage"],
  ])("recognizes %s", (image, command, variables, expected) => {
    expect(suggested(image, command, variables)).toEqual([expected]);
  });

  it.each([
    ["prometheuscommunity/postgres-exporter", ""],
    ["postgrest/postgrest", ""],
    ["patroni", "etcd --name etcd1"],
    ["phpmyadmin", ""],
    ["mongo-express", ""],
    ["mongo:7", "mongosh --host mongo1 /init.js"],
    ["mongo:7", "mongod --shardsvr"],
    ["minio/mc", ""],
    ["chrislusf/seaweedfs", "volume -mserver=master:9333"],
  ])("leaves out %s %s", (image, command) => {
    expect(suggested(image, command, "")).toEqual([]);
  });
});
