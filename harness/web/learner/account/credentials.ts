/** Finds the credential in a response: the cookie or token that changes the status of a request which was refused without it. */

import { withoutVolatile } from "../../../text/volatile.ts";
import { valueAt } from "../../races/call.ts";
import { authorizationSchemes, type Carrier, tokenCandidatesOf } from "../../races/requests/accounts/tokens.ts";
import { type Client, type Exchange, newSession } from "../client.ts";
import { messagesOf } from "../messages.ts";
import { leavesOf } from "../pool.ts";
import { grantingIndex, type Login, type LoginStep, type SignedIn } from "./login.ts";

export type ProtectedRequest = Login["protectedRequest"];

/** Returns undefined if no token or cookie authorizes a protected request. `carriers`: where the app looks for a token, besides Authorization. */
export function findCredential(
  client: Client,
  steps: readonly LoginStep[],
  { session, exchanges }: SignedIn,
  protectedRequests: readonly ProtectedRequest[],
  carriers: readonly Carrier[],
): Login | undefined {
  const granting = exchanges[grantingIndex(steps)]!;
  if (granting.status === 0 || granting.status >= 400) return undefined;
  const send = (
    { request }: ProtectedRequest,
    own: Readonly<Record<string, string>>,
    cookies = new Map<string, string>(),
  ): Exchange => client.send(request, { ...newSession(), headers: own, cookies: new Map(cookies) });
  // 403 counts, as the only guarded request may be for administrators.
  const isAuthorized = (protectedRequest: ProtectedRequest, status: number): boolean =>
    status !== protectedRequest.status && status !== 401 && status > 0 && status < 500;
  const sent = leavesOf(granting.request.body ?? granting.request.form).map(([, value]) => value);
  const tokens = tokenCandidatesOf(granting.response!, [...authorizationSchemes, ...carriers], sent);
  let likely: Login | undefined;
  for (const protectedRequest of protectedRequests) {
    const refusals = new Set<string>();
    // A token outlasts a restart of the server more often than a session does.
    for (const token of tokens.filter((one) => likely === undefined || one === likely.token)) {
      const value = String(valueAt(granting.response!, token.place));
      const sendWith = (text: string): Exchange => send(protectedRequest, { [token.header]: token.prefix + text });
      const exchange = sendWith(value);
      const { status } = exchange;
      // Some apps only have another status for a wrong token than for none.
      if (isAuthorized(protectedRequest, status) && sendWith([...value].reverse().join("")).status !== status)
        return { steps, token, protectedRequest };
      // Others deny a missing right with the same status as a wrong token, or fail on the body once the token is accepted.
      if (
        likely === undefined &&
        token.isNamed &&
        status > 0 &&
        isAcceptedUnlike(exchange, () => sendWith(forged(value)), refusals)
      )
        likely = { steps, token, protectedRequest };
    }
    if (session.cookies.size > 0 && isAuthorized(protectedRequest, send(protectedRequest, {}, session.cookies).status))
      return { steps, protectedRequest };
  }
  return likely;
}

/** A token of the same form, so that an app which cannot parse the header responds to both alike. */
const forged = (token: string): string => token.replace(/[a-z\d](?=.{2,5}$)/gi, (one) => (one === "a" ? "b" : "a"));

/** Whether a forged token is refused, and with another response. `refusals`: the responses that forged tokens have got so far. */
function isAcceptedUnlike(exchange: Exchange, sendForged: () => Exchange, refusals: Set<string>): boolean {
  const signatureOf = ({ status, response }: Exchange): string =>
    `${status} ${withoutVolatile(String(messagesOf({ response, errors: [] }))).replace(/\S*\d\S*/g, "")}`;
  if (refusals.has(signatureOf(exchange))) return false;
  const other = sendForged();
  refusals.add(signatureOf(other));
  return other.status >= 400 && signatureOf(other) !== signatureOf(exchange);
}
