/** Why a process died, in any language. */

/** A panic, a fatal error of a language runtime, or a trap. */
export interface Crash {
  /** Such as "panic: assignment to entry in nil map". */
  readonly message: string;
  /** What a failed assertion has printed. It is apart from the message, by which baselines know a crash, since it may have varying values. */
  readonly printed?: string | undefined;
  /** Such as "raft/log.go:88". */
  readonly sourceLine: string | undefined;
  /** True if the runtime has detected an error such as a nil pointer, and the program did not choose to stop. */
  readonly isAccidental?: boolean;
}
