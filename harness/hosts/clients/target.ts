/** The servers, credentials and options to which a built-in client connects. */

import type { Tls } from "./tls.ts";

/** Where a response has a value: in this field of its JSON, or in a header or the body, of which a pattern may select a part. */
export type Source = string | { readonly header?: string | undefined; readonly pattern?: string | undefined };

/**
 * A request to an HTTP service, with the values of its variables. It has the value of job 0 in place of $value, and placeholders for
 * $uuid and for the values that `setup` saves.
 */
export interface Step {
  readonly method: string;
  /** It includes the query. */
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly form?: Readonly<Record<string, string>>;
  readonly body?: string;
  readonly isJson?: true;
  /** It is set if a browser would load the response as a page, as after a form. */
  readonly isNavigation?: true;
  /** These four are the keys of the scenario. */
  readonly page?: string;
  readonly contains?: string;
  readonly bearer?: string;
  readonly save?: Readonly<Record<string, Source>>;
  /** Whether the request has the value. Otherwise a read lists all. */
  readonly namesValue: boolean;
  /** A write is never sent twice, whatever its method. */
  readonly isWrite?: true;
}

/** These are the keys `setup`, `login`, `write`, `read` and `headers` of a scenario. */
export interface Steps {
  readonly setup?: readonly Step[] | undefined;
  readonly login?: Step | undefined;
  readonly write?: Step | undefined;
  readonly read?: Step | undefined;
  readonly headers: Step["headers"];
  /** The UUIDs of the writes follow from it. A run sets it if a request has $uuid. */
  readonly uuidSeed?: string | undefined;
}

/** A parsed connection string. */
export interface Target {
  /** In lower case, such as "redis+sentinel". */
  readonly scheme: string;
  /** Decoded. Undefined if the string has none. */
  readonly user: string | undefined;
  readonly password: string | undefined;
  /** Set if the credentials were one word. That is `password`, unless the server has such a user that needs none. */
  readonly mayBeUser?: boolean;
  /** The path without its first slash: a database, a topic or a bucket. Undefined if it is empty. */
  readonly path: string | undefined;
  /** The query. It has only keys of the client's `options`. */
  readonly options: Readonly<Record<string, string>>;
  /** This is the path and query of an HTTP request. It may have secrets, so it is in no bundle. */
  readonly requestTarget?: string | undefined;
  /** These may have secrets too. */
  readonly steps?: Steps | undefined;
  /** It is set if the app's file has `operate`. */
  readonly hasOwnOperate?: boolean;
  /** Undefined if the string asks for none. */
  readonly tls?: Tls | undefined;
  /** By server: the port in the container, where the string has the one under which the compose file publishes that. */
  readonly innerPorts?: Readonly<Record<string, number>> | undefined;
  /** Returns the port that the string gives for one of `servers`, or else the default of the scheme. */
  portOf(server: string): number;
}
