/**
 * Which steps of a cursor need a round trip to the database. Once a cursor has taken two plain steps in a row, Chromium fetches 5 records
 * at once, then 10, and so on up to 100, and serves the next steps from those. Without that, a scan would take many times as long as in a
 * browser, and Emscripten's IDBFS scans all its files whenever it saves one.
 *
 * Only the time is imitated. Any other request of the transaction discards the fetched records, so they are never out of date.
 */

const singleSteps = 2;
const batchSize = { first: 5, max: 100 };

export class Prefetch {
  private steps = 0;
  private nextBatch = batchSize.first;
  private unused = 0;

  /** How many records the next step fetches from the database: 0 if it has its record already. */
  step(): number {
    if (++this.steps <= singleSteps) return 1;
    const fetched = this.unused === 0 ? this.nextBatch : 0;
    if (fetched > 0) this.nextBatch = Math.min(2 * fetched, batchSize.max);
    this.unused += fetched - 1;
    return fetched;
  }
}
