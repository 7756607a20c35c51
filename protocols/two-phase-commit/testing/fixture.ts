/** One node of two-phase commit with its fake ctx, and methods that send it events. Accounts a1, a2, a3 live at the participants in turn. */

import type { Node, NodeId, Options } from "../../../harness/protocol.ts";
import { twoPhaseCommit } from "../index.ts";
import type { Message, Op, Txn, Work } from "../messages.ts";
import { FakeContext, FakeDisk } from "./fake-context.ts";

const options: Options = {
  "vote-timeout": 150,
  "re-send": 100,
  "in-doubt": 200,
  cooperative: true,
  "in-doubt-limit": 0,
};

export type Make = typeof twoPhaseCommit.create;

class Fixture {
  readonly disk: FakeDisk;
  private readonly make: Make;
  private readonly more: Options;
  private readonly id: NodeId;
  private readonly ctx: FakeContext;
  protected readonly node: Node<Message, Op>;

  constructor(id: NodeId, make: Make = twoPhaseCommit.create, more: Options = {}, disk = new FakeDisk(), keepStart = false) {
    this.id = id;
    this.make = make;
    this.more = more;
    this.disk = disk;
    this.ctx = new FakeContext(id, disk);
    this.node = make(this.ctx, { ...options, ...more }) as Node<Message, Op>;
    this.node.onStart?.();
    if (!keepStart) this.ctx.effects = [];
  }

  receives(from: NodeId, message: Message): this {
    this.node.onMessage(from, message);
    return this;
  }

  timerFires(name: string, txn?: Txn): this {
    this.node.onTimer?.(name, txn);
    return this;
  }

  /** The next incarnation, on the same disk; the effects of its start are kept for the test. */
  restarted(): this {
    const Same = this.constructor as new (...given: ConstructorParameters<typeof Fixture>) => this;
    return new Same(this.id, this.make, this.more, this.disk, true);
  }

  /** All effects since the last call. */
  takeEffects(): string[] {
    const { effects } = this.ctx;
    this.ctx.effects = [];
    return effects;
  }

  /** Without facts, goals and timers. */
  takeActions(): string[] {
    return this.takeEffects().filter((line) => !/^(fact|sometimes|timer|cancel)/.test(line));
  }
}

export class CoordinatorFixture extends Fixture {
  static make(make?: Make): CoordinatorFixture {
    return new CoordinatorFixture("coordinator", make);
  }

  asks(op: Op, serial = 1, client: NodeId = "c1"): this {
    this.node.onRequest?.({ id: `${client}#${serial}`, client, serial, op });
    return this;
  }

  votes(txn: Txn, yes: boolean, ...from: NodeId[]): this {
    for (const participant of from) this.receives(participant, { type: "vote", txn, yes, read: {} });
    return this;
  }
}

export class ParticipantFixture extends Fixture {
  static make(make?: Make, more?: Options): ParticipantFixture {
    return new ParticipantFixture("participant1", make, more);
  }

  isAsked(txn: Txn, work: Partial<Work>): this {
    const participants = ["participant1", "participant2"];
    return this.receives("coordinator", { type: "prepare", txn, work: { changes: {}, reads: [], ...work }, participants });
  }

  receivesDecision(type: "commit" | "abort", txn: Txn, from: NodeId = "coordinator"): this {
    return this.receives(from, { type, txn });
  }
}
