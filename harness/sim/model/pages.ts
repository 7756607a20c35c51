/** The simulated browsers of a run, as faults and reports see them. Each tab is a server, and a profile is a group of tabs. */

import type { NodeId } from "../../protocol.ts";
import type { Content } from "./contents.ts";
import type { Version } from "./rollout.ts";

/** What faults can do to tabs. A change that is made under a fault's `id` lasts as long as any fault requires it. */
export interface Browsers {
  /** When the last retry of a background sync is due, in µs. An app cannot hasten it. */
  readonly retriesUntilUs: number;
  /** The tabs of this node's profile, including itself. Empty if the node is not a tab. */
  tabsBeside(node: NodeId): readonly NodeId[];
  /** The person turns away from the tab, or comes back. `onEffect` is called if the tab becomes hidden. */
  setHidden(id: string, node: NodeId, isHidden: boolean, onEffect?: () => void): void;
  /** The browser of this tab notices that it has lost its network, or that the network is back. The caller cuts the links. */
  setOffline(id: string, node: NodeId, isOffline: boolean): void;
  /** The tab has just been told to terminate, and is to close instead of reloading. */
  close(node: NodeId): void;
  /** A fault is about to end these nodes without warning. A profile whose tabs are all among them loses its browser. */
  strike(nodes: readonly NodeId[], how: BrowserStrike): void;
  /** Of the running workers of this kind, the one that has stated a fact last. */
  latestWorker(kind: (typeof workerTargets)[keyof typeof workerTargets]): TargetWorker | undefined;
}

/** The kinds of workers, by the words that name them as targets of faults. */
export const workerTargets = { worker: "dedicated", "shared-worker": "shared", "service-worker": "service" } as const;

export interface TargetWorker {
  end(how: "kill"): void;
  /** It runs no task until the returned function is called. `onHeldBack` is called when the first task has to wait. */
  pause(onHeldBack: () => void): () => void;
}

export interface BrowserStrike {
  /** The id of the fault. */
  readonly id: string;
  /** What a power cut does to the writes that the operating system has not synced. By default the seed decides. */
  readonly unsynced: "lost" | "kept" | undefined;
}

/** The facts at which faults can be aimed. Each fact is also a selector, for the tab that recorded the fact last. */
export const pageMoments = ["page-load", "storage-commit", "overlapping-commit", "lock-grant"] as const;

/** The names of the facts that a tab records by itself. */
export type PageFact =
  | (typeof pageMoments)[number]
  | "page-unload"
  | "page-visibility"
  | "page-network"
  | "request-resend"
  | "storage-read"
  | "storage-abort"
  | "storage-loss"
  | "channel-post"
  | "channel-miss"
  | "worker-start"
  | "worker-pause"
  | "worker-end"
  | "service-worker-event"
  | "service-worker-response"
  | "service-worker-failure"
  | "controller-change"
  | "uncaught-error";

/** The details of such a fact that only a trace contains. */
export interface PageEvent {
  readonly profile: string;
  /** Set if a worker has stated it, on the machine of this tab: "shared worker sync.js". */
  readonly worker?: string;
  /** A sentence without the name of the tab: "is hidden". */
  readonly text: string;
  /** The line that began the transaction or the call. */
  readonly line?: string | undefined;
  /** If that line is in a helper, which has several callers or a separate file: the line of the call. */
  readonly caller?: string;
  /** For a transaction: the stores that it has read or written. */
  readonly stores?: readonly string[];
  /** What a commit has written or deleted, or what a broadcast says. */
  readonly contents?: readonly Content[];
  /** The channel, the lock, the type of a service worker's event, or the tab that gets its response. */
  readonly subject?: string;
  /** For a broadcast: the other tabs that had such a channel open. */
  readonly sentTo?: readonly NodeId[];
  /** For a broadcast: the tabs of the profile that had no such channel open. */
  readonly missedBy?: readonly NodeId[];
  /** For a load in a scenario with `old`. A tab may get a version before the rollout has reached it. */
  readonly version?: Version;
  /** For the start of a worker: the numbers of the connections that it opens. The list grows during the run. */
  readonly connections?: readonly number[];
  /** For the end of a page. */
  readonly ending?: "reload" | "close";
}
