/** The master (§3.2): it removes silent servers from the chain and adds returning ones at the tail. Its replicas agree by Raft. */

import type { Context, Ms, Node, NodeId, Options, Request } from "../../harness/protocol.ts";
import { type HostedRaft, hostRaft, type StateMachine } from "../raft/index.ts";
import type { Configuration, Heartbeat, Stamp } from "./messages.ts";

type Command = { readonly f: "configure"; readonly next: Configuration } | { readonly f: "renew"; readonly since: Stamp };

/** A change counts only if it was made from the latest configuration. */
const machine: StateMachine<Configuration, Command> = {
  init: { epoch: 0, chain: [], isExtending: false },
  apply(current, command) {
    const next = command.f === "configure" && command.next.epoch === current.epoch + 1 ? command.next : current;
    return [next, next];
  },
  isRead: ({ f }) => f === "renew",
};

export class Master implements Node {
  protected readonly ctx: Context;
  private readonly leaseMs: Ms;
  private readonly raft: HostedRaft<Configuration, Command>;
  private configuration = machine.init;

  // While this master leads.
  private term: number | undefined;
  protected electedAtMs: Ms = 0;
  protected readonly heardAtMs = new Map<NodeId, Ms>();
  private isChanging = false;
  private serial = 0;

  constructor(ctx: Context, options: Options) {
    this.ctx = ctx;
    this.leaseMs = options["lease"] as Ms;
    // Leases are renewed by Raft's read index, whatever the chain's own option of that name says.
    this.raft = hostRaft(
      ctx,
      { ...options, reads: "index" },
      {
        machine,
        applied: (_command, _result, configuration) => {
          this.configuration = configuration;
          ctx.fact("configured", configuration);
        },
        answered: ({ client, op }, configuration) => {
          if (op.f === "renew") ctx.send(client, { type: "Lease", configuration, since: op.since });
          else this.isChanging = false;
        },
        redirected() {},
        elected: (term) => {
          this.term = term;
          this.electedAtMs = ctx.elapsed();
          this.heardAtMs.clear();
          this.isChanging = false;
        },
        deposed: () => {
          this.term = undefined;
        },
      },
    );
  }

  onStart(): void {
    this.raft.onStart();
  }

  onTimer(name: string): void {
    this.raft.onTimer(name);
  }

  onMessage(from: NodeId, message: { readonly type: string }): void {
    if (message.type === "Heartbeat") this.onHeartbeat(from, message as Heartbeat);
    else this.raft.onMessage(from, message);
  }

  /** No lease is renewed during a change, which may be the removal of this very server. */
  private onHeartbeat(from: NodeId, { sent, caughtUpIn }: Heartbeat): void {
    if (this.term === undefined || this.isChanging) return;
    this.heardAtMs.set(from, this.ctx.elapsed());
    const next = this.change(from, caughtUpIn);
    if (next !== undefined) {
      this.isChanging = true;
      this.propose(`${this.ctx.id} in term ${this.term}`, { f: "configure", next });
    }
    // Raft answers a read only while this master still leads.
    else this.propose(from, { f: "renew", since: sent });
  }

  /** One step toward a chain of all servers that are alive. */
  private change(from: NodeId, caughtUpIn: number): Configuration | undefined {
    const { chain, isExtending } = this.configuration;
    const epoch = this.configuration.epoch + 1;
    if (chain.length === 0) return { epoch, chain: [...this.ctx.nodes("server")], isExtending };
    const newTail = isExtending ? chain.at(-1) : undefined;
    const failed = chain.find((server) => this.hasFailed(server) && this.mayRemove(server, newTail));
    if (failed !== undefined) {
      this.ctx.sometimes(`${failed === chain[0] ? "head" : failed === chain.at(-1) ? "tail" : "middle"} removed`);
      return { epoch, chain: chain.filter((server) => server !== failed), isExtending: isExtending && failed !== newTail };
    }
    if (from === newTail && caughtUpIn === epoch - 1) return { epoch, chain, isExtending: false };
    if (isExtending || chain.includes(from)) return undefined;
    this.ctx.sometimes("chain extended");
    return { epoch, chain: [...chain, from], isExtending: true };
  }

  /** A new leader does not know which leases its predecessor gave, so it counts from its election. */
  protected hasFailed(server: NodeId): boolean {
    return this.ctx.elapsed() > (this.heardAtMs.get(server) ?? this.electedAtMs) + this.leaseMs;
  }

  /** The last server with the whole history stays, and the chain waits for it. */
  protected mayRemove(server: NodeId, newTail: NodeId | undefined): boolean {
    return this.configuration.chain.some((other) => other !== server && other !== newTail);
  }

  private propose(client: NodeId, op: Command): void {
    const serial = ++this.serial;
    const request: Request<Command> = { id: `${client}#${serial}`, client, serial, op };
    this.raft.onRequest(request);
  }

  inspect(): unknown {
    return { ...this.configuration, raft: this.raft.inspect() };
  }
}
