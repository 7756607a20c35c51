/** The test commands of an app. Plain data. */

/** The prefixes of the commands' file names, without the last underscore. */
export const commandKinds = [
  "first",
  "parallel_driver",
  "serial_driver",
  "singleton_driver",
  "anytime",
  "eventually",
  "finally",
] as const;

type CommandKind = (typeof commandKinds)[number];

export interface TestCommand {
  /** The command's template and file: "bank/parallel_driver_transfer.py". */
  readonly name: string;
  readonly template: string;
  readonly kind: CommandKind;
  /** The node that holds the command, and the command's path on that node. Other nodes may hold a command of the same name. */
  readonly node: string;
  readonly path: string;
}

export const isDriver = ({ kind }: Pick<TestCommand, "kind">): boolean => kind.endsWith("_driver");
export const isFinalCheck = ({ kind }: TestCommand): boolean => kind === "eventually" || kind === "finally";
/** Whether the command runs under faults, as an operation of the plan. */
export const isPlanned = (command: TestCommand): boolean => isDriver(command) || command.kind === "anytime";

/**
 * What one start of an app has shown. All runs and replays of the app depend on this catalog, so the catalog contains nothing
 * that varies with timing.
 */
export interface CommandCatalog {
  readonly commands: readonly TestCommand[];
  /** Whether a program reports `setup_complete`. */
  readonly reportsSetup: boolean;
  /** The roles of which every node listens on a port. */
  readonly listeningRoles: readonly string[];
  readonly gaps: readonly string[];
  /** Why no command can run, as a sentence without its full stop. */
  readonly problem?: string | undefined;
  /** Set in a rerun in which the commands get their whole timeout after the heal, however many events that takes. */
  readonly isPatient?: true;
}

/** A planned command that still ran when the run stopped waiting for it. */
export interface UnendedCommand extends Pick<TestCommand, "name" | "node" | "kind"> {
  /** Whether the command had had its whole timeout without faults. */
  readonly isOverdue: boolean;
  /**
   * Whether the command was waiting for a response. For an overdue command, this means that it has transferred nothing for half
   * of the timeout.
   */
  readonly isWaiting: boolean;
}

export interface CommandResults {
  readonly catalog: CommandCatalog;
  /** Whether an assertion or a final command could have failed the run. */
  readonly hasChecked: boolean;
  /** Empty if a server is gone, removed or damaged, because a command may need that server. */
  readonly unended: readonly UnendedCommand[];
}
