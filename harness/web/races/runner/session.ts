/** The clients' side of one run: it fills in what requests take from earlier responses, and keeps each user's cookies and log-in. */

import type { Preemption } from "../../../check/checkers/instruments.ts";
import type { RecordedOperation } from "../../../check/checkers/recording.ts";
import type { PlannedOperation, ScriptedRun } from "../../../check/checkers/reruns.ts";
import { finalRequestId, finalRequestParts } from "../../../check/final-requests.ts";
import { storeCookies } from "../../../hosts/common/api-client/cookies.ts";
import { type Command, startedNodeOf, withCookies } from "../../../hosts/common/api-client/http.ts";
import type { NodeId } from "../../../protocol.ts";
import { type ApiResponse, type Call, filledIn, isSuccess } from "../call.ts";
import type { Settings } from "../settings.ts";

export interface PlannedRequest {
  /** The id by which later requests refer to its response. */
  readonly id: string;
  readonly call: Call;
  /** Default: the first client. */
  readonly client?: NodeId;
  readonly afterUs?: number;
  /** Instead of the one that the request's `server` chooses among those that listen. */
  readonly host?: NodeId;
  /** Its response changes no cookie and no log-in. */
  readonly ignoresCookies?: boolean;
}

/** "unsent": a response that it needs is missing. "silent": it got no response. */
export type Outcome = ApiResponse | "unsent" | "silent";

export const responseIn = (outcome: Outcome | undefined): ApiResponse | undefined =>
  typeof outcome === "object" ? outcome : undefined;

interface User {
  headers: Readonly<Record<string, string>>;
  readonly cookies: Map<string, string>;
  login?: PlannedRequest;
}

/** The id of a repeated request in the history. It begins as those of final requests do, which reports do not count as planned. */
const repeatedId = (id: string, nth: number): string => finalRequestId(id, nth);

/** The id in the plan of an operation of the history. */
export const plannedId = (id: string): string => finalRequestParts(id)?.slice(0, -1).join("-") || id;

/** What the clients know at one moment. */
export interface SessionState {
  readonly responses: ReadonlyMap<string, ApiResponse>;
  readonly users: ReadonlyMap<string, User>;
  readonly history: readonly RecordedOperation[];
}

const copyOf = (users: SessionState["users"]): Map<string, User> =>
  new Map([...users].map(([name, user]) => [name, { ...user, cookies: new Map(user.cookies) }]));

export class Session {
  /** The operations that have ended, without those that a `restore` has undone. */
  history: RecordedOperation[] = [];
  readonly run: ScriptedRun;
  private readonly port: number | undefined;
  private responses = new Map<string, ApiResponse>();
  private users = new Map<string, User>();
  private readonly sent = new Map<string, number>();
  private hasBegun = false;

  constructor(run: ScriptedRun, { port }: Settings) {
    this.run = run;
    this.port = port;
  }

  /** Whether any request has had a response. */
  get hasAnyResponse(): boolean {
    return this.responses.size > 0;
  }

  save(): SessionState {
    return { responses: new Map(this.responses), users: copyOf(this.users), history: [...this.history] };
  }

  restore({ responses, users, history }: SessionState): void {
    this.responses = new Map(responses);
    this.users = copyOf(users);
    this.history = [...history];
  }

  /** Sends the requests and waits for all: at once, each after its delay, or with `preemptions` in the interleaving that those give. */
  sendAll(all: readonly PlannedRequest[], preemptions?: readonly (readonly Preemption[])[]): Outcome[] {
    const hosts = this.hosts();
    const operations = all.map(({ id, call, client = this.run.clients[0]!, afterUs = 0, host }): PlannedOperation | undefined => {
      const filled = filledIn(call, (other) => this.responses.get(other));
      if (filled === undefined) return undefined;
      const { grants: _, renews: __, server = 0, ...request } = filled;
      const user = this.userOf(call);
      const headers = withCookies({ ...user.headers, ...request.headers }, user.cookies);
      const op = {
        ...request,
        ...(Object.keys(headers).length > 0 && { headers }),
        ...this.address(host ?? hosts[server % hosts.length]),
      };
      return { id: this.idInHistory(id), client, atUs: this.run.nowUs + afterUs, op };
    });
    const sendable = operations.filter((operation) => operation !== undefined);
    // Nodes that are held nowhere start in lockstep, and not one after the other.
    const isLockstep = preemptions?.flat().length === 0 && all.every(({ call }) => startedNodeOf(call) !== undefined);
    const held = isLockstep ? undefined : preemptions?.filter((_, i) => operations[i] !== undefined);
    const ended = [...(held === undefined ? this.run.perform(sendable) : this.run.interleave(sendable, held))];
    this.history.push(...ended.filter((operation) => operation !== undefined));
    return all.map((planned, i) => {
      if (operations[i] === undefined) return "unsent";
      const operation = ended.shift();
      if (operation?.outcome !== "ok") return "silent";
      this.recordResponse(planned, operation.output as ApiResponse);
      return operation.output as ApiResponse;
    });
  }

  send(planned: PlannedRequest): Outcome {
    return this.sendAll([planned])[0]!;
  }

  /** Logs the request's user in again. False if the user has no log-in, or it failed. */
  renew(call: Call): boolean {
    const { login } = this.userOf(call);
    return login !== undefined && isSuccess(responseIn(this.send(login)));
  }

  /** Gives the first client a command. Its result is in the history. */
  command(id: string, command: Command): void {
    const op = { f: command.kind, command, ...this.address(this.hosts()[0]) };
    const [ended] = this.run.perform([{ id: this.idInHistory(id), client: this.run.clients[0]!, atUs: this.run.nowUs, op }]);
    if (ended !== undefined) this.history.push(ended);
  }

  private idInHistory(id: string): string {
    const nth = (this.sent.get(id) ?? 0) + 1;
    this.sent.set(id, nth);
    return nth === 1 ? id : repeatedId(id, nth);
  }

  private hosts(): readonly NodeId[] {
    const hosts = this.run.awaitServers(this.hasBegun ? "one" : "all");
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
  private recordResponse(planned: PlannedRequest, response: ApiResponse): void {
    const { id, call, ignoresCookies } = planned;
    if (!this.responses.has(id) || !isSuccess(this.responses.get(id))) this.responses.set(id, response);
    if (ignoresCookies === true || call.group !== undefined) return;
    const user = this.userOf(call);
    storeCookies(user.cookies, response.cookies);
    if (!isSuccess(response)) return;
    const granted = filledIn({ headers: call.grants ?? {} }, (other) => (other === "o0" ? response : this.responses.get(other)));
    user.headers = { ...user.headers, ...granted?.headers };
    if (call.renews === true) user.login = { id, call };
  }
}
