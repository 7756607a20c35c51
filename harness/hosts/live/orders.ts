/** The messages between a run's thread and its supervisor, as lines of JSON. */

import type { NodeId } from "../../protocol.ts";
import type { Latency } from "../../sim/model/fault-target.ts";
import type { Version } from "../../sim/model/rollout.ts";
import type { Variables } from "../../text/credentials.ts";
import type { MigrationOutcome } from "../../worlds/upgrades/rollouts.ts";
import type { Permit } from "../common/api-client/permits.ts";
import type { RunInfo } from "../common/define.ts";
import type { PendingMigration } from "../simulated-databases/upgrades/pending.ts";
import type { GateNews, GateOrder, StatementNews, Timings } from "./gate/messages.ts";

/** Where the program of a role with `entry` lies. Paths without a leading slash count from the project's folder. */
export interface Entry {
  /** The file that Node starts. */
  readonly main: string;
  /** The files of the project that each node gets a copy of. */
  readonly files: readonly string[];
  /** What is created empty in that copy. A folder ends with a slash. */
  readonly empty?: readonly string[];
  /** The file with the text of `main`, if that had to be translated. */
  readonly translated?: string;
}

/** A role or client that is a Go program or an executable. Absolute paths are those of the simulated disk, whose root is the node's folder. */
export interface NativeEntry {
  /** For Go: the name of its executable in `AppFiles.kept`, or a sentence that says why it was not built. */
  readonly program?: { readonly file: string } | { readonly unbuilt: string };
  /** Where it starts. */
  readonly directory: string;
  /** By the path of its copy: each file, from the project's folder. */
  readonly files: Readonly<Record<string, string>>;
  /** What is created empty. A folder ends with a slash. */
  readonly empty: readonly string[];
  /** Like `files`, for the `readable` files and folders that the simulated disk has under /app, /data or /tmp. */
  readonly readable: Readonly<Record<string, string>>;
}

/** An app as the supervisor needs it. */
export interface AppFiles {
  /** The bundle of the app's file. */
  readonly bundle: string;
  /** The folder of the app's file, that of its project, and one that lasts for all runs of this command. */
  readonly from: string;
  readonly root: string;
  readonly kept: string;
  /** By role. A role's `setup` is under "<role> setup". */
  readonly entries: Readonly<Record<string, Entry>>;
  readonly nativeRoles: Readonly<Record<string, NativeEntry>>;
  readonly nativeClient?: NativeEntry | undefined;
  /** Given while `init` observes the programs under Node: the file in `kept` to which they append what they need. */
  readonly observations?: string | undefined;
  /** Whether the supervisor has a sandbox of its own. */
  readonly isIsolated: boolean;
}

/** One program for all servers, which talks on its standard input and output. */
export interface ProgramCommand {
  readonly command: readonly string[];
  /** The folder from which the path of the program counts. */
  readonly from: string;
  /** Files to copy into each node's folder, as paths from the folder `from`. */
  readonly files?: { readonly from: string; readonly paths: readonly string[] } | undefined;
}

/** The first line that a supervisor reads. */
export interface RunSpec {
  readonly system: AppFiles | ProgramCommand;
  readonly servers: readonly { readonly id: NodeId; readonly role: string }[];
  readonly clients: readonly NodeId[];
  /** The role that clients ask, and how long they wait for a response. */
  readonly asked: string;
  readonly timeoutMs: number;
  /** What the scenario adds to the environment. */
  readonly env: Readonly<Record<string, string>>;
  /** In a scenario with `old`: the version with which the servers first start. */
  readonly old?: Pick<RunSpec, "system" | "env"> | undefined;
  /** Given for the workload `api`, whose connections to databases pass the gate. */
  readonly timings?: Timings | undefined;
}

/** Something that makes a link slower. `by`: the fault, unless it is the ordinary network. */
interface Delay {
  readonly by?: string;
  readonly latency?: Latency | undefined;
  readonly lossPpm?: number | undefined;
}

/** One direction between two nodes. */
export interface LinkState {
  /** The faults that let nothing through. */
  readonly blockedBy: readonly string[];
  readonly delays: readonly Delay[];
}

export type Order =
  | { readonly kind: "gate"; readonly order: GateOrder }
  | { readonly kind: "start"; readonly node: NodeId; readonly version?: Version | undefined }
  | { readonly kind: "migrate"; readonly node: NodeId; readonly migration: PendingMigration }
  | { readonly kind: "kill" | "terminate" | "pause" | "resume"; readonly node: NodeId }
  /** A line for the process: for a client, or for the standard input of a program. */
  | { readonly kind: "write"; readonly node: NodeId; readonly line: string }
  | ({ readonly kind: "link"; readonly from: NodeId; readonly to: NodeId } & LinkState)
  /** Breaks the connections between two nodes. `heard`: whether `peer` learns of it before it sends again. */
  | { readonly kind: "reset"; readonly node: NodeId; readonly peer: NodeId; readonly heard: boolean; readonly by: string };

/** An entry of a role's `expectedExits`, as JSON. */
export type ExpectedExitData = number | { readonly source: string; readonly flags: string };

/** The process has ended, and not by the order "kill". */
export interface ExitNews {
  readonly kind: "exit";
  readonly node: NodeId;
  /** For a signal, 128 plus its number. */
  readonly code: number;
  /** The name of the signal that has ended it. */
  readonly signal?: string | undefined;
  /** Whether it was a job. */
  readonly isDone: boolean;
  readonly expectedExits?: readonly ExpectedExitData[] | undefined;
}

export type NodeNews =
  | StatementNews
  /** "log": a line for people. "line": one for us. */
  | { readonly kind: "log" | "line"; readonly node: NodeId; readonly text: string }
  /** It is the turn of a native client to get `init`. `addresses`: where it reaches each server. */
  | { readonly kind: "init"; readonly node: NodeId; readonly addresses: Readonly<Record<NodeId, string>> }
  | ExitNews;

export type News =
  | NodeNews
  | GateNews
  /** The credentials that processes have been given since the last news. */
  | { readonly kind: "secrets"; readonly secrets: readonly Variables[] }
  /** Everything is ready for the first operation. */
  | { readonly kind: "started" }
  | { readonly kind: "migrated"; readonly database: NodeId; readonly outcome: MigrationOutcome }
  /** The run cannot go on, and says nothing about the system under test. */
  | { readonly kind: "failed"; readonly sentence: string }
  | { readonly kind: "effect"; readonly by: string };

/** Every further line. The supervisor responds to each with a list of news: as soon as there is any, or after `waitMs`. */
export interface Turn {
  readonly orders: readonly Order[];
  readonly waitMs: number;
  /** The run is over. The response comes when nothing of it is left. */
  readonly ends?: true;
}

/** What a client's process is asked. */
export type Question =
  | { readonly ask: "prepare"; readonly isFirst: boolean; readonly first: unknown }
  /** `only`: the server that a last read is meant for. */
  | {
      readonly ask: "operate";
      readonly id: string;
      readonly op: unknown;
      readonly only?: NodeId | undefined;
      readonly server?: NodeId | undefined;
      readonly run?: RunInfo | undefined;
    }
  | { readonly ask: "permit"; readonly number: number; readonly permit: Permit }
  | { readonly ask: "abort" };

export type ClientResponse =
  | { readonly prepared: unknown }
  | { readonly unprepared: string }
  /** While an operation is in progress; see `Route`. */
  | { readonly id: string; readonly usesServer: true }
  | { readonly id: string; readonly contacted: NodeId }
  | { readonly id: string; readonly outcome: "ok"; readonly output: unknown }
  | { readonly id: string; readonly outcome: "fail" | "info"; readonly reason: string };
