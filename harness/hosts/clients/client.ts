/**
 * What a built-in client is. Its files import only from this folder and their own, `seedquake/app`, Node, and its driver's types.
 * So the command line can read a client's description without the driver, and only the simulated client process loads that.
 */

import type { Observation } from "../../observations/observation.ts";
import type { Asked, Operation, OperationContext, ServerStatus, StatusContext } from "../common/define.ts";
import type { Greeting } from "./greetings.ts";
import type { MaintenanceTable } from "./maintenance.ts";
import type { Needs } from "./needs.ts";
import type { Target } from "./target.ts";

export type { Target };

/** What `operate` gets. */
export interface ClientContext<Connection> extends OperationContext<unknown, Connection> {
  /** Set for the last reads and the final requests, which are no part of the plan. */
  readonly isFinal?: boolean;
  /** This is the result of `learn`. */
  readonly learned?: unknown;
}

/** What `ready` gets. */
export interface ReadyContext extends Omit<Asked, "session"> {
  /** A client waits so many ms for a response. It is given only during the first start. */
  readonly timeoutMs?: number;
}

export type StatusFunction = (server: string, asked: StatusContext) => Promise<ServerStatus | undefined>;

/** What a client learns of an operation that the app performs itself. */
export interface OwnOperation {
  readonly isFinal?: boolean | undefined;
  /** Adds an observation to the run. */
  readonly observe?: (observation: Observation) => void;
  /** Lets the run mask the cookies and tokens in an HTTP message. */
  readonly onHttpMessage?: (text: string) => void;
}

/** The functions that a client adds to an app, with the meaning that they have in `defineApp`. */
export interface ClientFunctions<Connection = unknown> {
  /**
   * Waits until the whole cluster has formed, and creates what the operations need.
   * It is also called after each restart, with that server first. Another server may then be down for good, so it must not wait for all.
   * An error that waiting cannot cure has the property `isPermanent`.
   */
  ready(asked: ReadyContext): Promise<unknown>;
  /** The first client calls it once, after `ready`. All clients get its result, which must be plain data. */
  learn?(asked: ReadyContext & Pick<OwnOperation, "observe">): Promise<unknown>;
  connect(server: string, asked: Asked): Promise<Connection>;
  /** It is called before each call of the app's own `operate`. */
  onOwnOperation?(operation: OwnOperation): void;
  /** Never retries a write whose outcome is unknown. */
  operate(op: Operation, asked: ClientContext<Connection>): Promise<unknown>;
  /** It is called a few times a second for each server, so it keeps its connection. It writes nothing. */
  readonly status: StatusFunction;
}

/** What a report says about a client. It contains no password. */
export interface Guarantee {
  /** What the client asks the servers for: "serializable transactions". */
  readonly summary: string;
  /** The settings that ask for it, in the server's own terms: "synchronous_commit = on". */
  readonly settings: readonly string[];
}

/** A service of a compose file, from which `init` takes a connection string. */
export interface Service {
  readonly name: string;
  readonly image: string;
  /** The entry point and the command. */
  readonly command: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** The container's ports that the compose file or the image declares. */
  readonly ports: readonly number[];
  /** The texts of the small files that it mounts, by their paths in the container. */
  readonly files?: Readonly<Record<string, string>>;
}

/** The parts of a connection string that a service suggests. */
export interface Suggestion extends Partial<Pick<Target, "user" | "password" | "path" | "options">> {
  readonly scheme: string;
  readonly port: number;
}

/** `Drivers`: the namespace object of each of `modules`, by its specifier. */
export interface BuiltInClient<Drivers = never, Connection = unknown> {
  /** "PostgreSQL". */
  readonly name: string;
  /** It is set if the servers are no store. They are then not asked for their `status`. */
  readonly isHttpService?: boolean;
  /** Its schemes, each with its default port. */
  readonly schemes: Readonly<Record<string, number>>;
  /** Other schemes, each with the one that it stands for and any options: "redis?tls=true". A final "+*" matches any driver's name. */
  readonly aliases: Readonly<Record<string, string>>;
  /** Whether credentials without a colon are a password, and not a user. */
  readonly takesLonePassword?: boolean;
  /** What it imports from the user's project, such as "mysql2/promise". Their packages are optional peer dependencies. */
  readonly modules: readonly string[];
  /** The keys that the query may have, each with its allowed values, or "any". All clients also have those for TLS. */
  readonly options: Readonly<Record<string, readonly string[] | "any">>;
  /** Options of usual drivers that have no effect here, such as timeouts and sizes of pools. */
  readonly ignoredOptions: readonly string[];
  readonly needs: Needs;
  readonly greeting: Greeting;
  /** The workloads whose operations it performs. Any other is refused. */
  readonly workloads: readonly string[];
  /** Returns the operations that it cannot perform with this string, each with what they need. A `mix` that has one is refused. */
  unsupportedOperations?(target: Target): Readonly<Record<string, string>>;
  /** Returns what is wrong with the string beyond its options, such as its path, and what to do about it. */
  findProblem?(target: Target): string | undefined;
  /** Returns the scenario keys that apply if the scenario has no `workload`: that key, and `check` where the default does not fit. */
  defaults(target: Target): Readonly<Record<string, unknown>>;
  /** Returns the default check of each workload whose own demands more than the servers promise. */
  checks?(target: Target): Readonly<Record<string, string>>;
  guarantee(target: Target): Guarantee;
  /** Returns undefined for a service that does not seem to speak this protocol. `init` tries the suggestion; no verdict rests on it. */
  suggest(service: Service): Suggestion | undefined;
  /** Whether the usual drivers find a new primary themselves, so that a connection which is refused for good harms no app. */
  isSelfRouting?(target: Pick<Target, "scheme">): boolean;
  /** Whether it finds a primary that the string does not name. Default: `isSelfRouting`. */
  discoversPrimary?(target: Pick<Target, "scheme">): boolean;
  /** Absent if its servers have no routine operations in common. */
  readonly maintenance?: MaintenanceTable<Drivers, Connection>;
  /** Is called once in each simulated client process. */
  create(drivers: Drivers, target: Target): ClientFunctions<Connection>;
}
