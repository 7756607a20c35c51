/** Lets the cache do without a file operation that the system refuses. */

/** Returns undefined if a system call fails, and passes on any other error. */
export function ifPossible<Result>(work: () => Result): Result | undefined {
  try {
    return work();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).syscall === undefined) throw error;
    return undefined;
  }
}
