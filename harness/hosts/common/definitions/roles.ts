/** The roles that run programs, as an app's file describes them. */

/** A node of the simulated cluster. */
export interface AppNode {
  /** The node's name, which is also its host name: "api", or "api1", "api2" ... if the role has several nodes. */
  readonly id: string;
  readonly role: string;
  /**
   * The node's index among the nodes of its role, from 0. This is its position in `peers`, unless it `joins`. Spares come after
   * the other nodes.
   */
  readonly index: number;
  /** The names of all servers of its role, including itself. For a node that `joins`: the members at the time of its start, and itself. */
  readonly peers: readonly string[];
  /** True for a spare that is added to the running cluster, with `supports: [membership]`. */
  readonly joins?: boolean;
  /** Returns the names of a role's servers, or of all servers if no role is given. */
  nodes(role?: string): readonly string[];
}

/** One kind of process. */
export interface AppRole {
  /** The program's entry file, relative to the file that defines the app, or the name of an installed package. */
  readonly entry: string;
  /**
   * Environment variables: one object for all nodes of the role, or a function that returns them for a node.
   * NODE_ENV is "production", TZ "UTC" and HOSTNAME the node's name, unless they are set here. `undefined` unsets a variable.
   */
  readonly env?: Readonly<Record<string, string | undefined>> | ((node: AppNode) => Readonly<Record<string, string | undefined>>);
  /**
   * A file of environment variables, such as "../.env". `env` overrides them. No such file is read unless it is listed, and reports show
   * `$NAME` in place of its values.
   */
  readonly envFile?: string;
  /**
   * Further host names that lead to the role's first node: "api.stripe.com", "*.amazonaws.com", "localhost:6379". The ports 80
   * and 443, or the port that is given, lead to the first port on which the node listens. `https` and `tls` reach the node
   * without encryption.
   */
  readonly hosts?: readonly string[];
  /**
   * `false` exempts the role from the restarts of `supports: [persistence]`. Use it for a server that keeps its data in memory.
   * Default: true.
   */
  readonly persistent?: boolean;
  /**
   * Ways in which the process may stop on purpose in the simulation. Such exits are counted, and are not a violation. The server
   * must still come back.
   */
  readonly expectedExits?: readonly ExpectedExit[];
  /** Command-line arguments. */
  readonly args?: readonly string[];
  /** The number of nodes, unless the scenario overrides it. Default: 1. */
  readonly nodes?: number;
  /**
   * Files and folders that the program needs, relative to the file that defines the app. They are copied to the
   * simulated disk under the same paths as in the project, with /app as the project's folder.
   */
  readonly files?: readonly string[];
  /**
   * Files that are created empty on the simulated disk. A path that ends in a slash is a folder: `["../uploads/", "../.env",
   * "/var/log/app/"]`.
   */
  readonly empty?: readonly string[];
  /**
   * Packages, files and folders that are bundled although the program does not name them: `["ejs", "../test/plugins"]`. Their
   * files are on the simulated disk too. Computed names work without this; list the modules that a warning reports as missing.
   */
  readonly modules?: readonly string[];
  /**
   * Packages and files of the project, each with the file or package that is loaded in its place: `{ sharp: "./fake-sharp.ts" }`. Paths are
   * relative to the file that defines the app. The replacement itself can still import the original.
   */
  readonly replace?: Readonly<Record<string, string>>;
  /**
   * A program that runs once on the role's disk, with the role's `env`, before any run: "../migrate.ts", or
   * `{ entry: "knex/bin/cli.js", args: ["migrate:latest"] }`. Every run starts from the files that it leaves, such as an SQLite database with
   * its tables. It has no network.
   */
  readonly setup?: string | Pick<AppRole, "entry" | "args">;
}

/**
 * A node of a role with `executable`, `go` or `command`. In the simulation, each node has a separate address, and each port has
 * the number that `ports` gives it.
 */
export interface CommandNode extends AppNode {
  /**
   * An empty folder for the node's data. A `command` starts in this folder unless the role has `cwd`. The folder survives a kill,
   * and is removed after the run.
   */
  readonly folder: string;
  /** The IP address on which this node must listen: 127.0.0.1 for a real process. */
  readonly host: string;
  /** Which version to start. Always "new" in a scenario without `old`. */
  readonly version: "old" | "new";
  /** The scenario's `env`, combined with the `env` of `old` while the node runs the old version. */
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Returns the free port of `host` on which this node must listen, for a name in `ports`. Default: the first name. */
  port(name?: string): number;
  /**
   * Returns the address at which a port of any node, including this node, is reached through the faults: "127.0.0.1:20017".
   * `port` is the port's name or number; default: the first port.
   */
  address(node: string, port?: string | number): string;
}

/** A real program in any language. An app with such a role always runs on real processes. */
export interface CommandRole extends Pick<AppRole, "nodes" | "hosts" | "envFile" | "persistent"> {
  /**
   * The program and its arguments; the program must stay in the foreground. A path is relative to the file that defines the app.
   * A function is called once for each node and run, or with `old` at each start, and may write files into `node.folder`.
   */
  readonly command: readonly (string | number)[] | ((node: CommandNode) => readonly (string | number)[]);
  /** The folder in which the program starts, relative to the file that defines the app, such as "..". Default: `node.folder`. */
  readonly cwd?: string;
  /**
   * The program's TCP ports by name, each with the number to which `operate` and programs under Node connect. The program is
   * ready when the first port is open.
   */
  readonly ports?: Readonly<Record<string, number>>;
  /** Environment variables. The program inherits only PATH from your environment. */
  readonly env?: CommandNode["env"] | ((node: CommandNode) => CommandNode["env"]);
}

type Arguments = readonly (string | number)[];

/** The fields that Go programs and executables have, as roles and as clients. The process starts in the folder of the app's file. */
export interface NativeProgram extends Pick<AppRole, "files">, Pick<CommandRole, "env"> {
  /** Command-line arguments, or a function that returns them for a node. */
  readonly args?: Arguments | ((node: CommandNode) => Arguments);
  /** How many processors the program sees in the simulation, from 1 to 1,024. Default: 4. */
  readonly cpus?: number;
  /**
   * Further real files and folders that the program may read, such as a folder of jars. Unlike `files`, they are not copied and
   * cannot be changed.
   */
  readonly readable?: readonly string[];
  /**
   * Returns files that are written into `node.folder` before the node's first start. Each key is a path relative to that folder,
   * and its value is the file's content.
   */
  readonly config?: (node: CommandNode) => Readonly<Record<string, string>>;
  /**
   * The command that builds or installs the program, such as "cargo build". The command is never run, but shown if the executable
   * or a `readable` path is missing.
   */
  readonly install?: string;
}

/**
 * The fields that Go programs and executables have only as roles. These programs run in the simulation on Linux with x86-64, and
 * as real processes with `--live`.
 */
export interface NativeRole extends NativeProgram, Pick<AppRole, "nodes" | "empty" | "hosts" | "envFile" | "persistent"> {
  /** The program's ports by name, for `node.port` and `node.address`. Clients use the first port. A live run needs this field. */
  readonly ports?: Readonly<Record<string, number>>;
  /**
   * Ways in which the process may stop on purpose in the simulation, besides stopping on an injected error. Such exits are
   * counted, and are not a violation. The server must still come back.
   */
  readonly expectedExits?: readonly ExpectedExit[];
  /**
   * Commands that prepare a node's disk, such as `initdb`. They run once for each node, with the role's `env` and without other nodes, and
   * every run starts from the disk that they leave.
   */
  readonly setup?: ExecutableSetup | readonly ExecutableSetup[];
}

/** An exit code, which is 128 plus the number for a signal, or a pattern for the crash or for the last error that the process printed. */
export type ExpectedExit = number | RegExp;

/** A client that is a Go program. It gets each operation as a line of JSON on its standard input, in the form that a Maelstrom node gets. */
export interface GoClient extends NativeProgram {
  /** A main package: its folder, relative to the file that defines the app, or the import path of a package that this file's Go module requires. */
  readonly go: string;
}

/** An unchanged Go server. */
export interface GoRole extends GoClient, NativeRole {
  /**
   * The simulation measures the coverage of the program's module, and also of these packages: `["go.etcd.io/raft/v3/..."]`.
   * `false` turns coverage off.
   */
  readonly cover?: readonly string[] | false;
}

/** A client that is an executable. It gets each operation as a line of JSON on its standard input, like a Go client. */
export interface ExecutableClient extends NativeProgram {
  /**
   * An executable or a script that stays in the foreground: its name on the PATH, or its path relative to the file that defines
   * the app. It may read the system's folders, and the virtual environment, conda environment or JDK that it belongs to.
   */
  readonly executable: string | ((node: CommandNode) => string);
}

/** A command of the `setup` of a Linux server. */
export interface ExecutableSetup extends Pick<NativeProgram, "args"> {
  /** Default: the role's own program. */
  readonly executable?: ExecutableClient["executable"];
}

/** An unchanged Linux server in any language. */
export interface ExecutableRole extends ExecutableClient, NativeRole {
  /**
   * A folder of test programs, or of such folders, which the workload `commands` runs on the role's nodes. The path is relative
   * to the app's file.
   */
  readonly commands?: string;
}

/** A node that only runs test commands. The commands may test other roles, or a library that stores its data on this node. */
export interface TesterRole extends Omit<ExecutableRole, "executable" | "args" | "commands"> {
  readonly commands: string;
}

/** A server in a container image. It runs only in the simulation. `args` replaces the command of the image. */
export interface ImageRole
  extends Pick<
    NativeRole,
    "args" | "env" | "envFile" | "config" | "nodes" | "ports" | "hosts" | "cpus" | "expectedExits" | "persistent"
  > {
  /** The image's name in the app's `images`, or else in the local Docker or Podman: "redis:7". */
  readonly image: string;
  /** Replaces the entry point of the image, and discards its command. */
  readonly entrypoint?: readonly string[];
  /** "name", "uid" or "uid:gid". Default: the user of the image. */
  readonly user?: string;
}

/** Services of the app's compose file that form one role. */
export interface ComposeRole extends Pick<NativeRole, "ports" | "hosts" | "cpus" | "expectedExits" | "persistent"> {
  readonly services: readonly string[];
}
