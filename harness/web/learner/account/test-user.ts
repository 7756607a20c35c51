/** An account that is logged in during one run of learning. */

import { type Client, isDenied, type Session } from "../client.ts";
import { type Login, type SignedIn, signIn } from "./login.ts";

export class TestUser {
  session: Session;
  private readonly client: Client;
  private readonly login: Login | undefined;
  private readonly nth: number;
  /** The status of the protected request with a valid session. */
  private readonly authorizedStatus: number;

  /** `login` is undefined if the app file's own function logged the user in. `nth` selects the user's requests in its steps. */
  constructor(client: Client, { session }: SignedIn, login?: Login, nth = 0) {
    this.client = client;
    this.session = session;
    this.login = login;
    this.nth = nth;
    this.authorizedStatus = this.protectedStatus();
  }

  isSignedIn(): boolean {
    const status = this.protectedStatus();
    return status === this.authorizedStatus || (status !== this.login?.protectedRequest.status && !isDenied({ status }));
  }

  /** Replaces the session. Returns false if the app refuses, and undefined if the account has no log-in step. */
  logInAgain(): boolean | undefined {
    const steps = this.login?.steps.filter(({ purpose }) => purpose === "log-in") ?? [];
    if (steps.length === 0) return undefined;
    const { session, exchanges } = signIn(this.client, { steps, token: this.login!.token }, this.nth);
    if (exchanges[0]!.status >= 400) return false;
    this.session = session;
    return true;
  }

  private protectedStatus(): number {
    return this.login?.protectedRequest.isRead === true
      ? this.client.send(this.login.protectedRequest.request, this.session).status
      : 0;
  }
}
