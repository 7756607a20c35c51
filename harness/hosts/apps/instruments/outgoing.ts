/** Finds the HTTP requests and the mails in the bytes of a connection that an app has opened. */

import { orElse } from "../../../text/or-else.ts";
import { type HttpMessage, MessageReader } from "../../clients/http/message-reader.ts";
import { splitName } from "../../common/store.ts";

export interface OutgoingCall {
  /** The HTTP method, or "MAIL". */
  readonly verb: string;
  /** "api.stripe.com/v1/charges/*" or "smtp". */
  readonly endpoint: string;
  /** What is compared, as a JSON object. */
  readonly row: string;
  readonly idempotencyKey: string | undefined;
  /** Undefined until the response has arrived. */
  succeeded: boolean | undefined;
}

export interface CallListener {
  sent(call: OutgoingCall): void;
  answered(call: OutgoingCall): void;
}

export const isSafeMethod = (verb: string): boolean => ["GET", "HEAD", "OPTIONS"].includes(verb);

export class CallReader {
  private protocol: "http" | "smtp" | "other" | undefined;
  private readonly listener: CallListener;
  private readonly http = new MessageReader("REQUEST", (message) => this.add(httpCall(message)));
  private readonly pending: OutgoingCall[] = [];
  /** The SMTP commands and the message of the current mail. */
  private mail = "";

  constructor(listener: CallListener) {
    this.listener = listener;
  }

  sent(bytes: Buffer): void {
    this.protocol ??= /^[A-Z]{3,7} \S/.test(bytes.toString("latin1", 0, 10)) ? "http" : "other";
    if (this.protocol === "http") this.http.read(bytes);
    if (this.protocol !== "smtp") return;
    this.mail += bytes.toString("latin1");
    if (!this.mail.endsWith("\r\n.\r\n")) return;
    this.add(mailCall(this.mail));
    this.mail = "";
  }

  received(bytes: Buffer): void {
    if (this.protocol === "other") return;
    const start = bytes.toString("latin1", 0, 12);
    this.protocol ??= start.startsWith("220") ? "smtp" : "other";
    const status = Number((this.protocol === "http" ? /^HTTP\/1\.\d (\d{3})/ : /^(\d{3})/).exec(start)?.[1]);
    const call = status >= 200 ? this.pending.shift() : undefined;
    if (call === undefined) return;
    call.succeeded = status < 400;
    this.listener.answered(call);
  }

  private add(call: OutgoingCall): void {
    this.pending.push(call);
    this.listener.sent(call);
  }
}

function httpCall({ method: verb, url: target, headers, body }: HttpMessage): OutgoingCall {
  const [path = "", query] = target.split(/\?(.*)/s);
  const { pattern, values } = splitName(path, "/");
  const row = {
    ...(values.length > 0 && { path: values.join("/") }),
    ...(query !== undefined && { query: fieldsOf(query) }),
    body: bodyOf(headers["content-type"] ?? "", Buffer.concat(body).toString()),
  };
  return {
    verb,
    endpoint: (headers["host"] ?? "").replace(/:\d+$/, "") + pattern,
    row: JSON.stringify(row),
    idempotencyKey: Object.entries(headers).find(([name]) => name.includes("idempoten"))?.[1],
    succeeded: undefined,
  };
}

const fieldsOf = (form: string): object => Object.fromEntries(new URLSearchParams(form));

function bodyOf(type: string, text: string): unknown {
  return orElse(() => (type.includes("urlencoded") ? fieldsOf(text) : JSON.parse(text)), text);
}

/** A mail is compared by its recipients and its subject. */
function mailCall(text: string): OutgoingCall {
  const to = [...text.matchAll(/^RCPT TO:\s*<?([^>\s]+)/gim)].map(([, address]) => address);
  const subject = /^Subject: *(.*?)\r?$/im.exec(text)?.[1] ?? "";
  return {
    verb: "MAIL",
    endpoint: "smtp",
    row: JSON.stringify({ to, subject }),
    idempotencyKey: undefined,
    succeeded: undefined,
  };
}
