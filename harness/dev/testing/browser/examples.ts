/** The pages that the browser tests open, and where they are. */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

export const root = join(import.meta.dirname, "../../../..");
export const cli = join(root, "dist/harness/cli.js");
/** The screenshots stay here after the tests. */
export const shots = join(root, "reports/browser");
export const folder = join(shots, "pages");
/** The path of each page, by its name. */
export const listOfPages = join(folder, "pages.json");

/** The arguments that give a failure of an app, of pages and of a race. Only that of the tabs is unexpected. */
export const apps = {
  counter: ["scenarios/apps/counter/counter.yaml", "--case", "not-synced"],
  tabs: ["harness/dev/testing/browser/tabs.yaml", "--shrink", "none"],
  race: ["scenarios/apps/tickets/tickets.yaml", "--case", "oversold", "--shrink", "none"],
} as const;

/** The app whose run writes this page, if any. "suite-failed" is the index of a failed run. */
export function appOf(name: string): keyof typeof apps | undefined {
  return name === "suite-failed" ? "tabs" : name in apps ? (name as keyof typeof apps) : undefined;
}

export function pathOf(name: string): string {
  const app = appOf(name);
  if (app === undefined) return JSON.parse(readFileSync(listOfPages, "utf8"))[name];
  const own = readdirSync(join(folder, app), { withFileTypes: true }).find((entry) => entry.isDirectory());
  return app === name ? join(folder, app, own!.name, "report.html") : join(folder, app, "index.html");
}

/** Kept counterexamples, of most kinds of violations and faults; the first five are looked at closely. */
export const examples = [
  "mutants-raft-vote-not-persisted-50",
  "mutants-raft-half-is-a-quorum-1",
  "mutants-raft-figure-8-2",
  "mutants-raft-late-answers-59",
  "mutants-raft-truncation-not-synced-120",
  "mutants-raft-changes-before-own-term-300",
  "abd-register-disks.from-a-backup-2",
  "ben-or-lies.equivocates-2",
  "chubby-late-write.lock-delay-too-short-1",
  "claims-asynchronous-backup-loses-nothing-6",
  "claims-raft-leader-may-read-alone.reads-alone-23",
  "claims-redis-setnx-is-a-lock-7",
  "lock-redis-nap.as-in-the-article-7",
  "lock-token-holder-dies.as-in-the-article-1",
  "load-balancer-articles.ring-of-the-dead-1",
  "multi-paxos-lease.no-lease-at-all-1",
  "mutants-floodset-one-round.one-delay-a-round-1",
  "paxos-slow-links.never-waits-longer-1",
  "primary-backup-alone.syncs-that-lie-2",
  "redlock-clock-jump.wall-clock-1",
  "two-phase-commit-dies-knowing.tells-before-it-logs-1",
] as const;

export const [vote, quorum, figure8, late, truncation] = examples;
