/** word-count: clients request the word counts of some documents, the example of the MapReduce paper. */

import * as fc from "fast-check";
import { z } from "zod";
import { checkTimed, generateTimed, type Timed, timed, withinUs } from "./timed.ts";
import type { Workload } from "./workload.ts";

export type Counts = Readonly<Record<string, number>>;

/** Returns the `Counts` of all words. */
export interface CountWords {
  readonly f: "count";
  /** Words separated by spaces. */
  readonly documents: readonly string[];
}

interface Settings extends Timed {
  readonly documents: number;
  readonly words: number;
}

/** Words of the paper's title. */
const vocabulary = ["map", "reduce", "simplified", "data", "processing", "on", "large", "clusters"];

const count = z.int({ error: "expected a count such as 4" }).min(1).max(1_000);

export const wordCount: Workload<Settings> = {
  name: "word-count",
  doc: "Clients ask for the words of some documents to be counted. Judged by the protocol's invariants.",
  schema: z.strictObject({
    ...timed,
    documents: count.default(4).describe("how many documents an operation has (default 4)"),
    words: count.default(6).describe("how many words a document has (default 6)"),
  }),
  withinUs,
  check: checkTimed,

  draw(settings, clients) {
    const document = fc.array(fc.constantFrom(...vocabulary), {
      minLength: settings.words,
      maxLength: settings.words,
      size: "max",
    });
    const documents = fc.array(document, { minLength: settings.documents, maxLength: settings.documents, size: "max" });
    return generateTimed(settings, clients, documents, (_number, generated) => ({
      f: "count",
      documents: generated.map((words) => words.join(" ")),
    }));
  },

  probes: () => [{ f: "count", documents: ["map reduce", "reduce"] }],
  simpler: (op) => {
    const { documents } = op as unknown as CountWords;
    const words = documents.map((document) => document.split(" "));
    return words.some(({ length }) => length > 1) ? [{ ...op, documents: words.map(([first]) => first!) }] : [];
  },
  history: (op, result) => ({ f: op.f, value: result ?? op["documents"], ok: true }),

  describe(op, result) {
    const { documents } = op as unknown as CountWords;
    const resultText = result === undefined ? "" : ` -> ${formatCounts(result as Counts)}`;
    return `count the words of ${documents.map((document) => `"${document}"`).join(", ")}${resultText}`;
  },
};

/** "map 3, reduce 2", in the order of the alphabet. */
function formatCounts(counts: Counts): string {
  const words = Object.keys(counts).sort();
  return words.length === 0 ? "nothing" : words.map((word) => `${word} ${counts[word]}`).join(", ");
}
