/** Formats a scenario's mutation score, and lists each surviving mutation by file and line. */

import { byPlace, type MutationOutcome, type Score, sumOf } from "../../campaign/studies/mutate.ts";
import { fullName } from "../../worlds/scenario.ts";
import { replayCommand, shellQuote } from "../words/names.ts";
import { count, cut, json, percent, visible } from "../words/text.ts";

/** The two halves of a mutation's sentence: the mutated effect, and the change to it. */
function describeMutation({ operator, name, places, through }: MutationOutcome): readonly [subject: string, can: string] {
  const first = places[0]!;
  const helper = through === undefined ? "" : ` (through ${shortenSite(through, first)})`;
  const at = `at ${[first, ...places.slice(1).map((place) => shortenSite(place, first))].join(", ")}${helper}`;
  const known = name !== "" && name !== "*";
  const called = known ? `("${visible(name)}")` : "";
  const of = known ? ` of ${visible(name)}` : "";
  switch (operator) {
    case "no-sync":
      return [`the sync ${at}`, "can be removed"];
    case "late-sync":
      return [`the sync ${at}`, "can be delayed until after the sends that follow it"];
    case "no-write":
      return [`the write${of} ${at}`, "can be removed"];
    case "late-write":
      return [`the write${of} ${at}`, "can be delayed until after the sends that follow it"];
    case "no-send":
      return [`the send${of} ${at}`, "can be removed"];
    case "no-reply":
      return [`the ${responseMethods[name] ?? "response"} ${at}`, "can be removed"];
    case "no-timer":
      return [`the setTimer${called} ${at}`, "can be removed"];
    case "no-cancel":
      return [`the cancelTimer${called} ${at}`, "can be removed"];
    case "older":
      return [
        `${known ? `the record ${visible(name)}` : "every record"} (written ${at})`,
        "can come back from a crash one write older",
      ];
    case "twice":
      return [`the ${visible(name)} (handled ${at})`, "can be handled twice"];
  }
}

/** The method of ctx that gives each kind of response. */
const responseMethods: Readonly<Record<string, string>> = { ok: "reply", fail: "fail", redirect: "redirect", info: "giveUp" };

/** Shortens a source location by the folder that it shares with `other`. */
function shortenSite(place: string, other: string): string {
  const folder = other.slice(0, other.lastIndexOf("/") + 1);
  return place.startsWith(folder) ? place.slice(folder.length) : place;
}

/** "the sync at mine.ts:88 can be removed and no check fails". */
export function survivorSentence(outcome: MutationOutcome): string {
  return `${mutationSentence(outcome)} and no check fails`;
}

function mutationSentence(outcome: MutationOutcome): string {
  return describeMutation(outcome).join(" ");
}

/** Why the mutation may have survived. */
function hint({ differed, played, operator, mattered }: MutationOutcome): string {
  if (differed > 0) return `${differed} of ${count(played, "run")} behaved differently, and every check held`;
  if (operator.startsWith("late-")) return `no crash happened during the delay, in ${count(mattered, "run")} that reached it`;
  return `it took effect in ${count(mattered, "run")}, but no run behaved differently`;
}

/** "the scenario catches 41 of 52 mutations, 78.8%; 6 are equivalent". */
export function scoreSentence({ planned, mutations }: Score): string {
  const { caught, of, equivalent, unreached } = sumOf(mutations);
  const parts = [
    of === 0
      ? "there is no mutation that the scenario could catch"
      : `the scenario catches ${caught} of ${count(of, "mutation")}, ${percent(caught, of)}`,
  ];
  if (equivalent > 0) parts.push(`${equivalent} ${equivalent === 1 ? "is" : "are"} equivalent`);
  if (unreached > 0) parts.push(`${unreached} ${unreached === 1 ? "was" : "were"} never triggered`);
  if (mutations.length < planned) parts.push(`${planned - mutations.length} of ${planned} are still to be tried`);
  return parts.join("; ");
}

/** Operators that affect durability. They are listed first, because such bugs lose acknowledged data. */
const durable: ReadonlySet<MutationOutcome["operator"]> = new Set(["no-sync", "late-sync", "no-write", "late-write", "older"]);

/** The surviving mutations: those that affect durability first, then by source line. */
function survivorsOf({ mutations }: Score): readonly MutationOutcome[] {
  const rank = ({ operator }: MutationOutcome): number => (durable.has(operator) ? 0 : 1);
  return mutations
    .filter(({ outcome }) => outcome === "survived")
    .toSorted((a, b) => rank(a) - rank(b) || byPlace(a.places[0]!, b.places[0]!));
}

function reservationOf(score: Score): string {
  const advice = " Review each survivor: it may be a harmless change or a gap in the checks.";
  return `An equivalent mutation changed nothing wherever it was executed.${survivorsOf(score).length > 0 ? advice : ""}`;
}

/** For the terminal. */
export function scoreLines(score: Score): string[] {
  const { mutations, neverExecuted } = score;
  const those = (outcome: MutationOutcome["outcome"]): readonly MutationOutcome[] =>
    mutations.filter((one) => one.outcome === outcome);
  const section = (title: string, lines: readonly string[]): string[] =>
    lines.length === 0 ? [] : ["", title, ...lines.map((line) => `  ${line}`)];
  return [
    scoreSentence(score),
    ...section(
      "survivors",
      survivorsOf(score).flatMap((one) => [survivorSentence(one), `  ${hint(one)}; ${one.id}`]),
    ),
    ...section("equivalent", those("equivalent").map(mutationSentence)),
    ...section(
      "never triggered",
      those("unreached").map((one) => `${mutationSentence(one)}: no run triggered it`),
    ),
    ...section("never executed", neverExecuted),
    "",
    reservationOf(score),
  ];
}

/** The command that plays a run with a mutation. */
function catchCommand({ scenario }: Score, { id, by }: MutationOutcome): string {
  return `${replayCommand(scenario.file, by?.seed, scenario.case)} --mutation ${shellQuote(id)}`;
}

export function scoreMarkdown(score: Score): string {
  const { scenario, baseSeed, runs, digest, mutations, neverExecuted } = score;
  const those = (outcome: MutationOutcome["outcome"]): readonly MutationOutcome[] =>
    mutations.filter((one) => one.outcome === outcome);
  const list = (title: string, lines: readonly string[]): string[] =>
    lines.length === 0 ? [] : ["", `## ${title}`, "", ...lines.map((line) => `- ${line}`)];
  const lines = [
    `# ${fullName(scenario)}: what the scenario catches`,
    "",
    `${scoreSentence(score)}.`,
    "",
    `${count(runs, "run")} from seed ${baseSeed}, digest ${digest}. ${reservationOf(score)}`,
    ...list(
      "Survivors",
      survivorsOf(score).map((one) => `${survivorSentence(one)}: ${hint(one)}. \`${one.id}\``),
    ),
    ...list(
      "Caught",
      those("caught").map((one) => {
        const { check, sentence, seed } = one.by!;
        const how = seed === undefined ? "" : ` \`${catchCommand(score, one)}\``;
        return `${mutationSentence(one)}: ${visible(check)}${seed === undefined ? "" : `, seed ${seed}`}. ${cut(visible(sentence), 200)}${how}`;
      }),
    ),
    ...list("Equivalent", those("equivalent").map(mutationSentence)),
    ...list("Never triggered", those("unreached").map(mutationSentence)),
    ...list("Never executed", neverExecuted.toSorted(byPlace)),
  ];
  return `${lines.join("\n")}\n`;
}

/** Every score.json begins with it. */
export const scoreVersion = 1;

/** `key` identifies the inputs, so that an interrupted command resumes only if they are unchanged. */
export function scoreJson(score: Score, key: string, timing: { readonly wallMs: number; readonly workers: number }): string {
  const { mutations, planned, ...own } = score;
  const complete = mutations.length === planned;
  const { caught, survived, equivalent, unreached, of, ppm } = sumOf(mutations);
  const sum = { caught, survived, equivalent, unreached, of, ...(ppm === undefined ? {} : { percent: ppm / 10_000 }) };
  return `${json({ scoreVersion, key, complete, ...own, planned, score: sum, mutations, timing }, 2)}\n`;
}
