/**
 * The steps of a story that show the messages and writes of an app's roles: the trail of the value that the finding names, the messages
 * around it, and what devices sent for their other edits. Handshakes, pings and polls appear only in one of those places.
 */

import type { RecordedOperation, TracedRun } from "../../../../run/run.ts";
import type { PageEvent } from "../../../../sim/model/pages.ts";
import type { TraceRecord } from "../../../../sim/model/trace.ts";
import type { CauseStep } from "../../../cause/step.ts";
import { type Carrier, carriersOf } from "../../../cause/trail/carriers.ts";
import { lastSighting, type Sighting, sinceRemoval, type Trail, trailOf } from "../../../cause/trail/index.ts";
import { actorIn, emptyReadText, fateOf, messageText, receiverOf, senderOf, sightingText } from "../../../cause/trail/words.ts";
import { callerOfSharedWrite, placeText } from "../../../words/events.ts";
import { ms, visible } from "../../../words/text.ts";
import { connectionOf, editRequests } from "./owners.ts";

const max = { sightings: 9, ofEdits: 4, next: 4, lost: 2 } as const;
/** Messages this close in time may have to do with each other, in µs. */
const nearUs = 1_000_000;
/** A message that was in flight this long is shown with its send time. */
const longInFlightUs = 100_000;

/** A step before it is merged with the others. */
interface Draft {
  readonly record: TraceRecord;
  readonly carrier: Carrier;
  readonly who: string;
  readonly text: string;
}

const sendDraft = (carrier: Carrier): Draft => ({
  record: carrier.record,
  carrier,
  who: senderOf(carrier),
  text: `sends ${messageText(carrier)} to ${receiverOf(carrier)}${fateOf(carrier)}`,
});

const isBecauseOf = ({ kind, record }: Carrier, n: number): boolean =>
  kind === "message" && [record.cause, record.follows].includes(n);

/** An arrival whose send is shown does not repeat the contents. A change of state names the message that made it. */
function sightingDraft(sighting: Sighting, { value, carriers }: Trail, shown: readonly Sighting[]): Draft {
  const { how, carrier, record } = sighting;
  const draft = { record, carrier, who: actorIn(sighting), text: sightingText(sighting, value) };
  if (carrier.kind === "state") {
    const input = carriers.findLast(({ arrivals }) => arrivals.some(({ n }) => n === record.n || n === record.follows));
    return input === undefined ? draft : { ...draft, text: `${draft.text}, after ${messageText(input)} from ${senderOf(input)}` };
  }
  if (how !== "in") return draft;
  const sentAt = `${ms(carrier.record.atUs)} ms`;
  const text = shown.some((one) => one.carrier === carrier && one.how === "out")
    ? `receives what ${senderOf(carrier)} sent at ${sentAt}`
    : `${draft.text}${record.atUs - carrier.record.atUs >= longInFlightUs ? `, sent at ${sentAt}` : ""}`;
  return { ...draft, text: carrier.isRefused ? `${text}, on a connection that it has closed` : text };
}

/** The responses to the value, the messages that its device lost at that time, and what the device sent in place of it. */
function messagesAround(trail: Trail, shown: readonly Sighting[]): Carrier[] {
  const edit = trail.removal ?? trail.addition;
  const device = edit.input["replica"];
  const messages = trail.carriers.filter(({ kind }) => kind === "message");
  const arrivals = shown.filter(({ how }) => how === "in");
  const last = lastSighting(trail);
  const responses = [arrivals.find((one) => one === last), arrivals.find(({ carrier }) => carrier.node === device)].flatMap(
    (arrival) => (arrival && messages.find((one) => one.to === arrival.carrier.node && isBecauseOf(one, arrival.record.n))) ?? [],
  );
  const lost = messages.filter(
    (one) =>
      fateOf(one) !== "" &&
      [one.node, one.to].includes(device as string) &&
      Math.abs(one.record.atUs - edit.invokedAtUs) <= nearUs,
  );
  const hasLeft = sinceRemoval(trail, trail.sightings).some(
    ({ carrier }) => carrier.kind === "message" && carrier.node === device,
  );
  const later = hasLeft ? [] : messages.filter(({ node, record }) => node === device && record.atUs >= edit.invokedAtUs);
  const soon = later.filter(({ record }) => record.atUs - later[0]!.record.atUs <= nearUs);
  const next = [...Map.groupBy(soon, (one) => messageText(one).replace(/\d+/g, "#")).values()].map(([first]) => first!);
  return [...responses, ...lost.slice(0, max.lost), ...next.slice(0, max.next)];
}

/** The first message that a device sent because of each of these edits. */
function messagesOfEdits(run: TracedRun, trail: Trail | undefined, operations: readonly RecordedOperation[]): Carrier[] {
  const requests = editRequests(run.trace, operations);
  const carriers = trail?.carriers ?? (requests.length === 0 ? [] : carriersOf(run));
  return requests.flatMap(({ n }) => carriers.find((one) => isBecauseOf(one, n)) ?? []).slice(-max.ofEdits);
}

function draftsOf(run: TracedRun, operations: readonly RecordedOperation[]): Draft[] {
  const trail = trailOf(run);
  const shown = trail?.ranked.slice(0, max.sightings) ?? [];
  const others = new Set([
    ...(trail === undefined ? [] : messagesAround(trail, shown)),
    ...messagesOfEdits(run, trail, operations),
  ]);
  for (const { carrier } of shown) others.delete(carrier);
  const reads = (trail?.emptyReads ?? []).map((read): Draft => {
    const carrier = read.response;
    others.delete(carrier);
    return { record: carrier.record, carrier, who: carrier.node, text: emptyReadText(read, trail!.value) };
  });
  return [...shown.map((one) => sightingDraft(one, trail!, shown)), ...reads, ...[...others].map(sendDraft)];
}

function stepOf({ record, carrier, who, text }: Draft, trace: TracedRun["trace"]): CauseStep {
  // The bytes of a request are sent later, and from elsewhere, than the call that made it.
  const call: Pick<PageEvent, "line" | "caller"> | undefined =
    record.kind === "fact" ? record.page : record.kind === "send" && record.tcp === "data" ? Object(record.message) : undefined;
  const site = record.kind === "deliver" || carrier.kind === "state" ? undefined : (call?.line ?? record.site);
  const caller = call?.caller ?? callerOfSharedWrite(trace, record);
  const step = {
    n: record.n,
    atUs: record.atUs,
    who,
    changes: [],
    weight: carrier.kind === "message" ? "message" : "fact",
  } as const;
  return site === undefined ? { ...step, text } : { ...step, text: `${text} (${placeText(site, caller)})`, site };
}

/**
 * A write takes in the steps of the file calls that go with it, such as its sync and a rename.
 * It lists every file call up to the last of those steps, because a gap in the list would look like a missing sync.
 */
function withFileCalls(write: CauseStep, calls: readonly CauseStep[], trace: TracedRun["trace"]): CauseStep {
  const textOf = ({ text, site }: CauseStep): string => (site === undefined ? text : text.slice(0, text.lastIndexOf(" (")));
  const shown = new Map(calls.map((call) => [call.n, textOf(call)]));
  const texts = trace
    .slice(write.n, calls.at(-1)?.n ?? write.n)
    .flatMap((one) =>
      one.kind === "fact" && one.isFileCall && one.node === write.who ? (shown.get(one.n) ?? visible(one.name)) : [],
    );
  const text = [write.text, ...texts.filter((one, i) => i > 0 || !one.startsWith("writes "))].join("; ");
  const marks = calls.flatMap((call) => call.marks ?? []);
  return { ...write, text, ...(marks.length > 0 && { marks }) };
}

/** Adds those steps to an app's story, unless one of its own says the same. `operations`: those that it shows. */
export function withMessageSteps(
  run: TracedRun,
  steps: readonly CauseStep[],
  operations: readonly RecordedOperation[],
): CauseStep[] {
  const value = String(trailOf(run)?.value);
  const all = new Set(steps);
  const factOf = ({ n }: CauseStep) => [run.trace[n - 1]].find((record) => record?.kind === "fact");
  for (const draft of draftsOf(run, operations)) {
    const { record, carrier, who, text } = draft;
    const together = [...all].filter((step) => step.who === who && step.atUs === record.atUs).sort((a, b) => a.n - b.n);
    const own = carrier.kind === "state" ? undefined : together.find(({ n }) => n === record.n);
    // The step of an HTTP response shows that and its request, but not what the server passed on to the next tier.
    const isPassedOn = record.kind === "send" && connectionOf(record) > 0;
    const isServed = !isPassedOn && together.some((step) => factOf(step)?.request !== undefined && step.text.includes(value));
    if (record.kind === "statement" ? own !== undefined : carrier.kind === "message" && isServed) continue;
    if (own !== undefined && carrier.kind !== "message") {
      if (own.text.includes(value)) continue;
      all.delete(own);
      all.add({ ...own, details: [...(own.details ?? []), text] });
      continue;
    }
    const calls = record.kind === "append" ? together.filter((step) => step.n > record.n && factOf(step)?.isFileCall) : [];
    for (const call of calls) all.delete(call);
    all.add(withFileCalls(stepOf(draft, run.trace), calls, run.trace));
  }
  return [...all];
}
