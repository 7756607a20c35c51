/** Keeps the passwords of a scenario out of everything that leaves a task: its result, its errors and its early reports. */

import { secretsOf, withoutSecrets } from "../../run/servers/secrets.ts";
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
  const secrets = secretsOf(task.scenario, catalogue);
  try {
    const result = work({
      ...outside,
      found: (run) => outside.found?.(withoutSecrets(run, secrets)),
      measured: (run) => outside.measured?.(withoutSecrets(run, secrets)),
      onTableProgress: (progress) => outside.onTableProgress?.(withoutSecrets(progress, secrets)),
      suspects: (suspicion) => outside.suspects?.(withoutSecrets(suspicion, secrets)),
    });
    if (task.kind !== "search" || result === undefined) return withoutSecrets(result, secrets);
    // Later tasks send the requests in `shared`, so those keep their secrets.
    const { shared, ...reported } = result as Searched;
    return { ...withoutSecrets(reported, secrets), shared };
  } catch (error) {
    if (error instanceof Error && !secrets.isEmpty)
      for (const key of ["message", "stack"]) Reflect.set(error, key, secrets.mask(String(Reflect.get(error, key))));
    throw error;
  }
}
