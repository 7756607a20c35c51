/** Direct connections to MongoDB servers, with the write concern of the connection string. */

import type * as Mongo from "mongodb";
import type { Target } from "./client.ts";

export interface Drivers {
  readonly mongodb: Pick<typeof Mongo, "MongoClient">;
}

/** The response to `isMaster`, which more servers know than `hello`. */
export interface Hello {
  readonly ismaster?: boolean;
  readonly secondary?: boolean;
  readonly arbiterOnly?: boolean;
  readonly isreplicaset?: boolean;
  readonly setName?: string;
  /** "isdbgrid" for mongos. */
  readonly msg?: string;
  /** The members that hold data, each as "host:port". */
  readonly hosts?: readonly string[];
  readonly passives?: readonly string[];
  /** This member, and the primary that it knows. */
  readonly me?: string;
  readonly primary?: string;
  readonly topologyVersion?: { readonly processId: unknown };
}

/** Ends what a server still waits for after its client has given up. */
export const serverTimeoutMs = 5_000;

export const databaseOf = ({ path }: Target): string => path ?? "seedquake";
export const writeConcernOf = ({ options }: Target): string => options["w"] ?? "majority";
export const isJournaled = ({ options }: Target): boolean => options["journal"] !== "false";

export const sayHello = (client: Mongo.MongoClient): Promise<Hello> => client.db("admin").command({ isMaster: 1 });

/** `address`: a server, or "host:port". The connection is closed when the signal aborts. */
export async function open(
  drivers: Drivers,
  target: Target,
  address: string,
  signal: AbortSignal,
  more: Mongo.MongoClientOptions = {},
): Promise<Mongo.MongoClient> {
  signal.throwIfAborted();
  const { user, password = "", path, options } = target;
  const w = writeConcernOf(target);
  const client = new drivers.mongodb.MongoClient(
    `mongodb://${address.includes(":") ? address : `${address}:${target.portOf(address)}`}`,
    {
      directConnection: true,
      retryWrites: false,
      retryReads: false,
      serverSelectionTimeoutMS: 1_000,
      // Streaming would need two more connections.
      serverMonitoringMode: "poll",
      heartbeatFrequencyMS: 60_000,
      writeConcern: { w: w === "majority" ? w : Number(w), journal: isJournaled(target), wtimeoutMS: serverTimeoutMs },
      ...(user !== undefined && { auth: { username: user, password }, authSource: options["authSource"] ?? path ?? "admin" }),
      ...more,
    },
  );
  signal.addEventListener("abort", () => void client.close().catch(() => {}));
  await client.connect();
  return client;
}
