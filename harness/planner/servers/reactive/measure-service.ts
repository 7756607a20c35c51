/** Measures at the end of the dry run where the requests to a service go, and which services talk regularly. */

import type { NodeId } from "../../../protocol.ts";
import type { Op } from "../../../workloads/workload.ts";
import type { Link, RegularLink, Service, ServiceTraffic } from "../../../worlds/servers/services.ts";
import type { Stage } from "../../../worlds/servers/stage.ts";
import { Chance } from "../../common/chance.ts";
import type { Replication } from "../../common/context.ts";
import { rounded } from "./measure.ts";
import { type ClientFacts, Requests } from "./requests.ts";
import { isCaused, needsLongerIdle, newMessages, type Phases } from "./services/causation.ts";
import { MessageLog } from "./services/messages.ts";
import { isUndecided, lengthOf, maxGapUs, type Period, regularGapIn, within } from "./services/regularity.ts";
import { maxWriteUs } from "./writer.ts";

export interface ServiceOptions {
  readonly services: readonly Service[];
  /** Clients send to these. */
  readonly asked: readonly NodeId[];
}

const requestsPerRound = 16;
/** The pause before a request is irregular, so that no timer keeps step with the requests. In µs. */
const pauseUs = { min: 150_000, max: 650_000 } as const;
/** The idle period grows by this step, in µs. */
const stepUs = 1_000_000;

const touches = ({ from, to }: Link, { name }: Service): boolean => from === name || to === name;

/** Returns undefined if no request succeeds. It isolates no server, since a service has no failover to time. */
export function measureService(
  stage: Stage,
  facts: ClientFacts,
  ops: readonly Op[],
  options: ServiceOptions,
): Replication | undefined {
  const survey = new Survey(stage, facts, ops, options);
  const traffic = survey.measure();
  const { fronts, successesUs } = survey;
  if (successesUs.length === 0) return undefined;
  const nodes = options.services.flatMap((service) => service.nodes);
  return {
    fronts,
    finished: nodes.filter((node) => stage.hasFinished?.(node)),
    listeners: nodes.filter((node) => stage.isReady(node)),
    traffic,
    leader: fronts[0],
    leaders: "none",
    writeUs: rounded(successesUs.at(-1)!),
    failoverUs: undefined,
    leaderOutageUs: undefined,
    needsLeader: false,
    isReplicated: false,
    hasShards: false,
    proxies: [],
    losses: [],
    stores: [],
    indispensable: {},
  };
}

class Survey {
  /** The successful requests took this long, in µs. */
  readonly successesUs: number[] = [];
  private readonly stage: Stage;
  private readonly ops: readonly Op[];
  private readonly options: ServiceOptions;
  private readonly requests: Requests;
  private readonly log: MessageLog;
  private readonly sent: Period[] = [];
  private readonly chance = new Chance("service traffic");

  constructor(stage: Stage, facts: ClientFacts, ops: readonly Op[], options: ServiceOptions) {
    this.stage = stage;
    this.ops = ops;
    this.options = options;
    this.requests = new Requests(stage, facts, []);
    this.requests.onResult = (_client, { sentUs }, isOk) => {
      if (isOk) this.successesUs.push(stage.nowUs - sentUs);
    };
    this.log = new MessageLog(stage, options.services);
  }

  /** These servers have got requests from clients, directly or through a Service. */
  get fronts(): NodeId[] {
    const { entries, sendsOnLinks } = this.requests.traffic;
    const nodes = this.options.services.flatMap((service) => service.nodes);
    const relays = [...entries].filter((entry) => !nodes.includes(entry));
    return nodes.filter((node) => entries.has(node) || relays.some((relay) => sendsOnLinks.has(`${relay} ${node}`)));
  }

  /** It returns undefined for a single service, which has nobody to talk to. */
  measure(): ServiceTraffic | undefined {
    const { stage, log, sent, options } = this;
    if (options.services.length === 1) {
      this.sendRound();
      return undefined;
    }
    const idle = this.watchIdle();
    let unreached = options.services;
    for (;;) {
      this.sendRound();
      const phases = { idle, busy: { fromUs: idle.toUs, toUs: stage.nowUs }, requests: sent };
      const caused = log.links.filter(({ messages }) => isCaused(messages, phases));
      const { fronts } = this;
      unreached = unreached
        .filter(({ nodes }) => !nodes.some((node) => fronts.includes(node) || stage.hasFinished?.(node)))
        .filter((service) => !caused.some((link) => touches(link, service)));
      if (!unreached.some((service) => this.needsMore(service, phases))) return this.describe(unreached, caused, phases);
    }
  }

  private watchIdle(): Period {
    const { stage, log } = this;
    const fromUs = stage.nowUs;
    const idle = (): Period => ({ fromUs, toUs: stage.nowUs });
    stage.wait(maxGapUs);
    while (log.links.some(({ messages }) => needsLongerIdle(messages, idle()))) stage.wait(stepUs);
    return idle();
  }

  private sendRound(): void {
    const { stage, requests, sent, ops } = this;
    const { asked } = this.options;
    for (let left = requestsPerRound; left > 0; left--) {
      const fromUs = stage.nowUs;
      requests.perform(() => asked[sent.length % asked.length]!, ops[sent.length % ops.length]!);
      stage.wait(maxWriteUs, () => requests.openCount === 0);
      sent.push({ fromUs, toUs: stage.nowUs });
      // The next request is compared with an equally long part of this pause.
      stage.wait(stage.nowUs - fromUs + this.chance.between(pauseUs.min, pauseUs.max));
    }
  }

  /** A worker may fetch the jobs of the requests only at its next poll. */
  private needsMore(service: Service, phases: Phases): boolean {
    if (lengthOf(phases.busy) < maxGapUs) return true;
    const links = this.log.links.filter((link) => touches(link, service));
    return links.some(({ messages }) => isUndecided(newMessages(messages, phases), phases.busy));
  }

  private describe(unreached: readonly Service[], caused: readonly Link[], { idle, busy, requests }: Phases): ServiceTraffic {
    const { links } = this.log;
    const active = links.filter(({ messages }) => within(messages, busy).length > 0);
    const whole = { fromUs: idle.fromUs, toUs: busy.toUs };
    return {
      regular: links.flatMap((link): RegularLink[] => {
        const { from, to, messages } = link;
        const idleGapUs = caused.includes(link) ? regularGapIn(messages, idle) : undefined;
        if (idleGapUs !== undefined) return [{ from, to, gapUs: idleGapUs, isShared: true }];
        const gapUs = regularGapIn(messages, busy) ?? regularGapIn(messages, whole);
        return gapUs === undefined ? [] : [{ from, to, gapUs }];
      }),
      unreached: unreached.map((service) => {
        const hasOtherTraffic = active.some((link) => touches(link, service));
        return { service: service.name, evidence: { requests: requests.length, forUs: lengthOf(busy), hasOtherTraffic } };
      }),
    };
  }
}
