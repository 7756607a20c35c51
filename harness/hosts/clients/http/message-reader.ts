/** Reads the HTTP/1.x messages of one direction of a connection, for code that has only the bytes and so cannot use node:http. */

import { HTTPParser } from "http-parser-js";

export interface HttpMessage {
  /** A response has neither a method nor a URL. */
  readonly method: string;
  readonly url: string;
  /** It is 0 in a request. */
  readonly status: number;
  readonly statusText: string;
  readonly isVersion10: boolean;
  /** Whether its connection may carry a further message. */
  readonly keepsAlive: boolean;
  /** The names are in lower case. Repeated fields are joined by commas. */
  readonly headers: Readonly<Record<string, string>>;
  /** These are the Set-Cookie fields. Their dates have commas, so `headers` cannot keep them apart. */
  readonly setCookies: readonly string[];
  /** These are the pieces of the body that have arrived. */
  readonly body: Buffer[];
}

export class MessageReader {
  /** This is the latest message whose headers have arrived. Interim responses do not count. */
  message: HttpMessage | undefined;
  /** It counts the bytes of all bodies. */
  bodyBytes = 0;
  private readonly parser: InstanceType<typeof HTTPParser>;

  /** `onMessage` gets each complete message. A response to HEAD has no body. */
  constructor(type: "REQUEST" | "RESPONSE", onMessage: (message: HttpMessage) => void = () => {}, isForHead = false) {
    // Browsers refuse longer headers too.
    Object.assign(HTTPParser, { encoding: "latin1", maxHeaderSize: 262_144 });
    this.parser = new HTTPParser(type);
    // With these setters, the parser accepts any method, and passes its name.
    this.parser.onHeadersComplete = (info) => {
      const {
        method = "",
        url = "",
        statusCode: status = 0,
        statusMessage: statusText = "",
        versionMinor,
        headers: fields,
      } = info;
      const headers: Record<string, string> = Object.create(null);
      const setCookies: string[] = [];
      for (let i = 0; i < fields.length; i += 2) {
        const [name, value] = [fields[i]!.toLowerCase(), fields[i + 1]!];
        if (name === "set-cookie") setCookies.push(value);
        headers[name] = name in headers ? `${headers[name]}, ${value}` : value;
      }
      const isInterim = status >= 100 && status < 200;
      const firstLine = { method: String(method), url, status, statusText, isVersion10: versionMinor === 0 };
      this.message = isInterim ? undefined : { ...firstLine, keepsAlive: info.shouldKeepAlive, headers, setCookies, body: [] };
      const hasNoBody = isForHead || isInterim || status === 204 || status === 304;
      return Number(hasNoBody);
    };
    this.parser.onBody = (bytes) => {
      this.bodyBytes += bytes.length;
      this.message!.body.push(bytes);
    };
    this.parser.onMessageComplete = () => this.message && onMessage(this.message);
  }

  /** Returns the parser's error if the bytes are not HTTP. */
  read(bytes: Buffer): (Error & { readonly code?: string }) | undefined {
    const result = this.parser.execute(bytes);
    return typeof result === "number" ? undefined : result;
  }

  /** The peer has closed the connection, which completes a response without a length. */
  end(): void {
    this.parser.finish();
  }
}
