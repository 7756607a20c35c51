/** The requests with which `init` tries several URLs in one start, and what they get. */

export interface TriedUrl {
  readonly host: string;
  readonly port: number;
  /** It includes the query. */
  readonly path: string;
  readonly hostHeader?: string | undefined;
  readonly isSecure: boolean;
}

/** A number is a status. A URL with TLS stays untried, since only the scenario's client has the certificates. */
export type Reply = number | "unreachable" | "silent" | "not-http" | "untried";

export interface UrlScan {
  /** The first is that of the scenario. */
  readonly urls: readonly TriedUrl[];
  /** It is called for each round, with the replies in the order of `urls`, up to the first 2xx. */
  onReplies(replies: readonly Reply[], isReady: boolean): void;
}

/** Whether it is a status whose first digit is one of these. */
export function hasClass(reply: Reply | undefined, ...classes: number[]): boolean {
  return typeof reply === "number" && classes.includes(Math.floor(reply / 100));
}
