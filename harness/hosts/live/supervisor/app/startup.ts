/** Starts the processes of an app's live run in order, and waits until each is ready. */

import { setTimeout as sleep } from "node:timers/promises";
import { jsonLine } from "../../../../text/json-line.ts";
import { readMessage } from "../../../common/maelstrom/messages.ts";
import { dial } from "../../inside/guard.ts";
import type { ClientResponse, NodeNews, Question } from "../../orders.ts";
import type { Child } from "../child.ts";
import type { DatabaseUse } from "../database-use.ts";
import { addressOf } from "./command-node.ts";
import { type Member, nodesOf, type RunContext } from "./context.ts";
import type { AppNetwork } from "./network.ts";

/** How long a role may take to get ready. A program under Node that clients do not ask may never listen, and gets only a moment. */
const patienceMs = { ready: 40_000, unasked: 1_500 };
const lookEveryMs = 25;

export class Startup {
  private readonly run: RunContext;
  private readonly network: AppNetwork;
  private readonly databaseUse: DatabaseUse;
  /** By client: the result of its first `setup`. */
  private readonly sessions = new Map<string, ClientResponse>();

  constructor(run: RunContext, network: AppNetwork, databaseUse: DatabaseUse) {
    this.run = run;
    this.network = network;
    this.databaseUse = databaseUse;
  }

  /** Notices when the output of a client or of a database server says that it is ready. */
  observe(news: NodeNews): void {
    const member = this.run.members.get(news.node);
    const session = news.kind === "line" && !this.sessions.has(news.node) ? this.sessionIn(news.text) : undefined;
    if (session !== undefined) this.sessions.set(news.node, session);
    if (news.kind === "log" && member?.service?.isReady.test(news.text)) this.open(member, ...member.ports![0]!);
  }

  private sessionIn(line: string): ClientResponse | undefined {
    if (this.run.app.client === undefined)
      return /^\{"(?:un)?prepared"/.test(line) ? (JSON.parse(line) as ClientResponse) : undefined;
    // The client's node reports any other response.
    const message = readMessage(line);
    return typeof message !== "string" && message.body.type === "init_ok" ? { prepared: null } : undefined;
  }

  /** Starts the process of a node, for the first time or again. */
  async start(id: string): Promise<void> {
    const child = this.run.supervisor.child(id);
    const member = this.run.members.get(id);
    void child.start();
    if (member === undefined) {
      // The node of a native client repeats `init` by itself.
      if (this.run.app.client === undefined) this.ask(child, false);
      return;
    }
    const [first, ...others] = member.ports ?? [];
    // A server may need its peers before it takes clients.
    for (const [port, real] of others) await this.network.proxies.open(id, port, real);
    if (first !== undefined && member.service === undefined) void this.openWhenListening(member, first);
  }

  /** Databases first, and then the roles from the last to the first, which faces the clients. Neighbours under Node start together. */
  groups(): Member[][] {
    const all = [...this.run.members.values()].reverse();
    const groups = [all.filter(({ service }) => service !== undefined)];
    let last: Member | undefined;
    for (const member of all.filter(({ service }) => service === undefined)) {
      const joins = last !== undefined && (last.role === member.role || (last.ports === undefined && member.ports === undefined));
      if (joins) groups.at(-1)!.unshift(member);
      else groups.push([member]);
      last = member;
    }
    return groups;
  }

  /** Starts a server for the first time, and waits until it is ready. */
  async startFirst(member: Member): Promise<void> {
    const { child, role, ports } = member;
    await member.before?.();
    await this.run.supervisor.inTurn(() => this.start(child.id));
    const mustListen = ports === undefined ? role === this.run.spec.asked && this.run.app.ready === undefined : ports.length > 0;
    const until = performance.now() + (mustListen ? patienceMs.ready : patienceMs.unasked);
    while (member.isReady !== true && child.code === undefined && performance.now() < until) await sleep(lookEveryMs);
    if (child.code !== undefined && (child.code !== 0 || mustListen)) {
      const hint = child.code === 0 ? "; a server must stay in the foreground" : "";
      throw this.run.supervisor.failureOf(child, `exited with code ${child.code} while it was starting${hint}`);
    }
    if (mustListen && member.isReady !== true) {
      const hint = ports === undefined || member.service !== undefined ? "" : "; it must listen on 127.0.0.1 and node.port()";
      throw this.run.supervisor.failureOf(child, `did not listen within ${patienceMs.ready / 1000} s${hint}`);
    }
    await member.after?.();
  }

  private async openWhenListening(member: Member, [port, real]: readonly [number, number]): Promise<void> {
    for (const { pid } = member.child; pid !== undefined && member.child.pid === pid; await sleep(lookEveryMs)) {
      const socket = dial(real);
      const isOpen = await new Promise((done) => socket.on("connect", () => done(true)).on("error", () => done(false)));
      socket.destroy();
      if (isOpen) return this.open(member, port, real);
      this.network.isolated?.ownFailure();
    }
  }

  /** Opens the proxy of a server that has begun to listen on the port `real`. */
  open(member: Member, port: number, real: number): void {
    const { child, service } = member;
    const { pid } = child;
    void this.run.supervisor.inTurn(async () => {
      if (pid === undefined || child.pid !== pid) return;
      await this.network.proxies.open(child.id, port, this.databaseUse.observed(child.id, member.gated ?? real), service);
      this.run.supervisor.tell({ kind: "listens", server: child.id });
      member.isReady = true;
      member.hasListened = true;
    });
  }

  private ask(client: Child, isFirst: boolean): void {
    const response = this.sessions.get(this.run.spec.clients[0]!);
    const first = response !== undefined && "prepared" in response ? (response.prepared ?? undefined) : undefined;
    client.write(jsonLine({ ask: "prepare", isFirst, first } satisfies Question));
  }

  private init({ id }: Child): void {
    const { spec, members, supervisor } = this.run;
    const servers = nodesOf(spec, spec.asked).filter(
      (server) => members.get(server)!.ports?.length && members.get(server)!.service === undefined,
    );
    const addresses = Object.fromEntries(servers.map((server) => [server, addressOf(this.run, this.network, server)]));
    supervisor.tell({ kind: "init", node: id, addresses });
  }

  /** Waits until a client has imported the app's file and has run its `setup`, or as a native client has responded to `init`. */
  async prepare(client: Child): Promise<void> {
    const isNative = this.run.app.client !== undefined;
    if (isNative) this.init(client);
    else this.ask(client, client.id === this.run.spec.clients[0]);
    const until = performance.now() + 2 * patienceMs.ready;
    while (!this.sessions.has(client.id) && client.code === undefined && performance.now() < until) await sleep(lookEveryMs);
    const response = this.sessions.get(client.id);
    if (response === undefined)
      throw this.run.supervisor.failureOf(
        client,
        isNative ? "did not respond to init" : "did not finish the import of the app's file, or its `setup`",
      );
    if ("unprepared" in response) throw new Error(`${client.id} could not begin: ${response.unprepared}`);
  }
}
