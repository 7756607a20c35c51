/** Reads the records that the Antithesis SDKs write: a stream of JSON objects, usually one on each line. */

import { z } from "zod";
import type { ReportedAssertion } from "../../machine/assertions.ts";

export type SdkRecord =
  | { readonly kind: "assertion"; readonly assertion: ReportedAssertion }
  | { readonly kind: "stop-faults"; readonly seconds: number }
  | { readonly kind: "setup-complete" | "other" }
  | { readonly kind: "malformed"; readonly problem: string };

/** The SDKs write every field. The defaults are for scripts. */
const assertionSchema = z.object({
  message: z.string(),
  assert_type: z.enum(["always", "sometimes", "reachability"]).default("always"),
  condition: z.boolean().optional(),
  hit: z.boolean().default(true),
  must_hit: z.boolean().default(true),
  details: z.unknown().optional(),
  // Without its instrumentor, the Java SDK names line 0 of a file called "file".
  location: z
    .object({ file: z.string().min(1), begin_line: z.number().positive().optional() })
    .optional()
    .catch(undefined),
});

/** Without cgo, the Go SDK reports this as failed in every process. It concerns Antithesis's own instrumentation, and not the program. */
const aboutCgo = "Go application under test compiled with CGO enabled";

/** Quotes Python's NaN and Infinity, which are not JSON, and the integers that a double would round. */
function withExactNumbers(text: string): string {
  return text.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|[-+.\w]+/g, (token) =>
    /^-?(?:NaN|Infinity|\d{16,})$/.test(token) ? `"${token}"` : token,
  );
}

export function parseRecord(text: string): SdkRecord {
  let record: Readonly<Record<string, unknown>>;
  try {
    record = Object(JSON.parse(withExactNumbers(text)));
  } catch {
    return { kind: "malformed", problem: "expected a JSON object" };
  }
  if ("antithesis_assert" in record) return parseAssertion(record["antithesis_assert"]);
  // The program stop-faults.c writes this one.
  const seconds = Number(record["seedquake_stop_faults"]);
  if (seconds >= 0) return { kind: "stop-faults", seconds };
  return { kind: Object(record["antithesis_setup"]).status === "complete" ? "setup-complete" : "other" };
}

function parseAssertion(fields: unknown): SdkRecord {
  const { data, error } = assertionSchema.safeParse(fields);
  if (data === undefined) {
    const { path, message } = error.issues[0]!;
    return { kind: "malformed", problem: `${["antithesis_assert", ...path].join(".")}: ${message}` };
  }
  const { message, assert_type: type, condition, hit, must_hit: mustHit, details, location } = data;
  if (message === aboutCgo && location === undefined) return { kind: "other" };
  if (hit && type !== "reachability" && condition === undefined)
    return { kind: "malformed", problem: "expected true or false as antithesis_assert.condition" };
  const isReachability = type === "reachability";
  const holds = isReachability ? mustHit : condition;
  const assertion: ReportedAssertion = {
    message,
    kind: isReachability ? (mustHit ? "reachable" : "unreachable") : type,
    isGoal: mustHit,
    holds: hit ? holds : undefined,
    details,
    sourceLine: location && [location.file, location.begin_line].filter(Boolean).join(":"),
  };
  return { kind: "assertion", assertion };
}

/** Splits text into records. A record may span lines, as the output of jq does, and threads may write two before either's line break. */
export class RecordSplitter {
  /** The beginning of a record that has not ended. */
  rest = "";
  private depth = 0;
  private isInString = false;
  private isEscaped = false;

  /** Returns the records that end in this text. A line that is no object counts as one too. */
  add(text: string): string[] {
    const records: string[] = [];
    let start = 0;
    for (let i = 0; i < text.length; i++) {
      if (!this.endsRecord(text[i]!)) continue;
      const record = (this.rest + text.slice(start, i + 1)).trim();
      if (record !== "") records.push(record);
      start = i + 1;
      this.rest = "";
      this.depth = 0;
      this.isInString = false;
    }
    this.rest += text.slice(start);
    return records;
  }

  private endsRecord(character: string): boolean {
    const { isEscaped } = this;
    this.isEscaped = this.isInString && !isEscaped && character === "\\";
    if (character === "\n") return this.isInString || this.depth === 0;
    if (character === '"' && !isEscaped) this.isInString = !this.isInString;
    if (this.isInString) return false;
    if (character === "{") this.depth++;
    return character === "}" && --this.depth <= 0;
  }
}
