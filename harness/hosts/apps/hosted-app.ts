/** The description of a bundled app, which `prepare.ts` writes and `host.ts` reads. */

import type { PlatformSettings, WrittenConnect } from "../../scenario/servers/platform.ts";
import type { EffectRoutes } from "../../sim/servers/stubs.ts";
import type { OrderlyRestart } from "../../worlds/servers/world.ts";
import type { EnvRules } from "../browser/bundle/project.ts";
import type { PlainTarget } from "../clients/attach.ts";
import type { HostName } from "../common/hosts.ts";
import type { ListedImage } from "../images/archive.ts";
import type { NodeUse } from "../nodejs/modules/node-use.ts";
import type { BuiltMigrations } from "../simulated-databases/service.ts";
import type { HostedGoProgram } from "./go/prepare.ts";

/** How long a client waits for a response, in ms, unless the app overrides it. */
export const defaultClientMs = 2_000;

/** What is known of an app once it has been bundled: plain data, written into the bundle of the user's own files. */
export interface HostedApp {
  readonly name: string;
  readonly description: string;
  readonly timeoutMs: number;
  /** Whether its file has `operate`. */
  readonly operates: boolean;
  /** Whether the operations go to `runNode` in its first role instead. */
  readonly hasDevices?: true;
  /** The roles with `persistent: false`. */
  readonly volatileRoles?: readonly string[];
  /** Whether its file has `status`. */
  readonly hasStatus?: boolean;
  /** The bundle of the app's definition file. It is in the same folder as the module that contains this data. */
  readonly client: string;
  /** The user's modules that the app's file imports, relative to the working directory. */
  readonly imports?: readonly string[];
  readonly nativeClient?: HostedNative;
  /** Its paths count from the working directory. `images`: by service, or by their names. `hash` makes the bundle change with the file. */
  readonly platform?:
    | { readonly settings: PlatformSettings; readonly images: Readonly<Record<string, ListedImage>>; readonly hash: string }
    | undefined;
  /** If a string in `connect` selects a built-in client. `settings`: the platform that has the values of its variables. */
  readonly connect?: {
    readonly written: string;
    readonly requests?: WrittenConnect["requests"];
    readonly settings: PlatformSettings | undefined;
    readonly target: Omit<PlainTarget, "password">;
    /** For `tlsWithId`, if the string asks for TLS. */
    readonly tlsId?: string | undefined;
    /** Whether the app adds no function of its own, such as `operate`, to the built-in client. */
    readonly isWholeClient?: boolean;
    /** Whether the client can ask the servers for their roles. */
    readonly hasStatus: boolean;
  };
  readonly roles: readonly (HostedRole | HostedNativeRole | HostedService)[];
  /** The names of its facts. */
  readonly facts: readonly string[];
  readonly maintenance: readonly string[];
  readonly doesNotTolerate: readonly string[];
  readonly hosts: readonly HostName[];
  /** The project's folder, relative to the working directory. */
  readonly root: string;
}

export interface HostedRole {
  readonly name: string;
  readonly nodes: number;
  readonly program: string;
  /** The path of the entry file on the simulated disk. */
  readonly entry: string;
  /** The file with the initial contents of the role's disk. */
  readonly files: string;
  /** Paths from the project's folder: its `envFile`, and that one together with the .env files among its `files`. */
  readonly envFile?: string;
  readonly secretFiles: readonly string[];
  /** Present if the program uses `seedquake/node`. */
  readonly nodeUse?: NodeUse;
  /** Set if the program is a page. `tabs`: how many nodes in a row form a profile. */
  readonly page?: { readonly tabs: number; readonly url: string; readonly env: EnvRules };
  /** The program that prepares that disk. */
  readonly setup?: {
    readonly program: string;
    readonly entry: string;
    readonly argv: readonly string[];
    readonly fingerprint: string;
  };
}

/** A role or a client that is a Go program or an executable. */
export interface HostedNative {
  /** Absent for an executable, which is looked up when a node starts. */
  readonly go?: HostedGoProgram;
  /** Whether it runs nothing but test commands. */
  readonly isTester?: true;
  /** The file with the initial contents of its disk. */
  readonly files: string;
  /** The folder of the app's file on the simulated disk. */
  readonly directory: string;
}

export interface HostedNativeRole extends HostedNative, Pick<HostedRole, "name" | "nodes" | "envFile" | "secretFiles"> {
  /** A role of containers has no `files`. It has `image`, or the `names` of the nodes of a platform. */
  readonly isContainer?: true;
  readonly image?: ListedImage;
  readonly names?: readonly string[];
  /** It is set if the platform runs those nodes once, to their end. */
  readonly isJob?: true;
}

export interface HostedService {
  readonly name: string;
  readonly service: string;
  /** What the service's build gave. */
  readonly built: unknown;
  /** Whether it has a replica that can take over. */
  readonly hasReplica: boolean;
  /** Only for a database. */
  readonly restart?: OrderlyRestart | undefined;
  readonly effects?: EffectRoutes | undefined;
  readonly migrations?: BuiltMigrations | undefined;
}
