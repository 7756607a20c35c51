/** The phases of learning: operations are listed, tried without a session, and then learned in rounds as a signed-in user. */

import { users } from "../races/requests/builder.ts";
import type { Endpoint } from "../races/requests/openapi.ts";
import { AccountFinder, checksPassword, hasPassword, type Resources } from "./account/find.ts";
import { type Login, loginOperationsOf, type SignedIn, signIn } from "./account/login.ts";
import { TestUser } from "./account/test-user.ts";
import { type Client, type Host, isDenied, isOk, realNowMs } from "./client.ts";
import { isIdentity, isPassword } from "./fields.ts";
import { introspect } from "./graphql.ts";
import { Learner } from "./learner.ts";
import type { RawRoute } from "./observe/adapter.ts";
import { sameRouter } from "./observe/adapter.ts";
import {
  hasParameters,
  isDeletion,
  isGraphql,
  isLogOut,
  isRead,
  isWorking,
  type Operation,
  operationOfEndpoint,
  operationsOfRoutes,
  sentFieldsOf,
  withoutAbsent,
} from "./operation.ts";

const limits = { rounds: 3, restarts: 12 };
/** After this share of the time, no new request is searched for. The rest is for repeating those that are known. */
const searchShare = 0.8;

export const timeWasUp = "its time was up; to continue with more, run init again with a longer --time, such as 10m";

const shapeOf = ({ f }: Operation): string => f.replace(/\{[^}]*\}/g, "{}").replace(/(?<=\/.+)\/$/, "");

/** The operations of a document, then those that only the router or GraphQL's introspection has. `isStuck`: an entry that is learned again. */
export function listOperations(
  client: Client,
  documented: readonly Endpoint[],
  moreRoutes: readonly RawRoute[],
  isStuck: (f: string) => boolean,
): Operation[] {
  // Adapters recognise the outermost router by a request.
  client.send({ f: "GET /", url: "/seedquake-probe" });
  // Rate limiters and logs write for any request. The second time they update what they have inserted.
  for (const _ of [1, 2]) {
    const exchange = client.send({ f: "POST /", url: "/seedquake-probe", body: {} });
    if (exchange.status === 404) client.ignoreChanges(exchange);
  }
  const routed = operationsOfRoutes([...client.routes(), ...moreRoutes]);
  const graphql = introspect(
    client,
    routed.flatMap(({ method, path }) => (method === "POST" ? [path] : [])),
  );
  const known = documented.map(operationOfEndpoint);
  const all = new Map<string, Operation>();
  for (const operation of [...known.filter(({ f }) => !isStuck(f)), ...routed, ...(graphql?.operations ?? []), ...known])
    if (operation.path !== graphql?.path && !all.has(shapeOf(operation))) all.set(shapeOf(operation), operation);
  const operations = [...all.values()];
  compareWithRouter(operations, routed);
  return operations;
}

/** False for /users/bulk and /posts/bulk, where one generic handler serves two resources. */
function differInPrefix(one: Operation, other: Operation): boolean {
  const [a, b] = [one, other].map((operation) => shapeOf(operation).replace(/^\S+ |\/v\d[\d.]*(?=\/)/g, ""));
  return a!.endsWith(b!) || b!.endsWith(a!);
}

/** Marks the operations that the router lacks, and those that repeat an earlier one under another path. */
function compareWithRouter(operations: readonly Operation[], routed: readonly Operation[]): void {
  const routes = new Map(routed.map((route) => [shapeOf(route), route]));
  const firsts = new Map<string, Operation>();
  for (const operation of operations) {
    const route = routes.get(shapeOf(operation));
    operation.isUnrouted = routes.size > 0 && route === undefined && !isGraphql(operation);
    const identities = route?.identities ?? [];
    const [first] = identities.flatMap((identity) => {
      const known = firsts.get(identity);
      return known !== undefined && (identity.endsWith(sameRouter) || differInPrefix(known, operation)) ? known : [];
    });
    if (first !== undefined) operation.duplicateOf = first;
    for (const identity of identities) firsts.set(identity, first ?? operation);
  }
}

/** Creates come before what needs them, and the deepest resources are deleted first. */
function inOrder(operations: readonly Operation[]): Operation[] {
  const rankOf = (operation: Operation): number => {
    const depth = operation.roots.path.children.size * 10 + (isGraphql(operation) ? 0 : operation.path.split("/").length);
    if (isDeletion(operation)) return 900 - depth;
    if (isRead(operation)) return hasParameters(operation) ? 300 + depth : 0;
    const isCreate = isGraphql(operation) ? /\.(?:create|add|new)/.test(operation.path) : operation.method === "POST";
    return (isCreate ? 100 : 500) + depth;
  };
  return operations.toSorted((a, b) => rankOf(a) - rankOf(b));
}

export class Explorer {
  login: Login | undefined;
  /** Why learning ended early. */
  cutShort: string | undefined;
  /** The first step that was not completed, if learning ended early. */
  endedBefore: "log-in" | "accounts" | "last-round" | undefined;
  private readonly host: Host;
  private readonly resources: Resources;
  private readonly operations: readonly Operation[];
  private readonly progress: (line: string) => void;
  private readonly minimized = new Set<Operation>();
  /** Operations after which the session was lost once. */
  private readonly suspects = new Set<Operation>();
  private readonly beganMs = realNowMs();
  /** The operations for which a request was searched with the current log-in, and those that used up their share of the time. */
  private readonly searched = new Set<Operation>();
  private readonly postponed = new Set<Operation>();
  private isFirstRound = true;
  private restarts = 0;
  private hasOwnLogin = false;
  private finder: AccountFinder | undefined;

  constructor(host: Host, resources: Resources, progress: (line: string) => void) {
    this.host = host;
    this.resources = resources;
    this.operations = inOrder(resources.operations);
    this.progress = progress;
  }

  /** Leaves the outcome in each operation. `hasOwnLogin`: the app file has a function `login`. */
  async explore(hasOwnLogin: boolean): Promise<void> {
    this.hasOwnLogin = hasOwnLogin;
    for (const operation of this.operations.filter(isLogOut)) operation.skipped = "it ends the user's session";
    if (!hasOwnLogin) {
      await this.tryAnonymously();
      this.finder = new AccountFinder(this.resources);
      this.login = await this.finder.find(this.host);
      if (this.login !== undefined) this.progress("signed in");
      else if (!this.hasTime()) this.endedBefore = "log-in";
    }
    const working = (): number => this.operations.filter(({ outcome }) => outcome === "works").length;
    for (let round = 0, before = -1; round < limits.rounds && working() > before && (round === 0 || this.hasTime()); round++) {
      this.isFirstRound = round === 0;
      before = round === 0 ? -1 : working();
      // The round is repeated after the first user has got more rights, and after accounts have been added.
      let login: Login | undefined;
      do {
        ({ login } = this);
        if (round === 0) this.searched.clear();
        await this.round(true, round === 0 ? this.finder : undefined);
      } while (this.login !== login);
      if (round === 0 && (this.cutShort !== undefined || (this.host.isOutOfTime && !this.hasTime())))
        this.endedBefore ??= "accounts";
      const inLogin = loginOperationsOf(this.login);
      const writes = withoutAbsent(this.operations).filter((one) => !isRead(one) && !inLogin.includes(one));
      this.progress(`round ${round + 1}: ${writes.filter(isWorking).length} of ${writes.length} writes work`);
      // Further rounds would meet the same data, and have no write to confirm.
      if (this.postponed.size === 0 && !writes.some(isWorking)) return;
      if (this.testable().every(({ outcome }) => outcome === "works")) break;
    }
    await this.round(false);
    if (this.cutShort !== undefined) this.endedBefore ??= "last-round";
  }

  private testable(): Operation[] {
    const inLogin = loginOperationsOf(this.login);
    return this.operations.filter((one) => one.skipped === undefined && !inLogin.includes(one));
  }

  /** Runs `work` for each operation. One that ends the run or returns false is skipped from then on, and the app is started again. */
  private async inRun(
    operations: () => Operation[],
    begin: (client: Client) => { work(operation: Operation): boolean; end?(): void },
  ): Promise<void> {
    for (let isDone = false; !isDone;) {
      let current: Operation | undefined;
      const stop = await this.host.run((client) => {
        const { work, end } = begin(client);
        for (current of operations()) {
          if (!work(current)) return;
        }
        [current, isDone] = [undefined, true];
        end?.();
      });
      if (isDone || (this.host.isOutOfTime && !this.hasTime())) return;
      if (stop !== undefined && current !== undefined) {
        current.skipped = `it ended the run: ${stop.sentence}`;
        current.endsServer = stop.code === "error-exit";
      }
      if (current === undefined || ++this.restarts > limits.restarts) {
        this.cutShort = stop?.sentence ?? `the app had to be started again ${limits.restarts} times`;
        return;
      }
    }
  }

  private hasTime(): boolean {
    if (this.host.isOutOfTime || realNowMs() - this.beganMs >= searchShare * (this.host.deadlineMs - this.beganMs))
      this.cutShort ??= timeWasUp;
    return this.cutShort === undefined;
  }

  /** In the first round, a write that is hard to learn must leave time for the others. Returns whether its share still lasts. */
  private timeShareOf(operation: Operation): () => boolean {
    const waiting = this.testable().filter((one) => !isRead(one) && !this.searched.has(one)).length;
    const untilMs = realNowMs() + (searchShare * (this.host.deadlineMs - realNowMs())) / Math.max(1, waiting);
    this.postponed.delete(operation);
    return () => {
      if (this.isFirstRound && realNowMs() >= untilMs) this.postponed.add(operation);
      return !this.postponed.has(operation);
    };
  }

  /** Whether the search for this operation's request was completed with the final log-in. */
  hasSearched(operation: Operation): boolean {
    return this.searched.has(operation) && !this.postponed.has(operation);
  }

  /** Shows which operations need a session, and learns those that may give one. */
  private tryAnonymously(): Promise<void> {
    return this.inRun(
      () => this.testable().filter((one) => !isDeletion(one)),
      (client) => {
        const learner = new Learner(client, this.operations);
        return {
          work: (operation) => {
            learner.anonymous.cookies.clear();
            if (operation.method === "POST" && !hasParameters(operation) && this.hasTime()) learner.learn(operation);
            else learner.tryOnce(operation);
            if (operation.outcome === "works" && hasPassword(operation)) learner.minimize(operation);
            return true;
          },
        };
      },
    );
  }

  /** Gives the learner its accounts, and returns the log-ins of ann and bob. */
  private signInAll(learner: Learner): SignedIn[] {
    const { login, hasOwnLogin } = this;
    const { client, accounts, pool } = learner;
    if (login === undefined && !hasOwnLogin) return [];
    const ownAccounts = hasOwnLogin ? client.ownAccounts() : [];
    const isElevated = this.finder?.isElevated === true;
    const names = users.slice(0, hasOwnLogin || isElevated ? 3 : 2);
    const signedIn = names.map((name, nth) => (login === undefined ? client.runOwnLogin(name) : signIn(client, login, nth)));
    // Requests that name a user get bob's values first. They may block or delete him, so cat is the ordinary sender.
    for (const [nth, { exchanges }] of signedIn.entries())
      for (const exchange of exchanges.filter(isOk))
        for (const part of ["request", "response"] as const) pool.add(exchange, part, "user", undefined, nth < 2 ? 0.45 : 0.42);
    for (const nth of hasOwnLogin ? [0, 2, 1] : isElevated ? [0, 2] : [0])
      accounts.set(names[nth]!, new TestUser(client, signedIn[nth]!, login, nth));
    for (const name of ownAccounts) accounts.set(name, new TestUser(client, client.runOwnLogin(name)));
    for (const account of login?.accounts ?? [])
      accounts.set(account.name, new TestUser(client, signIn(client, account, 0), { ...login!, ...account }));
    return signedIn;
  }

  /** Repeats what works, without proxies. `isLearning`: also searches for the other requests. With a `finder`, it ends by looking for more rights. */
  private round(isLearning: boolean, finder?: AccountFinder): Promise<void> {
    const { login } = this;
    /** These are not searched for again when the app is restarted within the round. */
    const failed = new Set<Operation>();
    return this.inRun(
      () => this.testable(),
      (client) => {
        const learner = new Learner(client, this.operations);
        const signedIn = this.signInAll(learner);
        learner.signUp = login?.steps.find(({ purpose }) => purpose === "sign-up")?.operation;
        const work = (operation: Operation): boolean => {
          if (failed.has(operation)) return true;
          const wasKnown = this.minimized.has(operation);
          if (wasKnown && (operation.outcome === "works" || !isLearning)) learner.replay(operation);
          if (isLearning && (!wasKnown || operation.outcome !== "works")) {
            if (this.hasTime()) learner.learn(operation, this.timeShareOf(operation));
            else learner.tryOnce(operation);
            if (this.cutShort === undefined) this.searched.add(operation);
            if (operation.outcome === "refused" && !isDenied(operation.last!)) failed.add(operation);
          }
          if (isLearning && operation.outcome === "works" && !wasKnown) {
            if (operation !== learner.signUp) learner.minimize(operation);
            this.minimized.add(operation);
          }
          if (wasKnown || login === undefined || isRead(operation) || operation.outcome === "refused") return true;
          const touchesAccount =
            operation !== learner.signUp &&
            (isDeletion(operation) || sentFieldsOf(operation).some((field) => isPassword(field) || isIdentity(field)));
          const account = learner.accountOf(operation.sender)!;
          if (account.isSignedIn() && !(touchesAccount && account.logInAgain() === false)) return true;
          // The search may have sent more than the final request does, so the operation gets a second chance.
          if (this.suspects.has(operation)) operation.skipped = "it ends the user's session";
          this.suspects.add(operation);
          this.minimized.delete(operation);
          return false;
        };
        const end = (): void => {
          const denied = this.testable().filter(
            (one) => one.outcome === "refused" && isDenied(one.last!) && !checksPassword(one),
          );
          if (finder === undefined || login === undefined || login.accounts !== undefined || denied.length === 0) return;
          const elevated = finder.elevate(client, login, signedIn[0]!, denied);
          this.login = elevated ?? finder.addAccounts(client, login, signedIn, denied) ?? login;
        };
        return { work, end };
      },
    );
  }
}
