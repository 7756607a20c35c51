/** Asks MongoDB and compatible servers for their roles. It does not log in to them: an arbiter has no users, and `isMaster` needs none. */

import type * as Mongo from "mongodb";
import type { ServerStatus, StatusContext } from "../../common/define.ts";
import type { StatusFunction, Target } from "../client.ts";
import { scoped } from "../primaries.ts";
import { type Address, hostIn, type Identity } from "../routes.ts";
import { portIn } from "../services.ts";
import { adviceOf, counted, remembered, statusThrough } from "../status.ts";
import { type Drivers, databaseOf, greeting, type Hello, isJournaled, open, sayHello, writeConcernOf } from "./connections.ts";

const isRouter = ({ msg }: Hello): boolean => msg === "isdbgrid";
const processOf = ({ topologyVersion }: Hello): string | undefined => topologyVersion && String(topologyVersion.processId);

/** Returns an empty document if the server refuses the command. */
function optional(client: Mongo.MongoClient, command: string): Promise<Mongo.Document> {
  return client
    .db("admin")
    .command({ [command]: 1 })
    .catch((error: Error) => (error.name === "MongoServerError" ? {} : Promise.reject(error)));
}

async function identify(client: Mongo.MongoClient): Promise<Identity> {
  const hello = await sayHello(client);
  const { you } = await optional(client, "whatsmyuri");
  return { hosts: [hostIn(hello.me)], port: portIn(hello.me), clientHost: hostIn(you), id: processOf(hello) };
}

/** The role of a server that should have the test's data. */
function roleOf({ ismaster, secondary, primary, me }: Hello): ServerStatus {
  if (ismaster) return { role: "primary" };
  // An elected member names itself while it catches up.
  return secondary && primary !== undefined && primary !== me
    ? { role: "replica", follows: hostIn(primary) }
    : { role: "detached" };
}

const standaloneAdvice =
  "Set w=1&journal=true in the connection string, or run a replica set. " +
  "With w=majority, a standalone MongoDB 8 acknowledges a write before its journal is on disk.";

function durabilityOf(hello: Hello, target: Target, version = ""): Pick<ServerStatus, "guarantee" | "advice"> {
  const w = writeConcernOf(target);
  const isSet = hello.setName !== undefined;
  const members = w === "majority" ? "a majority of the voting members" : counted(Number(w), "member");
  // A majority counts only copies in the journal, unless the set's configuration says otherwise.
  const lacksJournal = !isJournaled(target) && !(isSet && w === "majority");
  const usualAdvice =
    lacksJournal && "Remove journal=false from the connection string, so that a write waits until it is on disk.";
  // For a majority, waitForWriteConcern only starts the flush, and leaves the wait to replication.
  const skipsWait = !isSet && w === "majority" && Number.parseInt(version, 10) >= 8;
  const journal = skipsWait ? standaloneAdvice : usualAdvice;
  const copy = isJournaled(target) && !skipsWait ? "a copy in the journal of" : "a copy on";
  const where = isSet ? members : "the server";
  return {
    ...(hello.ismaster && { guarantee: `${copy} ${where}` }),
    advice: adviceOf({
      failover: isSet && w !== "majority" && "Set w=majority in the connection string, so that a write cannot be rolled back.",
      restart: journal,
      "power-cut": journal,
    }),
  };
}

/** What has the test's collection: a replica set, or the process of a standalone server. Both are undefined if that is not known. */
interface Owner {
  readonly setName?: string | undefined;
  readonly process?: string | undefined;
}

/** Behind mongos, the collection is on the primary shard of its database. */
async function findOwner(client: Mongo.MongoClient, target: Target): Promise<Owner> {
  const hello = await sayHello(client);
  if (!isRouter(hello)) return { setName: hello.setName, process: processOf(hello) };
  const find = (name: string, _id: string) =>
    client.db("config").collection<{ _id: string; primary?: string; host?: string }>(name).findOne({ _id });
  const shard = await find("shards", (await find("databases", databaseOf(target)))?.primary ?? "");
  return { setName: /^(.+)\//.exec(shard?.host ?? "")?.[1] };
}

export function mongodbStatus(drivers: Drivers, target: Target): StatusFunction {
  const anonymous = { ...target, user: undefined, options: { ...target.options, authMechanism: "DEFAULT" } };
  const owner = remembered<Owner>();
  const builds = remembered<Mongo.Document>();
  /** A server that leaves the replica set in a fault stays a member. */
  const members = new Set<string>();

  async function hasData(host: string, hello: Hello, asked: StatusContext): Promise<boolean | undefined> {
    if (members.has(host) || asked.servers.includes(host)) return true;
    const find = async (signal: AbortSignal) => findOwner(await open(drivers, target, asked.servers[0]!, signal), target);
    const { setName, process } = await owner("", () => scoped(asked.signal, find));
    if (setName !== undefined) return hello.setName === setName;
    return process === undefined ? undefined : processOf(hello) === process;
  }

  async function ask(client: Mongo.MongoClient, { host }: Address, asked: StatusContext): Promise<ServerStatus | undefined> {
    const hello = await sayHello(client);
    const { version, ferretdb, ferretdbVersion = ferretdb?.version } = await builds(host, () => optional(client, "buildInfo"));
    const isFerret = ferretdbVersion !== undefined;
    const named = isFerret ? { product: "FerretDB", version: ferretdbVersion } : version && { product: "MongoDB", version };
    const product = asked.needsDetails && named;
    // FerretDB keeps its data in another server.
    const isMember = !isFerret && !isRouter(hello) && !hello.arbiterOnly && (await hasData(host, hello, asked));
    if (!isMember) return isMember === undefined ? undefined : { role: "none", ...product };
    members.add(host);
    return { ...roleOf(hello), ...product, ...(asked.needsDetails && durabilityOf(hello, target, version)) };
  }

  const connect = ({ host, port }: Address, signal: AbortSignal) =>
    // The driver cannot be told not to poll, so its interval is the longest that a timer allows.
    open(drivers, anonymous, `${host}:${port}`, signal, { heartbeatFrequencyMS: 2 ** 31 - 1 });
  return statusThrough({ greeting, open: connect, identify, ask }, target);
}
