/** The address of a queue's Redis or Valkey. Its password is kept apart from all that is printed. */

import { CodedError } from "../../codes.ts";

/** The queue cannot be used as it was asked for. The message is a whole sentence. */
export class QueueError extends CodedError {
  constructor(message: string) {
    super(message, "queue");
  }
}

export interface Address {
  /** Without user and password, for messages. */
  readonly shown: string;
  readonly host: string;
  readonly port: number;
  readonly db: number;
  readonly isSecure: boolean;
  readonly username: string | undefined;
  readonly password: string | undefined;
}

const usualPort = 6379;

/** `password` is used if the URL has none. @throws QueueError, which never quotes the text, as any part of it may be a password */
export function readAddress(text: string, password?: string): Address {
  const wrong = (what: string): QueueError =>
    new QueueError(`--queue: expected a URL such as redis://host:6379 or rediss://host:6380/0, found ${what}`);
  if (!/^(?:redis|valkey)s?:\/\//.test(text)) throw wrong(text === "" ? "nothing" : "a URL with a different scheme");
  const advice = "in a password, write %23 for #, %25 for %, %2F for / and %3F for ?";
  let url: URL;
  let user: string[];
  try {
    url = new URL(text);
    user = [url.username, url.password].map(decodeURIComponent);
  } catch {
    throw wrong(`an invalid URL; check its @ and its port, and ${advice}`);
  }
  if (url.hostname === "") throw wrong("a URL without a host");
  if (!/^(?:\/\d*)?$/.test(url.pathname + url.search + url.hash))
    throw wrong(`a path that is not just a database number; ${advice}`);
  const port = Number(url.port || usualPort);
  return {
    shown: `${url.protocol}//${url.hostname}:${port}${url.pathname.replace(/\/$/, "")}`,
    host: url.hostname.replace(/^\[|\]$/g, ""),
    port,
    db: Number(url.pathname.slice(1)),
    isSecure: url.protocol.endsWith("s:") && url.protocol !== "redis:",
    username: user[0] || undefined,
    password: user[1] || password || undefined,
  };
}
