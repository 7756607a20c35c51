/** Reads and writes the file of a baseline. */

import { z } from "zod";
import { CodedError } from "../../codes.ts";
import { exampleSchema, recordedSeedsSchema } from "./evidence.ts";
import { type KnownFigures, knownFiguresSchema } from "./figures.ts";

/** Incremented when older baselines can no longer be read. */
const format = 1;

/** "interrupted" cannot be accepted as a known failure. */
const verdicts = ["violation", "not found", "inconclusive", "unknown"] as const;

const known = z.strictObject({
  scenario: z.string().min(1),
  verdict: z.enum(verdicts),
  /**
   * The check that was violated or not found: "linearizable", "invariant/election safety", "limit failover.p95". Absent
   * if the verdict is inconclusive or unknown.
   */
  check: z.string().min(1).optional(),
  /** Why the verdict is inconclusive or unknown. Without it, the entry accepts any reason. */
  code: z.string().min(1).optional(),
  /** Why its first run without a verdict has none. Without it, the entry accepts any reason. */
  unjudged: z.string().min(1).optional(),
  /** The role of the process that has ended or has not recovered. Without it, the entry accepts any. */
  service: z.string().min(1).optional(),
  /** Distinguishes failures of one check by their shrunk stories. Without it, the entry accepts any of them. */
  signature: z.string().min(1).optional(),
  /** For a finding of `race`: what it leaves wrong, and the tests that show it, each as "file > name". */
  effect: z.string().min(1).optional(),
  tests: z.array(z.string()).optional(),
  /**
   * Why a process has ended, and where a server hangs. In baselines of 0.5.0 also, in place of `effect`, the conflicting statements of a finding. Without it, the entry
   * accepts any cause.
   */
  cause: z.array(z.string().min(1)).optional(),
  /** In how many of how many runs it occurred. Absent if the runs were not independent. */
  failed: z.int().min(1).optional(),
  runs: z.int().min(1).optional(),
  /** The user's reason for the entry. It is kept when the file is rewritten. */
  note: z.string().optional(),
  /** Its failing seeds with their symptoms. Releases up to 0.11.0 did not record them. */
  seeds: recordedSeedsSchema.optional(),
  /** The shrunk failure. Without it, only the signature is compared. */
  example: exampleSchema.optional(),
  /** An entry with this field is no failure. It has the figures of a scenario whose failures are listed. */
  figures: knownFiguresSchema.optional(),
});
const counted = known.refine(({ failed, runs }) => (failed === undefined ? runs === undefined : failed <= (runs ?? 0)), {
  error: 'expected both "failed" and "runs", with "failed" at most "runs", or neither',
});
const schema = z.strictObject({ format: z.literal(format), failures: z.array(counted) });

/** One line of a baseline. No file has the two further fields. */
export type BaselineEntry = z.output<typeof known> & {
  /** Marks the copy of an entry for a saved run of its scenario. */
  readonly isInherited?: true;
  /** In such a copy: the figures of that scenario. They are not compared, and only show how old the entry is. */
  readonly originFigures?: KnownFigures | undefined;
};

/** A baseline that cannot be read; the message is a whole sentence. */
export class BaselineError extends CodedError {}

/** @throws BaselineError */
export function readBaseline(text: string, file: string): readonly BaselineEntry[] {
  let data: unknown;
  try {
    data = JSON.parse(text);
  } catch (error) {
    throw new BaselineError(
      `${file}: expected a baseline, which is JSON, found something else: ${(error as Error).message}`,
      "baseline-file",
    );
  }
  const read = schema.safeParse(data);
  if (read.success) return read.data.failures;
  const [{ path, message }] = read.error.issues as [z.core.$ZodIssue];
  const place = path.length === 0 ? "" : ` in the field "${path.join(".")}"`;
  throw new BaselineError(
    `${file}: expected a baseline written by --update-baseline ({ "format": ${format}, "failures": [...] }), found an error${place}: ${message}`,
    "baseline-file",
  );
}

/** One failure a line, so that a merge of two branches' baselines seldom conflicts. */
export function baselineText(entries: readonly BaselineEntry[]): string {
  const keys = known.keyof().options;
  const lines = entries.map((entry) => {
    const fields = keys.map((key) => [key, entry[key]] as const).filter(([, value]) => value !== undefined);
    return `    { ${fields.map(([key, value]) => `"${key}": ${JSON.stringify(value)}`).join(", ")} }`;
  });
  return `{\n  "format": ${format},\n  "failures": [${lines.length === 0 ? "" : `\n${lines.join(",\n")}\n  `}]\n}\n`;
}
