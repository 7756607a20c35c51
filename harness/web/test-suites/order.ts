/** What `raceTests` and the process of its supervisor send each other. Each message is one line of JSON. */

import type { Searched } from "./joined-runs.ts";
import type { AgentSettings, Test } from "./protocol.ts";
import type { SavedRace, SuiteFinding, SuiteListener, SuiteOptions, SuiteResult } from "./result.ts";

/** Any line after the first. It ends the run. */
export type Stop = "interrupt" | "time";

/** The first line. */
export interface Order extends SuiteOptions {
  /** Each route gets only its most productive attempts. */
  readonly isFirstPass?: boolean;
  /** False if the tests only run, to show which of them fail without attempts. */
  readonly races: boolean;
  readonly only: AgentSettings["only"];
  /**
   * Without isolation, a run is sealed unless it has this. The tests then have their real effects, so only forks can run attempts.
   * `raced`: the routes that the sealed run has raced. `blocked`: what it has kept the tests from reaching.
   */
  readonly unsealed?: { readonly raced: readonly string[]; readonly blocked: readonly string[] } | undefined;
  /** The files that Node.js preloads in the tests and in the set-up command, and the folder of Python's start-up hook. */
  readonly agents: { readonly node: string; readonly nodeSetup: string; readonly python: string };
}

export interface SealOutcome {
  /** What the tests could not reach. */
  readonly blocked: readonly string[];
  /** Whether files that the tests had changed were restored. */
  readonly hasRestoredFiles: boolean;
  /** Whether the test command is a program without an agent, such as a shell script. Only a sealed run can tell. */
  readonly isWrapped: boolean;
  /** The paths that were not restored, because another program has changed them too or may be using them. */
  readonly left: readonly string[];
  /** The folder with copies of what was removed or overwritten, and with the earlier content of `left`. */
  readonly keptFolder: string | undefined;
  /** A sentence for each path that could not be restored. */
  readonly failures: readonly string[];
}

/** What one run of the test command has shown. */
export interface TestRunOutcome extends Searched, Pick<SuiteResult, "notes"> {
  /** It includes the results of a complete first pass. */
  readonly hasFirstPass?: boolean;
  /** Undefined if the command was stopped. */
  readonly exitCode: number | undefined;
  /** The replays that would show whether a request can exhaust its pool. Each ends with `stoppedBy: "burst"`. */
  readonly bursts: readonly SavedRace[];
  readonly stoppedBy: Stop | "bail" | "hang" | "burst" | undefined;
  /** Why the command could not be run, or a database did not start. */
  readonly error: string | undefined;
  /** Whether `error` is about the exit code of the set-up command. */
  readonly hasSetupFailed?: boolean;
  /** The last lines of the output, without colours, and the last one that names an error. */
  readonly lastLines: readonly string[];
  readonly errorLine: string | undefined;
  /** The values of --skip that match no route, and those of --ignore that match nothing that was compared. */
  readonly unmatched: { readonly skip: readonly string[]; readonly ignore: readonly string[] };
  readonly testCount: number;
  /** The one that began last. */
  readonly lastTest: Test | undefined;
  readonly failed: readonly Test[];
  /** Present without isolation. */
  readonly seal?: SealOutcome | undefined;
  /** The routes of which every successful request may have used another server or an SQLite file, each with their names. */
  readonly otherStoresByRoute: Readonly<Record<string, readonly string[]>>;
  /** What explains a run in which nothing was raced. */
  readonly evidence: {
    readonly databases: readonly string[];
    readonly uses: readonly string[];
    readonly otherStores: readonly string[];
    readonly writeRequests: number;
    /** What isolation has refused, such as a host name. */
    readonly refused: string | undefined;
  };
}

export type SupervisorEvent =
  | { readonly kind: "output"; readonly text: string }
  | { readonly kind: "progress"; readonly state: Parameters<SuiteListener["progress"]>[0] }
  | { readonly kind: "finding"; readonly finding: SuiteFinding }
  | { readonly kind: "outcome"; readonly outcome: TestRunOutcome };
