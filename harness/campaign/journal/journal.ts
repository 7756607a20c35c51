/** Reads and writes the journal: what a suite has done so far. An interrupted command, or another machine, continues from it. */

import { createHash } from "node:crypto";
import { appendFileSync, existsSync, readFileSync, rmSync } from "node:fs";
import { hostname } from "node:os";
import { join } from "node:path";
import { LoadError } from "../../project/load.ts";
import { writeUserFile } from "../../project/write-file.ts";
import type { UsedImage } from "../../scenario/user-files.ts";
import type { Scenario } from "../../worlds/scenario.ts";
import type { InputState } from "./input-state.ts";
import type { CampaignJournal, Entry, Shard } from "./slices.ts";

const name = "journal.jsonl";
/** Grows with the form of the lines. */
const format = 1;

/** What was asked for: parts belong together when all of it is the same, but for the shard. */
export interface Asked {
  readonly paths: readonly string[];
  readonly case?: string | undefined;
  readonly grep?: string | undefined;
  readonly baseSeed: number;
  readonly runs?: number | undefined;
  /** Whether only seeds were started that a time allowed. */
  readonly timed: boolean;
  readonly bail: boolean;
  readonly twice: boolean;
  readonly shrink: string;
  readonly strategy?: string | undefined;
  readonly futures?: number | undefined;
  /** Full names, where --changed or --last-failed chose among the scenarios: whoever puts shards together cannot know. */
  readonly chosen?: readonly string[] | undefined;
  /** Of seedquake. */
  readonly version: string;
  /** See `edition`. Absent in journals of the first release. */
  readonly edition?: number | undefined;
  /** Of the code of the user's own files. */
  readonly own?: string | undefined;
  /** `own` covers their digests too, but cannot tell which one differs. Absent in journals of earlier releases. */
  readonly images?: readonly UsedImage[] | undefined;
  /** By stage. Only --resume compares it, since the machines of shards may have env files of their own. Absent in journals of earlier releases. */
  readonly inputs?: Readonly<Record<string, InputState>> | undefined;
  /** If the suite is prepared in stages: the scenario files so far, which are all that `own` and `images` cover. */
  readonly prepared?: readonly string[] | undefined;
}

/** Gives the means to write a campaign's entries, by its key. */
export type JournalOutput = (key: string) => Required<Omit<CampaignJournal, "entries">>;

/** Who writes a journal, as long as it lives. */
interface Writer {
  readonly pid: number;
  readonly host: string;
}

export interface JournalHead extends Asked {
  readonly journal: typeof format;
  readonly shard?: Shard | undefined;
  /** The shard was begun by a version that divided the runs of Linux servers like all others, and keeps its seeds. */
  readonly hasLongSlices?: true;
  readonly writer: Writer;
}

const firstEditionWithShortSlices = 9;

export function usesLongSlices(head: JournalHead): boolean {
  return head.shard !== undefined && (head.hasLongSlices === true || (head.edition ?? 1) < firstEditionWithShortSlices);
}

export interface JournalFile {
  readonly path: string;
  readonly head: JournalHead;
  /** By campaign. */
  readonly entries: ReadonlyMap<string, readonly Entry[]>;
}

/** A campaign's name in a journal. It ends with a hash of the whole scenario, so an edited scenario has another name. */
export function campaignKey(scenario: Scenario): string {
  const { file, case: own } = scenario;
  const sha = createHash("sha256").update(JSON.stringify(scenario)).digest("hex").slice(0, 16);
  return `${file}${own === undefined ? "" : `#${own}`} ${sha}`;
}

/** The file and case in a campaign's key. */
export function withoutHash(key: string): string {
  return key.slice(0, key.lastIndexOf(" "));
}

export function journalIn(folder: string): string {
  return join(folder, name);
}

/** Begins a journal in this folder, in the place of an older one. */
export function beginJournal(folder: string, asked: Asked, shard: Shard | undefined, hasLongSlices = false): JournalOutput {
  const path = journalIn(folder);
  const head: JournalHead = {
    journal: format,
    ...asked,
    ...(shard === undefined ? {} : { shard }),
    ...(hasLongSlices && { hasLongSlices }),
    writer: ourselves(),
  };
  writeUserFile(path, `${JSON.stringify(head)}\n`);
  return outputTo(path);
}

/** Goes on with a journal, which is ours from here on. A line that a kill has cut off is taken out first. */
export function continueJournal({ path, head }: Omit<JournalFile, "entries">): JournalOutput {
  const text = readFileSync(path, "utf8");
  const entries = text.slice(text.indexOf("\n"), text.lastIndexOf("\n") + 1);
  writeUserFile(path, `${JSON.stringify({ ...head, writer: ourselves() })}${entries}`);
  return outputTo(path);
}

/** Changes the first line of the journal that this process is writing. */
export function amendJournal(folder: string, asked: Asked): void {
  const path = journalIn(folder);
  const head = JSON.parse(readFileSync(path, "utf8").split("\n", 1)[0]!) as JournalHead;
  continueJournal({ path, head: { ...head, ...asked } });
}

function ourselves(): Writer {
  return { pid: process.pid, host: hostname() };
}

/** The process that is writing a journal in this folder at this very moment; never this one. */
export function writerIn(folder: string): number | undefined {
  const path = journalIn(folder);
  if (!existsSync(path)) return undefined;
  let writer: Writer | undefined;
  try {
    ({ writer } = JSON.parse(readFileSync(path, "utf8").split("\n", 1)[0]!) as Partial<JournalHead>);
  } catch {
    return undefined;
  }
  if (writer === undefined || writer.host !== hostname() || writer.pid === process.pid) return undefined;
  // One that was killed a moment ago may still be on its way out.
  for (let waitedMs = 0; waitedMs < dyingMs; waitedMs += stepMs) {
    if (!lives(writer.pid)) return undefined;
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, stepMs);
  }
  return writer.pid;
}

const dyingMs = 1_000;
const stepMs = 50;

function lives(pid: number): boolean {
  try {
    process.kill(pid, 0);
  } catch (error) {
    // Somebody else's process is one, too.
    return (error as NodeJS.ErrnoException).code === "EPERM";
  }
  // Dead ones that nobody has asked after keep their number, for good where the first process of a container never asks.
  try {
    return !/^\d+ \(.*\) [ZX] /s.test(readFileSync(`/proc/${pid}/stat`, "utf8"));
  } catch {
    return true;
  }
}

function outputTo(path: string): JournalOutput {
  return (key) => {
    const lineOf = (entry: Entry): string => `${JSON.stringify({ campaign: key, ...entry })}\n`;
    const start = `{"campaign":${JSON.stringify(key)},`;
    return {
      append: (entry) => appendFileSync(path, lineOf(entry)),
      replace(entries) {
        const lines = readFileSync(path, "utf8").split(/(?<=\n)/);
        writeUserFile(path, [...lines.filter((line) => !line.startsWith(start)), ...entries.map(lineOf)].join(""));
      },
    };
  };
}

export function removeJournal(folder: string): void {
  rmSync(journalIn(folder), { force: true });
}

/** `path`: the journal, or the reports folder that it lies in. @throws LoadError */
export function readJournal(path: string): JournalFile {
  const file = path.endsWith(".jsonl") ? path : journalIn(path);
  const wanted = `${path}: expected a folder with a ${name} (written by \`seedquake run --shard\` or an interrupted run)`;
  if (!existsSync(file)) throw new LoadError(`${wanted}, found none`, "no-report");
  const lines = readFileSync(file, "utf8").split("\n");
  const cut = lines.pop();
  const parsed = lines.map((line, i): unknown => {
    try {
      return JSON.parse(line, line.includes('"returnedAtUs":null') ? withInfinity : undefined);
    } catch {
      throw new LoadError(
        `${file}:${i + 1}: expected a line of JSON, found something else; the file was changed after it was written`,
        "kept-lines",
      );
    }
  });
  const head = parsed.shift() as JournalHead | undefined;
  if (head?.journal !== format) {
    const found = head === undefined ? (cut === "" ? "an empty file" : "an incomplete line") : "another first line";
    throw new LoadError(
      `${file}: expected the journal of this version of seedquake, found ${found}; run again without --resume`,
      "resume",
    );
  }
  const entries = new Map<string, Entry[]>();
  for (const { campaign, ...entry } of parsed as readonly (Entry & { readonly campaign: string })[])
    entries.set(campaign, [...(entries.get(campaign) ?? []), entry]);
  return { path: file, head, entries };
}

/** A run that cannot be repeated keeps its history, where an operation that never returned did so at Infinity. JSON has no such number. */
function withInfinity(this: object, key: string, value: unknown): unknown {
  return value === null && (key === "returned" || key === "returnedAtUs") && "invokedAtUs" in this
    ? Number.POSITIVE_INFINITY
    : value;
}

const told: Readonly<Record<Exclude<keyof Asked, "images" | "inputs" | "prepared">, string>> = {
  paths: "the scenarios",
  case: "--case",
  grep: "--grep",
  baseSeed: "--seed",
  runs: "--runs",
  timed: "--time",
  bail: "--bail",
  twice: "--check-determinism",
  shrink: "--shrink",
  strategy: "--strategy",
  futures: "--futures",
  chosen: "the scenarios that --changed or --last-failed chose",
  version: "the version of seedquake",
  edition: "the edition of seedquake's seeds",
  own: "the code of your project",
};

/** A sentence about the first thing in which the two were asked otherwise. */
export function askedOtherwise(one: Asked, other: Asked): string | undefined {
  for (const [key, what] of Object.entries(told) as [keyof Asked, string][]) {
    const [a, b] = [one[key], other[key]].map((value) => JSON.stringify(value) ?? "none");
    if (a !== b) return `${what}: ${a} there, ${b} here`;
  }
  return undefined;
}
