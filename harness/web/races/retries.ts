/** How long a client waits before each retry of a refused request, in microseconds. */

/** The usual windows of rate limits. Learning waits for all of them. */
export const rateLimitWaitsUs: readonly number[] = [2e6, 61e6, 15 * 60e6, 60 * 60e6];

/** A run waits only for the short windows, since its tokens and reservations would expire in the others. */
export const shortRateLimitWaitsUs: readonly number[] = rateLimitWaitsUs.slice(0, 2);

/** For the final requests of a run. Saved counterexamples depend on these times. */
export const finalWaitsUs = { rateLimited: [1e6, 10e6, 61e6], serverError: [250e3, 1e6] } as const;
