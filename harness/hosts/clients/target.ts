/** The servers, credentials and options to which a built-in client connects. */

import type { Tls } from "./tls.ts";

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
  /** It is set if the app's file has `operate`. */
  readonly hasOwnOperate?: boolean;
  /** Undefined if the string asks for none. */
  readonly tls?: Tls | undefined;
  /** By server: the port in the container, where the string has the one under which the compose file publishes that. */
  readonly innerPorts?: Readonly<Record<string, number>> | undefined;
  /** Set in the replay of an earlier format (`earlyClients` in compat/formats.ts). */
  readonly isEarly?: boolean;
  /** See compat/formats.ts. */
  readonly unaskedReplay?: boolean;
  /** Returns the port that the string gives for one of `servers`, or else the default of the scheme. */
  portOf(server: string): number;
}
