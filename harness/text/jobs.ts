/** The names of background jobs in messages and stories. */

/** "job worker.js:11", as a sentence names it. */
export function describeJob(name: string): string {
  return name.replace(/^AFTER /, "the work after ").replace(/^(?:JOB|TIMER) /, (word) => word.toLowerCase());
}
