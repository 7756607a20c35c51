/**
 * Decides whether a program has died of a feature that is absent on purpose. Most programs only probe for such a feature and then
 * do without it, so a refusal explains a death only until the program goes on with its work.
 */

import type { ErrorName } from "../failure.ts";

const setOf = (names: string): ReadonlySet<string> => new Set(names.split(/\s+/));

/** The calls with which a thread prints an error and ends. After any other, only its last words can blame the feature. */
const endingCalls = setOf(`write writev close dup fcntl fstat newfstatat lseek brk mmap munmap mprotect madvise futex getrandom
  clock_gettime gettimeofday time getpid gettid rt_sigaction rt_sigprocmask rt_sigreturn sigaltstack kill tkill tgkill exit_group`);

/** A thread that makes one of these calls has found another way, whatever it has printed. */
const workingCalls =
  setOf(`epoll_create epoll_create1 epoll_wait epoll_pwait poll ppoll select pselect6 socket bind accept accept4
  pwrite64 pwritev fsync fdatasync execve`);

/** C libraries and runtimes try these by themselves, also just before a program fails for its own reasons. */
const routineProbes = /^(?:rseq|clone3|prctl|get_mempolicy|TC[GS]ETS|TCFLSH|TIOC|PR_|ARCH_|MADV_)/;

/** How C libraries and Go word the errors of absent features. */
const messages: Partial<Record<ErrorName, string>> = {
  ENOSYS: "function not implemented",
  EPERM: "operation not permitted",
  EINVAL: "invalid argument",
  EXDEV: "cross-device link",
  ENOPROTOOPT: "protocol not available",
  EOPNOTSUPP: "not supported",
  EAFNOSUPPORT: "not supported",
  EPROTONOSUPPORT: "not supported",
  ESOCKTNOSUPPORT: "not supported",
};

export interface Refusal {
  /** Such as "the system call io_uring_setup". It ends with the name of the feature. */
  readonly what: string;
  readonly error: ErrorName;
  readonly tid: number;
  readonly atMs: number;
}

interface Suspect extends Refusal {
  /** Whether its thread has done nothing since but report an error. */
  isLastStep: boolean;
}

const nameOf = ({ what }: Refusal): string => what.slice(what.lastIndexOf(" ") + 1);

function isQuoted(refusal: Refusal, lines: readonly string[]): boolean {
  const phrases = [nameOf(refusal)];
  const message = messages[refusal.error];
  if (message !== undefined) phrases.push(message, refusal.error);
  return lines.some((line) => phrases.some((phrase) => line.toLowerCase().includes(phrase.toLowerCase())));
}

export class AbsentFeatures {
  /** All that the program has asked for. */
  readonly asked = new Set<string>();
  private suspects: Suspect[] = [];
  private readonly survivalMs: number;

  /** `survivalMs`: a program that has lived this long after a refusal does without the feature. */
  constructor(survivalMs: number) {
    this.survivalMs = survivalMs;
  }

  record(refusal: Refusal): void {
    if (routineProbes.test(nameOf(refusal))) return;
    this.asked.add(refusal.what);
    this.suspects = this.suspects.filter(({ what }) => what !== refusal.what);
    // Programs look for many files, so only their last words can blame one.
    this.suspects.push({ ...refusal, isLastStep: refusal.error !== "ENOENT" });
  }

  /** A call of this thread has succeeded, or has begun to wait. */
  onCall(tid: number, name: string, waits: boolean, nowMs: number): void {
    if (this.suspects.length === 0 || (endingCalls.has(name) && !waits)) return;
    if (workingCalls.has(name)) this.forget(tid);
    if (this.suspects[0] !== undefined && nowMs - this.suspects[0].atMs >= this.survivalMs) this.suspects.shift();
    for (const suspect of this.suspects) if (suspect.tid === tid) suspect.isLastStep = false;
  }

  /** This thread does without what it has asked for. */
  forget(tid: number): void {
    this.suspects = this.suspects.filter((suspect) => suspect.tid !== tid);
  }

  forgetUntil(untilMs: number): void {
    this.suspects = this.suspects.filter(({ atMs }) => atMs > untilMs);
  }

  /** The features that may have ended the program, the latest last. */
  causesOfDeath(nowMs: number, lastLines: readonly string[]): string[] {
    const recent = this.suspects.filter(({ atMs }) => nowMs - atMs < this.survivalMs);
    return recent.filter((suspect) => suspect.isLastStep || isQuoted(suspect, lastLines)).map(({ what }) => what);
  }
}
