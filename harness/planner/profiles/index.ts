/** The profiles among which the runs of Linux servers are divided. A profile is a file in this folder and a row in this table. */

import type { ProfileName } from "../../worlds/scenario.ts";
import { type Precondition, preconditions } from "./app-facts.ts";
import { busy } from "./busy.ts";
import { damagedFiles } from "./damaged-files.ts";
import { diskCrashes } from "./disk-crashes.ts";
import { diskErrors } from "./disk-errors.ts";
import { diskStalls } from "./disk-stalls.ts";
import type { ProfileBuilder } from "./draft.ts";
import { failovers } from "./failovers.ts";
import { listed } from "./listed.ts";
import { longOutage } from "./long-outage.ts";
import { membership } from "./membership.ts";
import { mixed } from "./mixed.ts";
import { randomCrashes } from "./random-crashes.ts";
import { recovery } from "./recovery.ts";
import { roleCrashes } from "./role-crashes.ts";
import { rollingOutages } from "./rolling-outages.ts";
import { threadRaces } from "./thread-races.ts";

export interface ProfileEntry {
  readonly build: ProfileBuilder;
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
    build: diskCrashes,
    weight: 12,
    needs: ["crashes", "writes", "openLoad"],
    description: "many quick crashes at the steps on disk, the rare steps first, also during recovery",
  },
  failovers: {
    build: failovers,
    weight: 14,
    needs: ["tolerated", "peers", "openLoad"],
    description: "one outage after another, mostly of the selector `likely-leader`, which is the server that sends to all others",
  },
  "thread-races": {
    build: threadRaces,
    weight: 8,
    maintenancePercents: [10, 30, 60],
    needs: ["threads", "delays", "openLoad"],
    description: "only delays of threads or goroutines, with more requests and frequent maintenance",
  },
  "disk-errors": {
    build: diskErrors,
    weight: 10,
    needs: ["diskErrors", "writes", "openLoad"],
    description: "short disk errors at the steps on disk, and later a crash that shows what they have left",
  },
  "disk-stalls": {
    build: diskStalls,
    weight: 3,
    needs: ["crashes", "writes", "threads", "openLoad"],
    description: "syncs that stall from a step on disk on, and a crash meanwhile",
  },
  mixed: {
    build: mixed,
    weight: 3,
    needs: ["tolerated"],
    description: "a few kinds of fault at random times, so that each kind gets its turn",
  },
  "damaged-files": {
    build: damagedFiles,
    weight: 16,
    needs: ["damage"],
    description: "repeated damage to the files of one server",
  },
  membership: {
    build: membership,
    weight: 12,
    needs: ["membership"],
    description: "a few kinds of membership change, beside one other fault",
  },
  "rolling-outages": {
    build: rollingOutages,
    weight: 3,
    needs: ["tolerated", "majority"],
    description: "outages of one minority after another, often with a crash of a server that stays",
  },
  recovery: {
    build: recovery,
    weight: 3,
    needs: ["tolerated", "peers"],
    description: "one server that falls far behind, and further faults while it catches up",
  },
  "role-crashes": {
    build: roleCrashes,
    weight: 3,
    weightWithTransactions: 20,
    needs: ["crashes", "replicas", "openLoad"],
    description: "crashes of all servers of one role at once, while requests are under way",
  },
  busy: {
    build: busy,
    weight: 2,
    weightWithTransactions: 28,
    needs: ["tolerated", "openLoad"],
    description: "up to eight times the operations, in bursts, with late packets and no outage",
  },
  "random-crashes": {
    build: randomCrashes,
    weight: 1,
    needs: ["crashes", "openLoad"],
    description: "many quick crashes at random times",
  },
  "long-outage": {
    build: longOutage,
    weight: 1,
    needs: ["tolerated", "peers", "openLoad"],
    description: "one outage of 75 s, or of `longest-outage`, with requests near its end",
  },
  listed: {
    build: listed,
    weight: 1,
    needs: ["listed"],
    description: "the scenario's own faults, searched as those of a protocol are",
  },
};

export const profileNames: readonly ProfileName[] = Object.keys(profiles);

export function isProfile(name: string): boolean {
  return Object.hasOwn(profiles, name);
}

export function describeNeeds(name: ProfileName): string {
  return profiles[name]!.needs.map((need) => preconditions[need]).join(", ");
}
