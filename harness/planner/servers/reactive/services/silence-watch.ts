/** Watches after each disruption whether the services that talk regularly do so again. All times are in µs. */

import { rebootRow } from "../../../../check/servers/disruptions.ts";
import { slowRecoveryUs } from "../../../../sim/servers/health.ts";
import type { Link, RegularLink, Service, Silence } from "../../../../worlds/servers/services.ts";
import type { Stage } from "../../../../worlds/servers/stage.ts";
import { isSameLink, MessageLog } from "./messages.ts";
import { maxGapUs, minGaps, regularGapIn, within } from "./regularity.ts";

/** This outlasts the longest back-off of a kubelet, and a silence after it. */
const maxWatchUs = 600_000_000;
/** A request may cause traffic for this long after its response. */
const aftermathUs = 1_000_000;
const pollUs = 500_000;

/** A longer gap is suspicious. The requests of a rest are up to a second apart. */
const allowedGapOf = ({ gapUs }: RegularLink): number => 2 * gapUs + 1_000_000;

/** The requests have succeeded again since `recoveredUs`, after this row has disrupted `service`. */
export interface RecoveredRow {
  readonly service: string | undefined;
  readonly label: string;
  readonly recoveredUs: number;
}

/** Each function returns false if requests fail. */
export interface Clients {
  /** Lets some time pass, with requests. */
  proceed(): boolean;
  /** Waits for the open requests. */
  finish(): boolean;
}

/** It keeps `silences` of the stage's findings. */
export class SilenceWatch {
  private readonly stage: Stage;
  private readonly services: readonly Service[];
  private readonly links: readonly RegularLink[];
  private readonly log: MessageLog;
  /** A disruption of the silent service itself has ended these, so they remain findings. */
  private readonly cured = new Set<Silence>();

  constructor(stage: Stage, services: readonly Service[], links: readonly RegularLink[]) {
    this.stage = stage;
    this.services = services;
    this.links = links;
    this.log = new MessageLog(stage, services);
  }

  /** Lets time pass while a link is suspect. The requests stop for the links that they share, whose silence they would hide. */
  watch(row: RecoveredRow, clients: Clients): void {
    const known = this.reviewSilences(row.service);
    const links = this.links.filter((link) => !known.some((silence) => isSameLink(silence, link)));
    const own = links.filter(({ isShared }) => isShared !== true);
    this.awaitTraffic(row, own, (link) => this.talks(link, row.recoveredUs), clients.proceed);
    const shared = links.filter(({ isShared }) => isShared);
    const doubtful = known.filter((silence) => silence.isShared && !this.cured.has(silence));
    if (shared.length + doubtful.length > 0 && clients.finish()) this.watchWithoutRequests(row, shared, doubtful);
  }

  /** The `doubtful` silences of earlier rows get only a short look, which shows whether they have ended. */
  private watchWithoutRequests(row: RecoveredRow, links: readonly RegularLink[], doubtful: readonly Silence[]): void {
    const { stage } = this;
    stage.wait(aftermathUs);
    const quietUs = stage.nowUs;
    const talks = (link: RegularLink): boolean => this.talksAlone(link, quietUs);
    const proceed = (): boolean => {
      stage.wait(pollUs);
      stage.findings.silences = stage.findings.silences!.filter((one) => !doubtful.includes(one) || !talks(one));
      return true;
    };
    this.awaitTraffic(row, links, talks, proceed);
    const isDue = (one: Silence): boolean => doubtful.includes(one) && stage.nowUs - quietUs <= minGaps * allowedGapOf(one);
    while (stage.findings.silences!.some(isDue)) proceed();
  }

  /** Calls `proceed` until all links talk, and records those that do not in time. */
  private awaitTraffic(
    { label, recoveredUs }: RecoveredRow,
    links: readonly RegularLink[],
    talks: (link: RegularLink) => boolean,
    proceed: () => boolean,
  ): void {
    const { stage } = this;
    // A worker may learn only from keep-alive that a host has vanished.
    const timeoutsEndUs = stage.timeoutsEndUs?.() ?? 0;
    const lastUs = Math.max(recoveredUs, timeoutsEndUs) + maxWatchUs;
    let suspects = links;
    let sinceUs = stage.nowUs;
    for (;;) {
      suspects = suspects.filter((link) => !talks(link) && !this.hasMoved(link));
      if (suspects.length === 0) return;
      if (stage.nowUs < timeoutsEndUs || suspects.some((link) => this.awaitsContainer(link))) sinceUs = stage.nowUs;
      if (stage.nowUs - sinceUs >= slowRecoveryUs) break;
      if (stage.nowUs > lastUs || !proceed()) return;
    }
    const found = suspects.map((link) => ({ ...link, after: label, sinceUs, forUs: stage.nowUs - sinceUs }));
    stage.findings.silences = [...stage.findings.silences!, ...found];
  }

  /** Drops the silences that have ended by themselves, as after a long back-off, and returns the others. */
  private reviewSilences(disrupted: string | undefined): readonly Silence[] {
    const { findings } = this.stage;
    const { silences = [] } = findings;
    for (const silence of silences) if (silence.from === disrupted || disrupted === rebootRow.service) this.cured.add(silence);
    findings.silences = silences.filter((one) => this.cured.has(one) || one.isShared || this.lastUsOf(one) < one.sinceUs);
    return findings.silences;
  }

  /**
   * Returns whether the link has had a new connection or regular data since the requests stopped, at `quietUs`.
   * A single message is not enough, since a pool may say goodbye on its idle connections.
   */
  private talksAlone(link: RegularLink, quietUs: number): boolean {
    const { nowUs } = this.stage;
    const limitUs = Math.max(maxGapUs, allowedGapOf(link));
    const recent = { fromUs: Math.max(quietUs, nowUs - minGaps * limitUs), toUs: nowUs };
    const messages = within(this.log.messagesOf(link), recent);
    return messages.some(({ opens }) => opens) || regularGapIn(messages, recent, limitUs) !== undefined;
  }

  private lastUsOf(link: Link): number {
    return this.log.messagesOf(link).at(-1)?.atUs ?? Number.NEGATIVE_INFINITY;
  }

  private talks(link: RegularLink, sinceUs: number): boolean {
    return this.lastUsOf(link) >= Math.max(sinceUs, this.stage.nowUs - allowedGapOf(link));
  }

  /** Returns whether one of its ends has a new regular partner, as when a leader has moved to another service. */
  private hasMoved(link: RegularLink): boolean {
    const { nowUs } = this.stage;
    const recent = { fromUs: nowUs - minGaps * allowedGapOf(link), toUs: nowUs };
    const ends = [link.from, link.to];
    return this.log.links
      .filter(({ from, to }) => ends.includes(from) || ends.includes(to))
      .filter((other) => !this.links.some((usual) => isSameLink(usual, other)))
      .some(({ messages }) => regularGapIn(messages, recent) !== undefined);
  }

  private awaitsContainer({ from, to }: Link): boolean {
    const nodes = this.services.flatMap(({ name, nodes }) => (name === from || name === to ? nodes : []));
    return nodes.some((node) => this.stage.orchestrator?.awaitsContainer?.(node));
  }
}
