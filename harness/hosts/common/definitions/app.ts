/** The fields of an app. */

import type { ServerStatus } from "../../../sim/servers/roles.ts";
import type { Asked, Operation, OperationContext, StatusContext, UnsignedRequest, Visit } from "./contexts.ts";
import type { PageRole } from "./pages.ts";
import type { ComposeOptions, KubernetesOptions } from "./platforms.ts";
import type {
  AppRole,
  CommandRole,
  ComposeRole,
  ExecutableClient,
  ExecutableRole,
  GoClient,
  GoRole,
  ImageRole,
  TesterRole,
} from "./roles.ts";
import type { ServiceRole } from "./services.ts";

type SignatureHeaders = Readonly<Record<string, string>> | undefined;

/** Maps fact names to patterns. A matching line records that fact, with the named groups as its data. */
export type Facts = Readonly<Record<string, RegExp>>;

export interface App<Op = Operation, Session = unknown, Connection = unknown> extends AppOptions<Op, Session, Connection> {
  readonly roles: NonNullable<AppOptions["roles"]>;
}

/** An app as it is written in its file. It needs `roles`, `compose` or `kubernetes`. */
export interface AppOptions<Op = Operation, Session = unknown, Connection = unknown> {
  /** One sentence, for lists and reports. */
  readonly description?: string;
  /** The processes of the app. Clients send their requests to the servers of the first role. */
  readonly roles?: Readonly<
    Record<
      string,
      AppRole | PageRole | GoRole | ExecutableRole | TesterRole | ImageRole | ComposeRole | ServiceRole | CommandRole
    >
  >;
  /**
   * A compose file. Each service is a node. The services that `roles` does not list form further roles, with the largest role
   * first.
   */
  readonly compose?: ComposeOptions["file"] | ComposeOptions | undefined;
  /**
   * Manifests or a Helm chart, instead of `compose`. Each pod is a node and each workload is a role, with the largest role first.
   */
  readonly kubernetes?: string | readonly string[] | KubernetesOptions | undefined;
  /** Archives of `docker save` and OCI layouts that hold the app's images. Default: the local Docker or Podman. */
  readonly images?: readonly string[];
  /**
   * A Go program or an executable that performs the operations, instead of `operate`, `ready` and `setup`. Each client is one
   * process of this program.
   */
  readonly client?: GoClient | ExecutableClient;
  /**
   * Returns whether the app is ready for clients. The first client calls it every 50 ms, for at most 30 s, until it neither
   * throws nor returns `false`. Default: the app is ready when every node of the first role listens on a port.
   * `sqlIdleMs` is how long those nodes have been listening without a new SQL statement. On real processes, statements are not
   * counted.
   */
  ready?(asked: Omit<Asked, "session"> & { readonly sqlIdleMs: number }): unknown;
  /**
   * Runs once in each client when the app is ready, before any operation or fault. Use it to log in or to create initial data.
   * The first client finishes its setup before the other clients start, and they get its result as `first`. If `setup` throws,
   * the run ends without a verdict.
   */
  setup?(asked: Omit<Asked, "session"> & { readonly first: unknown }): Promise<Session> | Session;
  /**
   * Opens a connection, which `operate` gets as `connection`. Write it above `operate`, so that the connection's type is
   * inferred. A client keeps one connection for each server. After an error or a timeout, the client calls the connection's
   * `close`, `disconnect`, `destroy` or `end`, aborts this `signal`, and reconnects when needed. If `connect` throws, the
   * operation definitely did not happen.
   *
   * A connection string such as "redis://:${PASSWORD}@cache" selects a built-in client instead, which also supplies `ready` and
   * `operate` unless the app defines them. The host in the string names a role or services of the app; see
   * docs/reference/clients.md.
   */
  readonly connect?: string | { open(server: string, asked: Asked<Session>): Promise<Connection> | Connection }["open"];
  /**
   * Performs one operation on the app, and returns the result in the form that the workload's model expects. Runs in a
   * simulated client process, where module state persists between operations.
   * If it throws, the outcome is unknown. Two errors mean that the operation definitely did not happen: `NotDone`, and
   * ECONNREFUSED if the client had sent nothing yet. The workload `api` needs no `operate`.
   */
  operate?(op: Op, asked: OperationContext<Session, Connection>): Promise<unknown> | unknown;
  /**
   * Queries a server for its role: `{ role: "replica", follows: "db1" }`. In the simulation, an additional client calls this
   * function for every server, and then polls the servers for which it returned a result. Return undefined for a server that does
   * not speak the protocol; an error means that the server did not respond. With `status`, disruptions are aimed at the real
   * primary, and replication must recover after the faults. Built-in clients supply this function.
   */
  status?(server: string, asked: StatusContext): Promise<ServerStatus | undefined> | ServerStatus | undefined;
  /**
   * Operations that must not change what the workload sees: `["compact", "snapshot"]`. Each operation is added to half of the
   * runs, and `operate` or the client gets it as `{ f: "compact" }`. No checker judges its result.
   */
  readonly maintenance?: readonly string[];
  /** The faults that `faults: [tolerated]` leaves out, such as `["power-cut"]` for a server that survives a kill, but never syncs its files. */
  readonly doesNotTolerate?: readonly string[];
  /**
   * For the workload `api`: signs a user up and logs in. Returns the headers that the user's requests then carry; cookies are
   * kept automatically. The function runs once for each user, and the requests that it made are sent in every run.
   */
  login?(visit: Visit): Promise<Readonly<Record<string, string>> | undefined> | Promise<void>;
  /**
   * For the workload `api`: accounts besides ann, bob and cat, such as `["seller", "courier"]`. `login` is also run with each of these
   * names as `user`, and each request is sent by an account that may send it.
   */
  readonly accounts?: readonly string[];
  /**
   * For the workload `api`: returns headers that are added to a request, such as the HMAC of a webhook, or nothing. It is called
   * each time a request is sent. If it throws, the request is not sent.
   */
  sign?(request: UnsignedRequest): SignatureHeaders | Promise<SignatureHeaders>;
  /**
   * For the workload `api`: user flows, each of which consists of a few requests. A flow is run alone and without faults, and the
   * requests that it made are then sent in other combinations, with the ids and tokens of each run.
   */
  readonly flows?: Readonly<Record<string, (visit: Visit) => unknown>>;
  /**
   * Finds facts in the lines that programs print, and in the requests that they respond to (`POST /add {"by":3} -> 200
   * {"count":4}`): `{ leader: /^leader of term (?<term>\d+)/ }`. Invariants and `when` use facts. A fact's name is also a goal
   * for `reach`, and a target of faults: the server that recorded the fact last.
   */
  readonly facts?: Facts;
  /**
   * Real processes run in a sandbox, where they reach only the app's roles and their writes to files are discarded. The sandbox
   * needs bubblewrap; without bubblewrap, a live run is refused. `readable` lists the paths that the processes may read besides
   * the repository, the system and the toolchains on PATH, relative to the file that defines the app. `false` runs the processes
   * without the sandbox on every machine, so that they can change your own files and databases. Default: `true`. The simulation
   * does not need the sandbox.
   */
  readonly isolation?: boolean | { readonly readable?: readonly string[] };
  /** How long a client waits for a response, in ms. Default: 2000. */
  readonly timeoutMs?: number;
}
