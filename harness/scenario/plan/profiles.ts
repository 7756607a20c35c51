/** The profiles among which the runs of Linux servers are divided. Each is built by the file of its name in run/planner/profiles/. */

import type { ProfileName } from "../../worlds/scenario.ts";

/** What a profile may need of an app and its scenario, in the words of the reference. */
export const preconditions = {
  tolerated: "`tolerated`",
  listed: "a scenario without `tolerated`",
  openLoad: "no `require: { answered }`",
  crashes: "`persistence`",
  writes: "a server that writes files",
  diskErrors: "`disk-errors`",
  damage: "`damaged-files`",
  membership: "`membership`",
  threads: "several threads or processes on a node",
  delays: "`tolerated` with its delays",
  peers: "several servers",
  replicas: "a role with several servers",
  majority: "three servers in the first role",
} as const;

export type Precondition = keyof typeof preconditions;

export interface ProfileEntry {
  /** Its share of the runs, among the profiles whose preconditions hold. */
  readonly weight: number;
  /** Its weight under a workload of transactions, whose anomalies need overlapping operations, or a crash between the phases of a commit. */
  readonly weightWithTransactions?: number;
  /** If all its runs have maintenance: how many operations of one kind they may have for 100 of the workload. */
  readonly maintenancePercents?: readonly number[];
  readonly needs: readonly Precondition[];
  /** What its runs have. */
  readonly description: string;
}

export const profiles: Readonly<Record<ProfileName, ProfileEntry>> = {
  "disk-crashes": {
    weight: 12,
    needs: ["crashes", "writes", "openLoad"],
    description: "many quick crashes at the steps on disk, the rare steps first, also during recovery",
  },
  failovers: {
    weight: 14,
    needs: ["tolerated", "peers", "openLoad"],
    description: "one outage after another, mostly of the selector `likely-leader`, which is the server that sends to all others",
  },
  "thread-races": {
    weight: 8,
    maintenancePercents: [10, 30, 60],
    needs: ["threads", "delays", "openLoad"],
    description: "only delays of threads or goroutines, with more requests and frequent maintenance",
  },
  "disk-errors": {
    weight: 10,
    needs: ["diskErrors", "writes", "openLoad"],
    description: "short disk errors at the steps on disk, and later a crash that shows what they have left",
  },
  "disk-stalls": {
    weight: 3,
    needs: ["crashes", "writes", "threads", "openLoad"],
    description: "syncs that stall from a step on disk on, and a crash meanwhile",
  },
  mixed: {
    weight: 3,
    needs: ["tolerated"],
    description: "a few kinds of fault at random times, so that each kind gets its turn",
  },
  "damaged-files": { weight: 16, needs: ["damage"], description: "repeated damage to the files of one server" },
  membership: { weight: 12, needs: ["membership"], description: "a few kinds of membership change, beside one other fault" },
  "rolling-outages": {
    weight: 3,
    needs: ["tolerated", "majority"],
    description: "outages of one minority after another, often with a crash of a server that stays",
  },
  recovery: {
    weight: 3,
    needs: ["tolerated", "peers"],
    description: "one server that falls far behind, and further faults while it catches up",
  },
  "role-crashes": {
    weight: 3,
    weightWithTransactions: 20,
    needs: ["crashes", "replicas", "openLoad"],
    description: "crashes of all servers of one role at once, while requests are under way",
  },
  busy: {
    weight: 2,
    weightWithTransactions: 28,
    needs: ["tolerated", "openLoad"],
    description: "up to eight times the operations, in bursts, with late packets and no outage",
  },
  "random-crashes": { weight: 1, needs: ["crashes", "openLoad"], description: "many quick crashes at random times" },
  "long-outage": {
    weight: 1,
    needs: ["tolerated", "peers", "openLoad"],
    description: "one outage of 75 s, or of `longest-outage`, with requests near its end",
  },
  listed: { weight: 1, needs: ["listed"], description: "the scenario's own faults, searched as those of a protocol are" },
};

export const profileNames = Object.keys(profiles) as readonly ProfileName[];

export function isProfile(name: string): name is ProfileName {
  return Object.hasOwn(profiles, name);
}

export function describeNeeds(name: ProfileName): string {
  return profiles[name].needs.map((need) => preconditions[need]).join(", ");
}
