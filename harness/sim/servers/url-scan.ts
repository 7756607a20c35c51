/** The requests with which `init` tries several URLs in one start, and what they get. */

export interface TriedUrl {
  readonly host: string;
  readonly port: number;
  /** The path, including the query. */
  readonly path: string;
  readonly hostHeader?: string | undefined;
  readonly isSecure: boolean;
}

/** A number is a status. A URL with TLS stays untried, since only the scenario's client has the certificates. */
export type Reply = number | "unreachable" | "silent" | "not-http" | "untried";

/** The keys of a scenario that an OpenAPI document suggests. */
export interface RoundTripDraft {
  readonly write: { readonly post: string; readonly json: unknown };
  readonly read: string;
}

/** What the OpenAPI document of a service has led to. */
export interface FoundApi {
  /** The index of the URL at whose host and port the document was found, and the document's path there. */
  readonly index: number;
  readonly document: string;
  /** The document's first route that responds with 2xx. */
  readonly route: string | undefined;
  /** The routes that may be tried. */
  readonly routes?: readonly string[];
  readonly roundTrip: RoundTripDraft | undefined;
}

/** A path that responds with 2xx at the host and port of the URL with this index. Each request for it has sent data to the `nodes`. */
export interface Reach {
  readonly index: number;
  readonly path: string;
  readonly nodes: readonly string[];
}

export interface UrlScan {
  /** The first URL is the scenario's URL. */
  readonly urls: readonly TriedUrl[];
  /** Called for each round, with the replies in the order of `urls`, up to the first 2xx. */
  onReplies(replies: readonly Reply[], isReady: boolean): void;
  onApi(api: FoundApi): void;
  /** Called with the paths in the order of preference. */
  onReach(reach: readonly Reach[]): void;
}

/** Whether the reply is a status whose first digit is in `classes`. */
export function hasClass(reply: Reply | undefined, ...classes: number[]): boolean {
  return typeof reply === "number" && classes.includes(Math.floor(reply / 100));
}
