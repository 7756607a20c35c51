/**
 * Obtains an account for each test user, either by signing up (with verification if needed) or from the accounts that the app
 * starts with.
 */

import type { HttpRequest } from "../../../hosts/common/api-client/http.ts";
import { wordsOf } from "../../../text/data.ts";
import { nounOf } from "../../races/names.ts";
import { type Carrier, mayCarryToken } from "../../races/requests/accounts/tokens.ts";
import { wordOf } from "../../races/requests/values.ts";
import { type Client, type Host, isDenied, isOk, newSession } from "../client.ts";
import { childOf, descendants, type Field, isEmail, isIdentity, isLeaf, isPassword, omit } from "../fields.ts";
import { messagesOf } from "../messages.ts";
import {
  type Built,
  build,
  fieldAt,
  fieldsOf,
  hasParameters,
  isDeletion,
  isGraphql,
  isRead,
  type Operation,
} from "../operation.ts";
import { Pool } from "../pool.ts";
import { findCredential, type ProtectedRequest } from "./credentials.ts";
import { type FurtherAccount, type Login, type LoginStep, type SignedIn, signIn, users, withSteps } from "./login.ts";
import { type ProposedAccount, proposeRoles, withOwnIdentities } from "./roles.ts";
import type { Account } from "./seeded.ts";
import { findUserRecords } from "./users-collection.ts";
import type { Proposal } from "./users-table.ts";

export interface Resources {
  readonly operations: readonly Operation[];
  readonly seeded: readonly Account[];
  /** The roles that may have received mail. */
  readonly mailRoles: readonly string[];
}

const limits = { signUps: 4, logIns: 3, protectedRequests: 6, denied: 12 };
const leavesIn = (operation: Operation): Field[] =>
  fieldsOf(operation).filter((field) => isLeaf(field) && field.place[0] === "body");
export const hasPassword = (operation: Operation): boolean => leavesIn(operation).some(isPassword);
/** Whether a 401 from it may be about the password in its body, and not about a session. */
export const checksPassword = (operation: Operation): boolean =>
  operation.method === "POST" && (hasPassword(operation) || hasLogInPath(operation));
/** Names only decide what is tried first. */
export const hasLogInPath = ({ path }: Operation): boolean =>
  /(?:log-?_?in|sign-?_?in|sessions?|tokens?|auth(?!ors?\b)\w*)(?:\/(?:email|local|password|credentials))?\/?$/i.test(path) &&
  !hasSignUpPath({ path });
export const hasSignUpPath = ({ path }: Pick<Operation, "path">): boolean => /regist|sign-?_?up/i.test(path);
const readsToken = ({ last }: Operation): boolean =>
  last!.observation.reads.some(([root, name]) => root === "header" && mayCarryToken(name!));
const byRank = <T>(items: readonly T[], rankOf: (item: T) => number): T[] => items.toSorted((a, b) => rankOf(a) - rankOf(b));
const isPlainPost = (operation: Operation): boolean =>
  operation.method === "POST" && !isRead(operation) && !hasParameters(operation);

export class AccountFinder {
  /** Whether the first user has been given more rights, after which some requests may need an ordinary user. */
  isElevated = false;
  /** Whether those are the rights of a role, which a further change could take away again. */
  private isPromoted = false;
  private readonly resources: Resources;
  private readonly protectedRequests: readonly ProtectedRequest[];
  private readonly carriers: readonly Carrier[];

  /** Each operation must have been tried without a session. */
  constructor(resources: Resources) {
    this.resources = resources;
    const refused = resources.operations.filter((one) => one.outcome === "refused" && !checksPassword(one) && !isDeletion(one));
    const denied = refused.filter(({ last }) => isDenied(last!));
    const others = refused.filter(
      (one) => !isDenied(one.last!) && !hasParameters(one) && (one.last!.status !== 404 || isGraphql(one) || readsToken(one)),
    );
    const rankOf = (one: Operation): number =>
      Number(!isRead(one)) * 2 + Number(hasParameters(one)) + Number(/admin|refresh/i.test(one.path)) * 4;
    this.protectedRequests = [
      ...byRank(denied, rankOf).slice(0, limits.protectedRequests),
      ...byRank(others, rankOf).slice(0, denied.length === 0 ? limits.protectedRequests : 2),
    ].map((one) => ({
      request: one.last!.request,
      status: one.last!.status,
      isRead: isRead(one),
    }));
    const reads = refused.flatMap(({ last }) => last!.observation.reads);
    const namesIn = (place: string): string[] => [...new Set(reads.flatMap(([root, name]) => (root === place ? [name!] : [])))];
    const headers = namesIn("header").filter((name) => mayCarryToken(name) && name !== "authorization");
    this.carriers = [
      ...headers.slice(0, 3).flatMap((header) => ["", "Bearer "].map((prefix) => ({ header, prefix }))),
      ...namesIn("cookie")
        .slice(0, 2)
        .map((name) => ({ header: "cookie", prefix: `${name}=` })),
    ];
  }

  /** Undefined if the app needs no account, or none could be obtained. */
  async find(host: Host): Promise<Login | undefined> {
    if (this.protectedRequests.length === 0) return undefined;
    const signUps = this.resources.operations.filter(
      (one) =>
        isPlainPost(one) &&
        one.outcome !== "refused" &&
        one.outcome !== undefined &&
        leavesIn(one).some((field) => isPassword(field) || isIdentity(field) || /name/i.test(field.name)),
    );
    const rankOf = (one: Operation): number =>
      Number(!hasPassword(one)) * 4 + Number(one.outcome !== "works") * 2 + Number(!hasSignUpPath(one));
    let login: Login | undefined;
    for (const operation of byRank(signUps, rankOf).slice(0, limits.signUps)) {
      await host.run((client) => {
        login = this.bySignUp(client, operation);
      });
      if (login !== undefined) return login;
    }
    if (this.resources.seeded.length > 0)
      await host.run((client) => {
        login = this.bySeededAccount(client);
      });
    return login;
  }

  private bySignUp(client: Client, operation: Operation): Login | undefined {
    let built = users.map((nth) => build(operation, new Pool(), nth));
    const session = newSession();
    const exchange = client.send(built[0]!.request, session);
    const first: SignedIn = { session, exchanges: [exchange] };
    if (exchange.status === 0 || exchange.status >= 400) return undefined;
    const isShared = client.send(built[1]!.request).status >= 400;
    if (isShared) built = users.map(() => built[0]!);
    const comment = isShared ? { comment: `${operation.f} succeeds only once, so all users share that account.` } : {};
    const signUp: LoginStep = { purpose: "sign-up", operation, requests: built.map(({ request }) => request), ...comment };
    const logIns = this.logInsAfter(operation, built);
    const attempt = (more: readonly LoginStep[]): Login | undefined => {
      for (const logIn of logIns) {
        const login = findCredential(
          client,
          [logIn],
          signIn(client, { steps: [logIn] }, 0),
          this.protectedRequests,
          this.carriers,
        );
        if (login !== undefined) return { ...login, steps: [signUp, ...more, logIn] };
      }
      const login = findCredential(client, [signUp], first, this.protectedRequests, this.carriers);
      return login && { ...login, steps: [signUp, ...more] };
    };
    const plain = attempt([]);
    if (plain !== undefined) return this.elevateAtOnce(client, plain, first);
    for (const steps of this.verifications(client, signUp)) {
      const verified = signIn(client, { steps }, 0);
      if (verified.exchanges.at(-1)!.status >= 400) continue;
      // The link may itself log the user in.
      const direct = (): Login | undefined =>
        findCredential(
          client,
          [signUp, ...steps],
          { ...verified, exchanges: [exchange, ...verified.exchanges] },
          this.protectedRequests,
          this.carriers,
        );
      const login = attempt(steps) ?? direct();
      if (login !== undefined) return this.elevateAtOnce(client, login, first);
    }
    for (const { step, undo } of findUserRecords(client, signUp, exchange).verifications()) {
      client.send(step.requests[0]!);
      const login = attempt([step]);
      if (login !== undefined) return this.elevateAtOnce(client, login, first);
      undo();
    }
    return undefined;
  }

  /** A request that names no resource is denied for lack of a right. Getting that now saves a round of denied requests. */
  private elevateAtOnce(client: Client, login: Login, signedUp: SignedIn): Login {
    const steps = login.steps.filter(({ purpose }) => purpose === "log-in");
    if (steps.length === 0) return login;
    const { session } = signIn(client, { steps, token: login.token }, 0);
    const guarded = this.resources.operations.filter(
      (one) => one.outcome === "refused" && !hasParameters(one) && !checksPassword(one) && (isRead(one) || one.method === "POST"),
    );
    const denied = guarded.filter(({ last }) => isDenied(client.send(last!.request, session)));
    // One of those requests may have ended the session.
    const { session: fresh } = signIn(client, { steps, token: login.token }, 0);
    const confirmed = denied.slice(0, limits.denied).filter(({ last }) => isDenied(client.send(last!.request, fresh)));
    return (confirmed.length > 0 && this.elevate(client, login, signedUp, confirmed)) || login;
  }

  /** Candidate log-ins with the values of each user's sign-up. */
  private logInsAfter(operation: Operation, built: readonly Built[]): LoginStep[] {
    const identitiesOf = (nth: number) =>
      [...built[nth]!.values].filter(([field, value]) => typeof value === "string" && !isPassword(field));
    const password = [...built[0]!.values].find(([field]) => isPassword(field))?.[1];
    return this.logInSteps(operation, (field, nth, prefersEmail) => {
      if (isPassword(field)) return password;
      const own = identitiesOf(nth);
      const named = own.find(([other]) => other.name === field.name);
      const email = own.find(([other]) => isEmail(other));
      return (
        prefersEmail || isEmail(field)
          ? (email ?? named)
          : (named ?? own.find(([other]) => isIdentity(other) && !isEmail(other)) ?? email)
      )?.[1];
    });
  }

  /** Accounts from the sign-ups that the test users did not use, such as one for sellers, with each log-in or without one. */
  private otherSignUps({ steps }: Login): ProposedAccount[] {
    return this.resources.operations
      .filter((one) => one !== steps[0]!.operation && isPlainPost(one) && one.outcome === "works" && hasPassword(one))
      .filter((one) => !hasLogInPath(one) && leavesIn(one).some(isIdentity))
      .slice(0, limits.signUps)
      .flatMap((operation) => {
        const built = users.map((nth) => build(operation, new Pool(), nth));
        const signUp: LoginStep = { purpose: "sign-up", operation, requests: built.map(({ request }) => request) };
        const role = nounOf(wordsOf(operation.path).find((word) => !wordsOf(steps[0]!.operation!.path).includes(word)) ?? "");
        const variants = [...this.logInsAfter(operation, built).map((logIn) => [signUp, logIn]), [signUp]];
        return variants.map((own) => ({ role, steps: own, description: `signs up with ${operation.f}` }));
      });
  }

  private bySeededAccount(client: Client): Login | undefined {
    for (const account of this.resources.seeded)
      for (const step of this.seededSteps(account)) {
        const steps = [{ ...step, comment: `All users log in as ${account.identity}, from ${account.source}.` }];
        const login = findCredential(client, steps, signIn(client, { steps }, 0), this.protectedRequests, this.carriers);
        if (login !== undefined) return login;
      }
    return undefined;
  }

  private seededSteps({ identity, password }: Account): LoginStep[] {
    return this.logInSteps(undefined, (field) => (isPassword(field) ? password : identity));
  }

  /** Candidate log-ins. `valueFor` gives the nth user's password, or the name or address for a field. */
  private logInSteps(
    signUp: Operation | undefined,
    valueFor: (field: Field, nth: number, prefersEmail: boolean) => unknown,
  ): LoginStep[] {
    const candidates = this.resources.operations.filter(
      (one) =>
        one !== signUp &&
        isPlainPost(one) &&
        !hasSignUpPath(one) &&
        (hasLogInPath(one) || (hasPassword(one) && one.outcome !== "works" && leavesIn(one).some(isIdentity))),
    );
    const rankOf = (one: Operation): number =>
      Number(!hasPassword(one)) * 4 + Number(!hasLogInPath(one)) * 2 + Number(!/log-?in|sign-?in/i.test(one.path));
    const steps = byRank(candidates, rankOf)
      .slice(0, limits.logIns)
      .flatMap((operation) => {
        // A handler that copies the body before it reads it shows no fields.
        if (
          !hasPassword(operation) &&
          !isGraphql(operation) &&
          leavesIn(operation).every(({ declared }) => declared?.const !== undefined)
        )
          for (const name of ["email", "username", "password"]) childOf(operation.roots.body, name);
        // One that stops at an unknown name never reads the password.
        const [first] = leavesIn(operation).filter(isIdentity);
        if (
          !hasPassword(operation) &&
          !isGraphql(operation) &&
          first !== undefined &&
          (signUp === undefined || hasPassword(signUp))
        )
          childOf(fieldAt(operation, first.place.slice(0, -1))!, "password");
        const identities = leavesIn(operation).filter((field) => isIdentity(field) || field.name === "name");
        const passwords = leavesIn(operation).filter(isPassword);
        const variants = identities.flatMap((field) => [[field, false] as const, [field, true] as const]);
        return variants.map(([identity, prefersEmail]): LoginStep => {
          const givenTo = (nth: number) =>
            new Map(
              leavesIn(operation).flatMap((field): [Field, unknown][] => {
                if (field === identity || passwords.includes(field) || (field.isRequired && identities.includes(field)))
                  return [[field, valueFor(field, nth, prefersEmail)]];
                return field.isRequired ? [] : [[field, undefined]];
              }),
            );
          return {
            purpose: "log-in",
            operation,
            requests: users.map((nth) => build(operation, new Pool(), nth, givenTo(nth)).request),
          };
        });
      });
    return [...new Map(steps.map((step) => [JSON.stringify(step.requests), step])).values()];
  }

  /** Candidate uses of the mail that the first user got for signing up: following its link, or sending its token or code to an operation. */
  private verifications(client: Client, signUp: LoginStep): LoginStep[][] {
    const addresses = signUp.requests.map(({ body, form }) => /[\w.+-]+@[\w.-]+/.exec(JSON.stringify(body ?? form))?.[0]);
    for (const role of addresses[0] === undefined ? [] : this.resources.mailRoles) {
      const get = (url: string): HttpRequest => ({ f: `GET ${url.replace(/\?.*/, "")}`, url });
      const mail: LoginStep = { purpose: "mail", requests: addresses.map((to) => get(`/.seedquake/${role}/mail?to=${to}`)) };
      const found = client.send(mail.requests[0]!);
      if (!isOk(found)) continue;
      const secrets = Object.keys(Object(found.response?.body));
      const comment = "Each user is verified with the mail that the app sends.";
      const verifying = this.resources.operations.filter(
        ({ path }) => /verif|confirm|activat|validat|otp|magic/i.test(path) && !/resend|password/i.test(path),
      );
      const sending = verifying.flatMap((operation) => {
        const fields = Object.values(operation.roots).flatMap(descendants).filter(isLeaf);
        const target =
          fields.find(({ name, place }) => /token|hash|code|otp|key|pin/i.test(name) || place[0] === "path") ??
          fields.find((field) => !isIdentity(field));
        return secrets
          .filter((name) => name !== "path" && target !== undefined)
          .map((name): LoginStep => {
            const givenTo = (nth: number) =>
              new Map<Field, unknown>([
                ...fields
                  .filter((field) => isEmail(field) && field.choice !== omit)
                  .map((field) => [field, addresses[nth]] as const),
                [target!, `{{${name}}}`],
              ]);
            return {
              purpose: "verify",
              operation,
              comment,
              requests: users.map((nth) => build(operation, new Pool(), nth, givenTo(nth)).request),
            };
          });
      });
      const following: LoginStep[] = secrets.includes("path")
        ? [{ purpose: "verify", comment, requests: users.map(() => get("{{path}}")) }]
        : [];
      return [...following, ...sending].map((step) => [mail, step]);
    }
    return [];
  }

  /**
   * Looks for a log-in with which fewer of these operations are denied: a verified user, a seeded account, or an administrator.
   * `signedUp`: what the first user's log-in did in this run. Undefined if there is none.
   */
  elevate(client: Client, login: Login, signedUp: SignedIn, denied: readonly Operation[]): Login | undefined {
    if (this.isPromoted) return undefined;
    let stillDenied = byRank(denied, (one) => Number(isDeletion(one)))
      .slice(0, limits.denied)
      .map(({ last }) => last!.request);
    let best = login;
    const signUp = login.steps.find(({ purpose }) => purpose === "sign-up");
    const improves = (steps: readonly LoginStep[], added: readonly LoginStep[]): boolean => {
      const again = steps.filter(({ purpose }) => purpose === "log-in");
      const fresh = signIn(client, { steps: [...added, ...again], token: again.length > 0 ? login.token : undefined }, 0);
      if (fresh.exchanges.some(({ status }) => status >= 400)) return false;
      const { session } = again.length > 0 ? fresh : signedUp;
      const left = stillDenied.filter((request) => {
        const exchange = client.send(request, session);
        return isDenied(exchange) || exchange.status === 0;
      });
      if (left.length === stillDenied.length) return false;
      [stillDenied, best, this.isElevated] = [left, { ...best, steps }, true];
      return true;
    };
    const tryProposals = (proposals: readonly Proposal[]): void => {
      for (const { step, undo } of proposals) {
        if (stillDenied.length === 0 || improves(withSteps(best.steps, [step]), [step])) return;
        undo();
      }
    };
    const table = signUp && findUserRecords(client, signUp, signedUp.exchanges[0]!);
    if (signUp !== undefined && login.steps.every(({ purpose }) => purpose !== "mail" && purpose !== "sql")) {
      const isVerified = this.verifications(client, signUp).some((steps) => improves(withSteps(best.steps, steps), steps));
      if (!isVerified) tryProposals(table!.verifications());
    }
    const logIn = best.steps.find(({ purpose }) => purpose === "log-in");
    for (const account of stillDenied.length === 0 || logIn === undefined ? [] : this.resources.seeded)
      for (const { operation, requests } of this.seededSteps(account)) {
        const step = {
          ...logIn!,
          requests: logIn!.requests.with(0, requests[0]!),
          comment: `ann logs in as ${account.identity}, from ${account.source}, because some requests need that account.`,
        };
        this.isPromoted = operation === logIn!.operation && improves(best.steps.with(best.steps.indexOf(logIn!), step), []);
        if (this.isPromoted) return best;
      }
    const ordinary = best;
    if (stillDenied.length > 0) tryProposals(table?.promotions() ?? []);
    this.isPromoted = best !== ordinary;
    return best === login ? undefined : best;
  }

  /**
   * Adds each account that may send one of the `denied` operations: a seeded one, or a new one with another role.
   * `ann` and `bob`: their log-ins in this run. Returns undefined if there is no such account.
   */
  addAccounts(client: Client, login: Login, [ann, bob]: readonly SignedIn[], denied: readonly Operation[]): Login | undefined {
    const deniedTo = ({ session }: SignedIn, operations: readonly Operation[]): Operation[] =>
      operations.filter(({ last }) => {
        const exchange = client.send(last!.request, session);
        return isDenied(exchange) || exchange.status === 0;
      });
    // A request that only the resource's owner may not send, such as a bid, needs no role.
    let remaining = deniedTo(bob!, denied);
    const accounts: FurtherAccount[] = [];
    const tryAccount = ({ role, steps, description }: ProposedAccount): void => {
      if (remaining.length === 0) return;
      let { token } = login;
      let signedIn = signIn(client, { steps, token }, 0);
      if (signedIn.exchanges.some(({ status }) => status === 0 || status >= 400)) return;
      if (!login.steps.some(({ operation }) => operation === steps[0]!.operation)) {
        // Another log-in operation may have its own kind of token.
        const protectedRequests = remaining.slice(0, limits.protectedRequests).map(({ last }) => ({ ...last!, isRead: false }));
        ({ token } = findCredential(client, steps, signedIn, protectedRequests, this.carriers) ?? login);
        signedIn = signIn(client, { steps, token }, 0);
      }
      const stillDenied = deniedTo(signedIn, remaining);
      if (stillDenied.length === remaining.length) return;
      remaining = stillDenied;
      const word = wordsOf(role).join("-");
      const isTaken = [...users.map(wordOf), ...accounts.map(({ name }) => name)].includes(word);
      const name = isTaken || !/^[a-z]/.test(word) ? `account-${users.length + accounts.length + 1}` : word;
      accounts.push({ name, steps, token, comment: `The account ${name} ${description}.` });
    };
    for (const account of this.resources.seeded)
      for (const step of this.seededSteps(account)) {
        const { identity, source } = account;
        tryAccount({ role: identity.split("@")[0]!, steps: [step], description: `logs in as ${identity}, from ${source}` });
      }
    const proposals = this.otherSignUps(login);
    const [signUp] = login.steps;
    if (remaining.length > 0 && signUp?.purpose === "sign-up" && signUp.comment === undefined) {
      const denials = remaining.flatMap(({ last }) => (last!.status === 403 ? messagesOf(last!) : []));
      proposals.push(...proposeRoles(login.steps, findUserRecords(client, signUp, ann!.exchanges[0]!), denials));
    }
    for (const proposal of withOwnIdentities(proposals)) tryAccount(proposal);
    return accounts.length === 0 ? undefined : { ...login, accounts };
  }
}
