/** A counter whose owner names no successor when it is removed. */

import type { Context, MembershipChange, Node, NodeId, Protocol, Request } from "seedquake";

type State = { type: "state"; version: number; owner: NodeId; members: readonly NodeId[]; sum: number };
type Op = { f: "read" } | { f: "add"; value: number };

export class Counter implements Node<State, Op> {
  readonly ctx: Context<State>;
  state!: State;

  constructor(ctx: Context<State>) {
    this.ctx = ctx;
  }

  onStart(): void {
    const members = this.ctx.nodes(); // The initial members, also on a spare.
    this.state = this.ctx.disk.read<State>("state") ?? { type: "state", version: 0, owner: members[0]!, members, sum: 0 };
    this.onTimer();
  }

  onTimer(): void {
    this.ctx.broadcast(this.state, this.state.members);
    this.ctx.setTimer("gossip", 100);
  }

  onMessage(_from: NodeId, state: State): void {
    if (state.version > this.state.version) this.save(state);
  }

  onRequest(request: Request<Op>): void {
    const { ctx, state } = this;
    if (!state.members.includes(ctx.id)) return;
    if (state.owner !== ctx.id) ctx.redirect(request, state.owner);
    else if (request.op.f === "read") ctx.reply(request, state.sum);
    else this.commit(request, { sum: state.sum + request.op.value });
  }

  onMembershipChange(request: Request<MembershipChange>): void {
    const { ctx, state } = this;
    const { f, server } = request.op;
    const others = state.members.filter((member) => member !== server);
    if (state.owner !== ctx.id) ctx.redirect(request, state.owner);
    else if (f === "add") this.commit(request, { members: [...others, server] });
    else if (others.length === 0) ctx.fail(request, "the last member cannot be removed");
    else this.commit(request, { members: others, owner: ctx.id });
  }

  commit(request: Request, changes: Partial<State>): void {
    this.save({ ...this.state, ...changes, version: this.state.version + 1 });
    this.ctx.reply(request, null);
  }

  save(state: State): void {
    this.state = state;
    this.ctx.disk.write("state", state);
    this.ctx.disk.sync();
  }
}

export const protocol: Protocol = {
  name: "owned-counter",
  description: "A counter that one member owns, even after its removal.",
  transport: "datagram",
  roles: [{ name: "server", default: 3, min: 1, membership: true }],
  workloads: ["counter"],
  client: { target: "leader", tryMs: 300, timeoutMs: 1_000, retry: false },
  tolerates: () => ({ wiped: 0 }),
  invariants: [],
  mutants: [],
  create: (ctx) => new Counter(ctx as Context<State>),
};
