/** Runs tasks that may overlap and returns their results in order. */

export interface InTurn<T> {
  readonly count: number;
  /** How many tasks may run beside the one whose result comes next. */
  readonly ahead: number;
  /** Starts a task. It calls `passed` when the next one may start; otherwise the next one starts when it has finished. */
  readonly begin: (turn: number, passed: () => void) => Promise<T>;
  /** Whether another task may start. */
  readonly more: () => boolean;
}

/** When the caller stops reading results, tasks that are still running are not awaited. */
export async function* inTurn<T>({ count, ahead, begin, more }: InTurn<T>): AsyncGenerator<T, void> {
  const begun: Promise<T>[] = [];
  let returned = 0;
  let free = true;
  const startNext = (): void => {
    while (free && begun.length < count && begun.length - returned <= ahead && more()) {
      free = false;
      const turn = begun.length;
      const passed = (): void => {
        if (turn !== begun.length - 1) return;
        free = true;
        startNext();
      };
      const done = begin(turn, passed);
      begun.push(done);
      // An error is thrown where the result is awaited. After an error, no further task starts.
      done.then(passed, () => undefined);
    }
  };
  for (; ; returned++) {
    startNext();
    if (returned === begun.length) return;
    yield await begun[returned]!;
  }
}
