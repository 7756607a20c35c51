/** Keeps secrets out of everything that leaves a task: its result, its errors and its early reports. */

import { secretsOf, withoutSecrets } from "../../run/secrets.ts";
import type { Searched } from "../../run/timed-search.ts";
import type { Catalogue } from "../../scenario/index.ts";
import type { TaskObserver } from "./task-observer.ts";
import type { Task } from "./tasks.ts";

export function withMaskedResults(
  task: Task,
  catalogue: Catalogue,
  outside: TaskObserver,
  work: (outside: TaskObserver) => unknown,
): unknown {
  // A run may learn further secrets, so they are looked up after it.
  const masked = <Value>(value: Value): Value => withoutSecrets(value, secretsOf(task.scenario, catalogue));
  try {
    const result = work({
      ...outside,
      found: (run) => outside.found?.(masked(run)),
      measured: (run) => outside.measured?.(masked(run)),
      onTableProgress: (progress) => outside.onTableProgress?.(masked(progress)),
      suspects: (suspicion) => outside.suspects?.(masked(suspicion)),
    });
    if (task.kind !== "search" || result === undefined) return masked(result);
    // Later tasks send the requests in `shared`, so those keep their secrets.
    const { shared, ...reported } = result as Searched;
    return { ...masked(reported), shared };
  } catch (error) {
    const secrets = secretsOf(task.scenario, catalogue).all;
    if (error instanceof Error && !secrets.isEmpty)
      for (const key of ["message", "stack"]) Reflect.set(error, key, secrets.mask(String(Reflect.get(error, key))));
    throw error;
  }
}
