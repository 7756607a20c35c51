/** The command line of the corpus. */

import { join } from "node:path";
import { parseArgs } from "node:util";
import type { Bug } from "./bugs.ts";
import { checkout } from "./paths.ts";
import type { SearchOptions } from "./search.ts";

export const usage = `npm run corpus -- COMMAND [BUG...] [OPTION...]

  list        print the bugs
  reproduce   show a bug and check its story; exits with 1 if that fails
  stories     the same by replaying its saved counterexample (default: all that have one)
  search      count the failing runs of the general scenarios
  compare     do that with two builds, one bug after the other
  misses      search each bug that counts and was not found, for 10 minutes or until it is; appends to results.jsonl
  tables      write results.jsonl into docs/internals/corpus.md
  bench:etcd, bench:servers, bench:published
              search a fixed set of bugs, each up to its first failing run, and print the stories

BUG is a name, a tier (quick, full, population), a system, a release or the number of a report. Searches take quick by default.

  --set-aside include|only   the bugs that are set aside, which otherwise run only by their names
  --seconds N, --minutes N   CPU time for each search (default: quick 18 s, full 5 minutes, population 1 minute)
  --runs N                   a limit in runs instead
  --bail                     end a search when it has found its bug
  --seed N                   the first seed (default: 1)
  --corrected                search the corrected releases instead; exits with 1 at any violation
  --unscreened               run every seed for each bug of a population, and not only those that trigger it
  --results FILE             the file to append to and resume from (default: reports/corpus.jsonl)
  --shrink-minutes N         shrink a reproduction for this long
  --save                     with reproduce or stories: keep the counterexample in the bug's folder
  --build FOLDER             the build of seedquake (default: this checkout)
  --label TEXT               its name in the results (default: its version, hash and arguments)
  --strategy NAME            passed to its \`seedquake run\`
  --arg=WORD                 the same for any other argument; may be repeated
  --against FOLDER           the build to compare with; it has --against-label and --against-arg`;

const text = { type: "string" } as const;
const texts = { type: "string", multiple: true } as const;
const flag = { type: "boolean" } as const;

const options = {
  "set-aside": text,
  seconds: text,
  minutes: text,
  runs: text,
  bail: flag,
  save: flag,
  seed: text,
  corrected: flag,
  unscreened: flag,
  results: text,
  "shrink-minutes": text,
  "corrected-minutes": text,
  build: text,
  label: text,
  strategy: text,
  arg: texts,
  against: text,
  "against-label": text,
  "against-arg": texts,
  help: flag,
};

export type Flags = ReturnType<typeof parseArgs<{ options: typeof options }>>["values"];

const positive = /^(?=.*[1-9])\d+(?:\.\d+)?$/;
const forms: readonly (readonly [names: readonly (keyof Flags)[], form: RegExp, expected: string])[] = [
  [["seconds", "minutes"], positive, "a positive number such as 5"],
  [["shrink-minutes", "corrected-minutes"], /^\d+(?:\.\d+)?$/, "a number such as 5"],
  [["runs", "seed"], /^[1-9]\d*$/, "a positive integer"],
  [["set-aside"], /^(?:include|only)$/, "include or only"],
];

/** @throws Error for an unknown option or a wrong value */
export function parseCommandLine(args: string[]): { readonly flags: Flags; readonly words: string[] } {
  const { values, positionals } = parseArgs({ args, options, allowPositionals: true });
  for (const [names, form, expected] of forms)
    for (const name of names)
      if (name in values && !form.test(String(values[name])))
        throw new Error(`expected ${expected} after --${name}, found "${values[name]}"`);
  return { flags: values, words: positionals };
}

/** Fifteen quick bugs take ten minutes with two builds. */
const tierSeconds = { quick: 18, full: 300, population: 60 };

function secondsFor(bug: Bug, { seconds, minutes, runs }: Flags): number {
  if (seconds !== undefined) return Number(seconds);
  if (minutes !== undefined) return 60 * Number(minutes);
  return runs === undefined ? tierSeconds[bug.tier] : Number.POSITIVE_INFINITY;
}

export function searchOptions(bug: Bug, flags: Flags): SearchOptions {
  return {
    seconds: secondsFor(bug, flags),
    runs: Number(flags.runs ?? Number.POSITIVE_INFINITY),
    bail: flags.bail === true,
    firstSeed: Number(flags.seed ?? 1),
    results: flags.results ?? join(checkout, "reports/corpus.jsonl"),
  };
}
