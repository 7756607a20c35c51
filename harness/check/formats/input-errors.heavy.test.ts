/**
 * Random errors that people, spreadsheets and log pipelines introduce into histories. Each has an expected result: the same
 * verdict, or a message with the position. SEEDQUAKE_MISTAKES sets how many are generated for each kind and model.
 */

import { describe, expect, it } from "vitest";
import { judgeRecorded } from "../judge-recorded.ts";
import { checkLinearizable } from "../linearizable.ts";
import { models } from "../models/registry.ts";
import { atoms } from "../testing/atoms.ts";
import { asEdn, asJsonLines, type ShortEvent } from "../testing/shorthand.ts";
import { type Chance, chance, falsified, type Input, simulated } from "../testing/simulated.ts";
import { TextDecoding } from "./bytes.ts";
import { FormatError, HistoryReader } from "./index.ts";

type Timed = ShortEvent & { readonly time: number };

const each = Number(process.env["SEEDQUAKE_MISTAKES"] ?? 1);
const names = [
  "register",
  "cas-register",
  "fifo-queue",
  "stack",
  "priority-queue",
  "set",
  "counter",
  "fetch-add",
  "unique-ids",
  "write-once",
  "consensus",
  "kv",
];

/** The events of a small history, and the verdict on its operations as they are. */
function history(model: string, seed: number, isWrong: boolean): { readonly events: readonly Timed[]; readonly verdict: string } {
  const atom = atoms[model]!(seed, 14);
  const valid = simulated(atom, { operations: 14, clients: 3, seed });
  const canLie = valid.some((operation) => operation.outcome === "ok" && atom.lie(operation) !== undefined);
  const operations = isWrong && canLie ? falsified(valid, atom) : valid;
  const events: Timed[] = [];
  for (const { process, input, output, invoked, returned } of operations) {
    const { f, key } = input as Input & { readonly key?: string };
    const common = { process, f, ...(key !== undefined && { key }) };
    const asked = f === "cas" ? [input["from"], input["to"]] : (input["value"] ?? null);
    events[invoked] = { ...common, type: "invoke", value: asked, time: 1000 * invoked };
    if (returned !== Infinity)
      events[returned] = {
        ...common,
        type: "ok",
        value: output ?? (f.startsWith("de") || f === "pop" || f === "read" ? null : asked),
        time: 1000 * returned,
      };
  }
  return {
    events: events.filter((event) => event !== undefined),
    verdict: checkLinearizable(operations, models[model]!).verdict,
  };
}

interface InputError {
  readonly text: string | Uint8Array;
  /** The verdict of the history without the error, or a part of the sentence that refuses it. */
  readonly expected: "the same" | RegExp;
}

const lined = (events: readonly object[]): InputError["text"] => asJsonLines(events);

function misspelt(word: string, random: Chance): string {
  const at = 1 + random(word.length - 1);
  return random(2) === 0 ? word.slice(0, at) + word.slice(at + 1) : `${word.slice(0, at)}${word[at]}${word.slice(at)}`;
}

function changed(events: readonly Timed[], at: number, change: (event: Record<string, unknown>) => object): readonly object[] {
  return events.map((event, i) => (i === at ? change({ ...event }) : event));
}

function renamed(event: Record<string, unknown>, from: string, to: string): object {
  return Object.fromEntries(Object.entries(event).map(([name, value]) => [name === from ? to : name, value]));
}

const place = (at: number): string => `^${at + 1}: `;

/** By what was done to the file. */
const errors: Readonly<Record<string, (events: readonly Timed[], random: Chance) => InputError | undefined>> = {
  "a line stands twice": (events, random) => {
    const at = random(events.length);
    const what = events[at]!.type === "invoke" ? "to return first" : "expected an open invoke of";
    return { text: lined(events.toSpliced(at, 0, events[at]!)), expected: new RegExp(`${place(at + 1)}.*${what}`) };
  },
  "an invocation is missing": (events, random) => {
    const at = events.findIndex(({ type }, i) => type === "invoke" && i >= random(events.length / 2));
    const back = events.findIndex(({ process, type }, i) => i > at && type === "ok" && process === events[at]!.process);
    return {
      text: lined(events.toSpliced(at, 1)),
      expected: new RegExp(`${place(back - 1)}.*expected an open invoke of`),
    };
  },
  "a return is missing": (events, random) => {
    const at = events.findIndex(({ type }, i) => type === "ok" && i >= random(events.length / 2));
    const next = events.findIndex(({ process }, i) => i > at && process === events[at]!.process);
    return next === -1
      ? undefined
      : { text: lined(events.toSpliced(at, 1)), expected: new RegExp(`${place(next - 1)}.*to return first`) };
  },
  "two neighbours changed places": (events, random) => {
    const at = random(events.length - 1);
    return { text: lined(events.toSpliced(at, 2, events[at + 1]!, events[at]!)), expected: "the same" };
  },
  "the lines are sorted as text": (events) => ({
    text: lined(events).toString().trim().split("\n").sort().join("\n"),
    expected: "the same",
  }),
  "the newest line comes first": (events) => ({ text: lined(events.toReversed()), expected: "the same" }),
  "a type is misspelt": (events, random) => {
    const at = random(events.length);
    return {
      text: lined(changed(events, at, (event) => ({ ...event, type: misspelt(String(event["type"]), random) }))),
      expected: new RegExp(`${place(at)}expected the type to be invoke, ok, fail or info`),
    };
  },
  "an operation is misspelt": (events, random) => {
    const at = random(events.length);
    return {
      text: lined(changed(events, at, (event) => ({ ...event, f: `${event["f"]}x` }))),
      expected: new RegExp(`${place(at)}expected (?:an operation of the model|the return of the)`),
    };
  },
  "a field is misspelt": (events, random) => {
    const at = random(events.length);
    const name = ["process", "type", "f", "value", "time"][random(5)]!;
    const wrong = name === "f" ? "ff" : misspelt(name, random);
    return {
      text: lined(changed(events, at, (event) => renamed(event, name, wrong))),
      expected: new RegExp(`${place(at)}expected a field .*"${wrong}"`),
    };
  },
  "names are in capitals": (events) => ({
    text: lined(events.map((event) => ({ ...event, type: event.type.toUpperCase(), f: event.f.toUpperCase() }))),
    expected: "the same",
  }),
  "field names begin with capitals": (events) => ({
    text: lined(events)
      .toString()
      .replaceAll(/"(process|type|f|key|value|time)":/g, (_, name: string) => `"${name[0]!.toUpperCase()}${name.slice(1)}":`),
    expected: "the same",
  }),
  "times are in another unit, or text": (events, random) => {
    const write = [(time: number) => time / 1e6, (time: number) => String(time), (time: number) => 1.7e15 + time][random(3)]!;
    return { text: lined(events.map((event) => ({ ...event, time: write(event.time) }))), expected: "the same" };
  },
  "a time is no time": (events, random) => {
    const at = random(events.length);
    return {
      text: lined(changed(events, at, (event) => ({ ...event, time: "noon" }))),
      expected: new RegExp(`${place(at)}expected the time`),
    };
  },
  "lines end in CR LF, and empty ones stand between": (events) => ({
    text: lined(events).toString().replaceAll("\n", "\r\n  \r\n"),
    expected: "the same",
  }),
  "a byte order mark comes first": (events) => ({ text: `\uFEFF${lined(events)}`, expected: "the same" }),
  "PowerShell saved it": (events) => ({ text: Buffer.from(`\uFEFF${lined(events)}`, "utf16le"), expected: "the same" }),
  "an editor saved it as Latin-1": (events, random) => {
    const at = random(events.length);
    const text = lined(changed(events, at, (event) => ({ ...event, error: "délai" }))).toString();
    return { text: Buffer.from(text, "latin1"), expected: new RegExp(`${place(at)}expected text in UTF-8.*iconv`) };
  },
  "a comma ends each line": (events) => ({ text: lined(events).toString().replaceAll("\n", ",\n"), expected: "the same" }),
  "it was pretty-printed": (events) => ({ text: JSON.stringify(events, null, 2), expected: "the same" }),
  "it was turned into EDN": (events) => ({ text: asEdn(events), expected: "the same" }),
  "the last line is cut off": (events) => ({
    text: lined(events).toString().trim().slice(0, -5),
    expected: new RegExp(`${place(events.length - 1)}expected a JSON object`),
  }),
  "a spreadsheet saved it": (events, random) => {
    const [comma, end] = [
      [",", "\n"],
      [";", "\r\n"],
      ["\t", "\r\n"],
    ][random(3)]! as [string, string];
    const cell = (value: unknown): string =>
      value === null || value === undefined ? "" : typeof value === "string" ? value : `"${JSON.stringify(value)}"`;
    const rows = events.map(({ process, type, f, key, value, time }) =>
      [process, type, f, key ?? null, value, time].map(cell).join(comma),
    );
    return {
      text: [["process", "type", "f", "key", "value", "time"].join(comma), ...rows, comma.repeat(5)].join(end),
      expected: "the same",
    };
  },
};

/** A history as a table of calls: its cells, with the header first. */
function table(events: readonly Timed[]): readonly (readonly string[])[] {
  const cell = (value: unknown): string =>
    value === null || value === undefined ? "" : typeof value === "string" ? value : JSON.stringify(value);
  const rows = events.flatMap(({ process, type, f, key, value, time }, at) => {
    if (type !== "invoke") return [];
    const back = events.find((event, i) => i > at && event.process === process);
    return [[`c${process}`, f, key, value, back?.value, time, back?.time].map(cell)];
  });
  return [["client", "op", "key", "input", "result", "call", "return"], ...rows];
}

const joined = (rows: readonly (readonly string[])[], comma = ",", end = "\n"): string =>
  rows.map((row) => row.map((text) => (/[",;\t]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text)).join(comma)).join(end);

function withCell(
  rows: readonly (readonly string[])[],
  row: number,
  column: number,
  text: string,
): readonly (readonly string[])[] {
  return rows.map((cells, i) => (i === row ? cells.with(column, text) : cells));
}

const [KEY, CALL, RETURN] = [2, 5, 6];

/** The same for tables, where a row is a whole operation. */
const tableErrors: Readonly<Record<string, (rows: readonly (readonly string[])[], random: Chance) => InputError | undefined>> = {
  "its rows are sorted by another column": ([header, ...rows], random) => {
    const by = random(header!.length);
    return { text: joined([header!, ...rows.toSorted((a, b) => (a[by]! < b[by]! ? -1 : 1))]), expected: "the same" };
  },
  "two columns changed places": (rows, random) => {
    const [one, other] = [random(7), random(7)];
    return { text: joined(rows.map((row) => row.with(one, row[other]!).with(other, row[one]!))), expected: "the same" };
  },
  "a name in its header is misspelt": (rows, random) => {
    const column = [0, 3, 4, 5, 6][random(5)]!;
    const wrong = misspelt(rows[0]![column]!, random);
    return { text: joined(withCell(rows, 0, column, wrong)), expected: new RegExp(`^1: expected a field .*"${wrong}"`) };
  },
  "its header is missing": (rows) => ({ text: joined(rows.slice(1)), expected: /^1: expected a header that names the columns/ }),
  "a spreadsheet with a decimal comma saved it": (rows) => ({
    text: `\uFEFF${joined(
      rows.map((row, i) =>
        i === 0 ? row : [...row.slice(0, CALL), ...row.slice(CALL).map((time) => time && `${Number(time) / 1000},5`)],
      ),
      ";",
      "\r\n",
    )}`,
    expected: "the same",
  }),
  "a title and empty rows stand above it": (rows) => ({ text: `Run 7,,,,,,\n,,,,,,\n${joined(rows)}`, expected: "the same" }),
  "an operation returns before its call": (rows, random) => {
    const at = 1 + random(rows.length - 1);
    return rows[at]![RETURN] === ""
      ? undefined
      : {
          text: joined(withCell(withCell(rows, at, CALL, "90000"), at, RETURN, "80000")),
          expected: new RegExp(`^${at + 1}: expected an operation to return after its call`),
        };
  },
  "a time is missing": (rows, random) => {
    const at = 1 + random(rows.length - 1);
    return {
      text: joined(withCell(rows, at, CALL, "")),
      expected: new RegExp(`^${at + 1}: expected the time of the call, found none`),
    };
  },
  "a cell has the delimiter in it, without quotation marks": (rows, random) => {
    const at = 1 + random(rows.length - 1);
    const text = joined(withCell(rows, at, KEY, "?")).replace("?", "a,b");
    return { text, expected: new RegExp(`^${at + 1}: expected 7 cells, as in the header, found 8`) };
  },
};

/** The verdict, or the sentence that refuses the file. */
function outcome(text: string | Uint8Array, model: string): string {
  try {
    const decoding = new TextDecoding();
    const reader = new HistoryReader({ format: "auto", model, nilReads: "absent" });
    reader.feed(decoding.decode(typeof text === "string" ? Buffer.from(text) : text) + decoding.end());
    return judgeRecorded(reader.end(), models[model]!).verdict;
  } catch (error) {
    if (error instanceof FormatError) return `${error.line}: ${error.message}`;
    throw error;
  }
}

describe("a mistake in a history", () => {
  it.each([
    ...Object.entries(errors),
    ...Object.entries(tableErrors).map(
      ([what, make]) =>
        [`in a table: ${what}`, (events: readonly Timed[], random: Chance) => make(table(events), random)] as const,
    ),
  ])("%s", (_, make) => {
    for (const [nth, model] of names.entries()) {
      for (let seed = 1; seed <= each; seed++) {
        const { events, verdict } = history(model, 100 * nth + seed, seed % 2 === nth % 2);
        const error = make(events, chance(1000 * nth + seed));
        if (error === undefined) continue;
        const { text, expected } = error;
        const found = outcome(text, model);
        const context = `${model}, seed ${seed}:\n${text.toString().slice(0, 3000)}`;
        if (expected === "the same") expect(found, context).toBe(verdict);
        else expect(found, context).toMatch(expected);
      }
    }
  });

  it("is drawn in valid and in invalid histories", () => {
    const verdicts = names.flatMap((model, nth) =>
      [true, false].map((isWrong) => history(model, 100 * nth + 1, isWrong).verdict),
    );
    expect(verdicts.filter((verdict) => verdict === "invalid").length).toBeGreaterThan(5);
    expect(verdicts.filter((verdict) => verdict === "valid").length).toBeGreaterThanOrEqual(names.length);
  });
});
