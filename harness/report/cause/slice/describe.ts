/** Describes an event in one step: its input, what its handler recorded and sent, and what it changed. */

import type { TracedRun } from "../../../run/run.ts";
import type { StaleWrite } from "../../../sim/index.ts";
import type { TraceRecord } from "../../../sim/model/trace.ts";
import { causesIn } from "../../failure/story-lines.ts";
import {
  dropText,
  eventWords,
  fateText,
  isTimeoutNote,
  type OperationWords,
  type RecordOf,
  shortSite,
} from "../../words/events.ts";
import { messageName } from "../../words/messages.ts";
import { cut, formatRoughDuration, ms, visible, wordsOf } from "../../words/text.ts";
import { createdAs } from "../faults/crash.ts";
import { mentionedValues, sharedValues } from "../relevance.ts";
import type { ChooseChanges } from "../relevant-changes.ts";
import { describeMessages, logText } from "../stall/messages.ts";
import type { CauseStep } from "../step.ts";
import { withoutFaultIds } from "../unnamed.ts";
import type { Event } from "./events.ts";

const max = {
  continued: 2,
  shortFact: 20,
  rareLosses: 3,
  logs: 1,
  sends: 2,
  files: 2,
  content: 60,
  briefMessage: 25,
} as const;
const responseVerbs: Readonly<Record<string, string>> = { redirect: "redirects", fail: "refuses" };
/** A message that was in flight this long is shown with its send time. */
const longInFlightUs = 100_000;

/** How much of a message's content is shown. */
type Detail = "brief" | "usual" | "full";

/** For a node that shows no state. A write to a directory goes with one to a file in it. */
function writesOf(effects: readonly TraceRecord[]): string[] {
  const names = effects.flatMap((one) => (one.kind === "write" ? one.record : one.kind === "append" ? one.log : []));
  const files = [...new Set(names.filter((name) => !name.endsWith("/")).map((name) => visible(createdAs(name))))];
  return files.length === 0 ? [] : [`writes ${files.slice(0, max.files).join(", ")}${files.length > max.files ? ", ..." : ""}`];
}

/**
 * Returns whether a handler may have had effects that its event lacks. A crash, a delay or an exception may have come before the first, and a
 * process may keep a message in a queue of its own.
 */
function hiddenActsIn({ trace, violation }: TracedRun): (input: TraceRecord) => boolean {
  const interrupted = new Set(
    trace.flatMap((one) => ((one.kind === "crash" && one.cut) || one.kind === "delay" ? [`${one.node} ${one.atUs}`] : [])),
  );
  const lastWakeUps = new Map(
    trace.flatMap((one) => (one.kind === "timer" && one.name === "" ? [[one.node, one.n] as const] : [])),
  );
  const thrownIn = violation?.code === "handler-threw" ? trace.find(({ kind }) => kind === "violation")?.cause : undefined;
  return ({ node, atUs, n }) => interrupted.has(`${node} ${atUs}`) || n === thrownIn || (lastWakeUps.get(node) ?? 0) > n;
}

/** "overwrites cell at node.ts:41, which had changed during its wait" */
function overwriteText({ place, site }: StaleWrite, withSite = true): string {
  const at = withSite && site !== undefined ? ` at ${shortSite(site)}` : "";
  return `overwrites ${visible(place)}${at}, which had changed during its wait`;
}

/** The line that has sent a client its response. It is only shown for want of a line that is known to matter. */
function markOfResponse({ trace, staleWrites }: TracedRun, record: TraceRecord): Pick<CauseStep, "marks"> {
  const from = record.kind === "deliver" && record.channel === "answer" ? trace[record.cause - 1] : undefined;
  if (from?.site === undefined || staleWrites?.some(({ site }) => site !== undefined)) return {};
  return { marks: [{ site: from.site, says: `${from.node} responds to ${record.node}` }] };
}

interface InputWords {
  messageOf(record: RecordOf<"deliver">, detail: Detail): string;
  continuedIn(record: TraceRecord): string[];
}

/** Returns the functions that describe what a handler has received. */
function inputWordsOf({ trace, history }: TracedRun, operations: OperationWords): InputWords {
  const causes = causesIn(trace);

  /** "write x = 7" for a request, which is the operation that its client had open when it sent it. */
  const contentOf = (record: RecordOf<"deliver">, detail: Detail): string => {
    const sent = trace[record.cause - 1];
    const isOpen = ({ client, invokedAtUs }: (typeof history)[number]): boolean =>
      client === record.from && invokedAtUs <= sent!.atUs;
    const operation = record.channel === "request" && sent !== undefined ? history.findLast(isOpen) : undefined;
    if (operation !== undefined) return `"${cut(operations.asked(operation.id), max.content)}"`;
    const whole = describeMessages([record], detail === "full" ? undefined : max.content);
    // The facts of a handler usually repeat the contents of its message.
    return detail === "brief" && whole.length > max.briefMessage ? messageName(record) : whole;
  };

  const messageOf = (record: RecordOf<"deliver">, detail: Detail): string => {
    const sentUs = trace[record.cause - 1]?.atUs ?? record.atUs;
    const late = record.atUs - sentUs >= longInFlightUs ? `, sent at ${ms(sentUs)} ms` : "";
    return `${causes.cameAgain!(record.n) ? "a second copy of " : ""}${contentOf(record, detail)} from ${record.from}${late}`;
  };

  /** "continues prepare {ballot: 3} from n1 at node.ts:40": the handlers that go on after an `await` in this event. */
  const continuedIn = ({ task }: TraceRecord): string[] =>
    (task?.continues ?? []).slice(0, max.continued).flatMap(({ n, site }) => {
      const began = trace[n - 1];
      if (began === undefined) return [];
      const what =
        began.kind === "deliver"
          ? `${contentOf(began, "usual")} from ${began.from}`
          : began.kind === "invoke"
            ? `"${cut(operations.asked(began.op), max.content)}"`
            : `its ${began.kind === "timer" ? `${visible(began.name)} timer` : began.kind}`;
      return `continues ${what}${site === undefined ? "" : ` at ${shortSite(site)}`}`;
    });

  return { messageOf, continuedIn };
}

/** Its result is undefined for an event that says nothing. With `inFull`, a message is shown with as many fields as fit on a line. */
type Describe = (event: Event, inFull?: boolean) => CauseStep | undefined;

/** Returns the function that describes an event of this run. */
export function describerOf(run: TracedRun, operations: OperationWords, chooseChanges: ChooseChanges): Describe {
  const { trace, history } = run;
  const { messageOf, continuedIn } = inputWordsOf(run, operations);
  const mentioned = mentionedValues(run);
  const drops = new Map(trace.flatMap((record) => (record.kind === "drop" ? [[record.cause, record] as const] : [])));
  const byId = new Map(history.map((operation) => [operation.id, operation]));

  const fateOf = (send: RecordOf<"send">): string => {
    const drop = drops.get(send.n);
    if (drop?.why === "cut") return "is cut off";
    return drop === undefined ? fateText(withoutFaultIds(run, send)) : `is lost: ${dropText(drop)}`;
  };

  const disturbed = Map.groupBy(
    trace.filter((one) => one.kind === "send").filter((send) => send.fate !== "sent" || drops.has(send.n)),
    messageName,
  );
  const isNotable = (send: RecordOf<"send">): boolean =>
    fateOf(send) !== "" && (disturbed.get(messageName(send))?.length ?? 0) <= max.rareLosses;

  /** Disturbed messages come first. With `onlyNotable`, only those are shown of which few were disturbed; a fault's own step counts the others. */
  const sendsOf = (effects: readonly TraceRecord[], onlyNotable: boolean): string[] => {
    const sends = effects.filter((one) => one.kind === "send").filter((send) => !onlyNotable || isNotable(send));
    return [...Map.groupBy(sends, (send) => `${messageName(send)} ${fateOf(send)}`).values()]
      .sort((a, b) => Number(fateOf(a[0]!) === "") - Number(fateOf(b[0]!) === ""))
      .slice(0, max.sends)
      .map((alike) => {
        const [first] = alike as [RecordOf<"send">];
        const receivers = [...new Set(alike.map(({ to }) => to))].join(", ");
        const sent =
          first.channel === "answer"
            ? `${responseVerbs[Object(first.message).kind] ?? "responds to"} ${receivers}`
            : `sends ${messageName(first)} to ${receivers}`;
        return fateOf(first) === "" ? sent : `${sent}, which ${fateOf(first)}`;
      });
  };

  const mayHaveActed = hiddenActsIn(run);

  const factCounts = Map.groupBy(
    trace.filter((one) => one.kind === "fact"),
    ({ name }) => name,
  );
  /** The fact with the most values that the violation names, or else the rarest. A second one is shown if it has such values or is short. */
  const factsOf = (effects: readonly TraceRecord[]): string[] => {
    const all = effects
      .filter((one) => one.kind === "fact")
      .map((fact) => ({
        text: eventWords(fact, operations).text,
        shared: sharedValues(fact, mentioned).filter((value) => value !== fact.node).length,
        // Only a count of another magnitude makes a fact rarer.
        rareness: Math.clz32(factCounts.get(fact.name)!.length) >> 1,
      }));
    const best = all
      .toSorted((a, b) => b.shared - a.shared || b.rareness - a.rareness)
      .filter(({ shared, text }, i) => i === 0 || (i === 1 && (shared > 0 || text.length <= max.shortFact)));
    return [...new Set(all.filter((one) => best.includes(one)).map(({ text }) => text))];
  };

  const resultOf = (result: RecordOf<"return">, input: TraceRecord): string => {
    const from = input.kind === "deliver" && result.outcome === "ok" ? `, from ${input.from}` : "";
    const invokedAtUs = byId.get(result.op)?.invokedAtUs;
    const after = invokedAtUs === undefined ? "" : `, after ${formatRoughDuration(result.atUs - invokedAtUs)}`;
    return `${eventWords(result, operations).text}${from}${after}`;
  };

  return ({ record, continues, effects, changes }, inFull = false) => {
    const { n, atUs, node } = record;
    const stale = run.staleWrites?.find((write) => write.n === n);
    const site = stale?.site ?? effects.find((one) => one.site !== undefined)?.site ?? record.site;
    const step = { n, atUs, who: node, ...(site !== undefined && { site }) };
    const result = effects.find((one) => one.kind === "return");
    if (result !== undefined)
      return { ...step, text: resultOf(result, record), changes: [], weight: "operation", ...markOfResponse(run, record) };
    // The step of its result shows an operation, and how long it took.
    const isRepeated =
      record.kind === "invoke" && (byId.get(record.op)?.returnedAtUs ?? Number.POSITIVE_INFINITY) <= run.violation!.atUs;
    if (isRepeated && effects.every((one) => one.kind === "send" && fateOf(one) === "")) return undefined;
    const facts = factsOf(effects);
    const lines = effects.filter((one) => one.kind === "log");
    const uncaught = lines.filter(({ event }) => event?.kind === "uncaught");
    const logs = lines.flatMap((one) => (one.message !== "" && !isTimeoutNote(one) ? [`logs "${logText(one)}"`] : []));
    const { waitsAt, response } = record.task ?? {};
    const { shown, omitted } = chooseChanges(changes, wordsOf(facts.join(" ")));
    const did = [
      ...continuedIn(record),
      ...(stale === undefined ? [] : [overwriteText(stale)]),
      ...(facts.length === 0 ? logs.slice(0, max.logs) : [`records ${facts.join(" and ")}`]),
      ...(facts.length + changes.length === 0 && stale === undefined ? writesOf(effects) : []),
      ...sendsOf(effects, facts.length > 0 || record.kind === "invoke"),
      ...uncaught.slice(0, max.logs).map(logText),
      ...(waitsAt === undefined ? [] : [`waits at ${shortSite(waitsAt)}`]),
    ];
    // A response may count towards a quorum, and a flush has made writes durable.
    const hasHiddenEffect = response === "expected" || (record.kind === "timer" && record.settles && record.name === "flushed");
    const isIdle = effects.length + changes.length + did.length === 0 && !hasHiddenEffect && !mayHaveActed(record);
    const idle = response === "unexpected" ? ", for which no call waits any more" : ", with no visible effect";
    // The timers of a program have no names.
    const isSilent = record.kind === "fact" || (record.kind === "timer" && record.name === "");
    if (did.length + shown.length + omitted.length === 0 && (isSilent || ["start", "restart", "connect"].includes(record.kind)))
      return undefined;
    const awoken = did.length === 0 ? ["acts on a timer"] : [];
    const detail = inFull ? "full" : isSilent || facts.length > 0 ? "brief" : "usual";
    const waited = continues?.record.kind === "deliver" ? [`continues with ${messageOf(continues.record, detail)}`] : awoken;
    const input =
      record.kind === "deliver"
        ? `receives ${messageOf(record, detail)}`
        : eventWords(withoutFaultIds(run, record), operations).text;
    return {
      ...step,
      text: `${[...(isSilent ? waited : [input]), ...did].join("; ")}${isIdle && record.kind !== "invoke" ? idle : ""}`,
      // Otherwise the handler would seem to have done nothing.
      changes: did.length === 0 && omitted.length > 0 ? [`changes only ${omitted.join(", ")}`] : shown,
      weight: record.kind === "invoke" ? "operation" : facts.length + changes.length > 0 || stale ? "fact" : "message",
      ...(stale?.site !== undefined && { marks: [{ site: stale.site, says: `here ${node} ${overwriteText(stale, false)}` }] }),
    };
  };
}
