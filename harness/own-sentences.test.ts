/**
 * No code reads or rewrites a sentence that other code has worded, because rewording it would then change behaviour without any error. The
 * code that words it passes the data too: see `StatedFact` for an example. Only compat/ may, for the texts of earlier releases.
 */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { globSync } from "tinyglobby";
import { expect, it } from "vitest";

/** Comments, strings, templates and regular expressions. A template may have one level of others inside. */
const token = new RegExp(
  [
    /\/\*[\s\S]*?\*\/|\/\/.*/,
    /(?<text>"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'|`(?:[^`\\$]|\\[\s\S]|\$\{(?:[^`{}]|`[^`]*`|\{[^`{}]*\})*\}|\$)*`)/,
    /(?<=(?:[=(,:!&|?[>]|\breturn)\s*)(?<pattern>\/(?:[^/\\\n[]|\\.|\[(?:[^\]\\\n]|\\.)*\])+\/)/,
  ]
    .map(({ source }) => source)
    .join("|"),
  "g",
);
const searchCall = /(?:\.(?:startsWith|endsWith|includes|indexOf|lastIndexOf|replace|replaceAll|split)|RegExp)\(\s*$/;

interface Texts {
  /** What the code looks for in texts. */
  readonly sought: string[];
  /** All other strings. */
  readonly written: string[];
}

function textsOf(source: string): Texts {
  const texts: Texts = { sought: [], written: [] };
  for (const { groups, index } of source.matchAll(token)) {
    const { text, pattern } = groups!;
    if (pattern !== undefined) texts.sought.push(pattern);
    if (text === undefined) continue;
    const isSought =
      searchCall.test(source.slice(Math.max(0, index - 30), index)) || source.startsWith(".length", index + text.length);
    (isSought ? texts.sought : texts.written).push(text);
  }
  return texts;
}

/** The runs of two or more words in a pattern, or the one word with which it expects a text to begin, as in "listen ". */
function phrasesOf(sought: string): string[] {
  const prefix = /^(?:"|\/\^)([a-z]{3,} )(?:"|\/|\\S|\.)/.exec(sought)?.[1];
  if (prefix !== undefined) return [`\`${prefix}\${`];
  return sought.replace(/\\.|\$\{[^}]*\}/g, "#").match(/[A-Za-z]{2,}(?::? [a-z]{2,})+/g) ?? [];
}

/** "path: phrase" for each phrase that a file looks for, and that some file writes. */
function parsedPhrases(sources: ReadonlyMap<string, string>): string[] {
  const files = [...sources].map(([path, source]) => ({ path, ...textsOf(source) }));
  const written = files.flatMap((file) => file.written).join("\n");
  const isOwn = (phrase: string): boolean => written.includes(phrase);
  return files
    .filter(({ path }) => !path.startsWith("compat/"))
    .flatMap(({ path, sought }) => [...new Set(sought.flatMap(phrasesOf))].filter(isOwn).map((phrase) => `${path}: ${phrase}`));
}

it("finds each way of reading another file's sentence, and no pattern for foreign text", () => {
  const writer = `const fact = \`exits with code \${code}\`; const ability = \`listen \${port}\`; // dies of`;
  const found = (reader: string, path = "b.ts"): string[] =>
    parsedPhrases(
      new Map([
        ["a.ts", writer],
        [path, reader],
      ]),
    );
  const readers = [
    "if (/^(?:exits with code|dies of) /.test(name)) return;",
    'name.startsWith("exits with code")',
    `name.replace(\`exits with code \${code}\`, other)`,
    'name.slice("exits with code ".length)',
    'new RegExp("^exits with code")',
    "const patterns = [/exits with code (\\d+)/];",
  ];
  for (const reader of readers) expect(found(reader), reader).toEqual(["b.ts: exits with code"]);
  expect(found('name.startsWith("listen ")')).toEqual(["b.ts: `listen ${"]);
  expect(found("/^dies of /.test(line); // /exits with code/")).toEqual([]);
  expect(found(readers[0]!, "compat/old.ts")).toEqual([]);
});

/** By file: phrases that it looks for in the text of other programs or of users, and that seedquake only happens to write too. */
const foreign: Readonly<Record<string, readonly string[]>> = {
  "project/user-imports.ts": ["export default"],
  "campaign/queue/connection.ts": ["DB index is out of range", "wrong version number", "before secure"],
  "cli/init/app-text.ts": ["export default"],
  "cli/init/init-app.ts": ["export default define"],
  "cli/init/start/find-start.ts": ["prisma generate", "Cannot find", "not installed"],
  "cli/init/start/start-trial.ts": ["connection string"],
  "cli/init/start/repairs.ts": ["already exists", "does not exist", "duplicate key"],
  "cli/init/start/variables.ts": ["one of", "start with"],
  "cli/init/summary.ts": ["npm install", "prisma generate"],
  "cli/init/survey/deployments.ts": ["export default"],
  "cli/init/survey/programs.ts": ["fastify start"],
  "cli/wrong-words.ts": ["is invalid", "one of"],
  "hosts/clients/etcd/gateway.ts": ["invalid auth token"],
  "hosts/clients/etcd/status.ts": ["auth token"],
  "hosts/common/api-client/operate.ts": ["is not"],
  "hosts/simulated-databases/postgres/service.ts": ["is not available"],
  "hosts/executables/tape/limits.ts": ["Max open files"],
  "hosts/go/build.ts": ["go mod tidy"],
  "hosts/go/native/limits.ts": ["out of memory"],
  "hosts/go/native/overlay.ts": ["TEXT runtime", "const have"],
  "hosts/go/native/protocol.ts": ["system call"],
  "hosts/images/compose/command.ts": ["failed to"],
  "hosts/images/engine-problems.ts": ["no such", "failed to", "connect to"],
  "web/learner/client.ts": ["is missing", "no key", "logged in", "access denied"],
  "web/learner/messages.ts": ["is missing", "must be", "cannot be", "not allowed", "not permitted", "at least", "longer than"],
  "hosts/syscalls/exits/missing.ts": [
    "function not implemented",
    "not supported",
    "invalid argument",
    "not available",
    "no such file",
    "not found",
    "cannot open",
  ],
  "hosts/live/databases/mysql/locks.ts": ["thread id"],
  "hosts/machine/go-panic.ts": ["send on"],
  "hosts/nodejs/add-ons/database-drivers.ts": ["`import ${"],
  "hosts/nodejs/diagnostics/missing-package.ts": ["cannot find"],
  "hosts/nodejs/modules/shown.ts": ["knows its place", "lists its folder"],
  "hosts/nodejs/modules/translate.ts": ["level await", "use strict"],
  "web/test-suites/problems.ts": ["no such", "no such file", "not found"],
  "hosts/wasi/crash.ts": ["out of memory"],
  "hosts/wasi/go/overlay.ts": ["return casi"],
  "hosts/wasi/guest/process.ts": ["Out of memory"],
  "web/races/requests/values.ts": ["check out"],
  "scenario/text/syntax.ts": ["end with"],
};

/** These read files that any release may have written, another process's output or what a user has pasted, so the text is all there is. */
const stored: typeof foreign = {
  "cli/init/earlier.ts": ["async login"],
  "cli/init/generated.ts": ["Written by", "seedquake init", "which replaces this file only while it is unchanged"],
  // The supervisor of real processes is a process of its own, and reports a failure as one text.
  "cli/init/start/start-trial.ts": ["did not listen", "its last output was"],
  "hosts/go/native/limits.ts": ["second thread"],
  // A baseline stores an exceeded limit as the check "limit NAME".
  "campaign/findings/known-bugs.ts": ["`limit ${"],
  // Baselines store the names of effects, which are therefore never reworded.
  "web/test-suites/findings.ts": ["lost update", "wrong value", "missing row"],
  // The agents in the processes of the tests write this to their journal.
  "web/test-suites/unsealed-run.ts": ["the program"],
  // A campaign's notes may come from journals, where they are plain strings.
  "text/notes.ts": ["two nodes of", "as this case has one"],
  "report/words/short-gaps.ts": ["faults that"],
  "report/explain/explanations.ts": ["Usual causes", "What to do"],
  "report/explain/pasted.ts": ["what this means: seedquake explain"],
  "report/html/document.ts": ["script type"],
  "report/own-files.ts": ["seedquake race", "doctype html", "link rel", "Coverage of", "Runs until", "mutant is found"],
  "run/failure/signature.ts": ["led to by"],
  // zod returns a schema's own message only as text, and users write schemas too.
  "scenario/problems/match-schema.ts": ["`expected ${", "number of runs"],
};

it("no code outside compat/ reads one of seedquake's own sentences", () => {
  const paths = globSync("**/*.{ts,tsx}", { cwd: import.meta.dirname, ignore: ["**/*.test.ts", "**/testing/**", "dev/**"] });
  const found = parsedPhrases(new Map(paths.map((path) => [path, readFileSync(join(import.meta.dirname, path), "utf8")])));
  const entriesOf = (list: typeof foreign): string[] =>
    Object.entries(list).flatMap(([path, phrases]) => phrases.map((phrase) => `${path}: ${phrase}`));
  const known = [foreign, stored].flatMap(entriesOf);
  const advice = "pass the data beside the sentence; if the text is another program's, list the phrase under `foreign`";
  expect(
    found.filter((entry) => !known.includes(entry)),
    advice,
  ).toEqual([]);
  // That also shows that the search still finds something.
  expect(entriesOf(stored).filter((entry) => !found.includes(entry))).toEqual([]);
});
