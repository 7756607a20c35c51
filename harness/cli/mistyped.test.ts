/**
 * Typical errors in command lines, from a seeded generator. Each has an expected result: the output of the correct command line,
 * or a message that contains the correction.
 */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { type } from "../dev/testing/command.ts";
import { source } from "../scenario/testing/source.ts";

const folder = mkdtempSync(join(tmpdir(), "seedquake-mistyped-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));
mkdirSync(join(folder, "scenarios"));
for (const name of ["orders", "payments"])
  writeFileSync(
    join(folder, "scenarios", `${name}.yaml`),
    "protocol: raft\nnodes: 3\nworkload: { key-value: { operations: 9, within: 2s } }\ncases: { calm: { clients: 2 }, busy: { clients: 5 } }\n",
  );

/** Quick commands, which only read. */
const lines: readonly (readonly string[])[] = [
  ["why", "scenarios/orders.yaml", "--case", "calm"],
  ["show", "scenarios/payments.yaml", "--case", "busy"],
  ["show", "scenarios/orders.yaml", "--case", "calm", "--seed", "3"],
  ["fmt", "scenarios/orders.yaml", "--check"],
];

type Next = (below: number) => number;
/** `names`: what the message must contain; undefined when the output must be that of the right line. */
type Mistyped = { readonly typed: readonly string[]; readonly names?: string };

/** Swaps two letters that differ, the first of them at this place or behind it. */
function swapped(word: string, from: number): string {
  const at = [...word].findIndex((letter, i) => i >= from && letter !== word[i + 1]);
  return word.slice(0, at) + word[at + 1]! + word[at]! + word.slice(at + 2);
}

/** Changes one of the words that match. */
function changed(
  line: readonly string[],
  next: Next,
  which: (word: string, i: number) => boolean,
  by: (word: string) => string | readonly string[],
  names?: (word: string) => string,
): Mistyped {
  const places = line.flatMap((word, i) => (which(word, i) ? [i] : []));
  const at = places[next(places.length)]!;
  const word = line[at]!;
  return {
    typed: line.flatMap((other, i) => (i === at ? by(word) : [other])),
    ...(names === undefined ? {} : { names: names(word) }),
  };
}

const isCommand = (_: string, i: number): boolean => i === 0;
const isOption = (word: string): boolean => word.startsWith("--");
const isFile = (word: string): boolean => word.endsWith(".yaml");
const isCase = (word: string): boolean => word === "calm" || word === "busy";
const same = (word: string): string => word;

const makers: Readonly<Record<string, (line: readonly string[], next: Next) => Mistyped>> = {
  "a command is misspelt": (line, next) => changed(line, next, isCommand, (word) => swapped(word, 1), same),
  "a command has a capital letter": (line, next) =>
    changed(line, next, isCommand, (word) => word[0]!.toUpperCase() + word.slice(1), same),
  "an option is misspelt": (line, next) => changed(line, next, isOption, (word) => swapped(word, 3), same),
  "an option has a capital letter": (line, next) =>
    changed(line, next, isOption, (word) => `--${word[2]!.toUpperCase()}${word.slice(3)}`, same),
  "an option has a typographic dash": (line, next) => changed(line, next, isOption, (word) => word.replace("--", "\u2014"), same),
  "an option has one dash": (line, next) => changed(line, next, isOption, (word) => word.slice(1), same),
  "a file is misspelt": (line, next) =>
    changed(line, next, isFile, (word) => swapped(word, "scenarios/".length + 1 + next(3)), same),
  "a file has another ending": (line, next) => changed(line, next, isFile, (word) => word.replace(".yaml", ".yml"), same),
  "a file has no folder": (line, next) => changed(line, next, isFile, (word) => word.replace("scenarios/", ""), same),
  "a file has no ending": (line, next) => changed(line, next, isFile, (word) => word.replace(".yaml", "")),
  "a file is named from here": (line, next) => changed(line, next, isFile, (word) => `./${word}`),
  "a case is misspelt": (line, next) =>
    line.some(isCase)
      ? changed(line, next, isCase, (word) => swapped(word, 2), same)
      : changed(line, next, isCommand, (word) => swapped(word, 1), same),
  "an option stands there twice": (line) => ({ typed: [...line, ...line.slice(2)] }),
  "the options stand first": ([command, file, ...options]) => ({ typed: [command!, ...options, file!] }),
  "the file is missing": ([command, , ...options]) => ({ typed: [command!, ...options], names: "--help" }),
};

it("are answered with the right output, or with what should have been typed", async () => {
  const random = source(17);
  const next: Next = (below) => random() % below;
  const outputs = new Map<readonly string[], string>();
  for (const line of lines) outputs.set(line, (await type(folder, ...line)).out);
  const wrong: string[] = [];
  for (const [error, make] of Object.entries(makers)) {
    for (const line of lines) {
      const { typed, names } = make(line, next);
      const { status, out, err } = await type(folder, ...typed);
      const isRight = names === undefined ? out === outputs.get(line) : status === 2 && err.includes(names);
      if (!isRight)
        wrong.push(`${error}: seedquake ${typed.join(" ")}\n${err}${names === undefined ? out : `expected ${names}`}`);
    }
  }
  expect(wrong).toEqual([]);
});
