/** Watches after each disruption whether the services that talk regularly do so again. All times are in µs. */

import { slowRecoveryUs } from "../../../../sim/servers/health.ts";
import type { Link, RegularLink, Service, Silence } from "../../../../worlds/servers/services.ts";
import type { Stage } from "../../../../worlds/servers/stage.ts";
import { isSameLink, MessageLog } from "./messages.ts";
import { minGaps, regularGapIn } from "./regularity.ts";

/** This outlasts the longest back-off of a kubelet, and a silence after it. */
const maxWatchUs = 600_000_000;

/** A longer gap is suspicious. The requests of a rest are up to a second apart. */
const allowedGapOf = ({ gapUs }: RegularLink): number => 2 * gapUs + 1_000_000;

/** The requests have succeeded again since `recoveredUs`, after this row has disrupted `service`. */
export interface RecoveredRow {
  readonly service: string | undefined;
  readonly label: string;
  readonly recoveredUs: number;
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

  /** Calls `proceed` while a link is suspect. That lets some time pass, and returns false if requests fail. */
  watch({ service, label, recoveredUs }: RecoveredRow, proceed: () => boolean): void {
    const { stage } = this;
    const known = this.reviewSilences(service);
    let suspects = this.links.filter((link) => !known.some((silence) => isSameLink(silence, link)));
    let sinceUs = stage.nowUs;
    for (;;) {
      suspects = suspects.filter((link) => !this.talks(link, recoveredUs) && !this.hasMoved(link));
      if (suspects.length === 0) return;
      if (suspects.some((link) => this.awaitsContainer(link))) sinceUs = stage.nowUs;
      if (stage.nowUs - sinceUs >= slowRecoveryUs) break;
      if (stage.nowUs - recoveredUs > maxWatchUs || !proceed()) return;
    }
    const found = suspects.map((link) => ({ ...link, after: label, sinceUs, forUs: stage.nowUs - sinceUs }));
    stage.findings.silences = [...known, ...found];
  }

  /** Drops the silences that have ended by themselves, as after a long back-off, and returns the others. */
  private reviewSilences(disrupted: string | undefined): readonly Silence[] {
    const { findings } = this.stage;
    const { silences = [] } = findings;
    for (const silence of silences) if (silence.from === disrupted) this.cured.add(silence);
    findings.silences = silences.filter((one) => this.cured.has(one) || this.lastUsOf(one) < one.sinceUs);
    return findings.silences;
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
