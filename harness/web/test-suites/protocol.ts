/**
 * The messages between `seedquake race` and its agents, which run inside the processes of a test suite. Each agent connects to a Unix
 * socket, and each message is one line of JSON.
 *
 * A request of a test takes this course:
 *
 *     agent                                    supervisor
 *     request  ------------------------------> reads the databases
 *              <------------------------------ proceed
 *     (the app handles it; the test does not get the response yet)
 *     response ------------------------------> decides whether to race it
 *              <------------------------------ pause, then for each attempt: begin, send..., end; then resume
 *              <------------------------------ finish
 *     (the test gets the response)
 */

/** The environment variable that holds `AgentSettings` as JSON. Without it an agent does nothing. */
export const settingsVariable = "SEEDQUAKE_RACE";

/** The tests that run: those of `files`, or with `names` only those tests of them, or those of a shard. */
export interface Selection {
  readonly files?: readonly string[];
  readonly names?: readonly string[];
  /** A file belongs to the shard if the CRC-32 of its path, modulo `of`, is `index - 1`. */
  readonly shard?: { readonly index: number; readonly of: number } | undefined;
}

export interface AgentSettings {
  /** The path of the supervisor's socket. */
  readonly socket: string;
  /** The loopback ports and the Unix sockets of seedquake's databases. */
  readonly ports: readonly number[];
  readonly socketPaths: readonly string[];
  /** The absolute path of the working directory. Files are named relative to it. */
  readonly project: string;
  readonly only?: Selection | undefined;
  /** The process is the app alone, without tests. */
  readonly isAppServer?: boolean;
  /** Present without isolation. */
  readonly seal?: SealSettings | undefined;
  /** Set by an agent for the processes that it starts. */
  readonly isNested?: boolean;
}

/**
 * What replaces isolation where there is none. An attempt can leave work in memory or in a database that any code may carry out later, so
 * a run with attempts is sealed from its start: its processes reach only seedquake's databases and each other, start only programs that
 * have an agent too, and record every file before they change it, so that the supervisor can restore it.
 */
export interface SealSettings {
  /**
   * The folder that all processes of the run share. It holds `journal`, with one `JournalEntry` per line, and the copies of files.
   * `server-<port>` has the pid of the process that listens on that port, and `socket-<inode>` is the same for a Unix socket.
   * `process-<pid>` stands for a process that the tests have started.
   */
  readonly folder: string;
  /** If false, the tests have their real effects, and only the forks that run attempts are sealed. */
  readonly isWholeRun: boolean;
  /** A regular expression for the paths that are not recorded: devices, and the caches of tools. */
  readonly unrecorded: string;
  /**
   * A regular expression for the commands that may start without an agent, such as compilers and SQL clients. It is applied to one line
   * with the program's name, its arguments, and `NAME=value` for each variable whose name begins with PG.
   */
  readonly allowed: string;
}

/** The state of a path before a process changed it. The path is absolute, and none of its folders is a symbolic link. */
export type SavedPath = { readonly path: string; readonly isOfAttempt: boolean } & (
  | { readonly kind: "absent" }
  | { readonly kind: "link"; readonly target: string }
  | { readonly kind: "folder"; readonly mode: number }
  /** `copy` is the name of a file in the shared folder. */
  | { readonly kind: "file"; readonly copy: string; readonly mode: number; readonly mtimeMs: number; readonly inode: string }
  /** A file that is only appended to. */
  | { readonly kind: "length"; readonly size: number; readonly mtimeMs: number; readonly inode: string }
);

export type JournalEntry =
  | SavedPath
  /** The seal has stopped code outside an attempt from reaching `what`, such as "127.0.0.1:9200" or "the program curl". */
  /** For a program, `what` begins with "the program ". */
  | { readonly kind: "blocked"; readonly what: string }
  /**
   * A process that no agent has started, such as npm or pytest, begins or ends. `stamps` has `stampOf` each path that has been saved so
   * far, which shows what a wrapper script changes before and after such a process.
   */
  | { readonly kind: "entered" | "exited"; readonly pid: number; readonly stamps: Readonly<Record<string, string>> };

/** The `id` by which `begin` names the app of a process with `isAppServer`. */
export const appServerId = 0;

export interface Test {
  /** Relative to the project, with forward slashes. */
  readonly file: string;
  /** The full name within its file, as the runner prints it: "orders > pays once", "OrderTests.test_pay". Empty for the hooks of the file. */
  readonly name: string;
}

export interface AgentRequest {
  readonly method: string;
  /** The path and the query. */
  readonly url: string;
  /** With names in lower case, and without content-length and transfer-encoding. */
  readonly headers: Readonly<Record<string, string>>;
  /** Base64. */
  readonly body: string;
}

export interface AgentResponse {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  /** Base64, after any content encoding has been removed. An agent may cut it after 64 kB. */
  readonly body: string;
}

/** A larger request is not repeated, in bytes. */
export const maxBodyBytes = 1_000_000;

export type AgentMessage =
  /** The first message. `forks`: attempts run in copies of the process, which open connections of their own. */
  | { readonly kind: "hello"; readonly pid: number; readonly forks: boolean; readonly env?: NodeJS.ProcessEnv }
  /**
   * The only message of a connection of its own, which the supervisor closes once this database has started. It is named by its kind, a
   * port or the path of a socket.
   */
  | { readonly kind: "await-database"; readonly database: string | number }
  | { readonly kind: "test-began"; readonly test: Test }
  | { readonly kind: "test-ended"; readonly test: Test; readonly hasFailed: boolean }
  /** The write routes of a router, named as in `route` below, with "*" for a method that is unknown. It may come several times. */
  | { readonly kind: "routes"; readonly routes: readonly string[] }
  /** With `isAppServer`: its first HTTP server listens. */
  | { readonly kind: "listening" }
  /** The process has opened an SQLite database, or has tried to reach a container engine. */
  | { readonly kind: "uses"; readonly what: "sqlite" | "containers" }
  /** A request other than HEAD and OPTIONS has arrived. `id` is unique within the process. It waits for `proceed`. */
  | { readonly kind: "request"; readonly id: number; readonly method: string; readonly url: string; readonly route?: string }
  /** The app has responded, or without `response`, has failed to. It waits for `finish`. */
  | {
      readonly kind: "response";
      readonly id: number;
      readonly request: AgentRequest;
      readonly response?: AgentResponse;
      /** The method and the router's pattern, with parameters in braces: "POST /orders/{id}/pay". Absent if the router is unknown. */
      readonly route?: string;
      /** What else the request may have stored data in: the peers of its connections ("127.0.0.1:9200"), and SQLite files. */
      readonly otherStores: readonly string[];
      /** Why the agent cannot repeat it, as a clause: "its response is a stream". */
      readonly obstacle?: string;
      /** From an agent that forks: its process has other threads, or has started processes, which go on during attempts. */
      readonly hasWorkers?: boolean;
    }
  /** The reply to `pause`, `begin` and `end`. */
  | { readonly kind: "done" }
  /** The reply to `send`. An exception that the test client would have raised is a response with status 500. */
  | {
      readonly kind: "result";
      readonly id: string;
      readonly response?: AgentResponse;
      /** The outgoing calls that it has tried to make, as "POST api.example.com/v1/charges", "mail" or "api.example.com:443". */
      readonly calls: readonly string[];
      /** Those of `calls` that the agent has refused, as opposed to those that a mock of the test has handled. */
      readonly refused: readonly string[];
      /** With `withSites`: when it sent something to a database, in ms of the system's monotonic clock, and the "file:line" of the project's innermost frames. */
      readonly sites: readonly (readonly [atMs: number, stack: readonly string[]])[];
    };

export type SupervisorMessage =
  /** `mayRace`: attempts may follow the response. An agent that forks keeps a copy of its process from before the request. */
  | { readonly kind: "proceed"; readonly id: number; readonly mayRace: boolean }
  /** Goes to all agents that do not fork. Until `resume`, the test's timers and clocks stand still, and its further requests wait. */
  | { readonly kind: "pause" }
  | { readonly kind: "resume" }
  /** Begins an attempt for the request `id`. Until `end`, the app can connect to nothing but seedquake's databases. */
  | { readonly kind: "begin"; readonly id: number; readonly withSites: boolean }
  /** Sends a request to the same app. Several may be in progress at once. */
  | { readonly kind: "send"; readonly id: string; readonly request: AgentRequest }
  /** Abandons any request of the attempt that has no response yet. */
  | { readonly kind: "end" }
  | { readonly kind: "finish"; readonly id: number };
