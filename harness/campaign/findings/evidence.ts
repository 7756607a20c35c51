/** What a baseline keeps of a known bug, and the possible results of comparing a failure with it. */

import { z } from "zod";

const seed = z.int().min(0);

export const exampleSchema = z.strictObject({
  /** The keys of its counterexample that describe the run. The others, such as the code and the checks, come from the current scenario. */
  run: z.record(z.string(), z.unknown()),
  /** The options that the search generated for that run. */
  options: z
    .record(z.string(), z.union([z.string(), z.number(), z.boolean(), z.strictObject({ min: z.number(), max: z.number() })]))
    .optional(),
  fingerprint: z.strictObject({
    outcome: z.string(),
    steps: z.string(),
    timers: z.record(z.string(), z.number()),
    needsFaults: z.boolean(),
    losesWrites: z.literal(true).optional(),
  }),
  /** The seeds of its campaign, those that failed in any way, and the digest of the first of these. Absent if its runs were not independent. */
  seeds: z.strictObject({ first: seed, last: seed, failing: z.array(seed).min(1), digest: z.string() }).optional(),
});

export type Example = z.output<typeof exampleSchema>;

/** How a failure compares with an example, from the strongest evidence that it is the same bug to the weakest. */
export const matches = {
  same: { isKnown: true, remark: undefined },
  reclassified: {
    isKnown: true,
    remark: "a known counterexample of an earlier version now fails in this way; record it again with --update-baseline",
  },
  "other-story": {
    isKnown: true,
    remark: "the known counterexample still fails. Its story differs from the known one, so it may also be a second bug",
  },
  "similar-story": {
    isKnown: true,
    remark:
      "its story resembles the known one. The known counterexample no longer fails, but timers have changed; record it again with --update-baseline",
  },
  "not-shrunk": {
    isKnown: false,
    remark: "only its shrunk story could show that it is the known bug; run it without --shrink none",
  },
  unusable: {
    isKnown: false,
    remark: "the known counterexample could not be run; if this is the same bug, record it again with --update-baseline",
  },
  added: {
    isKnown: false,
    remark:
      "this seed passed when the baseline was recorded, the known failures are unchanged, and its story differs from theirs",
  },
  gone: {
    isKnown: false,
    remark: "the known counterexample no longer fails in the same way, even with other timing",
  },
} as const;

export type Match = keyof typeof matches;

/** What further runs have shown about one failure. */
export interface Evidence {
  /** For each example that could be compared with it. */
  readonly matches: ReadonlyMap<Example, Match>;
  /** Why each example with the match "unusable" could not be run. */
  readonly errors?: ReadonlyMap<Example, string>;
  /** The failure itself as an example, if the baseline is being updated and the failure was shrunk. */
  readonly example?: Example | undefined;
}
