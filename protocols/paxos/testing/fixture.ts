/** One node of Paxos with its fake ctx, and methods that send it events: two proposers, three acceptors, two learners. */

import type { Context, Node, NodeId, Options } from "../../../harness/protocol.ts";
import { FakeContext, FakeDisk } from "../../testing/fake-context.ts";
import { paxos } from "../index.ts";
import { type Message, nameOf, type Op, type Proposal } from "../messages.ts";

const servers = {
  proposer: ["proposer1", "proposer2"],
  acceptor: ["acceptor1", "acceptor2", "acceptor3"],
  learner: ["learner1", "learner2"],
};

const options: Options = { presence: 40, absence: 150, patience: 100, "back-off": { min: 10, max: 30 } };

export type Make = typeof paxos.create;

export class Fixture {
  readonly disk: FakeDisk;
  private readonly id: NodeId;
  private readonly make: Make;
  private readonly ctx: FakeContext<Message>;
  private readonly node: Node<Message, Op>;

  private constructor(id: NodeId, make: Make, disk: FakeDisk) {
    this.id = id;
    this.make = make;
    this.disk = disk;
    this.ctx = new FakeContext<Message>({ id, servers, formatMessage }, disk);
    this.node = make(this.ctx as Context, options) as Node<Message, Op>;
    this.node.onStart?.();
  }

  /** Booted from an empty disk. */
  static of(id: NodeId, make: Make = paxos.create): Fixture {
    const fixture = new Fixture(id, make, new FakeDisk());
    fixture.takeEffects();
    return fixture;
  }

  /** The next incarnation, on the same disk; the effects of its start are kept for the test. */
  restarted(): Fixture {
    return new Fixture(this.id, this.make, this.disk);
  }

  asks(value: number, serial = 1, client: NodeId = "c1"): this {
    this.node.onRequest?.({ id: `${client}#${serial}`, client, serial, op: { f: "propose", key: "d1", value } });
    return this;
  }

  receives(from: NodeId, message: Message): this {
    this.node.onMessage(from, message);
    return this;
  }

  prepared(round: number, proposer = "proposer1"): this {
    return this.receives(proposer, { type: "prepare", decree: "d1", ballot: { round, proposer } });
  }

  accepts(round: number, value: number, proposer = "proposer1"): this {
    return this.receives(proposer, { type: "accept", decree: "d1", ballot: { round, proposer }, value });
  }

  /** A promise to proposer1 or proposer2, whoever this is. */
  promised(acceptor: NodeId, round: number, accepted: Proposal | null = null): this {
    return this.receives(acceptor, { type: "promise", decree: "d1", ballot: { round, proposer: this.id }, accepted });
  }

  rejected(round: number, promised: { round: number; proposer: NodeId }): this {
    return this.receives("acceptor1", { type: "reject", decree: "d1", ballot: { round, proposer: this.id }, promised });
  }

  accepted(acceptor: NodeId, round: number, value: number, proposer = "proposer1"): this {
    return this.receives(acceptor, { type: "accepted", decree: "d1", ballot: { round, proposer }, value });
  }

  learned(value: number): this {
    return this.receives("learner1", { type: "learned", decree: "d1", ballot: { round: 1, proposer: "proposer1" }, value });
  }

  timerFires(name: string, data?: unknown): this {
    this.node.onTimer?.(name, data);
    return this;
  }

  later(ms: number): this {
    this.ctx.elapsedMs += ms;
    return this;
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

export function proposal(round: number, value: number, proposer = "proposer1"): Proposal {
  return { ballot: { round, proposer }, value };
}

function formatMessage(message: Message): string {
  switch (message.type) {
    case "prepare":
      return `prepare ${nameOf(message.ballot)}`;
    case "promise": {
      const { accepted } = message;
      return `promise ${nameOf(message.ballot)}${accepted === null ? "" : `, accepted ${nameOf(accepted.ballot)} ${accepted.value}`}`;
    }
    case "reject":
      return `reject ${nameOf(message.ballot)}, promised ${nameOf(message.promised)}`;
    case "present":
      return "present";
    default:
      return `${message.type} ${nameOf(message.ballot)} ${message.value}`;
  }
}
