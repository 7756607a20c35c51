/** Finds what in a response is a credential: the cookie or token with which a refused request gets another status. */

import { valueAt } from "../../call.ts";
import { authorizationSchemes, type Carrier, tokenCandidatesOf } from "../../requests/accounts/tokens.ts";
import { type Client, newSession } from "../client.ts";
import { leavesOf } from "../pool.ts";
import { grantingIndex, type Login, type SignedIn, type Step } from "./login.ts";

export type ProtectedRequest = Login["protectedRequest"];

/** Returns undefined if no token or cookie authorizes a protected request. `carriers`: where the app looks for a token, besides Authorization. */
export function findCredential(
  client: Client,
  steps: readonly Step[],
  { session, exchanges }: SignedIn,
  protectedRequests: readonly ProtectedRequest[],
  carriers: readonly Carrier[],
): Login | undefined {
  const granting = exchanges[grantingIndex(steps)]!;
  if (granting.status === 0 || granting.status >= 400) return undefined;
  const statusOf = (
    { request }: ProtectedRequest,
    own: Readonly<Record<string, string>>,
    cookies = new Map<string, string>(),
  ): number => client.send(request, { ...newSession(), headers: own, cookies: new Map(cookies) }).status;
  // 403 counts, as the only guarded request may be for administrators.
  const isAuthorized = (protectedRequest: ProtectedRequest, status: number): boolean =>
    status !== protectedRequest.status && status !== 401 && status > 0 && status < 500;
  const sent = leavesOf(granting.request.body ?? granting.request.form).map(([, value]) => value);
  const tokens = tokenCandidatesOf(granting.response!, [...authorizationSchemes, ...carriers], sent);
  for (const protectedRequest of protectedRequests) {
    // A token outlasts a restart of the server more often than a session does.
    for (const token of tokens) {
      const value = String(valueAt(granting.response!, token.place));
      const status = statusOf(protectedRequest, { [token.header]: token.prefix + value });
      // Some apps only have another status for a wrong token than for none.
      if (
        isAuthorized(protectedRequest, status) &&
        statusOf(protectedRequest, { [token.header]: token.prefix + [...value].reverse().join("") }) !== status
      )
        return { steps, token, protectedRequest };
    }
    if (session.cookies.size > 0 && isAuthorized(protectedRequest, statusOf(protectedRequest, {}, session.cookies)))
      return { steps, protectedRequest };
  }
  return undefined;
}
