/** Builds the plans in which a provider delivers a webhook twice, late, or out of order. */

import type { NodeId } from "../../../protocol.ts";
import { wordsOf } from "../../../text/data.ts";
import { type Call, isRead, isRecord } from "../call.ts";
import { timeOf } from "../compare/rules.ts";
import { dependsOn, type Request, type SequenceBuilder } from "../requests/builder.ts";
import type { Discovery, WorkingRequest } from "../requests/discovery.ts";
import { planOf, type RacePlan } from "../search/candidates.ts";
import { conflict, footprintOf } from "../search/conflicts.ts";
import { isListed, type Settings } from "../settings.ts";

const max = { laterEvents: 4, writesBetween: 3, finalReads: 4 } as const;

/** Whether the path of an operation suggests that a provider calls it. That is only ever a suggestion to the user. */
const looksLikeWebhook = (f: string): boolean =>
  /^POST (?:\S*[/_-])?(?:web-?hooks?|hooks?|ipn|callbacks?)(?:[/_-][^{}]*|\/\{(?![^}]*id\})[^}]*\})?$/i.test(f) &&
  !/auth|login|saml|sso/i.test(f);

/** The operations to suggest for `webhooks`. A collection with items, such as /webhooks/{id}, manages the app's own outgoing hooks. */
export function likelyWebhooksIn(operations: readonly string[]): string[] {
  const isCollection = (f: string): boolean =>
    operations.some((other) => !other.startsWith("POST ") && other.includes(`${f.slice("POST".length)}/{`));
  return [...new Set(operations)].filter((f) => looksLikeWebhook(f) && !isCollection(f));
}

/** `event`: one kind of event of a webhook. The plain duplicate comes first. */
export function deliveriesOf(
  event: WorkingRequest,
  { known, trials, authentication }: Discovery,
  settings: Settings,
  clients: readonly NodeId[],
): RacePlan[] {
  const { user } = trials;
  const related = known.filter(
    (other) =>
      other.template.f === event.template.f ||
      event.activity.steps.length === 0 ||
      conflict(footprintOf(event.activity), footprintOf(other.activity)),
  );
  const writes = related.filter(({ template }) => !isRead(template) && !authentication.has(template.f));
  const isEvent = ({ template }: WorkingRequest): boolean => isListed(settings.webhooks, template.f);

  /** `order`: 1 delivers the event, and 2 sends `other`. */
  const build = (order: readonly (1 | 2)[], other = event): RacePlan[] => {
    const builder = trials.newBuilder();
    const word = builder.word();
    const first = builder.make(event.template, user, { word });
    // If the other request needs this event, it must not cause a further one in the set-up.
    const placeholder = { ...first, id: "o0", template: event.template, user };
    builder.current.push(placeholder);
    const second = isEvent(other)
      ? laterEvent(builder, other, user, word)
      : builder.make(other.template, user, { word: builder.word() });
    if (
      order.includes(2) &&
      (JSON.stringify(second.call).includes("{{o0") || JSON.stringify(second.call) === JSON.stringify(first.call))
    )
      return [];
    for (const [i, nth] of order.entries()) {
      const [kind, request] = nth === 1 ? [event, first] : [other, second];
      const marks = { ...(isEvent(kind) && { event: nth }), ...(i === 0 ? { group: 1, preempt: [] } : { server: 1 }) };
      builder.add(kind.template, user, { ...request, call: { ...request.call, ...marks } });
    }
    for (const { template } of related.filter((one) => isRead(one.template)).slice(0, max.finalReads))
      for (const call of template.lookAt(builder, user, false).slice(0, 1))
        builder.add(template, user, { call: { ...call, last: true }, resources: [] });
    return [planOf(builder, clients)];
  };
  const others = writes.filter(
    (one) => !isEvent(one) && one.template.base === undefined && !dependsOn(event.template, one.template),
  );
  const events = writes
    .filter(isEvent)
    .sort((a, b) => Number(a === event) - Number(b === event))
    .slice(0, max.laterEvents);
  return [
    ...build([1, 1]),
    ...[...events, ...others.slice(0, max.writesBetween)].flatMap((other) => build([1, 2, 1], other)),
    // Recorded events have the times of the recording, so only their recorded order is the provider's.
    ...events
      .filter(({ template }) => template.recorded?.context.includes(event.template) ?? event.template.recorded === undefined)
      .flatMap((other) => build([2, 1], other)),
  ];
}

/** An event about the same things as the one made with `word`, but with an id of its own, later times and higher numbers. */
function laterEvent(builder: SequenceBuilder, { template }: WorkingRequest, user: string | undefined, word: number): Request {
  const same = builder.make(template, user, { word });
  if (template.recorded !== undefined) return same;
  const fresh = builder.make(template, user, { word: builder.word(), hasOwnValues: true });
  const merge = (own: unknown, other: unknown, path: string): unknown => {
    if (Array.isArray(own) && Array.isArray(other)) return own.map((item, i) => merge(item, other[i], path));
    if (isRecord(own) && isRecord(other))
      return Object.fromEntries(
        Object.entries(own).map(([name, field]) => [name, merge(field, other[name], `${path} ${wordsOf(name).join(" ")}`)]),
      );
    const isEventId =
      /^ headers |^ (?:body|form) (?:id|uuid)$| (?:events?|delivery|message|notification|webhook|idempotency) (?:id|uuid|key)$/.test(
        path,
      );
    // Discovery may have bound an event's id to an earlier response, which gives the same value each time.
    if (typeof own === "string" && own === other && / events? id$/.test(path)) return `${own}2`;
    if (isEventId) return typeof own === "number" && own === other ? own + 1 : other;
    const isOrdered = typeof own === "number" ? !path.endsWith(" id") : typeof own === "string" && timeOf(own) !== undefined;
    return isOrdered ? other : own;
  };
  return { ...same, call: merge(same.call, fresh.call, "") as Call };
}
