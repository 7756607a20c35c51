/** An HTTP request of the workload `api` and its response, as a history holds them. */

/** A request has at most one of `body` (JSON), `form` and `text`. */
export interface HttpRequest {
  /** The method, and the path as the schema writes it: "POST /orders/{id}/pay". */
  readonly f: string;
  readonly url: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: unknown;
  readonly form?: Readonly<Record<string, unknown>>;
  readonly text?: string;
  /** It is sent this many times at once. The response is the one with the highest status, once all have arrived. */
  readonly copies?: number;
  /** The app handles it, and the client never sees the response. */
  readonly losesResponse?: true;
}

/** What a client can do besides sending a request. An operation has it in its field `command`. Without `flow`, the log-in is run. */
export type Command =
  | { readonly kind: "list-flows" }
  | { readonly kind: "start"; readonly node: string }
  | { readonly kind: "run-flow"; readonly user: string; readonly flow?: string };

/** The node that an operation starts, if it is such a command. */
export function startedNodeOf(op: object): string | undefined {
  const { command } = op as { readonly command?: Command };
  return command?.kind === "start" ? command.node : undefined;
}

export interface ApiResponse {
  readonly status: number;
  /** JSON as data, anything else as text. */
  readonly body?: unknown;
  /** Those that later requests may need. The hidden fields of a page are among them, as "field-_csrf". */
  readonly headers?: Readonly<Record<string, string>>;
  readonly cookies?: readonly string[];
  /** It is a GraphQL response with `errors`, which counts as a refusal. */
  readonly hasErrors?: true;
  /** With a failure: what the simulation could not give to a program meanwhile, such as a host. */
  readonly lacked?: string;
}

/** Whether a response header, by its name in lower case, is one that later requests may need. */
export const isKeptHeader = (name: string): boolean =>
  /^(?:location|etag|authorization)$|token|(?:^|-)(?:session|key)(?:-|$)/.test(name);

/** Sends back the cookie XSRF-TOKEN in the header that a request has for it, as the script of a page does. */
export function withCookies(
  headers: Readonly<Record<string, string>>,
  cookies: ReadonlyMap<string, string>,
): Record<string, string> {
  const [cookie, token] = [[...cookies.values()].join("; "), cookies.get("XSRF-TOKEN")];
  const echoed = token !== undefined && "x-xsrf-token" in headers && new URLSearchParams(token.replaceAll("+", "%2B"));
  return { ...(cookie !== "" && { cookie }), ...headers, ...(echoed && { "x-xsrf-token": echoed.get("XSRF-TOKEN")! }) };
}

/** The CSRF tokens in a page's forms and its head, each as one of a response's `headers`. */
export function hiddenFieldsOf(page: string): [name: string, value: string][] {
  return [...page.matchAll(/<(?:input|meta)\b[^<>]*>/gi)].flatMap(([tag]): [string, string][] => {
    const name = /\bname=["']?([\w-]*(?:csrf|xsrf|token)[\w-]*)/i.exec(tag)?.[1];
    const value = /\b(?:value|content)=["']([^"']+)/i.exec(tag)?.[1];
    return name === undefined || value === undefined ? [] : [[`field-${name}`, value]];
  });
}
