/** The profiles among which the runs of Linux servers are divided. A profile is a file in this folder and a row in this table. */

import type { ProfileName } from "../../../worlds/scenario.ts";
import { type AppFacts, type Precondition, preconditions } from "./app-facts.ts";
import { busy } from "./busy.ts";
import { damagedFiles } from "./damaged-files.ts";
import { diskCrashes } from "./disk-crashes.ts";
import { diskErrors } from "./disk-errors.ts";
import { diskStalls } from "./disk-stalls.ts";
import { disruptions } from "./disruptions.ts";
import type { ProfileBuilder } from "./draft.ts";
import { forming } from "./forming.ts";
import { idle } from "./idle.ts";
import { listed } from "./listed.ts";
import { longOutage } from "./long-outage.ts";
import { membership } from "./membership.ts";
import { mixed } from "./mixed.ts";
import { quiet } from "./quiet.ts";
import { randomCrashes } from "./random-crashes.ts";
import { reactive } from "./reactive.ts";
import { recreations } from "./recreations.ts";
import { roleCrashes } from "./role-crashes.ts";
import { threadRaces } from "./thread-races.ts";

export interface ProfileEntry {
  readonly build: ProfileBuilder;
  /** Its share of the work, among the profiles whose preconditions hold. With 0, it has only certain seeds. */
  readonly weight: number;
  /** Its weight under a workload of transactions, whose anomalies need overlapping operations, or a crash between the phases of a commit. */
  readonly weightWithTransactions?: number;
  /** Its weight if a write reaches only one server. */
  readonly weightWithoutCopies?: number;
  /** After so many of its runs it has tried all its targets, and keeps only a small part of its weight. Default: never. */
  readonly enoughRuns?: (app: AppFacts) => number;
  /** If all its runs have maintenance: how many operations of one kind they may have for 100 of the workload. */
  readonly maintenancePercents?: readonly number[];
  readonly needs: readonly Precondition[];
  /** What its runs have. */
  readonly description: string;
}

/** A file has a few steps, and a run strikes several. The minimum is for those that the dry run lacks, as of a shutdown. */
const runsForAllSteps = ({ writtenFiles }: AppFacts): number => Math.max(32, 8 * writtenFiles);

export const profiles: Readonly<Record<ProfileName, ProfileEntry>> = {
  disruptions: {
    build: disruptions,
    weight: 0,
    needs: ["tolerated", "requests", "openLoad", "openEnd"],
    description: "the [standard disruptions](disruptions.md), in the first seeds and a few later ones",
  },
  reactive: {
    build: reactive,
    weight: 120,
    weightWithTransactions: 90,
    weightWithoutCopies: 12,
    needs: ["links", "peers", "openLoad", "openEnd"],
    description: "a chain of short outages, each of which ends when the cluster has [reacted](#the-reactive-search)",
  },
  "disk-crashes": {
    build: diskCrashes,
    weight: 30,
    enoughRuns: runsForAllSteps,
    needs: ["crashes", "store", "writes", "openLoad"],
    description: "many quick crashes at the steps on disk, the rare steps first, also during a start, a shutdown and a recovery",
  },
  recreations: {
    build: recreations,
    weight: 60,
    needs: ["recreation", "openLoad"],
    description: "new containers for one server or for all, often cut off for the first seconds of their start",
  },
  "thread-races": {
    build: threadRaces,
    weight: 14,
    maintenancePercents: [10, 30, 60],
    needs: ["threads", "delays", "openLoad"],
    description: "only delays of threads or goroutines, with more requests and frequent maintenance",
  },
  "disk-errors": {
    build: diskErrors,
    weight: 16,
    enoughRuns: runsForAllSteps,
    needs: ["diskErrors", "writes", "openLoad"],
    description: "short disk errors at the steps on disk, and later a crash that shows what they have left",
  },
  "disk-stalls": {
    build: diskStalls,
    weight: 5,
    enoughRuns: runsForAllSteps,
    needs: ["crashes", "store", "writes", "threads", "openLoad"],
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
    weight: 24,
    needs: ["damage"],
    description: "repeated damage to the files of one server",
  },
  membership: {
    build: membership,
    weight: 8,
    needs: ["membership"],
    description: "a few kinds of membership change, beside one other fault",
  },
  "role-crashes": {
    build: roleCrashes,
    weight: 3,
    weightWithTransactions: 60,
    needs: ["crashes", "replicas", "openLoad"],
    description: "crashes of all servers of one role at once, while requests are under way",
  },
  busy: {
    build: busy,
    weight: 3,
    weightWithTransactions: 90,
    needs: ["tolerated", "openLoad"],
    description: "up to eight times the operations, in bursts, with late packets and no outage",
  },
  "random-crashes": {
    build: randomCrashes,
    weight: 2,
    needs: ["crashes", "openLoad"],
    description: "many quick crashes at random times",
  },
  "long-outage": {
    build: longOutage,
    weight: 3,
    needs: ["tolerated", "peers", "openLoad"],
    description: "one outage of 75 s, or of `longest-outage`, with requests near its end",
  },
  forming: {
    build: forming,
    weight: 8,
    needs: ["crashes", "store", "forming"],
    description:
      "crashes while `ready` forms the cluster, and no operations. Only a server that crashes or cannot start is a violation",
  },
  idle: {
    build: idle,
    weight: 2,
    needs: ["tolerated", "openLoad"],
    description:
      "one to ten idle minutes in the middle of the workload, in which slow timers fire; less for servers that are busy when idle",
  },
  quiet: {
    build: quiet,
    weight: 0,
    needs: ["tolerated", "openLoad"],
    description: "a [quiet phase](protocols.md#the-quiet-phase), in about every ninth seed",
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
  return profileNames.includes(name);
}

export function describeNeeds(name: ProfileName): string {
  return profiles[name]!.needs.map((need) => preconditions[need]).join(", ");
}
