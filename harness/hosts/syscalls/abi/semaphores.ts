/** Linux's constants for System V semaphores, under the names that the man pages have. memory.ts has those for all of System V IPC. */

// semop(2)
export const IPC_NOWAIT = 0o4000;
export const SEM_UNDO = 0x1000;

// semctl(2)
export const IPC_INFO = 3;
export const GETPID = 11;
export const GETVAL = 12;
export const GETALL = 13;
export const GETNCNT = 14;
export const GETZCNT = 15;
export const SETVAL = 16;
export const SETALL = 17;
export const SEM_STAT = 18;
export const SEM_INFO = 19;

// The default limits: on the semaphores in a set, the sets, the operations in a call, and a value.
export const SEMMSL = 32_000;
export const SEMMNI = 32_000;
export const SEMOPM = 500;
export const SEMVMX = 32_767;
