/** seedquake check: checks recorded histories. */

import { Option } from "commander";
import { anomalyEvidence } from "../../check/checkers/consistency.ts";
import { judgementOf, linearizability } from "../../check/checkers/linearizable.ts";
import { missingEvidence } from "../../check/evidence.ts";
import { type ChosenFields, formatNames, initialState, type OrderedBy, type Role, roles } from "../../check/formats/index.ts";
import { unjudgedOperations } from "../../check/formats/recording.ts";
import { HistoryError, type LinearizabilityBudget, type Model } from "../../check/index.ts";
import { inconclusiveReason, judgeRecorded } from "../../check/judge-recorded.ts";
import { modelName, models } from "../../check/models/registry.ts";
import { hasResponse } from "../../check/remarks.ts";
import { withinTime } from "../../project/foreign-code.ts";
import { HistoryFileError, importModel, isModelFile, readHistory } from "../../project/histories.ts";
import type { RecordedHistory as PageHistory } from "../../report/html/recorded-page.ts";
import { visible } from "../../text/data.ts";
import type { Add } from "../command.ts";
import { duration } from "../options.ts";
import { pageParts } from "../page-parts.ts";
import { complain, exit, noteProblem, out, paint } from "../terminal.ts";
import { UsageError } from "../usage.ts";
import { anomalyJson, anomalyLines } from "./anomaly-lines.ts";
import { explanation, type Judged, jsonLine, verdictLine } from "./check-lines.ts";
import { maelstromWorkloads, workloadOfPath } from "./maelstrom.ts";
import { modelNames, namedChecks, type PromiseCheck, type PromiseFlags, promiseOf, type Verdict } from "./promises.ts";

/** Eight words, and as many again while the tables grow. */
const bytesOfConfiguration = 64;
/** Work that does not heed --timeout by itself is ended this much later. */
const graceMs = 500;

interface CheckFlags extends PromiseFlags {
  readonly format: "auto" | (typeof formatNames)[number];
  readonly columns?: ChosenFields;
  readonly order?: OrderedBy;
  readonly json?: boolean;
  readonly timeout: number;
  readonly memory: number;
  readonly engine: "auto" | "closed" | "search";
  readonly witness?: boolean;
  readonly html?: string;
}

export const add: Add = (cli, end) => {
  cli
    .command("check")
    .description("check recorded histories for linearizability or another consistency level")
    .argument("<files...>", "histories: JSON, CSV, or Jepsen's files; - is standard input")
    .option(
      "--model <name>",
      "what a correct object does: the name of a built-in model, or ./model.ts that exports a model (default: the workload that a path in Maelstrom's store/ names)",
    )
    .option("--consistency <level>", "the consistency level, such as snapshot-isolation (default: linearizable)")
    .addOption(new Option("--bound <duration>", "for bounded-staleness: how old a read may be").argParser(duration))
    .option("--assume <guarantees>", "for rw-register, as in Elle: wfr-keys, sequential-keys, linearizable-keys, or nothing")
    .addOption(new Option("--format <name>", "the format of the files").choices(["auto", ...formatNames]).default("auto"))
    .option("--initial <value>", "the object's initial value (default: the model's)")
    .addOption(
      new Option("--columns <role=name,...>", "the meaning of fields or columns whose names are not recognised").argParser(
        chosenFields,
      ),
    )
    .addOption(
      new Option("--nil <meaning>", "what a read of nil means: absent (there was no value) or unknown (not judged)").choices([
        "absent",
        "unknown",
      ]),
    )
    .addOption(
      new Option(
        "--order <source>",
        "where the real-time order comes from; default: the first of these that all events have",
      ).choices(["index", "time", "lines"]),
    )
    .option("--json", "print only JSON, one object per file")
    .addOption(
      new Option("--timeout <duration>", "the time limit for reading, checking and explaining one file")
        .argParser(duration)
        .default(60_000, "60s"),
    )
    .addOption(new Option("--memory <size>", "how much memory a search may use").argParser(parseBytes).default(2e9, "2GB"))
    .addOption(
      new Option("--engine <which>", "use only the closed form, or only the search")
        .choices(["auto", "closed", "search"])
        .default("auto"),
    )
    .option("--witness", "print the ordering that explains a valid history")
    .option("--html <file>", "draw the history and its faults as one HTML page")
    .addHelpText(
      "after",
      `
Models: ${Object.keys(models).join(", ")}
Judged as in Jepsen and Maelstrom: ${[...new Set([...Object.keys(namedChecks), ...maelstromWorkloads])].join(", ")}
Exit status: 0 valid, 1 invalid, 3 unknown, 2 unreadable

Examples:
  seedquake check history.jsonl --model cas-register
  seedquake check etcd.log jepsen.edn --model cas-register --initial 0 --json
  seedquake check history.jsonl --model cas-register --html history.html
  seedquake check history.edn --model list-append --consistency snapshot-isolation
  seedquake check calls.csv --model fifo-queue --columns f=action,process=host
  seedquake check - --model ./bank.ts < history.jsonl

The forms of a history, the models and what is judged: docs/reference/histories.md`,
    )
    .action(async (files: string[], flags: TypedFlags) => end(await check(files, flags)));
};

type TypedFlags = Omit<CheckFlags, "model"> & { readonly model?: string };

/** Not a required option of commander, which would ask for it before it names a misspelt --modle. */
function modelNameFor(file: string, { model = workloadOfPath(file) }: TypedFlags): string {
  if (model !== undefined) return model;
  throw new UsageError(
    `expected the option --model <name>, found none; the models are ${modelNames.join(", ")}, or a file of your own`,
    "command-line",
  );
}

const unitBytes: Readonly<Record<string, number>> = { KB: 1e3, MB: 1e6, GB: 1e9 };

function parseBytes(text: string): number {
  const [, number, unit] = /^(\d{1,6}(?:\.\d{1,3})?)\s?(KB|MB|GB)$/i.exec(text) ?? [];
  const found = Number(number) * (unitBytes[unit?.toUpperCase() ?? ""] ?? 0);
  if (!(found > 0)) throw new UsageError(`--memory takes a size such as 500MB or 2GB; found "${text}"`, "option-value");
  return found;
}

function chosenFields(text: string): ChosenFields {
  const chosen: Partial<Record<Role, string>> = {};
  for (const pair of text.split(",")) {
    const [, role, name] = /^\s*([a-z]+)\s*=\s*(.+?)\s*$/.exec(pair) ?? [];
    if (!roles.includes(role as Role))
      throw new UsageError(
        `--columns takes pairs such as f=action,process=who; found "${pair}". The possible keys are: ${roles.join(", ")}`,
        "option-value",
      );
    chosen[role as Role] = name!;
  }
  return chosen;
}

async function modelOf({ model: name, initial }: CheckFlags): Promise<Model> {
  const model = isModelFile(name) ? await importModel(name) : models[modelName(name)!]!;
  if (initial === undefined) return model;
  const first = initialState(isModelFile(name) ? "" : modelName(name)!, initial);
  if ("expected" in first)
    throw new UsageError(`--initial ${initial}: expected ${first.expected} for the model ${name}`, "option-value");
  return { ...model, init: first.state };
}

async function check(files: string[], typed: TypedFlags): Promise<number> {
  const names = files.map((file) => modelNameFor(file, typed));
  if (typed.html !== undefined && files.length > 1)
    throw new UsageError(`--html ${typed.html}: expected one history for the page, found ${files.length}`, "two-to-compare");
  const judges = new Map<string, Model | (() => PromiseCheck)>();
  for (const model of new Set(names)) judges.set(model, promiseOf({ ...typed, model }) ?? (await modelOf({ ...typed, model })));
  const statuses: number[] = [];
  for (const [i, file] of files.entries()) {
    const flags = { ...typed, model: names[i]! };
    const judge = judges.get(flags.model)!;
    try {
      statuses.push(await (typeof judge === "function" ? checkPromise(file, judge(), flags) : checkFile(file, judge, flags)));
    } catch (error) {
      if (!(error instanceof HistoryFileError)) throw error;
      complain(error.message, error.code);
      statuses.push(exit.usage);
    }
  }
  return [exit.usage, exit.violation, exit.undecided].find((status) => statuses.includes(status)) ?? exit.asExpected;
}

/** A verdict without what takes time to work out. */
function unexplained({ judgement: { verdict, operations, engine, steps }, ...rest }: Judged): Judged {
  const reason = "The verdict stands, but --timeout expired before its explanation was complete. Allow more time.";
  return { ...rest, judgement: { verdict, operations, engine, steps, reason } };
}

/** Prints that a file has no verdict, and returns the exit status. */
function timeIsUp(file: string, model: Model, { json }: CheckFlags, done: "read" | "judged"): number {
  const reason = `undecided, because --timeout expired before the history was ${done}. Allow more time.`;
  const name = visible(file === "-" ? "standard input" : file);
  out(
    json
      ? JSON.stringify({ file, model: model.name, verdict: "unknown", reason })
      : `${name}: ${paint("yellow", "unknown")}\n  ${reason}`,
  );
  noteProblem("too-hard-to-check");
  return exit.undecided;
}

async function checkFile(file: string, model: Model, flags: CheckFlags): Promise<number> {
  const own = isModelFile(flags.model);
  const known = own ? "" : modelName(flags.model)!;
  // Elle's name for it, with Elle's meaning of nil: the initial value.
  const nilReads = flags.nil ?? (flags.model.endsWith("rw-register") ? "absent" : undefined);
  const begunAt = performance.now();
  /** The time that is left. A step that begins late still gets a moment, in which the search ends by itself and says why. */
  const leftMs = (): number => Math.max(graceMs, begunAt + flags.timeout + graceMs - performance.now());
  const reading = {
    format: flags.format,
    model: known,
    ...(flags.columns && { columns: flags.columns }),
    ...(nilReads && { nilReads }),
    ...(flags.order && { order: flags.order }),
  };
  const history = await readHistory(file, reading, leftMs());
  if (history === undefined) return timeIsUp(file, model, flags, "read");
  const start = performance.now();
  const budget: LinearizabilityBudget = {
    steps: Number.MAX_SAFE_INTEGER,
    configurations: Math.floor(flags.memory / 2 / bytesOfConfiguration),
    stateBytes: flags.memory / 2,
    engine: flags.engine,
    stop: () => performance.now() - begunAt > flags.timeout,
  };
  let judgement: Judged["judgement"] | undefined;
  try {
    judgement = withinTime(leftMs(), () => judgeRecorded(history, model, budget));
  } catch (error) {
    if (!own) throw error;
    throw new HistoryFileError(
      `${flags.model}: expected the model to judge ${file}, found that it throws: ${String(error)}`,
      "own-model",
    );
  }
  const took = performance.now() - start;
  if (judgement === undefined) return timeIsUp(file, model, flags, "judged");
  const judged: Judged = { judgement, history, model, modelName: known };
  const { verdict } = judgement;
  if (verdict === "invalid") noteProblem(linearizability);
  if (verdict === "unknown") noteProblem(judgement.observation ?? (hasResponse(history) ? "too-hard-to-check" : "not-answered"));
  if (flags.json !== true) out(verdictLine(file === "-" ? "standard input" : file, model, took, judgement, paint));
  const linesOf = (what: Judged): readonly string[] =>
    flags.json === true ? [jsonLine(file, took, what, flags.witness === true)] : explanation(what, flags.witness === true);
  const lines = withinTime(leftMs(), () => linesOf(judged));
  for (const line of lines ?? linesOf(unexplained(judged))) out(line);
  if (flags.html !== undefined && lines === undefined) complain(`${flags.html}: not written, because --timeout expired`);
  else if (flags.html !== undefined) {
    const { operations, faults } = history;
    const found = judgementOf(operations, model, judgement);
    const unjudged = unjudgedOperations(history);
    await writeHistoryPage(
      { file, model, operations, unjudged, faults, judgement: found, engine: judgement.engine },
      flags.html,
      flags,
    );
  }
  return statusOf[verdict];
}

const statusOf = { valid: exit.asExpected, invalid: exit.violation, unknown: exit.undecided };

async function checkPromise(file: string, { model, reading, judge }: PromiseCheck, flags: CheckFlags): Promise<number> {
  const begunAt = performance.now();
  const leftMs = (): number => Math.max(graceMs, begunAt + flags.timeout + graceMs - performance.now());
  const { format, columns, order } = flags;
  const history = await readHistory(
    file,
    { format, model: "", ...(columns && { columns }), ...(order && { order }), ...reading },
    leftMs(),
  );
  if (history === undefined) return timeIsUp(file, model, flags, "read");
  const start = performance.now();
  const name = file === "-" ? "standard input" : file;
  let found: Verdict | undefined;
  try {
    found = withinTime(leftMs(), () => judge(history));
  } catch (error) {
    throw error instanceof HistoryError ? new HistoryFileError(`${name}: ${error.message}`, "history-event") : error;
  }
  const took = performance.now() - start;
  if (found === undefined) return timeIsUp(file, model, flags, "judged");
  const missing = found.result.verdict === "valid" ? missingEvidence(history.operations, history.vocabulary) : undefined;
  if (missing !== undefined)
    found = { ...found, result: { ...found.result, verdict: "unknown", reason: inconclusiveReason(missing) } };
  const { result, count, operation } = found;
  const { verdict, consistency, reason, anomalies } = result;
  if (verdict !== "valid") noteProblem(verdict === "invalid" ? "anomaly" : (missing?.code ?? "not-answered"));
  if (flags.json === true) out(anomalyJson(file, took, found, history, model));
  else {
    out(verdictLine(name, model, took, { verdict, operations: count, engine: consistency }, paint));
    for (const line of anomalyLines(found, history, model)) out(line);
  }
  if (flags.html !== undefined) {
    const operations = Array.from({ length: count }, (_, place) => operation(place));
    const judgement = { check: consistency, verdict, sentence: reason, evidence: anomalyEvidence(anomalies) };
    await writeHistoryPage(
      { file, model, operations, faults: history.faults, judgement, engine: "a search for anomalies" },
      flags.html,
      flags,
    );
  }
  return statusOf[verdict];
}

async function writeHistoryPage(history: PageHistory, html: string, { json }: CheckFlags): Promise<void> {
  // Loaded only here: whoever wants a verdict does not wait for the pages.
  const [{ historyHtml }, { writePage }] = await Promise.all([
    import("../../report/html/index.ts"),
    import("../../report/write.ts"),
  ]);
  const path = writePage(html, historyHtml(history, pageParts()));
  if (json !== true) out(`  ${path}`);
}
