/** The clients' side of one run: it fills in what requests take from earlier answers, and keeps each user's cookies and log-in. */

import type { PlannedOperation, Stage } from "../../check/checkers/reruns.ts";
import type { NodeId } from "../../protocol.ts";
import { type Answer, type Call, filledIn, isSuccess } from "./call.ts";
import { withCookies } from "./http.ts";
import type { Settings } from "./settings.ts";

export interface Sending {
  /** The id by which later requests refer to its answer. */
  readonly id: string;
  readonly call: Call;
  /** Default: the first client. */
  readonly client?: NodeId;
  readonly afterUs?: number;
  /** Instead of the one that the request's `server` chooses among those that listen. */
  readonly host?: NodeId;
  /** Its answer changes no cookie and no log-in. */
  readonly isUnheard?: boolean;
}

/** "unsent": an answer that it needs is missing. "silent": it got no answer. */
export type Outcome = Answer | "unsent" | "silent";

export const answerIn = (outcome: Outcome | undefined): Answer | undefined => (typeof outcome === "object" ? outcome : undefined);

interface User {
  headers: Readonly<Record<string, string>>;
  readonly cookies: Map<string, string>;
  login?: Sending;
}

/** The id of a repeated request in the history. It begins as those of probes do, which reports do not count as planned. */
const repeatedId = (id: string, nth: number): string => `probe-${id}-${nth}`;

/** The id in the plan of an operation of the history. */
export const plannedId = (id: string): string => /^probe-(.*)-\d+$/.exec(id)?.[1] ?? id;

export class Session {
  readonly stage: Stage;
  private readonly port: number | undefined;
  private readonly answers = new Map<string, Answer>();
  private readonly users = new Map<string, User>();
  private readonly sent = new Map<string, number>();
  private hasBegun = false;

  constructor(stage: Stage, { port }: Settings) {
    this.stage = stage;
    this.port = port;
  }

  /** Whether any request has had an answer. */
  get isAnswered(): boolean {
    return this.answers.size > 0;
  }

  /** Sends the requests at once, each after its delay, and waits for all. */
  sendAll(all: readonly Sending[]): Outcome[] {
    const hosts = this.hosts();
    const operations = all.map(
      ({ id, call, client = this.stage.clients[0]!, afterUs = 0, host }): PlannedOperation | undefined => {
        const filled = filledIn(call, (other) => this.answers.get(other));
        if (filled === undefined) return undefined;
        const { grants: _, renews: __, server = 0, ...request } = filled;
        const user = this.userOf(call);
        const headers = withCookies({ ...user.headers, ...request.headers }, user.cookies);
        const nth = (this.sent.get(id) ?? 0) + 1;
        this.sent.set(id, nth);
        const op = {
          ...request,
          ...(Object.keys(headers).length > 0 && { headers }),
          ...this.address(host ?? hosts[server % hosts.length]),
        };
        return { id: nth === 1 ? id : repeatedId(id, nth), client, atUs: this.stage.nowUs + afterUs, op };
      },
    );
    const ended = [...this.stage.perform(operations.filter((operation) => operation !== undefined))];
    return all.map((sending, i) => {
      if (operations[i] === undefined) return "unsent";
      const operation = ended.shift();
      if (operation?.outcome !== "ok") return "silent";
      this.hear(sending, operation.output as Answer);
      return operation.output as Answer;
    });
  }

  send(sending: Sending): Outcome {
    return this.sendAll([sending])[0]!;
  }

  /** Logs the request's user in again. False if there is no way to, or it failed. */
  renew(call: Call): boolean {
    const { login } = this.userOf(call);
    return login !== undefined && isSuccess(answerIn(this.send(login)));
  }

  /** Has the first client do something other than a request. Undefined if that failed. */
  step(f: string, fields: object = {}): unknown {
    const op = { f, ...fields, ...this.address(this.hosts()[0]) };
    const id = `probe-${f}-${this.sent.size}`;
    this.sent.set(id, 1);
    return this.stage.perform([{ id, client: this.stage.clients[0]!, atUs: this.stage.nowUs, op }])[0]?.output;
  }

  private hosts(): readonly NodeId[] {
    const hosts = this.stage.awaitServers(this.hasBegun ? "one" : "all");
    this.hasBegun = true;
    return hosts;
  }

  private address(host: NodeId | undefined): object {
    return { host: host ?? "the app", ...(this.port !== undefined && { port: this.port }) };
  }

  private userOf({ user = "" }: Call): User {
    const known = this.users.get(user) ?? { headers: {}, cookies: new Map<string, string>() };
    this.users.set(user, known);
    return known;
  }

  /** Cookies from a group are dropped, or one of its requests would carry those of another when they are sent in turn. */
  private hear(sending: Sending, answer: Answer): void {
    const { id, call, isUnheard } = sending;
    if (!this.answers.has(id) || !isSuccess(this.answers.get(id))) this.answers.set(id, answer);
    if (isUnheard === true || call.group !== undefined) return;
    const user = this.userOf(call);
    for (const line of answer.cookies ?? []) {
      const pair = line.split(";")[0]!;
      const name = pair.split("=")[0]!;
      if (pair === `${name}=`) user.cookies.delete(name);
      else user.cookies.set(name, pair);
    }
    if (!isSuccess(answer)) return;
    const granted = filledIn({ headers: call.grants ?? {} }, (other) => (other === "o0" ? answer : this.answers.get(other)));
    user.headers = { ...user.headers, ...granted?.headers };
    if (call.renews === true) user.login = { id, call };
  }
}
