/** A browser's profile: what its tabs share, and what outlives each load of a page. */

import type { NodeId } from "../../protocol.ts";
import type { BrowserStrike, TargetWorker } from "../../sim/model/pages.ts";
import { type BrowserCrash, type Loss, ProfileDisk } from "./disk.ts";
import { CookieStore } from "./network/cookies.ts";
import type { Tab, TabEnding, WorkerEnding, WorkerIdentity } from "./tab.ts";
import { type TabMachines, TabThreads } from "./workers/threads.ts";

/** How a person ends a page. With `isTimed`, that takes the longest possible time. */
export interface Departure {
  readonly how: Extract<TabEnding, "reload" | "close">;
  readonly isTimed?: true;
}

/** A load, as the other tabs of its profile and the faults see it. */
export interface Neighbour extends Tab {
  /** Lets the page notice that it was hidden or shown, or that the network has gone or returned. */
  refresh(): void;
  readonly isLeaving: boolean;
  readonly isDiskFull: boolean;
  /** Set once a fault is to end its whole browser. */
  strike?: BrowserStrike;
}

/** A worker that runs, as its profile and the faults see it. */
export interface RunningWorker extends WorkerIdentity, TargetWorker {
  /** When it last stated a fact, in µs of the run. Undefined until it has started. */
  readonly activeAtUs: number | undefined;
  /** The tab on whose machine it runs. */
  readonly slot: TabSlot;
  /** Lets it notice that the network has gone or returned. */
  refresh(): void;
  end(how: WorkerEnding): void;
}

/** One tab of a profile, through all its loads. */
export class TabSlot {
  readonly id: NodeId;
  /** The page that it shows, if any. */
  load: Neighbour | undefined;
  /** Whether its next load is a reload, and not that of a new tab. */
  isOpen = false;
  /** Set between an order to close it and the end of its page. */
  departure: Departure | undefined;
  /** The faults that keep the person away from it, each with whether it has hidden the tab yet. */
  readonly hiddenBy = new Map<string, boolean>();
  readonly offlineBy = new Set<string>();
  /** Its sessionStorage, by origin. */
  readonly sessions = new Map<string, Map<string, string>>();
  readonly threads: TabThreads;

  constructor(id: NodeId, machines: TabMachines) {
    this.id = id;
    this.threads = new TabThreads(id, machines);
  }

  get isHidden(): boolean {
    return [...this.hiddenBy.values()].includes(true);
  }
}

/** The longest time that a message between the processes of a browser takes, in ms. Each profile of each run has one of these. */
const hopLimitsMs = [0.2, 1, 5];

export class Profile {
  readonly name: string;
  readonly slots: readonly TabSlot[];
  readonly disk = new ProfileDisk();
  readonly cookies: CookieStore;
  /** Those of all kinds, oldest first. */
  readonly workers = new Set<RunningWorker>();
  /** What its last crash has lost, until the next load has stated that. */
  loss: { readonly cause: BrowserCrash["cause"]; readonly writes: Loss } | undefined;
  /** Whether its browser has crashed, and no page has loaded since. */
  isDown = false;
  /** Called when a tab has lost or regained the network. */
  readonly onNetwork: (() => void)[] = [];
  readonly maxHopMs: number;
  private readonly origins = new Map<string, Map<unknown, unknown>>();

  /** `speed`: a random integer. `nowUs`: the time of the run. */
  constructor(name: string, tabs: readonly NodeId[], speed: number, nowUs: () => number, machines: TabMachines) {
    this.name = name;
    this.cookies = new CookieStore((names, user, undo) =>
      this.disk.addCookie({ ...(user === "script" && { beganAtUs: nowUs() }), atUs: nowUs(), subject: () => names, undo }),
    );
    this.slots = tabs.map((id) => new TabSlot(id, machines));
    this.maxHopMs = hopLimitsMs[speed % hopLimitsMs.length]!;
  }

  /** Whether its quota is used up, because a fault has filled the disk of one of its open tabs. */
  get isFull(): boolean {
    return this.slots.some(({ load }) => load?.isDiskFull === true);
  }

  /** The one instance of `Type` that the pages of an origin share, such as their localStorage. */
  shared<T>(origin: string, Type: abstract new (...args: never[]) => T, create: () => T): T {
    const own = this.origins.get(origin) ?? new Map<unknown, unknown>();
    this.origins.set(origin, own);
    if (!own.has(Type)) own.set(Type, create());
    return own.get(Type) as T;
  }
}
