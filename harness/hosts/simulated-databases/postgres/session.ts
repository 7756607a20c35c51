/**
 * One client connection to PostgreSQL. It handles the startup message, and then passes the client's messages to its backend one
 * statement at a time.
 */

import type { Statement } from "../../../sim/model/trace.ts";
import { fatal, letterOf, message, split, stringsOf } from "../../common/postgres-wire.ts";
import type { Backend, BackendWait } from "./engine/engine.ts";
import type { Listener, Postmaster } from "./engine/postmaster.ts";
import { StatementReader } from "./statements.ts";

/** The other end of a connection. */
export interface Client {
  /** The name of its node; "" for seedquake's own sessions, which outages do not refuse. */
  readonly node: string;
  send(bytes: Buffer): void;
  close(): void;
  statement(statement: Omit<Statement, "from" | "connection">): void;
}

/** The server, as a session sees it. */
export interface Host {
  readonly postmaster: Postmaster;
  /** Set while it takes no clients. */
  readonly phase: "starting up" | "shutting down" | undefined;
  nodeOf(pid: number): string | undefined;
}

/** What a first message may hold in place of the protocol's version. */
const [cancelRequest, tlsRequest, gssRequest] = [80_877_102, 80_877_103, 80_877_104];
const longestGreeting = 10_000;
const terminate = message("X");
const takesLocks = /\b(?:insert|update|delete|merge|share)\b|lock/i;

export class Session implements Listener {
  backend: Backend | undefined;
  readonly client: Client;
  isOver = false;
  private readonly postmaster: Postmaster;
  private readonly host: Host;
  /** Like a reloaded configuration, this takes effect before its next statement. */
  private isDemotionDue = false;
  private readonly reader = new StatementReader();
  private rest: Buffer = Buffer.alloc(0);
  private readonly queue: Buffer[] = [];
  private responses: Buffer[] = [];
  private isGreeting = true;
  private hasHungUp = false;
  private blockers = "";

  constructor(host: Host, client: Client) {
    this.postmaster = host.postmaster;
    this.host = host;
    this.client = client;
  }

  /** Makes its transactions read-only, from the next one on. */
  demote(): void {
    this.isDemotionDue = true;
  }

  receive(bytes: Buffer): void {
    this.rest = Buffer.concat([this.rest, bytes]);
    while (this.backend === undefined && !this.isOver && this.rest.length >= 8) {
      const length = this.rest.readInt32BE(0);
      if (length < 8 || length > longestGreeting) this.ended();
      if (this.isOver || this.rest.length < length) return;
      const first = this.rest.subarray(0, length);
      this.rest = this.rest.subarray(length);
      this.greet(first);
    }
    if (this.backend === undefined) return;
    const [whole, rest] = split(this.rest);
    this.rest = rest;
    for (const one of whole) this.queue.push(one);
  }

  /** As on a real server, a statement that waits goes on waiting, and the backend notices only when it next reads. */
  hangUp(): void {
    if (this.backend === undefined) this.ended();
    else if (!this.hasHungUp) this.queue.push(terminate);
    this.hasHungUp = true;
  }

  private greet(first: Buffer): void {
    const code = first.readInt32BE(4);
    // The simulated TLS encrypts nothing, so a client that insists on it goes on as any other.
    if (code === tlsRequest || code === gssRequest) this.client.send(Buffer.from(code === tlsRequest ? "S" : "N"));
    else if (code === cancelRequest) {
      if (first.length >= 12) this.postmaster.signal(first.readInt32BE(8), "cancel");
      this.ended();
    } else if (this.host.phase !== undefined && this.client.node !== "") {
      this.client.send(fatal("57P03", `the database system is ${this.host.phase}`));
      this.ended();
    } else {
      const words = first.toString("utf8", 8).split("\0");
      const pairs = words.flatMap((name, i) => (i % 2 === 0 && name !== "" ? [[name, words[i + 1] ?? ""] as const] : []));
      const { user = "", options = "" } = Object.fromEntries(pairs);
      const switches = [...options.matchAll(/(?:-c\s*|--)([\w.-]+)=((?:\\.|\S)*)/g)].map(
        ([, name, value]) => [name!.replaceAll("-", "_"), value!.replace(/\\(.)/g, "$1")] as const,
      );
      const settings = pairs.filter(([name]) => !/^(?:user|database|options|replication|_pq_\..*)$/.test(name));
      this.postmaster.connect(user, [...switches, ...settings], (backend) => {
        this.backend = backend;
        return this;
      });
    }
  }

  /** Gives the backend the messages of the next statement. False if there are none, or if it is busy. */
  advance(): boolean {
    const { backend, queue } = this;
    if (backend === undefined || queue.length === 0 || !this.postmaster.isReady(backend)) return false;
    // The rows of COPY are given all at once, because each wait for more would be replayed.
    const isCopying = backend.wait !== undefined;
    const last = queue.findIndex((one) => (isCopying ? !"dHS".includes(letterOf(one)) : "QE".includes(letterOf(one))));
    if (last < 0 && isCopying) return false;
    if (this.isDemotionDue && !isCopying) {
      this.isDemotionDue = false;
      this.postmaster.setDefault(backend, "default_transaction_read_only", "on");
    }
    let count = last < 0 ? queue.length : last + 1;
    while (count < queue.length && "SH".includes(letterOf(queue[count]!))) count++;
    const messages = queue.splice(0, count);
    for (const one of messages) this.reader.asked(one);
    this.postmaster.feed(backend, Buffer.concat(messages), takesLocks.test(this.reader.text ?? ""));
    return true;
  }

  said(bytes: Buffer): void {
    for (const one of this.reader.answered(bytes)) this.responses.push(one);
  }

  waits({ blockers, lockOn }: BackendWait): void {
    const waitsFor = blockers.map((pid) => this.host.nodeOf(pid)).find((node) => node !== undefined);
    if (waitsFor !== undefined && blockers.join() !== this.blockers)
      this.state({ blocked: true, waitsFor, ...(lockOn && { lockOn }) });
    this.blockers = blockers.join();
    this.send();
  }

  done(): void {
    this.state(this.reader.outcome);
    this.reader.clear();
    this.backend?.tables.clear();
    this.blockers = "";
    this.send();
  }

  ended(): void {
    this.done();
    this.isOver = true;
    this.client.close();
  }

  private state(outcome: Partial<Statement>): void {
    const { text, verb, clauses } = this.reader;
    if (text === undefined) return;
    const reads: string[] = [];
    const writes: string[] = [];
    for (const [name, isWritten] of this.backend!.tables) (isWritten ? writes : reads).push(name);
    this.client.statement({
      language: "sql",
      verb,
      text,
      ...(clauses && { clauses }),
      ...outcome,
      ...(reads.length === 0 ? {} : { reads }),
      ...(writes.length === 0 ? {} : { writes }),
    });
  }

  private send(): void {
    if (this.responses.length === 0) return;
    const responses = this.isGreeting ? greetingOf(this.responses, this.backend!.pid) : this.responses;
    this.isGreeting = false;
    this.responses = [];
    this.client.send(Buffer.concat(responses));
  }
}

/** One greeting from all that a backend said when it was started and when it took the client's settings. */
function greetingOf(said: readonly Buffer[], pid: number): Buffer[] {
  const errors = said.filter((one) => letterOf(one) === "E");
  if (errors.length > 0) return errors;
  const settings = new Map(said.filter((one) => letterOf(one) === "S").map((one) => [stringsOf(one, 1)[0], one]));
  const key = Buffer.alloc(8);
  key.writeInt32BE(pid);
  return [message("R", Buffer.alloc(4)), ...settings.values(), message("K", key), message("Z", "I")];
}
