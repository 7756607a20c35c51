/**
 * Timers that run early. Node.js counts a delay from the start of the current millisecond of its loop, so about one timer in a
 * hundred runs while `Date.now()` is still a millisecond short of its delay. Code that tests `Date.now() >= due` in the callback,
 * and sets no second timer, then waits for ever.
 *
 * The choice is made for each millisecond of the stopwatch, and not for each timer: all timers that are due in a chosen
 * millisecond run just before it begins. So no timer overtakes another timer. For example, timers that are due at 50.2 and 50.7
 * ms both run at 49.99 ms.
 */

import { finish, mix } from "../core/chance.ts";

/** One millisecond in this many is chosen. */
const rarity = 100;
/** How long before the chosen millisecond its timers run. It is more than any rounding of times. */
const leadUs = 10;

/**
 * How much earlier than `dueUs` of the stopwatch a standard timer runs, in µs: usually 0, and always less than 1,000.
 * `key` is a hash of the seed and the node. No random number is generated, so the run's other random numbers do not change.
 */
export function earlyByUs(key: number, dueUs: number): number {
  const ms = Math.floor((dueUs + leadUs) / 1_000);
  return finish(mix(mix(key, rarity), ms)) % rarity === 0 ? dueUs + leadUs - ms * 1_000 : 0;
}
