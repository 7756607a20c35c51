/**
 * An app under test: programs of one's own as they are, and how clients use them.
 *
 *     // scenarios/counter.app.ts
 *     import { defineApp } from "seedquake/app";
 *
 *     export default defineApp({
 *       roles: { api: { entry: "../src/server.ts", env: { PORT: "3000" } } },
 *       async operate(op, { servers, signal }) {
 *         const url = `http://${servers[0]}:3000/counter`;
 *         if (op.f === "read") return (await (await fetch(url, { signal })).json()).count;
 *         ...
 *       },
 *     });
 *
 * A scenario names the file: `app: ./counter.app.ts`.
 */

/** A node of the simulated cluster. */
export interface AppNode {
  /** Its name, which is its host name as well: "api", or "api1", "api2" ... where there are several. */
  readonly id: string;
  readonly role: string;
  /** The names of all servers of its role, including itself. */
  readonly peers: readonly string[];
  /** The names of all servers of a role; without one, of all servers. */
  nodes(role?: string): readonly string[];
}

/** One kind of process. */
export interface AppRole {
  /** The program's first file, seen from the file that defines the app; or an installed package. */
  readonly entry: string;
  /** Its environment, for all of its nodes or for each. */
  readonly env?: Readonly<Record<string, string>> | ((node: AppNode) => Readonly<Record<string, string>>);
  /** What stands behind the program's name on its command line. */
  readonly args?: readonly string[];
  /** How many there are, unless the scenario says so. Default: 1. */
  readonly nodes?: number;
  /**
   * Files and folders that the program expects to find, seen from the file that defines the app. Each lies on the simulated disk at the
   * place that it has in the project, with the project's folder as /app.
   */
  readonly files?: readonly string[];
  /**
   * Packages, files and folders that the program loads by a name that it computes, as Express does with a view engine: `["ejs", "../src/routes"]`.
   * The files are on the simulated disk too, so the program can list them.
   */
  readonly modules?: readonly string[];
}

/** What an operation may use beside itself. */
export interface Asked {
  /** The servers that clients ask: those of the first role. */
  readonly servers: readonly string[];
  /** This client. */
  readonly client: string;
  /** The names of all servers of a role; without one, of all servers. */
  nodes(role?: string): readonly string[];
  /** Aborts when the client gives up. Hand it to `fetch`. */
  readonly signal: AbortSignal;
}

/** An operation as the workload draws it: what to do in `f`, and the workload's own fields. */
export interface Operation {
  readonly f: string;
  readonly [field: string]: unknown;
}

/** Patterns, by the name of the fact that a matching line states. Named groups are its data. */
export type Facts = Readonly<Record<string, RegExp>>;

export interface App<Op = Operation> {
  /** One sentence, for lists and reports. */
  readonly description?: string;
  /** The processes of the app. Clients ask those of the first role. */
  readonly roles: Readonly<Record<string, AppRole>>;
  /**
   * Puts one operation to the app, and returns what the workload's model calls its answer. Runs in a simulated client process, in which the
   * module keeps its state from one operation to the next.
   *
   * An error means that nobody knows whether the operation took place. It surely did not after `NotDone`, and after ECONNREFUSED if the client had sent nothing yet.
   */
  operate(op: Op, asked: Asked): Promise<unknown> | unknown;
  /**
   * Finds facts in the lines that programs print, and in the requests that they answer (`POST /add {"by":3} -> 200 {"count":4}`):
   * `{ leader: /^leader of term (?<term>\d+)/ }`. Invariants and `when` use facts. A fact's name is also a goal for `reach`, and a target
   * of faults: the server that stated it last.
   */
  readonly facts?: Facts;
  /** How long a client waits for an answer, in ms. Default: 2000. */
  readonly timeoutMs?: number;
}

/** Throw it from `operate` when the app has refused the operation: it did not take place, and will not. */
export class NotDone extends Error {
  override readonly name = "NotDone";
}

/** Checks nothing and changes nothing: it is there for the types. */
export function defineApp<Op = Operation>(app: App<Op>): App<Op> {
  return app;
}
