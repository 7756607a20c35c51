/** Writes reports to the disk, each completely or not at all. */

import {
  closeSync,
  copyFileSync,
  existsSync,
  fsyncSync,
  lstatSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import type { Campaign, Suite } from "../campaign/campaign.ts";
import { CodedError } from "../codes.ts";
import { maskOutput } from "../project/output-mask.ts";
import { writeFailureOf, writeUserFile } from "../project/write-file.ts";
import type { TraceRecord } from "../sim/model/trace.ts";
import { orElse } from "../text/or-else.ts";
import { checksumsName, checksumsOf, mayBeEdited } from "./edited-folders.ts";
import { printedBy, processLogs } from "./failure/log.ts";
import { withOthers } from "./html/index.ts";
import type { OtherReport } from "./html/model.ts";
import { reporters, runFiles } from "./index.ts";
import { partOf } from "./missing.ts";
import { otherReport } from "./other-report.ts";
import { isForeign } from "./own-files.ts";
import { inFreeFolder, type ReportedRun, reportedFailures } from "./reported-run.ts";
import type { Reporter, Setting } from "./reporter.ts";
import { coverageFiles, coverageFolders, coveragePage, coverageProfile } from "./servers/coverage/files.ts";

/** The reports folder cannot be used; the message is a whole sentence for the user. */
export class ReportError extends CodedError {}

/** A file or folder written beside its target under a temporary name, ready to be renamed. */
interface StagedEntry {
  readonly target: string;
  readonly temporary: string;
  /** Where the old version is kept until all renames have succeeded. */
  readonly backup: string;
}

/**
 * Converts a file system error to a ReportError that says what could not be written and why. Returns other errors
 * unchanged.
 */
function toReportError(error: unknown, what: string, option: string): unknown {
  const why = writeFailureOf(error);
  if (why === undefined) return error;
  return new ReportError(
    `${what} cannot be written: ${why}; correct that, or choose another folder with ${option}.`,
    "reports-folder",
  );
}

function attempt<T>(what: string, action: () => T, option = "--out"): T {
  try {
    return action();
  } catch (error) {
    throw toReportError(error, what, option);
  }
}

function syncFolder(path: string): void {
  let handle: number;
  try {
    handle = openSync(path, "r");
  } catch {
    return; // Some systems do not open folders; there a rename is as durable as it gets.
  }
  try {
    fsyncSync(handle);
  } catch {
    // Likewise.
  } finally {
    closeSync(handle);
  }
}

function writeDurably(path: string, text: string | Iterable<string>): void {
  const handle = openSync(path, "wx");
  try {
    for (const piece of typeof text === "string" ? [text] : text) writeFileSync(handle, maskOutput(piece));
    fsyncSync(handle);
  } finally {
    closeSync(handle);
  }
}

function remove(path: string): void {
  rmSync(path, { recursive: true, force: true });
}

/** A folder that this tool did not write is not replaced, even if its name matches. */
function refuseForeign(target: string): void {
  if (!existsSync(target)) return;
  if (!isFolder(target)) {
    throw new ReportError(
      `The report "${target}" cannot be written: there is a file of that name, where a folder was expected; move it away.`,
      "reports-folder",
    );
  }
  const names = readdirSync(target);
  if (names.length > 0 && !names.includes("trace.jsonl")) {
    throw new ReportError(
      `The report "${target}" cannot be written: there is a folder of that name which is not a report (it has no trace.jsonl); move it away, or name another folder with --out.`,
      "reports-folder",
    );
  }
}

/** Puts one thing in place. A folder cannot be replaced in one step: the older one is moved aside first. A file can. */
function moveIntoPlace({ target, temporary, backup }: StagedEntry): void {
  const folder = isFolder(target);
  try {
    if (folder) renameSync(target, backup);
    else if (existsSync(target)) copyFileSync(target, backup);
    renameSync(temporary, target);
  } catch (error) {
    if (!folder) remove(backup);
    else if (!existsSync(target)) renameSync(backup, target);
    throw error;
  }
}

function rollBack({ target, backup }: StagedEntry): void {
  remove(target);
  if (existsSync(backup)) renameSync(backup, target);
}

/** All or nothing: when one cannot be put in place, those before it are taken back. */
function commit(all: readonly StagedEntry[]): void {
  const done: StagedEntry[] = [];
  try {
    for (const staged of all) {
      attempt(`The report "${staged.target}"`, () => moveIntoPlace(staged));
      done.push(staged);
    }
  } catch (error) {
    for (const staged of done.reverse()) rollBack(staged);
    throw error;
  }
  // Remove the backups only now, so that the old report survives a failed rollback.
  for (const { target, backup } of all) {
    if (lstatSync(backup, { throwIfNoEntry: false })?.isDirectory() === true)
      attempt(`The report "${target}"`, () => keepForeignFiles(backup, target));
    remove(backup);
  }
}

/** Moves what the user has put into the folder of an older report, such as notes, to the folder that replaces it. */
function keepForeignFiles(from: string, to: string): void {
  const logs = isFolder(join(from, "logs")) ? readdirSync(join(from, "logs")) : undefined;
  const own = [checksumsName, ...runFiles.map(({ name }) => name)];
  const foreign = [
    ...readdirSync(from).filter((name) => (name === "logs" ? logs === undefined : !own.includes(name))),
    ...(logs ?? []).map((name) => join("logs", name)).filter((path) => !isProcessLog(from, path)),
  ];
  for (const path of foreign) {
    let target = join(to, path);
    for (let i = 1; lstatSync(target, { throwIfNoEntry: false }) !== undefined; i++) target = join(to, `${path}.${i}`);
    mkdirSync(dirname(target), { recursive: true });
    renameSync(join(from, path), target);
  }
}

/** Whether the file has exactly what the trace in this report's folder says that the process of its name has printed. */
function isProcessLog(folder: string, path: string): boolean {
  try {
    const trace = readFileSync(join(folder, "trace.jsonl"), "utf8")
      .split("\n")
      .flatMap((line): TraceRecord[] => (line.includes('"kind":"log"') ? [JSON.parse(line)] : []));
    return path.endsWith(".log") && textOf(join(folder, path)) === printedBy(decodeURIComponent(basename(path, ".log")), trace);
  } catch {
    return false;
  }
}

/**
 * Chooses temporary paths beside the target, and registers them in `staged` so that they are cleaned up on failure too.
 */
function beginStaging(target: string, staged: StagedEntry[]): StagedEntry {
  const hidden = join(dirname(target), `.${basename(target)}.${process.pid}`);
  const one = { target, temporary: `${hidden}.new`, backup: `${hidden}.old` };
  // A killed process with the same pid may have left these behind.
  remove(one.temporary);
  remove(one.backup);
  staged.push(one);
  return one;
}

/** Like `partOf`, for a file that is written in pieces. It ends before a piece that cannot be made. */
function* piecesOf(setting: Setting, part: string, pieces: Iterable<string>): Generator<string> {
  const iterator = pieces[Symbol.iterator]();
  const next = (): string | undefined => partOf(setting, part, () => iterator.next().value);
  for (let piece = next(); piece !== undefined; piece = next()) yield piece;
}

/** A folder with the files of one run, complete under its temporary name. */
function stageRun(root: string, run: ReportedRun, setting: Setting, staged: StagedEntry[], files = runFiles): void {
  const { target, temporary } = beginStaging(join(root, run.folder), staged);
  refuseForeign(target);
  mkdirSync(temporary);
  for (const file of files) {
    const part = `${run.folder}/${file.name}`;
    const text = file.stream ? piecesOf(setting, part, file.stream(run)) : partOf(setting, part, () => file.render(run, setting));
    if (text !== undefined) writeDurably(join(temporary, file.name), text);
  }
  if (run.scenario.live === true && run.scenario.testCommand === undefined) {
    mkdirSync(join(temporary, "logs"));
    for (const [name, text] of processLogs(run)) writeDurably(join(temporary, "logs", name), text);
  }
  writeDurably(join(temporary, checksumsName), checksumsOf(temporary));
  syncFolder(temporary);
  if (run.keptFolder !== undefined) setting.onKeptFolder?.(run.keptFolder, run.folder);
}

/** Whatever a caller's setting says, no folder with an edit is replaced. */
function keepingEdits(outDir: string, setting: Setting): Setting {
  return { ...setting, mayBeEdited: (folder) => mayBeEdited(join(outDir, folder)) };
}

function stageFile(root: string, name: string, text: string, staged: StagedEntry[]): void {
  const { target, temporary } = beginStaging(join(root, name), staged);
  if (isFolder(target)) {
    throw new ReportError(
      `The report "${target}" cannot be written: there is a folder of that name, where a file was expected; move it away.`,
      "reports-folder",
    );
  }
  writeDurably(temporary, text);
}

function isFolder(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
}

function makeFolder(outDir: string, option?: string): string {
  const root = resolve(outDir);
  attempt(`The reports folder "${outDir}"`, () => mkdirSync(root, { recursive: true }), option);
  return root;
}

function write(outDir: string, prepare: (root: string, staged: StagedEntry[]) => void): string[] {
  const root = makeFolder(outDir);
  const staged: StagedEntry[] = [];
  try {
    attempt(`The reports folder "${outDir}"`, () => prepare(root, staged));
    commit(staged);
    syncFolder(root);
  } finally {
    for (const { temporary } of staged) remove(temporary);
  }
  return staged.map(({ target }) => target);
}

/**
 * Throws a ReportError if `outDir` is not writable. Call it before a long run. `option`: the command-line option that
 * named the folder.
 */
export function ensureWritable(outDir: string, option?: string): void {
  const root = makeFolder(outDir, option);
  const probe = join(root, `.writable.${process.pid}`);
  attempt(
    `The reports folder "${outDir}"`,
    () => {
      writeFileSync(probe, "");
      rmSync(probe);
    },
    option,
  );
}

/**
 * Writes a folder for each failure and the summaries of a suite into `outDir`, and returns the paths. Everything is rendered and
 * written under temporary names first and renamed at the end, the summaries last: a reader never meets half a report, and
 * when nothing can be written the older reports are unchanged. A part that cannot be made is left out, and listed in `setting.missing`.
 * @throws ReportError with a sentence for the user when the folder cannot be written.
 */
export function writeReports(outDir: string, suite: Suite, callerSetting: Setting): string[] {
  const given = keepingEdits(outDir, callerSetting);
  return write(outDir, (root, staged) => {
    const own = [...reportedFailures(suite.campaigns, given).values()];
    for (const run of own) stageRun(root, run, given, staged);
    for (const [campaign, folder] of coverageFolders(suite.campaigns)) stageCoverage(join(root, folder), campaign, given, staged);
    const setting = { ...given, others: otherReports(root, new Set(own.map(({ folder }) => folder))) };
    for (const { file, render } of sortSummaryLast(reporters)) {
      if (file === undefined) continue;
      const text = partOf(setting, file, () => render(suite, setting));
      if (text === undefined) continue;
      stageOwnFile(root, file, text, staged);
    }
  });
}

/**
 * Writes a failure's folder with only its counterexample and its trace, which survive if the command is killed before `writeReports` has
 * replaced them with the whole report. If the folder cannot be written, the error is left to `writeReports`.
 */
export function writeCounterexample(outDir: string, run: ReportedRun, setting: Setting): void {
  const files = runFiles.filter(({ name }) => name === "counterexample.yaml" || name === "trace.jsonl");
  try {
    write(outDir, (root, staged) => stageRun(root, inFreeFolder(run, keepingEdits(outDir, setting)), setting, staged, files));
  } catch (error) {
    if (!(error instanceof ReportError)) throw error;
  }
}

/** For a file with a fixed name, which the user may have too. */
function stageOwnFile(root: string, file: string, text: string, staged: StagedEntry[]): void {
  stageFile(root, file, text, staged);
  if (isForeign(join(root, file)))
    throw new ReportError(
      `The report "${join(root, file)}" cannot be written: there is a file of that name which seedquake did not write; move it away, or name another folder with --out.`,
      "reports-folder",
    );
}

function stageCoverage(folder: string, campaign: Campaign, setting: Setting, staged: StagedEntry[]): void {
  const page = partOf(setting, `${basename(folder)}/${coverageFiles.page}`, () => coveragePage(campaign, setting));
  if (page === undefined) return;
  mkdirSync(folder, { recursive: true });
  stageOwnFile(folder, coverageFiles.page, page, staged);
  stageOwnFile(folder, coverageFiles.profile, coverageProfile(campaign.codeCoverage!), staged);
}

/** The reports that earlier commands left in the folder, less those in `own`, which are written now. */
function otherReports(root: string, own: ReadonlySet<string>): readonly OtherReport[] {
  return readdirSync(root, { withFileTypes: true })
    .filter((entry) => entry.isDirectory() && !entry.name.startsWith(".") && !own.has(entry.name))
    .filter(({ name }) => existsSync(join(root, name, "report.html")))
    .map(({ name }) => otherReport(name, textOf(join(root, name, "failure.json"))))
    .sort((a, b) => (a.title < b.title ? -1 : 1));
}

function textOf(path: string): string | undefined {
  return orElse(() => readFileSync(path, "utf8"), undefined);
}

/** The summary names every part that is missing, so it comes last. */
function sortSummaryLast(all: readonly Reporter[]): readonly Reporter[] {
  return all.toSorted((a, b) => Number(a.name === "json") - Number(b.name === "json"));
}

/**
 * Writes the folder of one run that was asked for by its seed, whatever its verdict, and returns its path. That has a number appended if
 * the user has edited the folder of this name. An index.html that is there lists it from then on.
 */
export function writeRun(outDir: string, run: ReportedRun, setting: Setting): string {
  const folder = write(outDir, (root, staged) =>
    stageRun(root, inFreeFolder(run, keepingEdits(outDir, setting)), setting, staged),
  )[0]!;
  write(outDir, (root, staged) => {
    const index = textOf(join(root, "index.html"));
    const page = index === undefined ? undefined : withOthers(index, (own) => otherReports(root, own), setting.page);
    if (page !== undefined) stageFile(root, "index.html", page, staged);
  });
  return folder;
}

/** Writes one file like `writeUserFile`, creates its folder if necessary, and returns its path. */
export function writePage(path: string, text: string): string {
  makeFolder(dirname(path));
  writeUserFile(path, maskOutput(text));
  return resolve(path);
}
