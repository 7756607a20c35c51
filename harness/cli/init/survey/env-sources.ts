/** Finds the values that a project publishes for its environment variables. */

import { parseVariables } from "../../../hosts/common/variables.ts";
import { namesCredential } from "../../../text/credential-names.ts";
import { type Codebase, isCode } from "./codebase.ts";
import { withStandIns } from "./stand-ins.ts";

export interface Published {
  /** The file that has them. */
  readonly example: string | undefined;
  /** A value that the reader is meant to replace, or that may be a secret, is empty. */
  readonly given: Readonly<Record<string, string>>;
}

const isPlaceholder = (value: string): boolean =>
  /^(?:<.*>|\[[a-z].*\]|(?:your|enter|insert)[\W_].*|x{3,}|\*+|\.{3})$/i.test(value);

/**
 * An example file is taken whole, but for its credentials. Failing that, a committed file such as .env.development, the README or a Compose file gives those values
 * that cannot be secrets. `read`: the variables that the code reads.
 */
export function findPublished(base: Codebase, read: readonly string[]): Published {
  const from = (example: string, values: Published["given"], keeps: (name: string, value: string) => boolean): Published => ({
    example,
    given: Object.fromEntries(
      Object.entries(values).map(([name, value]) => [name, keeps(name, value) && !isPlaceholder(value) ? value : ""]),
    ),
  });
  const example = findExample(base);
  if (example !== undefined)
    return { example, given: withStandIns(base, from(example, parseVariables(base.text(example), ""), () => true).given) };
  for (const file of [".env.development", ".env.dev", "development.env", ".development.env", ".env.test"]) {
    const text = base.committedText(file);
    if (text !== undefined) return from(file, parseVariables(text, ""), isPlain);
  }
  for (const file of base.files.filter((path) => /^(?:readme\.md|(?:docker-)?compose\.ya?ml)$/i.test(path))) {
    const lines = [
      ...base.text(file).matchAll(/^[ \t]*(?:- |export )?([A-Z][A-Z\d_]+)(?: ?= ?|: )["']?([^\s"']*)["']?[ \t\r]*$/gm),
    ];
    const values = lines
      .filter(([, name]) => read.includes(name!) && name !== "NODE_ENV")
      .map(([, name, value]) => [name, value]);
    if (values.length > 0) return from(file, Object.fromEntries(values), isPlain);
  }
  return { example: undefined, given: {} };
}

/** Numbers, durations, short words and paths, and addresses of the local machine. */
const isPlain = (name: string, value: string): boolean =>
  !namesCredential(name) && /^(?:\d{1,10} ?[a-z]{0,7}|[a-z./_-]{1,24}\d{0,3}|https?:\/\/localhost(?::\d+)?[a-z/]*)$/i.test(value);

/** Of several example files, one for a database that is simulated. */
function findExample(base: Codebase): string | undefined {
  const all = base.files.filter(
    (path) =>
      /^[^/]*(?<![a-z])env(?![a-z])[^/]*$/.test(path) && /example|sample|template|dist|defaults/.test(path) && !isCode(path),
  );
  const rank = (path: string): number =>
    Number(/test|prod|docker/.test(path)) + 2 * Number(/=\W*(?:mongodb|mysql)/.test(base.text(path)));
  return all.toSorted((a, b) => rank(a) - rank(b) || a.length - b.length)[0];
}
