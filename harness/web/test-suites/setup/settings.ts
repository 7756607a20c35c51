/** What the supervisor and the guards inside a set-up process tell each other. */

/** The environment variable that holds the settings, as JSON. */
export const setupVariable = "SEEDQUAKE_RACE_SETUP";

export interface SetupSettings {
  /** The ports of seedquake's databases, on the loopback address. */
  readonly ports: readonly number[];
  /** The file to which a guard appends a `ForeignServer`, as a line of JSON, before it kills its process group. */
  readonly file: string;
}

/** A database server that is not seedquake's. */
export interface ForeignServer {
  /** Such as "postgres". */
  readonly kind: string;
  /** "host:port", or the path of a Unix socket. */
  readonly address: string;
}
