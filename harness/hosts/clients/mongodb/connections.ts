/** Direct connections to MongoDB servers, with the write concern of the connection string. */

import type * as Mongo from "mongodb";
import type { Target } from "../client.ts";
import type { Greeting } from "../greetings.ts";
import { tlsOptionsFor } from "../tls.ts";

export interface Drivers {
  readonly mongodb: Pick<typeof Mongo, "MongoClient">;
}

/** The response to `isMaster`, which more servers know than `hello`. */
export interface Hello {
  readonly ismaster?: boolean;
  readonly secondary?: boolean;
  readonly arbiterOnly?: boolean;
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

/** { isMaster: 1 } as an OP_QUERY with the ID "quak", which the response repeats. Every version accepts that as a first message. */
export const greeting: Greeting = {
  request: ":\0\0\0quak\0\0\0\0\xd4\x07\0\0\0\0\0\0admin.$cmd\0\0\0\0\0\xff\xff\xff\xff\x13\0\0\0\x10isMaster\0\x01\0\0\0\0",
  matches: (response) => response.slice(8, 12) === "quak",
};

/** Ends what a server still waits for after its client has given up. */
export const serverTimeoutMs = 5_000;

export const databaseOf = ({ path }: Target): string => path ?? "seedquake";
export const writeConcernOf = ({ options }: Target): string => options["w"] ?? "majority";
export const isJournaled = ({ options }: Target): boolean => options["journal"] !== "false";

export const sayHello = (client: Mongo.MongoClient): Promise<Hello> => client.db("admin").command({ isMaster: 1 });

function credentialsOf({ user, password = "", path, options }: Target): Mongo.MongoClientOptions {
  const authMechanism = options["authMechanism"] as Mongo.AuthMechanism | undefined;
  // The certificate names the user.
  if (authMechanism === "MONGODB-X509") return { authMechanism };
  if (user === undefined) return {};
  const authSource = options["authSource"] ?? path ?? (authMechanism === "PLAIN" ? "$external" : "admin");
  return { auth: { username: user, password }, authSource, ...(authMechanism && { authMechanism }) };
}

/** `address`: a server, or "host:port". The connection is closed when the signal aborts. */
export async function open(
  drivers: Drivers,
  target: Target,
  address: string,
  signal: AbortSignal,
  more: Mongo.MongoClientOptions = {},
): Promise<Mongo.MongoClient> {
  signal.throwIfAborted();
  const w = writeConcernOf(target);
  const [host, port = target.portOf(address)] = address.split(":") as [string, string?];
  const tls = target.tls && (await tlsOptionsFor(target, greeting, { host, port: Number(port) }, signal));
  const client = new drivers.mongodb.MongoClient(`mongodb://${host}:${port}`, {
    directConnection: true,
    retryWrites: false,
    retryReads: false,
    serverSelectionTimeoutMS: 1_000,
    // Streaming would need two more connections.
    serverMonitoringMode: "poll",
    heartbeatFrequencyMS: 60_000,
    writeConcern: { w: w === "majority" ? w : Number(w), journal: isJournaled(target), wtimeoutMS: serverTimeoutMs },
    ...credentialsOf(target),
    ...(tls && ({ ...tls, tls: true } as Mongo.MongoClientOptions)),
    ...more,
  });
  signal.addEventListener("abort", () => void client.close().catch(() => {}));
  await client.connect();
  return client;
}
