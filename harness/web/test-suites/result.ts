/** What `seedquake race` is given, and what it finds. Plain data. */

import type { RecordedOperation } from "../../check/checkers/recording.ts";
import type { Violation } from "../../check/checkers/violation.ts";
import type { Coverage } from "../../check/coverage.ts";
import type { Code } from "../../codes.ts";
import type { Allowance } from "../../observations/allow.ts";
import type { Observation } from "../../observations/observation.ts";
import type { Statement } from "../../sim/model/trace.ts";
import type { Severity } from "../races/checks/severity.ts";
import type { Interleaving } from "../races/search/schedules.ts";
import type { Settings } from "../races/settings.ts";
import type { Selection, Test } from "./protocol.ts";

export const databaseKinds = ["postgres", "mysql", "mongodb", "redis"] as const;
export type DatabaseKind = (typeof databaseKinds)[number];

/** Why a route was not raced. The cause lies in seedquake and usually affects all later tests, so the result is no pass. */
export const unreadableReason = "a database could not be read before it";

export interface SuiteOptions {
  /** The test command with its arguments, and a shell command that runs before it. */
  readonly command: readonly string[];
  readonly setup?: string | undefined;
  /** With isolation: a shell command that starts the app, for Node.js tests that run inside a transaction. */
  readonly start?: string | undefined;
  /** The absolute path of the folder in which they run. */
  readonly folder: string;
  readonly isIsolated: boolean;
  /** With isolation: further host names and ports that lead to a database. */
  readonly hosts: readonly { readonly kind: DatabaseKind; readonly host?: string; readonly port?: number }[];
  /** Further environment variables. A value may hold placeholders such as {postgres.url}, {postgres.host} and {postgres.port}. */
  readonly variables: Readonly<Record<string, string>>;
  readonly settings: Pick<Settings, "skip" | "ignore" | "allow">;
  /** The observations that --allow accepts. */
  readonly allow?: readonly Allowance[] | undefined;
  /** No search begins or goes on after this time, in ms from the start. */
  readonly timeMs?: number | undefined;
  /** Stops at the first finding that fails, unless `known` has the `bailKeyOf` of each of its effects. */
  readonly bail?: { readonly known: readonly string[] } | undefined;
  /** Runs only the test files that belong to this shard, of which the first is 1. */
  readonly shard?: Selection["shard"];
  /** Races that are tried first when their test is reached, whatever else has been tried for the route. */
  readonly saved: readonly SavedRace[];
  /** Runs only the tests of `saved`, and tries only its routes. */
  readonly isReplay: boolean;
}

/** What it takes to try a race again. It holds no rows and no requests, so it survives migrations. */
export interface SavedRace {
  readonly test: Test;
  readonly route: string;
  /** The other request, if it comes from another route or test. */
  readonly partner?: { readonly test: Test; readonly route: string } | undefined;
  /** How the other request was derived, such as "copy" or "other user". */
  readonly variation: string;
  readonly schedule: Interleaving;
  /** The tables that the whole suite has shown to be logs, which a few tests cannot show again. */
  readonly logTables: readonly string[];
  /** The tables that look like a record in this race, but that other writes of the suite use. Earlier releases left out an empty list. */
  readonly dataTables?: readonly string[] | undefined;
}

/** A statement of a request in a finding. `statement.operation` is the id of the request in the history. */
export interface TimedStatement {
  /** From the start of the attempt. */
  readonly atUs: number;
  /** The node that executed it: "postgres". */
  readonly database: string;
  readonly statement: Statement;
  /** "src/orders.js:41", relative to the project. */
  readonly site?: string | undefined;
}

/** One thing that a race leaves wrong. A baseline has an entry for each. */
export interface RouteEffect {
  readonly route: string;
  /** Such as "lost update in cards.cents", "duplicate in payments" or "deadlock in items". */
  readonly name: string;
  /** The tests whose requests have shown it. */
  readonly tests: readonly Test[];
}

export interface SuiteFinding {
  readonly severity: Severity;
  /** What identifies it. Never empty. */
  readonly effects: readonly RouteEffect[];
  /** The tables with an extra row that its requests only append to. That row is wrong data if another request changes the table. */
  readonly appendedTables: readonly string[];
  /** With the severity "extra-rows": the tables that have them. */
  readonly tables: readonly string[];
  /** All tables that differ from the closest serial ordering. */
  readonly differing?: readonly string[] | undefined;
  /** Identifies the check that both requests have passed, although one fails it in every serial ordering. */
  readonly bypassedCheck?: string | undefined;
  /** Equal for findings in which the same statements write what differs. */
  readonly wrongWrites?: string | undefined;
  /** Its `code` is the route that is to blame, and its `data` has the pattern, the rows and the remedy. */
  readonly violation: Violation;
  /** For wrong data that --allow can accept. */
  readonly code?: Observation["code"] | undefined;
  readonly race: SavedRace;
  /** The attempt that confirmed it. The requests are those of the workload `api`, without their headers. */
  readonly history: readonly RecordedOperation[];
  readonly statements: readonly TimedStatement[];
}

export interface SuiteResult {
  /** The most serious first, including those that `allow` accepts. */
  readonly findings: readonly SuiteFinding[];
  /** Its operations are the routes through which the tests wrote. One that was not raced has the reason. */
  readonly coverage: Coverage;
  /** Write routes of the app's router through which no test wrote. Undefined if the router is unknown. */
  readonly uncalled: readonly string[] | undefined;
  /** The tables whose existing rows some request has changed. */
  readonly dataTables: readonly string[];
  /** For each run of the test command, in which alone requests can meet: the tests that have sent a request, and have not failed. */
  readonly testsWithRequests: readonly (readonly Test[])[];
  /** The routes of which a budget has left out schedules or code paths, so a race that was not found may still be there. */
  readonly cutShort: readonly string[];
  readonly tests: {
    readonly count: number;
    /** They failed after attempts, and pass without. */
    readonly disturbed: readonly Test[];
    /** They fail without any attempt too. */
    readonly failing: readonly Test[];
    /** Whether the command exits with an error without any attempt, also where no test is to blame. */
    readonly failsByItself: boolean;
  };
  /** Why the result cannot be a pass, as a sentence with the remedy. "set-up": the command could not be run as given. */
  readonly problem?: { readonly kind: "set-up" | "inconclusive"; readonly code: Code; readonly sentence: string } | undefined;
  readonly notes: readonly string[];
  readonly observations: readonly Observation[];
  /** How many times requests were executed, serial orderings included. */
  readonly attempts: number;
  readonly isInterrupted: boolean;
}

export interface SuiteListener {
  /** What the commands print. */
  output(text: string): void;
  progress(state: { readonly tests: number; readonly attempts: number; readonly current?: string | undefined }): void;
  /** A confirmed finding. One that does not fail is not announced, even if later tests show that its table holds data. */
  finding(finding: SuiteFinding): void;
}

/** Parses JSON that holds findings. JSON has no Infinity, which is the end of a request without a response. @throws SyntaxError */
export const parseResult = (text: string): unknown =>
  JSON.parse(text, (name, value) => (value === null && /^returned(?:AtUs)?$/.test(name) ? Number.POSITIVE_INFINITY : value));
