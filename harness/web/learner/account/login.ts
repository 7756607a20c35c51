/** The steps by which the test users get a session, and how they are performed while requests are learned. */

import type { HttpRequest } from "../../../hosts/common/api-client/http.ts";
import { valueAt } from "../../races/call.ts";
import type { Token } from "../../races/requests/accounts/tokens.ts";
import { type Client, type Exchange, newSession, type Session } from "../client.ts";
import type { Operation } from "../operation.ts";

/** How many test users there are: ann, bob and cat. */
export const users = [0, 1, 2] as const;

export interface LoginStep {
  /** "mail" reads the user's latest mail. The requests after it may have {{path}}, {{token}} and {{code}} from that. */
  readonly purpose: "sign-up" | "mail" | "verify" | "sql" | "log-in";
  /** One for each user. */
  readonly requests: readonly HttpRequest[];
  readonly operation?: Operation;
  /** A sentence for the comment in the app file, if the step is unusual. */
  readonly comment?: string;
}

export interface Login {
  readonly steps: readonly LoginStep[];
  /** In the response to the last step that signs up, verifies or logs in. Without it, cookies hold the session. */
  readonly token?: Token | undefined;
  /** A request that is refused without a session, and its status then. */
  readonly protectedRequest: { readonly request: HttpRequest; readonly status: number; readonly isRead: boolean };
  /** Accounts for the requests that are denied to all test users. */
  readonly accounts?: readonly FurtherAccount[];
}

/** Its steps have the same request for every user. */
export interface FurtherAccount extends Pick<Login, "steps" | "token"> {
  readonly name: string;
  /** A sentence for the app file. */
  readonly comment: string;
}

/** The operations that only serve to get a session, and so are not tested. A sign-up that can be repeated is not among them. */
export function loginOperationsOf(login: Login | undefined): Operation[] {
  return [...(login?.steps ?? []), ...(login?.accounts ?? []).flatMap(({ steps }) => steps)].flatMap(
    ({ purpose, operation, comment }) => (purpose === "sign-up" && comment === undefined ? [] : (operation ?? [])),
  );
}

/** The sentences that describe what is unusual about a log-in. */
export function commentsOf({ steps, accounts = [] }: Login): string[] {
  return [...steps, ...accounts].flatMap(({ comment }) => comment ?? []);
}

export interface SignedIn {
  readonly session: Session;
  /** One for each step. */
  readonly exchanges: readonly Exchange[];
}

export const grantingIndex = (steps: readonly LoginStep[]): number =>
  steps.findLastIndex(({ purpose }) => purpose !== "sql" && purpose !== "mail");

/** Performs the steps as the nth user. A step that fails does not stop the others, as a user may exist already. */
export function signIn(client: Client, { steps, token }: Pick<Login, "steps" | "token">, nth: number): SignedIn {
  const session = newSession();
  let mail: Readonly<Record<string, string>> = {};
  const exchanges = steps.map(({ purpose, requests }) => {
    const filled = JSON.stringify(requests[nth]).replace(
      /\{\{(path|token|code)\}\}|%7B%7B(token|code)%7D%7D/g,
      (_, plain, encoded) => mail[plain ?? encoded] ?? "/",
    );
    const exchange = client.send(JSON.parse(filled) as HttpRequest, session);
    if (purpose === "mail") mail = Object(exchange.response?.body);
    return exchange;
  });
  const response = exchanges[grantingIndex(steps)]?.response;
  const value = token && response && valueAt(response, token.place);
  if (token !== undefined && typeof value === "string") session.headers = { [token.header]: token.prefix + value };
  return { session, exchanges };
}

/** The steps with one more, before the log-in if there is one. */
export function withSteps(steps: readonly LoginStep[], more: readonly LoginStep[]): LoginStep[] {
  const at = steps.findIndex(({ purpose }) => purpose === "log-in");
  return steps.toSpliced(at < 0 ? steps.length : at, 0, ...more);
}
