/**
 * What the simulation did in earlier formats of counterexamples. A saved run must still show its bug, so it keeps the behaviour that it
 * was found with. Code asks for a behaviour by its name, and never compares the number of a format.
 */

/** The format of new counterexamples of apps and programs. */
export const latestFormat = 11;

/** Each earlier behaviour, with the last format that has it. `npm run docs` copies the comments into docs/reference/formats.md. */
const lastFormatWith = {
  /** A kill resets every connection, a power cut tears no write, and a full disk refuses every change. */
  plainFaults: 1,

  /** A broken connection loses all data in transit, and a write to an empty file is never short. */
  wholeTransfers: 2,
  /** SIGTERM kills a simulated database. */
  abruptShutdown: 2,
  /** The final requests come before the check of the final state, and each client reads from its own server. */
  finalRequestsFirst: 2,

  /** A rename between directories syncs its destination. */
  syncingRenames: 3,
  /** The sync of a WebAssembly process takes no time. */
  instantSyncs: 3,
  /** Too many effects in one handler of a machine are the violation `too-many-effects`. */
  effectLimitIsViolation: 3,

  /** Where Linux leaves a choice, the simulation always makes the same one, and draws no random number for it. */
  fixedChoices: 4,

  /** Only a few files exist under /dev, /etc, /proc and /sys. */
  fewSystemFiles: 4,

  /** An executable is ready when it listens on any port, gets plain text from the TLS of Node.js, and is blamed for the simulated date. */
  uncheckedExecutables: 4,

  /** A program sees one processor. */
  oneProcessor: 4,
  /** A Go role is built without coverage. */
  uncoveredCode: 4,

  /**
   * Under `ext4`, any sync commits all metadata, and an append tears at any byte. Nothing is written back without a sync, every run
   * is a first start, a sync covers its whole file, and holes need no space.
   */
  coarseDisk: 4,

  /** Ports are never reused, and sockets ignore their backlog, buffer sizes and local address. */
  simpleSockets: 4,

  /** A cycle of locks that no client waits for is no violation, and neither is the exit status of a program that ends. */
  uncheckedEnd: 4,

  /** A run ends with its last final request, even if a server is still starting. */
  uncheckedLastStarts: 4,

  /** `bit-rot` makes a whole file of an app unreadable, and changes no byte. */
  unreadableRot: 4,

  /** A waiting call does not hold its open file, no socket option sets a timeout, and /proc lists neither other processes nor sockets. */
  lenientKernel: 5,

  /** The final requests of an app do not ask each server. */
  undirectedFinalRequests: 5,
  /** A failed final request of Linux servers is always retried at once. */
  immediateRetries: 5,

  /** Only the first process of a Linux server is judged, by the rule for Node.js roles, and a server need not listen again after the heal. */
  unjudgedExits: 5,

  /** A thread is delayed at fewer kinds of system call. */
  fewDelayedCalls: 5,

  /** A delay point in a header may be named after the file that includes it, as addr2line has it. */
  uncorrectedLines: 5,

  /** A disk has no steps, a program no moment before its sync, and a power cut does not prefer torn states. */
  unaimedDisk: 5,
  /** The remainders of a seed decide how a run of Linux servers starts and ends, and a long outage does not extend `settle`. */
  periodicSeeds: 5,

  /** A Linux server has no file for its assertions, and no variables that name it. */
  noAssertions: 5,

  /** The file for assertions cannot be opened without a free descriptor. */
  limitedAssertions: 6,
  /** The `files` of a Linux server all have the mode 644. */
  plainModes: 6,
  /** A step on a disk is named after the unmasked name of its file. */
  unmaskedSteps: 6,
  /** A printed trace is a crash even if the program then chose to exit, and only the children of a listener are workers. */
  guessedExits: 6,
  /** A command under faults need not end, even if it does without them. */
  unendedCommands: 6,
  /** Recovery is judged by what the run itself has shown before its faults, and a stall is not confirmed. */
  undescribedHealth: 6,
  /** The digest ends with the last final request. */
  earlyDigest: 6,
  /** The field `via` of a planned operation belongs to the operation, and names no server. */
  undirectedOperations: 6,
  /** A server may not stop because its syncs stall. */
  unexcusedStalls: 6,
  /** The tokens of the workload `lease` must be 1, 2, 3 and so on. Not for protocols, whose new counterexamples have early formats too. */
  consecutiveTokens: 6,
  /** `io_setup` fails with ENOSYS. */
  noAsynchronousIo: 6,
  /** A PAUSE traps even in a loop that calls `sched_yield`, and each such call ends a turn. */
  trappedPauses: 6,
  /**
   * In a container, each name has one address, which all containers see at all times. It has the name server and the limit on descriptors
   * of a plain executable, it has no /proc/self/cgroup, and an empty `command` discards that of the image.
   */
  plainContainers: 6,
  /** No program has the variable ANTITHESIS_STOP_FAULTS. */
  noQuietPeriods: 6,
  /** There is no /proc/PID/oom_score_adj, and no /proc/sys/kernel/core_pattern. */
  noCrashSettings: 6,
  /** A socket of Node.js reports a reset or a close before pending promises have run. */
  earlySocketEvents: 6,

  /** There are no System V semaphores, ICMP sockets or routes, and /sys only counts the processors. */
  sparseKernel: 7,
  /** No other thread runs while a goroutine of an executable spins in `select`. */
  unhookedSelect: 7,

  /** An error of `ready` that has `isPermanent` does not end the start. */
  patientStarts: 7,

  /** The time to recover counts from the heal, however long clients have waited before it. */
  uncountedWaits: 7,

  /** No server is asked for its role, and replication need not recover. */
  unaskedRoles: 7,
  /** A missing port or program is confirmed by one run with the same seed and all servers, and a port that a run has never seen is not required. */
  sameSeedControl: 7,
  /** Servers may swap places only if they have one role, or are each alone in theirs. */
  groupsByName: 7,
  /** A process that was only forked is no program of its server. */
  uncountedForks: 7,
  /** Every watch of the servers ends after a number of events, and no requests follow it. */
  briefWatches: 7,
  /** A signal such as SIGABRT is a crash even if another process has sent it. */
  blamedSignals: 7,
  /** The `pre_stop` hooks of a service never run. */
  noStopHooks: 7,
  /** A final command that hangs is a violation even if a driver was killed before it. */
  blamedFinalCommands: 7,
  /**
   * The built-in clients send what those of 0.9.0 did. They check nothing more at the start, and never try TLS.
   * That of Redis does not wait for a replica without a state, and takes the source of a replica for the primary.
   */
  earlyClients: 7,
  /** A log line is masked even where a variable's value is the name of a service or an image. */
  maskedNames: 7,
  /** A stop without `grace` has 10 s, whatever grace period its container has. */
  fixedGrace: 7,
  /** The health checks of a compose file never run throughout a run. */
  healthOnlyAtStart: 7,
  /** The wall clocks of executables on different machines agree to the nanosecond. */
  identicalWallClocks: 7,

  /** A system call fails for flags that Linux ignores. */
  refusedFlags: 8,
  /** The mounts of a container can be renamed and replaced, are missing from /proc, and may let a rename or a link cross them. */
  hiddenMounts: 8,
  /** The host name of a compose service is its name, also in a new container. */
  lastingHostNames: 8,
  /** Containers that are stopped together never exchange their addresses. */
  reservedAddresses: 8,
  /** The log does not say why a container has outlived its grace period. */
  unexplainedKills: 8,
  /** The roles of replicas are polled ever less often while their primary is down. */
  latePromotions: 8,
  /** Clients of Linux servers poll at a fixed rate during the start, and retry a failed last read at once. */
  eagerClients: 8,
  /** A watch of the servers does not count the time for which they have already run undisturbed. */
  uncountedUptime: 8,
  /** The last reads wait again for a server that has already been awaited as a possible standby. */
  repeatedWaits: 8,
  /** An upgrade replaces every pod, renders a chart as an installation, knows a claim by its volume's name, and may change any field. */
  reinstalledPods: 8,
  /** A PostgreSQL standby is not asked whether its replay is paused. */
  unaskedReplay: 8,
  /** Containers without a volume are judged as a store, and never as a service. */
  onlyStores: 8,
  /** The root of a pod's volume keeps its first owner and mode. */
  fixedVolumeRoots: 8,

  /** Without `start-offsets`, all Node.js servers start in the same millisecond. */
  simultaneousStarts: 9,
  /** A compose file's `restart_policy` without a `condition` restarts after any exit. */
  defaultRestartCondition: 9,
  /** Under the workload `jobs`, an HTTP service is judged as a store. */
  jobsOfStores: 9,
  /** An autoscaler adds no pod, `lifecycle.stopSignal` applies, and an upgrade has revision 1 and runs no Job. */
  plainManifests: 9,
  /** A file has one time. `chmod` changes that of its directory, and containers do not see the times that others have set. */
  oneFileTime: 9,

  /** A reliable link keeps what is sent between two connections, and delivers it on the next one. */
  keptMessages: 10,
  /** A run that exhausts its memory has the violation `out-of-memory`. */
  memoryIsViolation: 10,
  /** A form is sent without `Accept` and `Origin`, with the hidden fields of the first form that has its action. A 307 or 308 is an ordinary redirect. */
  plainForms: 10,
} as const;

export const earlierDelayedCalls: ReadonlySet<string> = new Set(
  `futex semop semtimedop flock clone fork vfork kill wait4 nanosleep clock_nanosleep
  epoll_wait epoll_pwait epoll_ctl poll ppoll select pselect6 accept accept4 connect shutdown close
  read readv pread64 preadv recvfrom recvmsg write writev pwrite64 pwritev sendto sendmsg sendfile
  open openat fsync fdatasync msync ftruncate rename renameat renameat2 link unlink unlinkat mkdir`.split(/\s+/),
);

export const earlierSystemFiles: ReadonlySet<string> = new Set([
  ...["null", "zero", "random", "urandom", "stdin", "stdout", "stderr"].map((name) => `/dev/${name}`),
  ...["hosts", "resolv.conf", "nsswitch.conf", "hostname", "passwd", "group"].map((name) => `/etc/${name}`),
  ...["self", "PID/exe", "sys/kernel/hostname", "sys/net/core/somaxconn", "meminfo"].map((name) => `/proc/${name}`),
]);

/** Which of the earlier behaviours a run has. In the latest format, all are false. */
export type Legacy = { readonly [name in keyof typeof lastFormatWith]: boolean };

const known = new Map<number, Legacy>();

/** The earlier behaviours of a format. */
export function legacyOf(format: number): Legacy {
  let legacy = known.get(format);
  if (legacy === undefined) {
    const entries = Object.entries(lastFormatWith).map(([name, last]) => [name, format <= last]);
    legacy = Object.fromEntries(entries) as Legacy;
    known.set(format, legacy);
  }
  return legacy;
}

/** The releases up to this format made a server's first disk in the same way for all formats. */
const firstSetupFormat = 6;

/** The format in which a server's `setup` or a container's first start runs, for a run with these earlier behaviours. */
export function setupFormatOf(legacy: Legacy): number {
  let format = latestFormat;
  while (format > firstSetupFormat && legacyOf(format) !== legacy) format--;
  return format;
}
