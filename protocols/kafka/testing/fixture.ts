/** broker1 of three with its fake ctx, and methods that send it events. */

import type { Context, NodeId } from "../../../harness/protocol.ts";
import { FakeContext, FakeDisk } from "../../testing/fake-context.ts";
import { Broker } from "../broker.ts";
import type { LogEnd, LogRecord, Message, Partition, Produce } from "../messages.ts";
import { options, settingsOf } from "../settings.ts";

const servers = { broker: ["broker1", "broker2", "broker3"], controller: ["controller"] };
const defaults = {
  ...Object.fromEntries(Object.entries(options).map(([name, { default: value }]) => [name, value])),
  partitions: 1,
  "replica-lag-time-max": 300,
  "replica-fetch-wait-max": 50,
  "broker-heartbeat-interval": 100,
  "broker-session-timeout": 450,
  "group-session-timeout": 600,
};
const settings = settingsOf(defaults);
export class Fixture {
  readonly disk: FakeDisk;
  private readonly partition: Partition;
  private readonly ctx: FakeContext<Message>;
  private readonly broker: Broker;
  private partitionEpoch = 0;
  private epoch = 0;

  constructor(disk = new FakeDisk(), partition = "orders-0") {
    this.disk = disk;
    this.partition = partition;
    this.ctx = new FakeContext<Message>({ id: "broker1", servers, formatMessage }, disk);
    this.broker = new Broker(this.ctx as Context<Message>, settings);
    this.broker.onStart();
  }

  /** The next incarnation, on the same disk. */
  restarted(): Fixture {
    return new Fixture(this.disk, this.partition);
  }

  /** The controller has decided. */
  receivesLeaderAndIsr(leader: NodeId, epoch: number, ...isr: NodeId[]): this {
    this.partitionEpoch += 1;
    this.epoch = epoch;
    const brokerEpoch = this.disk.read<number>("broker epoch")!;
    const state = { leader, leaderEpoch: epoch, isr, partitionEpoch: this.partitionEpoch };
    return this.receives("controller", { type: "LeaderAndIsr", brokerEpoch, partitions: { [this.partition]: state } });
  }

  receives(from: NodeId, message: Message): this {
    this.broker.onMessage(from, message);
    return this;
  }

  produce(value: number, more: Partial<Produce> = {}): this {
    const { partition } = this;
    return this.receives("c1", { type: "Produce", correlationId: `c1#${value}`, partition, acks: "all", value, ...more });
  }

  /** A follower's log ends so. */
  fetches(from: NodeId, offset: number, lastEpoch: number): this {
    const { partition } = this;
    return this.receives(from, { type: "FetchFollower", partition, leaderEpoch: this.epoch, end: { offset, lastEpoch } });
  }

  /** The leader's answer to a log that ended so. */
  gets(
    end: LogEnd,
    more: { readonly records?: readonly LogRecord[]; readonly diverging?: { epoch: number; endOffset: number } },
  ): this {
    const { partition } = this;
    const { records = [], diverging } = more;
    const response = {
      type: "FetchFollowerResponse",
      partition,
      leaderEpoch: this.epoch,
      end,
      highWatermark: 0,
      records,
    } as const;
    return this.receives("broker2", { ...response, ...(diverging !== undefined && { diverging }) });
  }

  after(ms: number): this {
    this.ctx.elapsedMs += ms;
    this.broker.onTimer("tick");
    return this;
  }

  /** What it has sent since the last call. */
  sent(): string[] {
    return this.takeEffects().filter((line) => line.includes("<-"));
  }

  takeEffects(): string[] {
    const { effects } = this.ctx;
    this.ctx.effects = [];
    return effects.filter((line) => !/^(fact|sometimes|timer|cancel)/.test(line));
  }
}

function formatMessage(message: Message): string {
  switch (message.type) {
    case "ProduceResponse":
      return `${message.correlationId} ${"offset" in message.result ? `at ${message.result.offset}` : message.result.error}`;
    case "FetchFollower":
      return `fetch from ${message.end.offset} after epoch ${message.end.lastEpoch}`;
    case "FetchFollowerResponse": {
      const { diverging, records, highWatermark } = message;
      if (diverging !== undefined) return `diverging: epoch ${diverging.epoch} ends at ${diverging.endOffset}`;
      return `records [${records.map(({ value }) => value).join(" ")}], high watermark ${highWatermark}`;
    }
    case "JoinGroupResponse":
      return `generation ${message.generation} ${JSON.stringify(message.positions)}`;
    case "HeartbeatResponse":
      return message.rebalances ? "join again" : "go on";
    case "OffsetCommitResponse":
      return `${message.correlationId} ${message.result}`;
    case "AlterPartition":
      return `in sync: ${message.isr.join(" ")}`;
    default:
      return message.type;
  }
}
