/**
 * A hook that passes each line to the worker thread as soon as a hosted process prints it. A handler that never returns leaves no
 * trace of its lines.
 */

export const printing = { onLine(_line: string): void {} };
