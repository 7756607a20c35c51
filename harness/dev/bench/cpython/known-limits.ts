/**
 * Which limit a test of CPython meets, where the simulation cannot tell: every test makes some partial call, and a test that is skipped
 * makes none. The labels are a model's, from reading each failure.
 */

import { executableCalls } from "../../../hosts/executables/calls/table.ts";
import type { Support } from "../../../hosts/syscalls/support.ts";
import { systemPaths } from "../../../hosts/syscalls/tree/system-paths.ts";

/** A pattern for the ids of tests, a system call or a path, and possibly one of the call's flags or options. */
const labels: readonly (readonly [tests: RegExp, subject: string, feature?: string])[] = [
  [/\.ExtendedAttributeTests\./, "setxattr"],
  [/\.test_copy_file_range/, "copy_file_range"],
  [/\.test_splice/, "splice"],
  [/\.UtimeTests\./, "utimensat"],
  [/\.test_set_get_priority$/, "getpriority"],
  [/\.test_get_and_set_scheduler_and_param$/, "sched_getscheduler"],
  [/\.test_sched_getaffinity$/, "sched_getaffinity"],
  [/\.test_sched_setaffinity$/, "sched_setaffinity"],
  [/\.test_pidfd_open$|Pidfd.*Watcher/, "pidfd_open"],
  [/\.test_process_time$/, "clock_gettime", "CLOCK_PROCESS_CPUTIME_ID"],
  [/\.test_thread_time$/, "clock_gettime", "CLOCK_THREAD_CPUTIME_ID"],
  [/\.test_can_interrupt_tight_loops$/, "clone", "CLONE_THREAD"],
  [/\.test_preexec_fork_failure$/, "prlimit64"],
  [/\.test_restore_signals$/, "/proc/PID/status"],
];

function supportOf(subject: string, feature: string | undefined): Support | undefined {
  const call = executableCalls[subject];
  if (feature === undefined) return call ?? systemPaths[subject];
  return call?.features?.flatMap(({ all }) => all).find(({ name }) => name === feature);
}

/** The limit with its note from the table. A label for something that the table calls full explains nothing. */
export function knownLimitOf(test: string): string | undefined {
  const [, subject, feature] = labels.find(([tests]) => tests.test(test)) ?? [];
  const support = subject === undefined ? undefined : supportOf(subject, feature);
  if (support === undefined || support.degree === "full") return undefined;
  return `${support.degree}: ${feature ?? subject}. ${support.note ?? ""}`.trim();
}
