/** The browsers of one run: their profiles, and what faults and workloads do to their tabs. */

import type { NodeId } from "../../protocol.ts";
import { finish, hashText, mix } from "../../sim/core/chance.ts";
import type { Cluster } from "../../sim/index.ts";
import type { BrowserStrike, Browsers } from "../../sim/model/pages.ts";
import { simulateBlobUrls } from "./apis/blob-urls.ts";
import { Deployment } from "./deployment.ts";
import { type BrowserCrash, writeBackUs } from "./disk.ts";
import { watchMissingGlobals } from "./missing-apis.ts";
import { simulateRedirects } from "./network/redirect.ts";
import { type Neighbour, Profile, type RunningWorker, type TabSlot } from "./profile.ts";
import type { TabEnding, WorkerKind } from "./tab.ts";

/** How long a person takes to turn away from a tab, in µs. A page may need an animation frame to save an edit. */
const turnAwayUs = 100_000;
/** The timer with which one tab wakes another. A machine's own timer could be replaced by the effects of a paused handler. */
const wakeTimer = "task";
/** Long enough for any page to leave, in µs. */
const closingUs = 100_000;
/**
 * A power cut loses the commits up to one of these ages, in µs. At 0, a crashed browser has just written all its storages. No edit is
 * excused then, so a page that loses edits by itself cannot hide behind its other writes.
 */
const lostAgesUs = [0, 100_000, 1_000_000, 5_000_000, writeBackUs];

export class BrowserRun implements Browsers {
  readonly cluster: Cluster;
  readonly seed: number;
  readonly deployment: Deployment;
  retriesUntilUs = 0;
  private readonly tabs = new Map<NodeId, { readonly profile: Profile; readonly slot: TabSlot }>();

  /** `profiles`: the tabs of each profile, by its name. `isUpgrade`: whether the scenario has an old version. */
  constructor(cluster: Cluster, seed: number, profiles: Readonly<Record<string, readonly NodeId[]>>, isUpgrade: boolean) {
    this.deployment = new Deployment(isUpgrade);
    this.cluster = cluster;
    this.seed = seed;
    const machines = {
      wake: (tab: NodeId) => cluster.wake(tab, wakeTimer),
      isPaused: (tab: NodeId) => cluster.isPaused(tab),
      noteHeldBack: (tab: NodeId) => cluster.noteHeldBack(tab),
    };
    for (const [name, nodes] of Object.entries(profiles)) {
      const profile = new Profile(name, nodes, finish(mix(hashText(name), seed)), () => cluster.nowUs, machines);
      for (const slot of profile.slots) this.tabs.set(slot.id, { profile, slot });
    }
    cluster.browsers = this;
    watchMissingGlobals();
    simulateBlobUrls();
    simulateRedirects();
    if (cluster.lives === undefined) return;
    cluster.lives.profileOf = (node) => this.tabs.get(node)?.profile.name;
    cluster.lives.reopen = () => this.reopen();
  }

  placeOf(node: NodeId): { readonly profile: Profile; readonly slot: TabSlot } {
    return this.tabs.get(node)!;
  }

  /** Whether a person can act in this tab. True for a node that is no tab. */
  isInUse(node: NodeId): boolean {
    const slot = this.tabs.get(node)?.slot;
    return slot === undefined || (slot.load?.isLeaving === false && slot.hiddenBy.size === 0);
  }

  /** How far the profile's wall clock is from that of this tab's machine, in ms. A fault of one tab's clock moves that of them all. */
  clockOffsetMs(node: NodeId): number {
    const { cluster } = this;
    const errorsUs = this.placeOf(node).profile.slots.map(({ id }) => cluster.wallClockUs(id) - cluster.nowUs);
    const largestUs = errorsUs.reduce((largest, one) => (Math.abs(one) > Math.abs(largest) ? one : largest));
    return (largestUs - (cluster.wallClockUs(node) - cluster.nowUs)) / 1_000;
  }

  tabsBeside(node: NodeId): readonly NodeId[] {
    return this.tabs.get(node)?.profile.slots.map(({ id }) => id) ?? [];
  }

  setHidden(id: string, node: NodeId, isHidden: boolean, onEffect?: () => void): void {
    const { slot } = this.placeOf(node);
    if (!isHidden) {
      if (slot.hiddenBy.delete(id)) slot.load?.refresh();
      return;
    }
    slot.hiddenBy.set(id, false);
    this.cluster.later(turnAwayUs, () => {
      if (!slot.hiddenBy.has(id)) return;
      slot.hiddenBy.set(id, true);
      slot.load?.refresh();
      onEffect?.();
    });
  }

  setOffline(id: string, node: NodeId, isOffline: boolean): void {
    const { slot, profile } = this.placeOf(node);
    if (isOffline) slot.offlineBy.add(id);
    else slot.offlineBy.delete(id);
    slot.load?.refresh();
    for (const worker of profile.workers) if (worker.slot === slot) worker.refresh();
    for (const listener of profile.onNetwork) listener();
  }

  close(node: NodeId): void {
    this.placeOf(node).slot.departure = { how: "close" };
  }

  strike(nodes: readonly NodeId[], how: BrowserStrike): void {
    for (const node of nodes) {
      const load = this.tabs.get(node)?.slot.load;
      if (load !== undefined && this.tabsBeside(node).every((tab) => nodes.includes(tab))) load.strike = how;
    }
  }

  latestWorker(kind: WorkerKind): RunningWorker | undefined {
    const all = [...new Set([...this.tabs.values()].flatMap(({ profile }) => [...profile.workers]))];
    const started = all.filter((worker) => worker.kind === kind && worker.activeAtUs !== undefined);
    return started.sort((a, b) => a.activeAtUs! - b.activeAtUs!).at(-1);
  }

  /** A page has ended, and has released what it held. If it was the last of its profile, its browser may have ended with it. */
  pageEnded({ id, strike }: Neighbour, how: TabEnding, isPowerCut: boolean): void {
    const { profile } = this.placeOf(id);
    if (how === "reload" || profile.slots.some(({ load }) => load !== undefined)) return;
    if (isPowerCut || (how === "kill" && strike !== undefined)) for (const worker of [...profile.workers]) worker.end("kill");
    const lostUs = this.lostAgeUs(profile, strike);
    if (lostUs === 0 && strike?.unsynced === undefined) profile.disk.flush();
    if (isPowerCut) this.crash(id, { cause: "power-cut", lostUs });
    else if (how === "kill" && strike !== undefined) this.crash(id, { cause: "kill", lostUs: 0 });
    else profile.disk.flush();
  }

  /** It does not depend on the time, so that a fault loses as much when shrinking moves it. */
  private lostAgeUs({ name }: Profile, strike: BrowserStrike | undefined): number {
    if (strike?.unsynced !== undefined) return strike.unsynced === "lost" ? writeBackUs : 0;
    return lostAgesUs[finish(mix(hashText(`${name} ${strike?.id}`), this.seed)) % lostAgesUs.length]!;
  }

  private crash(node: NodeId, crash: BrowserCrash): void {
    const { profile } = this.placeOf(node);
    profile.isDown = true;
    const writes = profile.disk.crash(crash, this.cluster.nowUs);
    const all = Object.values(writes).flat();
    if (all.length > 0) profile.loss = { cause: crash.cause, writes };
    for (const { beganAtUs, atUs } of all)
      if (beganAtUs !== undefined) this.cluster.lives?.discarded.push({ node, beganAtUs, atUs });
  }

  /** After the heal, a terminated process starts again at once. So all pages take equally long to leave, and none loads beside an old one. */
  private reopen(): void {
    const { cluster } = this;
    for (const [node, { slot }] of this.tabs)
      if (cluster.terminate("", node, undefined, () => {})) slot.departure = { how: "close", isTimed: true };
    cluster.runUntil(cluster.nowUs + closingUs);
  }
}
