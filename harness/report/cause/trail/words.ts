/** Words the trail of a value: its steps, and the sentences on where it ends. */

import { isRecord } from "../../../text/data.ts";
import { listWords } from "../../../text/lists.ts";
import { count, cut, formatData, ms, visible } from "../../words/text.ts";
import { createdAs } from "../faults/crash.ts";
import { asJson, Bytes, type Carrier } from "./carriers.ts";
import type { EmptyRead } from "./empty-reads.ts";
import { control } from "./encoded.ts";
import { isMessage, lastSighting, type Sighting, sinceRemoval, type Trail } from "./index.ts";
import { tokenPattern, type Value } from "./match.ts";

const longest = { contents: 150, head: 60, afterValue: 25 } as const;

/** Its beginning is enough to know it again. */
const longId = /\b[\da-f]{20,}\b/g;

/** The pieces of text among bytes. Shorter ones are lengths and ids, or the letters of a secret in an encoding that is not masked. */
const printable = (bytes: string): string => (bytes.match(/[ -~]{4,}/g) ?? []).join(" .. ");

function withPrintableBytes(data: unknown): unknown {
  if (typeof data === "string") return control.test(data) ? `(bytes) ${printable(data)}`.trim() : data;
  if (Array.isArray(data)) return data.map(withPrintableBytes);
  return isRecord(data) ? Object.fromEntries(Object.entries(data).map(([key, one]) => [key, withPrintableBytes(one)])) : data;
}

/** Without the field that its name already shows. */
function textOf({ data, name, kind }: Carrier): string {
  if (data instanceof Bytes) return printable(data.text);
  if (typeof data === "string") return visible(withPrintableBytes(data) as string);
  if (!isRecord(data) || kind !== "message") return formatData(withPrintableBytes(data));
  const entries = Object.entries(data);
  const naming = entries.find(([, one]) => one === name);
  const rest = Object.fromEntries(entries.filter((entry) => entry !== naming && entry[1] !== null));
  return formatData(withPrintableBytes(rest["$message"] ?? rest)).replace(/^\{\}$/, "");
}

/** What a carrier says. Of a long one, that is its beginning and the part with `value`. */
export function contentsText(carrier: Carrier, value?: Value): string {
  const text = textOf(carrier).replace(longId, (id) => (id === value ? id : `${id.slice(0, 8)}~`));
  const token = value === undefined ? -1 : [...text.matchAll(new RegExp(tokenPattern(value), "g"))].at(-1)?.index;
  const at = token ?? text.indexOf(String(value));
  const end = at + String(value).length + longest.afterValue;
  const short =
    end <= longest.contents
      ? cut(text, longest.contents)
      : `${cut(text, longest.head)} ...${cut(text.slice(end - longest.contents + longest.head), longest.contents - longest.head)}`;
  if (carrier.data instanceof Bytes) {
    const size = count(carrier.data.size, "byte");
    const { problem } = carrier.data;
    return `(${size}${text === "" ? "" : `: ${short}`}${problem === undefined ? "" : `; ${cut(visible(problem), longest.contents)}`})`;
  }
  return value === undefined || at >= 0 ? short : `${short} (its bytes contain ${formatData(value)})`.trim();
}

/** "op {seq: 1}". `value`: given if the message has it. */
export function messageText(carrier: Carrier, value?: Value): string {
  const name = cut(carrier.name, longest.head);
  const isInName = value !== undefined && name.includes(String(value)) && !textOf(carrier).includes(String(value));
  return `${visible(name)} ${contentsText(carrier, isInName ? undefined : value)}`.trim();
}

export const senderOf = ({ worker, node }: Carrier): string => worker ?? node;
export const receiverOf = ({ toWorker, to }: Carrier): string | undefined => toWorker ?? to;

/** The node of a sighting, or the worker that has acted there. */
export const actorIn = ({ how, carrier, node }: Sighting): string => (how === "in" ? carrier.toWorker : carrier.worker) ?? node;

/** What became of a message, as the end of a sentence. Empty if it arrived. */
export function fateOf({ arrivals, isRefused, isLate }: Carrier): string {
  if (arrivals.length === 0) return isLate ? ", which arrives only after the violation" : ", which never arrives";
  return isRefused ? ", which arrives after the connection has closed" : "";
}

/** A read that found nothing, as a step of the node of its response. */
export function emptyReadText({ request, response }: EmptyRead, value: Value): string {
  if (request.kind === "statement") return `runs ${contentsText(request)}, which finds nothing`;
  // The name of an HTTP response only repeats its request.
  const result = response.record.kind === "send" && response.record.tcp !== undefined ? contentsText : messageText;
  // A short value is sought only in some fields, and may be in another.
  const without = tokenPattern(value).test(asJson(response.data)) ? "" : ` without ${formatData(value)}`;
  return `responds to ${messageText(request)} from ${senderOf(request)}${without}: ${result(response)}`;
}

const placeOf = ({ name, record }: Carrier): string => visible(record.kind === "append" ? createdAs(name) : name);

function errorOf({ record }: Carrier): string {
  return record.kind === "statement" && record.error !== undefined ? `, which fails: ${visible(record.error)}` : "";
}

/** A sighting as a step of its node. */
export function sightingText({ how, carrier }: Sighting, value: Value): string {
  const { kind, name, data } = carrier;
  const item = formatData(value);
  if (kind === "state")
    return how === "drop" ? `no longer has ${item} in its state` : `has ${item} in its state${how === "back" ? " again" : ""}`;
  if (how === "drop")
    return data === ""
      ? `deletes ${placeOf(carrier)}, which had ${item}`
      : `overwrites ${placeOf(carrier)}, which had ${item}, with ${contentsText(carrier)}`;
  if (how === "in") return `receives ${messageText(carrier, value)} from ${senderOf(carrier)}`;
  if (kind === "message") return `sends ${messageText(carrier, value)} to ${receiverOf(carrier)}${fateOf(carrier)}`;
  const contents = contentsText(carrier, name.includes(String(value)) ? undefined : value);
  if (kind === "write") return `writes ${contents} to ${placeOf(carrier)}`;
  if (kind === "statement") return `runs ${contents}${errorOf(carrier)}`;
  if (kind === "abort") return `does not write ${contents} to ${placeOf(carrier)}`;
  return `${kind === "miss" ? "misses the broadcast" : "broadcasts"} ${contents} on ${JSON.stringify(name)}`;
}

/** "shyFly last appears at 12.000 ms, when server received it from device2." A state is seen only when it gains the value, and may keep it. */
function lastSightingSentence(sighting: Sighting, item: string): string {
  const { how, carrier, record } = sighting;
  const node = actorIn(sighting);
  if (carrier.kind === "state") return `${item} came into the state of ${node} at ${ms(record.atUs)} ms.`;
  const sentTo = (record.kind === "fact" && record.page?.sentTo) || [];
  const did = {
    message:
      how === "in" && !carrier.isRefused
        ? `${node} received it from ${senderOf(carrier)}`
        : `${senderOf(carrier)} sent it to ${receiverOf(carrier)}`,
    write: `${node} wrote it to ${placeOf(carrier)}`,
    abort: `${node}'s write of it was aborted`,
    statement: `${node} used it in a statement`,
    broadcast: `${node} broadcast it${sentTo.length === 0 ? "" : ` to ${listWords(sentTo)}`}`,
    miss: `${node} missed its broadcast`,
  }[carrier.kind];
  const fate = carrier.kind === "message" ? fateOf(carrier).replace(", which", ", in a message that") : "";
  return `${item} last appears at ${ms(record.atUs)} ms, when ${did}${fate}.`;
}

/** Counts the carriers since the edit in which the value may be hidden. */
function hiddenSentence({ carriers, having, addition, removal }: Trail): string | undefined {
  const sinceUs = (removal ?? addition).invokedAtUs;
  const hidden = carriers.filter((one) => one.isOpaque && one.kind !== "state" && one.record.atUs >= sinceUs && !having.has(one));
  if (hidden.length === 0) return undefined;
  const other = having.size === 0 ? "" : "other ";
  const kinds = Map.groupBy(hidden, ({ kind }) => (kind === "write" || kind === "abort" ? "write" : "message"));
  const counts = listWords([...kinds].map(([kind, all]) => count(all.length, `${other}${kind}`)));
  return `It could not be seen in ${counts} since its ${removal ? "removal" : "addition"}, which ${hidden.length === 1 ? "is" : "are"} binary or cut off.`;
}

/** `hasHidden`: whether the value may be in something that could not be searched. */
function endingOf(trail: Trail, last: Sighting, hasHidden: boolean): string[] {
  const { fate, reader, sightings } = trail;
  const item = formatData(trail.value);
  const recent = sinceRemoval(trail, sightings);
  const back = recent.findLast(({ how, node }) => how === "back" && node === (reader ?? node));
  if (fate === "revived" && back !== undefined)
    return [`${item} came back into the state of ${back.node} at ${ms(back.record.atUs)} ms.`];
  const received = sightings.filter(({ how, carrier }) => how === "in" && !carrier.isRefused);
  const seconds = new Set([...Map.groupBy(received, ({ node }) => node).values()].map((own) => own[1]));
  const twice = received.find((one) => seconds.has(one));
  if (fate === "repeated" && twice !== undefined)
    return [`${actorIn(twice)} received ${item} a second time at ${ms(twice.record.atUs)} ms, from ${senderOf(twice.carrier)}.`];
  const drop = sightings.findLast(({ how, record }) => how === "drop" && record.n >= last.record.n);
  const toReader = sinceRemoval(trail, received).findLast(({ node }) => node === reader);
  // A broadcast has no record of its arrival.
  const audience = recent.flatMap(({ record }) => (record.kind === "fact" && record.page?.sentTo) || []);
  const isElsewhere =
    reader !== undefined && sightings.some(isMessage) && ![last.node, sightings[0]!.node, ...audience].includes(reader);
  const since = trail.removal === undefined ? "" : " after its removal";
  return [
    lastSightingSentence(last, item),
    ...(drop === undefined
      ? []
      : [
          `It left ${drop.carrier.kind === "state" ? `the state of ${drop.node}` : placeOf(drop.carrier)} at ${ms(drop.record.atUs)} ms.`,
        ]),
    ...(!isElsewhere
      ? []
      : toReader === undefined
        ? [`It was not found in any ${hasHidden ? "readable " : ""}message that reached ${reader}${since}.`]
        : [`It last reached ${reader} at ${ms(toReader.record.atUs)} ms.`]),
  ];
}

/** Says where the trail ends, and what could not be searched. */
export function trailSentence(trail: Trail | undefined): string | undefined {
  if (trail === undefined) return undefined;
  const { value, fields } = trail;
  const last = lastSighting(trail);
  const hidden = hiddenSentence(trail);
  // A program may encode or split a value in a way that no search knows, so only the result of the search is stated.
  const absent = `${formatData(value)} was not found in any ${hidden === undefined ? "" : "readable "}message or write.`;
  const sentences = [...(last === undefined ? [absent] : endingOf(trail, last, hidden !== undefined)), hidden];
  const where =
    fields &&
    `${fields.length === 1 ? "field" : "fields"} ${listWords([...new Set(fields)].map((one) => `\`${visible(one)}\``))}`;
  return [...sentences, where && `So short a value was sought only in the ${where}.`].filter(Boolean).join(" ");
}
