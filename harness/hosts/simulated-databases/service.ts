/** The `Service` interface: a server that seedquake provides as a role of an app, such as a database. */

import type { EffectRoutes, StubFaults } from "../../sim/servers/stubs.ts";
import type { OrderlyRestart } from "../../worlds/servers/world.ts";
import type { AppRole } from "../common/define.ts";
import type { Image } from "../machine/disk/image.ts";
import type { AppProcess } from "../nodejs/app-process.ts";
import type { Bundle } from "../nodejs/modules/bundle.ts";

/** `Options` are what the app's file gives. `Built` is plain JSON, as it goes to every worker. */
export interface Service<Options extends object = object, Built = unknown> {
  /**
   * Checks the options and does what is needed only once, such as migrations. It runs before any run, and may read the project.
   * Its `notes` appear in the report. @throws BundleError
   */
  build(
    options: Options,
    site: Site,
  ): Promise<{
    readonly built: Built;
    readonly files?: readonly Bundle<string | Buffer>[];
    /** Only for a database with migrations, in an app that takes part in an upgrade. */
    readonly migrations?: BuiltMigrations | undefined;
    readonly notes?: readonly string[];
    /** Whether it has a replica that can take over. */
    readonly hasReplica?: boolean;
    /** Only for a database. */
    readonly restart?: OrderlyRestart;
    /** The effects that it records as facts. */
    readonly effects?: EffectRoutes;
  }>;
  /** Called once in each thread that makes runs. `folder` holds the `files` of the build. */
  load(built: Built, folder: URL): Server | Promise<Server>;
}

/** How a database is prepared. Plain JSON; `scripts`, `program` and `files` name files of the build. */
export interface BuiltMigrations {
  readonly port: number;
  readonly scripts: string;
  readonly setup?: {
    readonly program: string;
    readonly files: string;
    readonly secretFiles: readonly (readonly [simulated: string, real: string])[];
    readonly entry: string;
    readonly argv: readonly string[];
    readonly env: Readonly<Record<string, string | undefined>>;
    /** Equal for programs that do the same. */
    readonly fingerprint: string;
  };
}

/** Given for an app that is a version in some upgrade. */
export interface UpgradeSite {
  /** For an old version: the files of the new version's build. */
  readonly later: readonly Bundle<string | Buffer>[];
  /** Whether the app's file is a copy of the new version's, which may list migrations that this version lacks. */
  readonly isBorrowed: boolean;
}

/** Where a role is defined. */
export interface Site {
  readonly upgrade?: UpgradeSite | undefined;
  /** The app's name, for messages. */
  readonly app: string;
  readonly role: string;
  /** The folder of the app's file, from which its paths count, and the project's folder. */
  readonly from: string;
  readonly root: string;
  /** The code and the files of the app's other roles. */
  readonly programs: readonly (string | Buffer)[];
  /** Bundles a program as that of a role, for a step such as migrations. @throws BundleError */
  bundle(role: AppRole): Promise<BundledRole>;
}

export interface BundledRole {
  readonly program: Bundle;
  /** The initial contents of its disk, and the path of its entry there. */
  readonly disk: Bundle<Buffer>;
  readonly entry: string;
}

export interface Server {
  /** The initial contents of its disk. Default: empty folders. */
  readonly image?: Image;
  /**
   * Starts the server in a new process, at boot and at each restart. All that it may use of the world is `proc` and `proc.host`: sockets,
   * files, clocks, timers and chance. After a fail-over it `isPromoted`, and must go on from what its replica had received. A server
   * that returns nothing dies of SIGTERM at once. Only a stub needs `faults`.
   */
  start(proc: AppProcess, isPromoted: boolean, faults?: StubFaults): RunningServer | undefined;
}

/** The outages that a database goes through in an orderly way. */
export interface RunningServer {
  /** Called right after a start that follows `shutDown`. It refuses work for `ms`. */
  startUp(ms: number): void;
  /** Makes everything durable, also on the replica, ends all sessions, and exits within `ms`. */
  shutDown(ms: number): void;
  /** Makes every connection read-only for as long as it lasts, including new ones until `switchOver`. */
  demote(): void;
  /** New connections reach the new primary, which has the same data. */
  switchOver(): void;
}
