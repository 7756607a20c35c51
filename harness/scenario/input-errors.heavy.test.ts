/**
 * Typical errors in scenario files, which a seeded generator introduces into the files of this repository. Each has an expected
 * result: the same scenario, or a message at the right line that names the fix.
 */

import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { faults } from "../faults/index.ts";
import { parseDuration } from "../text/units.ts";
import { workloads } from "../workloads/index.ts";
import type { Scenario } from "../worlds/scenario.ts";
import type { Catalogue } from "./catalogue.ts";
import { loadScenarios } from "./load.ts";
import { ScenarioError } from "./problems/problems.ts";
import { source } from "./testing/source.ts";

const catalogue: Catalogue = { protocols, workloads, faults };
const folder = new URL("../../scenarios/", import.meta.url);
/** A fixed choice, so that a new scenario does not change which errors are made. */
const texts = [
  ...["abd-register-zones", "ben-or-lies", "chubby-grace", "floodset-calm", "load-balancer-policies", "lock-redis-nap"],
  ...["multi-paxos-lease", "mutants/raft-figure-8", "paxos-slow-links", "raft-harsh", "raft-lease-reads", "redlock-drift"],
  ...["claims/try-another-worker", "two-phase-commit-harsh"],
].map((name) => readFileSync(new URL(`${name}.yaml`, folder), "utf8"));

/** The same scenario, or a message: at which line, and what it must contain. */
type Expected = "the same" | { readonly line: number; readonly names: string };

interface InputError {
  readonly text: string;
  readonly expected: Expected;
}

type Next = (below: number) => number;
/** Makes one error; undefined when the file has no place for it. */
type Maker = (text: string, next: Next) => InputError | undefined;

function lineAt(text: string, index: number): number {
  return text.slice(0, index).split("\n").length;
}

/** Replaces one of the places that match; the first group is what is replaced, else the whole match. */
function replaced(
  text: string,
  place: RegExp,
  next: Next,
  /** `below`: how many lines further down the error shows. */
  change: (found: string) => { readonly by: string; readonly names?: string; readonly below?: number } | undefined,
): InputError | undefined {
  const places = [...text.matchAll(place)];
  if (places.length === 0) return undefined;
  const found = places[next(places.length)]!;
  const old = found[1] ?? found[0];
  const index = found.index + found[0].indexOf(old);
  const made = change(old);
  if (made === undefined) return undefined;
  return {
    text: text.slice(0, index) + made.by + text.slice(index + old.length),
    expected: made.names === undefined ? "the same" : { line: lineAt(text, index) + (made.below ?? 0), names: made.names },
  };
}

/** Keys at the top of the file, except those that stand for free text. */
const topKey = /^(protocol|mutant|nodes|clients|workload|network|faults|settle|check|expect|require|runs|reach):/gm;
const duration = /(?<=(?:within|settle|for|every|at): )\d+(?:ms|s)(?=[ ,}\n])/g;
const range = /(?<=(?:for|every|at): )\d+(?:ms|s)\.\.\d+(?:ms|s)(?=[ ,}\n])/g;
const share = /(?<=(?:loss|duplicate|answered): )\d+%/g;

const makers: Readonly<Record<string, Maker>> = {
  "a letter of a key is missing": (text, next) =>
    replaced(text, topKey, next, (key) => {
      const at = 1 + next(key.length - 1);
      return { by: key.slice(0, at) + key.slice(at + 1), names: `"${key}"` };
    }),
  "a letter of a key is doubled": (text, next) =>
    replaced(text, topKey, next, (key) => {
      const at = next(key.length);
      return { by: key.slice(0, at) + key[at]! + key.slice(at), names: `"${key}"` };
    }),
  "two letters of a key are swapped": (text, next) =>
    replaced(text, topKey, next, (key) => {
      const at = 1 + next(key.length - 2);
      const by = key.slice(0, at) + key[at + 1]! + key[at]! + key.slice(at + 2);
      return by === key ? undefined : { by, names: `"${key}"` };
    }),
  "a key has a capital letter": (text, next) =>
    replaced(text, topKey, next, (key) => ({ by: key[0]!.toUpperCase() + key.slice(1), names: `"${key}"` })),
  "a line stands there twice": (text, next) =>
    replaced(text, /^(?:protocol|runs|settle|nodes|clients): .*\n/gm, next, (line) => ({
      by: line + line,
      names: "already",
      below: 1,
    })),
  "the protocol is misspelt": (text, next) =>
    replaced(text, /(?<=^protocol: )[a-z-]{4,}/gm, next, (name) => ({
      by: name.slice(0, 2) + name.slice(3),
      names: `"${name}"`,
    })),
  "the protocol is missing": (text, next) =>
    replaced(text, /^protocol: .*\n/gm, next, () => ({
      by: "",
      names: "protocol: missing",
      below: 1 - lineAt(text, text.search(/^protocol:/m)),
    })),
  "a duration has another unit": (text, next) =>
    replaced(text, duration, next, (length) => ({
      by: length.endsWith("ms") ? length.replace("ms", "000us") : length.replace("s", "000ms"),
    })),
  "a duration has a long unit": (text, next) =>
    replaced(text, duration, next, (length) => ({
      by: length.replace(/ms$/, " msec").replace(/(\d)s$/, "$1 seconds"),
      names: `write ${length}`,
    })),
  "a duration has no unit": (text, next) =>
    replaced(text, duration, next, (length) => ({
      by: length.replace(/\D+/, ""),
      names: `write ${length.replace(/\D+/, "")}s or`,
    })),
  "a range has a dash": (text, next) =>
    replaced(text, range, next, (two) => ({ by: two.replace("..", "-"), names: `write ${two}` })),
  "a range is upside down": (text, next) =>
    replaced(text, range, next, (two) => {
      const [from, to] = two.split("..");
      return from === to ? undefined : { by: `${to}..${from}`, names: "reversed" };
    }),
  "a share is a fraction": (text, next) =>
    replaced(text, share, next, (part) => {
      const fraction = Number.parseInt(part, 10) / 100;
      return fraction === 0 || fraction === 1 ? undefined : { by: `${fraction}`, names: `write ${part}` };
    }),
  "a share has a space": (text, next) =>
    replaced(text, share, next, (part) => ({ by: part.replace("%", " %"), names: `write ${part}` })),
  "a count is a text": (text, next) =>
    replaced(text, /(?<=^runs: )\d+/gm, next, (count) => ({ by: `"${count}"`, names: "quotes" })),
  "a count has a comma": (text, next) => replaced(text, /(?<=^runs: )\d+/gm, next, () => ({ by: "1,000", names: "write 1000" })),
  "a bracket is missing": (text, next) =>
    replaced(text, /^[^#\n{}]*\{[^{}\n]*(\})$/gm, next, () => ({ by: "", names: "}", below: 1 })),
  "a colon has no space": (text, next) => replaced(text, /^(?:runs|settle)(: )/gm, next, () => ({ by: ":", names: "write " })),
  "a line begins with a tab": (text, next) => replaced(text, /^( {2}- )/gm, next, () => ({ by: "\t- ", names: "tab" })),
  "the top-level keys have another order": (text) => {
    const blocks = text.split(/^(?=[a-z-]+:)/m);
    const [head, rest] = blocks[0]!.startsWith("#") ? [blocks[0]!, blocks.slice(1)] : ["", blocks];
    return {
      text:
        head +
        rest
          .map((block) => (block.endsWith("\n") ? block : `${block}\n`))
          .reverse()
          .join(""),
      expected: "the same",
    };
  },
  "a Windows editor has saved it": (text) => ({ text: `\uFEFF${text.replaceAll("\n", "\r\n")}`, expected: "the same" }),
  "an old editor has saved it": (text) => ({ text: text.replaceAll("\n", "\r"), expected: "the same" }),
  "it was copied from a chat": (text) => ({ text: `\`\`\`yaml\n${text}\`\`\`\n`, expected: { line: 1, names: "Markdown" } }),
  "it was copied from a web page": (text, next) =>
    replaced(text, /^(?:runs|settle|protocol):( )/gm, next, () => ({ by: "\u00a0", names: "U+00A0" })),
  "there are spaces at the ends of lines": (text) => ({ text: text.replaceAll("\n", "  \n"), expected: "the same" }),
};

/** Without lines, which move with the text, and with the settings of a workload in one unit. */
function comparable(scenarios: readonly Scenario[]): string {
  return JSON.stringify(scenarios, (key, value: unknown) =>
    key === "line" ? undefined : typeof value === "string" ? (parseDuration(value) ?? value) : value,
  );
}

/** What is wrong with the message for an error; undefined when it is as expected. */
function complaint({ text, expected }: InputError, original: string): string | undefined {
  try {
    const scenarios = comparable(loadScenarios(text, "x.yaml", catalogue));
    if (expected !== "the same") return `loads, though ${expected.names} was expected`;
    return scenarios === comparable(loadScenarios(original, "x.yaml", catalogue)) ? undefined : "is another scenario";
  } catch (error) {
    if (!(error instanceof ScenarioError)) throw error;
    if (expected === "the same") return error.message;
    const isNamed = error.problems.some(({ line, message }) => line === expected.line && message.includes(expected.names));
    return isNamed ? undefined : `expected ${expected.names} at line ${expected.line}, found ${error.message}`;
  }
}

test("has the stated result, whatever file and place it is made in", () => {
  const random = source(16);
  const next: Next = (below) => random() % below;
  const wrong: string[] = [];
  for (const [name, make] of Object.entries(makers)) {
    for (let made = 0, tries = 0; made < 6; tries++) {
      expect(tries, `${name}: no place for it`).toBeLessThan(200);
      const original = texts[next(texts.length)]!;
      const error = make(original, next);
      if (error === undefined) continue;
      made++;
      const found = complaint(error, original);
      if (found !== undefined) wrong.push(`${name}: ${found}\n${error.text}`);
    }
  }
  expect(wrong).toEqual([]);
});
