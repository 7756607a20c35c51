/** The output of each reporter: `--reporter junit` prints on standard output, `--reporter junit:out.xml` writes a file. */

import { type Reporter, reporters } from "../../report/index.ts";
import { didYouMean } from "../../text/suggest.ts";
import { UsageError } from "../usage.ts";

export interface Destinations {
  /** The reporter that prints on standard output. */
  readonly terminal: Reporter;
  /** Reporters that print additional lines for a CI server. */
  readonly beside: readonly Reporter[];
  readonly files: readonly { readonly reporter: Reporter; readonly file: string }[];
}

const names = reporters.map(({ name }) => name);

/** For the help. */
export const reporterDoc = `the output format; name:file writes it into a file. One or more of ${names.join(", ")}`;

function find(word: string): Reporter {
  const [name] = word.split(":", 1) as [string];
  const found = reporters.find((reporter) => reporter.name === name);
  if (found !== undefined) return found;
  const isPath = /[/\\]|\.ya?ml$/.test(word);
  const hint = isPath ? "put files and folders before the options" : didYouMean(name, names);
  throw new UsageError(`--reporter ${word}: there is no such reporter; ${hint}`, "unknown-name");
}

/** On a GitHub runner, annotations are added automatically, but only to output for people: they would break a JSON or XML document. */
export function destinations(words: readonly string[], env: Readonly<Record<string, string | undefined>>): Destinations {
  const files: { reporter: Reporter; file: string }[] = [];
  const printed: Reporter[] = [];
  for (const word of words) {
    const reporter = find(word);
    const file = word.slice(reporter.name.length + 1);
    if (file !== "") files.push({ reporter, file });
    else if (word.includes(":"))
      throw new UsageError(
        `--reporter ${word}: expected a file after the colon, as in ${word}out/report.txt, found none`,
        "reporters",
      );
    else if (!printed.includes(reporter)) printed.push(reporter);
  }
  const twice = files.find(({ file }, i) => files.findIndex((other) => other.file === file) < i);
  if (twice !== undefined)
    throw new UsageError(`--reporter: two reporters write the same file ${twice.file}; give each its own file`, "reporters");
  const onGithub = env["GITHUB_ACTIONS"] === "true";
  const main = printed.filter(({ beside }) => beside !== true);
  const beside = printed.filter((reporter) => reporter.beside === true);
  const [first, second] = main;
  if (second !== undefined || (first !== undefined && first.live === undefined && beside.length > 0)) {
    const [one, other] = [first!, second ?? beside[0]!];
    const moved = one.live === undefined ? one : other;
    const anyway = moved.file === undefined ? "" : ` (the reports folder always contains ${moved.file})`;
    throw new UsageError(
      `--reporter ${one.name} ${other.name}: both print on standard output; write one of them into a file, as in ${moved.name}:out/${moved.file ?? `${moved.name}.txt`}${anyway}`,
      "reporters",
    );
  }
  const terminal = first ?? reporters.find(({ name }) => name === "console")!;
  const github = reporters.find(({ name }) => name === "github")!;
  const automatic = onGithub && terminal.live !== undefined && beside.length === 0 ? [github] : [];
  return { terminal, beside: [...beside, ...automatic], files };
}
