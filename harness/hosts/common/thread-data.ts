/** What the main thread has read and passes to its workers in memory, because it holds secrets and may be in no bundle. */

export const threadData = new Map<string, unknown>();
