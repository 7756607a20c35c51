/** The steps of a server on its disk, such as "db: rename draft after sync draft". Faults can wait for them. */

/** "volume": a container creates, removes or opens for writing a file in a volume. "change": any other call that changes a disk. */
export type DiskUse = "sync" | "change" | "volume";

/** One pass of a step: the node's `nth` pass from `fromUs` on. */
export interface StepPass {
  readonly name: string;
  readonly by: string;
  readonly fromUs: number;
  readonly nth: number;
}

/** The names of the steps that ran once the app was ready, and of the steps at which a server crashed. */
export interface StepCoverage {
  readonly ran: readonly string[];
  readonly crashed: readonly string[];
}
