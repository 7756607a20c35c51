/** How long the sync of a sound disk takes, for the processes whose syncs take time. */

const [minUs, maxUs] = [200, 3_000];

/** For a file without changes, in µs. */
export const cleanSyncUs = 50;

/** In µs. `random`: a random 32-bit number. */
export const usualSyncUs = (random: number): number => minUs + (random % (maxUs - minUs));
