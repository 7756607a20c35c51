/**
 * Without isolation, nothing keeps a `command` from the user's own database. These guards end such a run as early as they can: a setup command
 * must connect to our server, no request may change data before the app has done so, and no process may be connected to another such server.
 */

import { createHash } from "node:crypto";
import { appendFileSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import type { Duplex } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import type { Permit, WriteNews } from "../../common/api-client/permits.ts";
import type { App } from "../../common/define.ts";
import { runsNatively } from "../../common/native-roles.ts";
import type { DatabaseGate } from "../gate/gate.ts";
import { dial, serve } from "../inside/guard.ts";
import type { AppFiles, RunSpec } from "../orders.ts";
import { Connections } from "./connections.ts";
import { familyOf, signal } from "./family.ts";
import type { Destination } from "./links.ts";

export interface GuardSite {
  /** The processes of the app's programs and of its setup commands. */
  pids(): readonly number[];
  /** Whether a server or a proxy of this run listens on the port. */
  isOwnPort(port: number): boolean;
  fail(sentence: string): void;
}

/** How often connections are listed, in ms: while the app starts for the first time, and later. They are also listed before each write. */
const scanEveryMs = { first: 5, later: 100 };
/** How long the app gets to use our server before the run ends. It may write after its response, or be serving another client's read. */
const graceMs = 1_500;
/** A request that got a 5xx or no response may have created something too. */
const maxFailedCreations = 3;
/** Some POST requests need no database. */
const maxWritesWithoutStatement = 3;

const advice = "pass node.address() under `env`, and check that no setting of the project overrides it";

export class DatabaseUse {
  /** Whether clients need a permit for each request that can change data. */
  readonly guardsWrites: boolean;
  private readonly site: GuardSite;
  /** The name of the service of each node that is a database. */
  private readonly services: ReadonlyMap<string, string>;
  /** The app must use one of these. */
  private readonly main: readonly string[];
  /** The nodes whose connections do not show what the app does. */
  private readonly others: ReadonlySet<string>;
  /** What has been found out is kept in files that begin with this, since each start of the app has a supervisor of its own. */
  private readonly path: string;
  private readonly isIsolated: boolean;
  private readonly hasCommandRole: boolean;
  private readonly scans: boolean;
  private readonly connections = new Connections();
  private readonly connectionCounts = new Map<string, number>();
  private readonly open = new Set<Duplex>();
  private hasClients = false;
  private wasConfirmed: boolean;
  private isCreating = false;
  private refusal: string | undefined;

  constructor(
    { roles }: App,
    { servers, clients, env, old }: RunSpec,
    { kept, bundle, from, isIsolated }: AppFiles,
    site: GuardSite,
  ) {
    this.site = site;
    this.services = new Map(
      servers.flatMap(({ id, role }) => {
        const fields = roles[role]!;
        return "service" in fields ? [[id, fields.service] as const] : [];
      }),
    );
    const all = [...this.services.keys()];
    // Sessions in Redis do not show where the data is.
    const main = all.filter((id) => this.services.get(id) !== "redis");
    this.main = main.length > 0 ? main : all;
    this.others = new Set([...all, ...clients]);
    const hasSetupCommand = (role: object): boolean => "options" in role && "command" in Object(Object(role.options).setup);
    this.isIsolated = isIsolated;
    this.hasCommandRole = all.length > 0 && Object.values(roles).some(runsNatively);
    this.guardsWrites = this.hasCommandRole && !this.isIsolated;
    this.scans = !this.isIsolated && (this.hasCommandRole || Object.values(roles).some(hasSetupCommand));
    const hash = createHash("sha256").update(JSON.stringify([bundle, from, env, old !== undefined]));
    this.path = join(kept, `database-use-${hash.digest("hex").slice(0, 16)}`);
    this.wasConfirmed = existsSync(`${this.path}.confirmed`);
  }

  /** Call it before any process starts. @throws the sentence with which an earlier start was ended */
  begin(): void {
    if (existsSync(`${this.path}.refused`)) throw new Error(readFileSync(`${this.path}.refused`, "utf8"));
    const scan = (): void => {
      this.refuseOtherServers();
      if (this.refusal === undefined)
        setTimeout(scan, this.hasClients || this.wasConfirmed ? scanEveryMs.later : scanEveryMs.first).unref();
    };
    if (this.scans) scan();
  }

  /** From now on, a connection counts even after it has been closed. An earlier one may have been that of a start script's migration. */
  clientsBegin(): void {
    this.hasClients = true;
  }

  /** Returns a destination that also records who connects to this node. */
  observed(node: string, destination: Destination): Destination {
    if (!this.scans || !this.services.has(node)) return destination;
    return (from) => {
      const far = typeof destination === "number" ? dial(destination, { allowHalfOpen: true }) : destination(from);
      this.count(node);
      if (!this.main.includes(node) || this.others.has(from)) return far;
      if (this.hasClients) this.confirm();
      else this.open.add(far.once("close", () => this.open.delete(far)));
      return far;
    };
  }

  /** Runs the setup command of a database, whose server is on `real`. `run` gets a port that leads there. @throws if the command never connects */
  async runSetup(node: string, real: number, command: readonly unknown[], run: (port: number) => Promise<void>): Promise<void> {
    if (this.isIsolated) return run(real);
    const relay = createServer({ allowHalfOpen: true, noDelay: true }, (near) => {
      this.count(node);
      const far = dial(real, { allowHalfOpen: true });
      near.on("error", () => far.destroy()).pipe(far);
      far.on("error", () => near.destroy()).pipe(near);
    });
    const before = this.connectionCounts.get(node);
    const outcome = await run(await serve(relay, 0)).catch((error: Error) => error);
    relay.close();
    this.open.clear();
    const hasConnected = this.connectionCounts.get(node) !== before;
    if (outcome instanceof Error && hasConnected) throw outcome;
    // Also after a failure, so that no later start runs the command again.
    const what = outcome instanceof Error ? `${outcome.message}; it` : `the setup command \`${command.join(" ")}\``;
    if (!hasConnected)
      this.stop(
        `${what} never connected to ${node}, so it may have changed a database of your own; make it read its address from DATABASE_URL, or from a variable under \`env\``,
      );
    if (this.refusal !== undefined) throw new Error(this.refusal);
  }

  /** Replies to a client that is about to send a write, or has sent the one that should show where the app's data is. */
  async permit(news: WriteNews): Promise<Permit> {
    this.refuseOtherServers();
    if (news.status !== undefined) await this.judgeCreation(news, news.status);
    else {
      const untilMs = performance.now() + graceMs;
      while (this.refusal === undefined && !this.isConfirmed()) {
        if (!this.isCreating && news.harm !== "change") {
          this.isCreating = true;
          return "report";
        }
        if (!this.isCreating && performance.now() > untilMs)
          this.stop(
            `${news.write} was not sent, because the app has not connected to ${this.main.join(" or ")}, and may be using a database of your own; ${advice}. If that is already correct, let \`ready\` send a request that reads from the database`,
          );
        await sleep(scanEveryMs.first);
        this.refuseOtherServers();
      }
    }
    return this.refusal === undefined ? "send" : "refused";
  }

  /** Called after each response of the workload `api`. An app may be connected to our server, and still keep its data elsewhere. */
  check({ reached, writeCount }: DatabaseGate): void {
    if (!this.hasCommandRole || writeCount < maxWritesWithoutStatement || this.main.some((id) => reached.has(id))) return;
    const risk = this.isIsolated ? "keeps its data where it cannot be rewound" : "may be changing a database of your own";
    this.stop(
      `${writeCount} writes have succeeded, but no request has sent a statement to ${this.main.join(" or ")}, so the app ${risk}; ${advice}`,
    );
  }

  private async judgeCreation({ write, harm }: WriteNews, status: number): Promise<void> {
    const isRejected = status >= 400 && status < 500;
    if (harm === "create" && !isRejected && !this.isConfirmed()) {
      const hasSucceeded = status > 0 && status < 400;
      appendFileSync(`${this.path}.failed`, ".");
      if (hasSucceeded || readFileSync(`${this.path}.failed`).length >= maxFailedCreations) {
        const untilMs = performance.now() + graceMs;
        while (!this.isConfirmed() && performance.now() < untilMs) await sleep(scanEveryMs.first);
        if (!this.isConfirmed())
          this.stop(
            `${write} got ${status || "no response"} without a connection to ${this.main.join(" or ")}, so the app may be changing a database of your own, and no further request was sent; ${advice}`,
          );
      }
    }
    this.isCreating = false;
  }

  private count(node: string): void {
    this.connectionCounts.set(node, (this.connectionCounts.get(node) ?? 0) + 1);
  }

  private confirm(): void {
    if (!this.wasConfirmed) writeFileSync(`${this.path}.confirmed`, "");
    this.wasConfirmed = true;
  }

  private isConfirmed(): boolean {
    if (this.open.size > 0) this.confirm();
    return this.wasConfirmed;
  }

  private refuseOtherServers(): void {
    if (this.refusal !== undefined) return;
    for (const { program, address, port, service } of this.connections.heldBy(this.site.pids())) {
      const [node] = [...this.services].find(([, one]) => one === service) ?? [];
      if (node === undefined || (address.startsWith("127.0.0.1:") && this.site.isOwnPort(port!))) continue;
      this.stop(
        `${program} is connected to the ${service} server at ${address}, which is not ${node} and may be a database of your own, so the run was stopped; ${advice}`,
      );
    }
  }

  /** The programs are paused at once, because it takes a moment until the run has ended and kills them. */
  private stop(sentence: string): void {
    if (this.refusal !== undefined) return;
    this.refusal = sentence;
    for (const pid of this.site.pids().flatMap(familyOf)) signal(pid, "SIGSTOP");
    writeFileSync(`${this.path}.refused`, sentence);
    this.site.fail(sentence);
  }
}
