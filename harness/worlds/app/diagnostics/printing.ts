/** Lets a worker thread hear each line at the moment when a process prints it. A handler that never returns leaves no trace of its lines. */

export const printing = { onLine(_line: string): void {} };
