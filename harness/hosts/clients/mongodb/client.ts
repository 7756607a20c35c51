/**
 * MongoDB alone, as a replica set or behind mongos, and servers with its protocol such as FerretDB. Each connection is a direct one, so
 * the search can aim at a deposed primary, and members may advertise names that only they can resolve.
 */

import type * as Mongo from "mongodb";
import { type Asked, NotDone, type Operation, type OperationContext } from "../../common/define.ts";
import type { BuiltInClient, ClientFunctions, Service, Suggestion, Target } from "../client.ts";
import { findPrimary, from, readyWhen, scoped, sleep, untilAborted } from "../primaries.ts";
import { flag, imageName, isTool, portIn, variable } from "../services.ts";
import { databaseWorkloads, defaultWorkload, perform, type Store } from "../stores.ts";
import {
  type Drivers,
  databaseOf,
  greeting,
  type Hello,
  isJournaled,
  open,
  sayHello,
  serverTimeoutMs,
  writeConcernOf,
} from "./connections.ts";
import { maintenance } from "./maintenance.ts";
import { needs } from "./needs.ts";
import { mongodbStatus } from "./status.ts";

interface Entry {
  readonly _id: string;
  readonly value?: number | null;
  readonly items?: number[];
  readonly writes?: number;
}

const defaultPort = 27_017;
const duplicateKey = 11_000;
const notWritablePrimary = 10_107;

const readConcernOf = ({ options }: Target): string => options["readConcernLevel"] ?? "linearizable";

/** MongoDB promises a transaction its snapshot only if a majority commits it. */
const isolationOf = (target: Target): string => (writeConcernOf(target) === "majority" ? "snapshot-isolation" : "read-committed");

/** Whether an error of a single write outside a transaction proves that it had no effect. */
export function isRefusal(error: unknown, isRouter: boolean): boolean {
  const { name, code } = error as Mongo.MongoError;
  // The driver has found no server to send it to.
  if (name === "MongoServerSelectionError") return true;
  // A MongoWriteConcernError has the same codes, but follows the write. And mongos may report the last of several attempts (SERVER-69295).
  return name === "MongoServerError" && !isRouter && (code === notWritablePrimary || code === duplicateKey);
}

class MongodbClient {
  private readonly drivers: Drivers;
  private readonly target: Target;
  /** All servers that this client has heard of. A last read lists only the one to be read. */
  private readonly servers = new Set<string>();
  private readonly known = new WeakMap<Mongo.MongoClient, { readonly server: string; readonly hello: Hello }>();

  constructor(drivers: Drivers, target: Target) {
    this.drivers = drivers;
    this.target = target;
  }

  /** A secondary leads to the primary, also to one that the connection string does not name. */
  async connect(server: string, { servers, signal }: Pick<Asked, "servers" | "signal">): Promise<Mongo.MongoClient> {
    for (const one of servers) this.servers.add(one);
    const end = new AbortController();
    const own = await this.open(server, AbortSignal.any([signal, end.signal]));
    const hello = this.helloOf(own);
    if (hello.ismaster) return own;
    end.abort();
    if (hello.setName === undefined)
      throw new Error("the replica set has not been initiated, or this server was not added to it");
    const members = hello.hosts ?? [];
    const advertised = members.length > this.servers.size ? members.filter((one) => !this.servers.has(one.split(":")[0]!)) : [];
    const others = [...this.servers, ...advertised].filter((one) => one !== server);
    return findPrimary(others, signal, async (other, until) => {
      const client = await this.open(other, until);
      return this.helloOf(client).ismaster ? client : undefined;
    });
  }

  async operate(
    op: Operation,
    { connection, server, signal, run }: OperationContext<unknown, Mongo.MongoClient>,
  ): Promise<unknown> {
    if (op.f === "txn") return this.transact(connection, op["value"] as readonly (readonly [string, string, number])[]);
    if (op["replica"] === server && this.known.get(connection)!.server !== server)
      return scoped(signal, (until) =>
        this.readSecondary(connection, server, until, (store) => perform(store, op, run!.workload)),
      );
    try {
      return await perform(
        this.storeOn(connection, (_id) => this.readPrimary(connection, _id)),
        op,
        run!.workload,
      );
    } catch (cause) {
      const isRouter = this.helloOf(connection).msg === "isdbgrid";
      throw isRefusal(cause, isRouter) ? new NotDone("the server has refused the operation", { cause }) : cause;
    }
  }

  /** The cluster has formed when all members have acknowledged a write. */
  async form({ servers, signal }: Omit<Asked, "session">): Promise<void> {
    const primary = await this.connect(servers[0]!, { servers, signal }).catch(from(servers[0]!));
    const { setName, hosts = [], passives = [] } = this.helloOf(primary);
    const expected = this.target.options["replicaSet"] ?? setName;
    for (const server of servers) {
      const hello = this.helloOf(await this.open(server, signal).catch(from(server)));
      if (hello.setName !== expected)
        throw new Error(
          `expected ${server} to be in ${expected ? `the replica set ${expected}` : "no replica set"}, found ${hello.setName ?? "none"}`,
        );
      if (!(hello.ismaster || hello.secondary || hello.arbiterOnly))
        throw new Error(`${server} is neither primary nor secondary`);
      if (
        servers.length > 1 &&
        expected === undefined &&
        hello.msg !== "isdbgrid" &&
        (await this.lacksMark(primary, server, signal))
      )
        throw new Error(`a write on ${servers[0]} has not reached ${server}`);
    }
    // Some compatible servers lose one of two concurrent upserts that create a document.
    await this.entries(primary).updateOne({ _id: "records" }, { $setOnInsert: { items: [] } }, { upsert: true });
    await this.writeMark(primary, Math.max(1, hosts.length + passives.length));
  }

  async rejoin(server: string, signal: AbortSignal): Promise<void> {
    await this.open(server, signal);
  }

  /** `address`: a server, or "host:port". */
  private async open(address: string, signal: AbortSignal): Promise<Mongo.MongoClient> {
    const client = await open(this.drivers, this.target, address, signal);
    this.known.set(client, { server: address, hello: await sayHello(client) });
    return client;
  }

  private helloOf(client: Mongo.MongoClient): Hello {
    return this.known.get(client)!.hello;
  }

  private entries(client: Mongo.MongoClient): Mongo.Collection<Entry> {
    return client.db(databaseOf(this.target)).collection<Entry>("seedquake");
  }

  /** Waits until this many members have it. */
  private async writeMark(primary: Mongo.MongoClient, w: number): Promise<string> {
    const _id = `mark-${crypto.randomUUID()}`;
    await this.entries(primary).insertOne({ _id }, { writeConcern: { w, wtimeoutMS: serverTimeoutMs } });
    return _id;
  }

  /** Several servers outside a replica set must be front ends of one store. */
  private async lacksMark(primary: Mongo.MongoClient, server: string, signal: AbortSignal): Promise<boolean> {
    const _id = await this.writeMark(primary, 1);
    return (await this.entries(await this.open(server, signal)).findOne({ _id })) === null;
  }

  /** Reads a secondary once it has caught up, so that its lag is not a violation. An arbiter has no data, and fails. */
  private async readSecondary(
    primary: Mongo.MongoClient,
    server: string,
    signal: AbortSignal,
    read: (store: Store) => Promise<unknown>,
  ): Promise<unknown> {
    const _id = await this.writeMark(primary, 1);
    const secondary = await this.open(server, signal);
    while ((await this.entries(secondary).findOne({ _id })) === null) await untilAborted(signal, sleep(100));
    return read(this.storeOn(secondary, (key) => this.entries(secondary).findOne({ _id: key })));
  }

  private async readPrimary(client: Mongo.MongoClient, _id: string): Promise<Entry | null> {
    const entries = this.entries(client);
    const { setName, msg } = this.helloOf(client);
    if (setName === undefined && msg !== "isdbgrid") {
      // A standalone server refuses "linearizable", and shows writes before they are durable. A write of our own waits for them.
      const entry = await entries.findOne({ _id });
      await entries.updateOne({ _id: "reads" }, { $inc: { writes: 1 } }, { upsert: true });
      return entry;
    }
    const level = readConcernOf(this.target) as Mongo.ReadConcernLevel;
    // On a direct connection, a server that has stepped down serves the weaker levels.
    if (level !== "linearizable" && !(await sayHello(client)).ismaster) throw new NotDone("the server is no longer the primary");
    return entries.findOne({ _id }, { readConcern: { level }, maxTimeMS: serverTimeoutMs });
  }

  /** All records are in one document, because only a read of a single document is linearizable. */
  private storeOn(client: Mongo.MongoClient, find: (_id: string) => Promise<Entry | null>): Store {
    const entries = this.entries(client);
    const get = async (key: string): Promise<number | null> => (await find(key))?.value ?? null;
    // A deposed primary can acknowledge an update that changes nothing, so each one changes the count.
    const assign = (value: number | null): Mongo.UpdateFilter<Entry> => ({ $set: { value }, $inc: { writes: 1 } });
    return {
      insert: (record) => entries.updateOne({ _id: "records" }, { $push: { items: record } }, { upsert: true }),
      list: async () => (await find("records"))?.items ?? [],
      get,
      set: (_id, value) => entries.updateOne({ _id }, assign(value), { upsert: true }),
      increment: (_id, value) => entries.updateOne({ _id }, { $inc: { value, writes: 1 } }, { upsert: true }),
      async compareAndSet(_id, expected, to) {
        if (expected === null) await entries.updateOne({ _id }, { $inc: { writes: 1 } }, { upsert: true });
        const { matchedCount } = await entries.updateOne({ _id, value: expected }, assign(to));
        if (matchedCount > 0) return true;
        // For the same reason, only a read proves that the value was another.
        if ((await get(_id)) !== expected) return false;
        throw new NotDone("the value has changed during the compare-and-set");
      },
    };
  }

  /** The driver repeats a commit once, which the server recognizes by the transaction's number. */
  private async transact(client: Mongo.MongoClient, planned: readonly (readonly [string, string, number])[]): Promise<unknown> {
    const entries = this.entries(client);
    const session = client.startSession();
    const steps: unknown[] = [];
    let isCommitting = false;
    try {
      session.startTransaction({ readConcern: { level: "snapshot" } });
      for (const [f, _id, value] of planned) {
        if (f === "append") await entries.updateOne({ _id }, { $push: { items: value } }, { upsert: true, session });
        steps.push([f, _id, f === "append" ? value : ((await entries.findOne({ _id }, { session }))?.items ?? [])]);
      }
      isCommitting = true;
      await session.commitTransaction();
      return steps;
    } catch (cause) {
      // The transactions specification gives this label to those that have no effect and may be run again.
      const { name, errorLabels } = cause as Mongo.MongoError;
      if (name === "MongoServerError" && errorLabels.includes("TransientTransactionError") && (isCommitting || isConflict(cause)))
        return false;
      throw isCommitting ? cause : new NotDone("the transaction was not committed", { cause });
    } finally {
      await session.endSession();
    }
  }
}

/** Other transient errors need a new connection. */
const isConflict = (error: unknown): boolean => (error as Mongo.MongoServerError).codeName === "WriteConflict";

function create(drivers: Drivers, target: Target): ClientFunctions<Mongo.MongoClient> {
  const client = new MongodbClient(drivers, target);
  return {
    ready: readyWhen({ form: (asked) => client.form(asked), rejoin: (server, signal) => client.rejoin(server, signal) }),
    connect: (server, asked) => client.connect(server, asked),
    operate: (op, asked) => client.operate(op, asked),
    status: mongodbStatus(drivers, target),
  };
}

function suggest(service: Service): Suggestion | undefined {
  const image = imageName(service);
  if (isTool(service) || !/mongo|^ferretdb/.test(image)) return undefined;
  // Clients of a sharded cluster use mongos, and a service that only runs the shell initiates the others.
  const command = service.command.join(" ");
  if (/--(?:shard|config)svr/.test(command) || /^(?:shard|config)svr$/.test(variable(service, "MONGODB_SHARDING_MODE") ?? ""))
    return undefined;
  if (/\bmongo(?:sh)?\s/.test(command) && !/\bmongo[ds]\b/.test(command)) return undefined;
  const port = portIn(flag(service, "--port") ?? variable(service, "MONGODB_PORT_NUMBER", "FERRETDB_LISTEN_ADDR")) ?? defaultPort;
  // FerretDB has the users of its PostgreSQL.
  const [, backendUser, backendPassword] =
    /\/\/([^:@/]+):([^@]+)@/.exec(variable(service, "FERRETDB_POSTGRESQL_URL") ?? "") ?? [];
  const password =
    variable(
      service,
      "MONGO_INITDB_ROOT_PASSWORD",
      "MONGODB_INITDB_ROOT_PASSWORD",
      "MONGODB_ROOT_PASSWORD",
      "MONGODB_INITIAL_PRIMARY_ROOT_PASSWORD",
    ) ?? backendPassword;
  const configuration = [command, variable(service, "MONGODB_EXTRA_FLAGS"), ...Object.values(service.files ?? {})].join("\n");
  const common = {
    scheme: "mongodb",
    port,
    ...(/^[^#\n]*require(?:TLS|SSL)/m.test(configuration) && { options: { tls: "true" } }),
  };
  if (password === undefined) return common;
  const user =
    variable(service, "MONGO_INITDB_ROOT_USERNAME", "MONGODB_INITDB_ROOT_USERNAME", "MONGODB_ROOT_USER") ?? backendUser ?? "root";
  return { ...common, user, password };
}

export const mongodb: BuiltInClient<Drivers, Mongo.MongoClient> = {
  name: "MongoDB",
  schemes: { mongodb: defaultPort },
  aliases: {},
  modules: ["mongodb"],
  options: {
    w: ["majority", "1", "2", "3", "4", "5"],
    journal: ["true", "false"],
    readConcernLevel: ["linearizable", "majority", "local"],
    replicaSet: "any",
    authSource: "any",
    authMechanism: ["DEFAULT", "SCRAM-SHA-1", "SCRAM-SHA-256", "MONGODB-X509", "PLAIN"],
    readPreference: ["primary"],
  },
  ignoredOptions:
    `appName retryWrites retryReads directConnection connectTimeoutMS socketTimeoutMS serverSelectionTimeoutMS wtimeoutMS
    heartbeatFrequencyMS maxPoolSize minPoolSize maxIdleTimeMS compressors uuidRepresentation`.split(/\s+/),
  needs,
  greeting,
  workloads: databaseWorkloads,
  defaults: () => defaultWorkload,
  checks: (target) => ({ "list-append": isolationOf(target) }),
  guarantee: (target) => ({
    summary: `${readConcernOf(target)} reads of one document on the primary, and ${isolationOf(target)} transactions; a read of a standalone server waits for a write instead`,
    settings: [
      `w: ${writeConcernOf(target)}`,
      `j: ${isJournaled(target)}`,
      `readConcern: ${readConcernOf(target)} in a replica set`,
    ],
  }),
  suggest,
  maintenance,
  isSelfRouting: () => true,
  create,
};
