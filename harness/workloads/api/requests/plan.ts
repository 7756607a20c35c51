/** Draws the requests of a run: a few that build state, groups that overlap and can conflict, and those that show the state afterwards. */

import * as fc from "fast-check";
import type { PlannedOperation } from "../../../check/checkers/reruns.ts";
import type { NodeId } from "../../../protocol.ts";
import { type Call, idempotencyKeyOf, isRead, pathOf } from "../call.ts";
import { callOf } from "../script.ts";
import { isListed, type Settings, withinUs } from "../settings.ts";
import { Draft, type Recipe, type Request, type Style } from "./draft.ts";
import { relatedTo } from "./explore.ts";
import { conflictsOf, type Measured } from "./measure.ts";
import type { Survey } from "./survey.ts";
import { firstWord } from "./trial.ts";
import { wordOf } from "./values.ts";

const mostLastReads = 16;
/** Requests that build state follow each other at this distance, if their answers allow it. */
const stepUs = 10_000;

export function drawRequests(
  survey: Survey,
  settings: Settings,
  clients: readonly NodeId[],
  random: fc.Random,
): PlannedOperation[] {
  const odds = (percent: number): boolean => random.nextInt(0, 99) < percent;
  const weighted = <T>(all: readonly T[], weight: (one: T) => number = () => 1): T | undefined => {
    const choices = all
      .map((one) => ({ arbitrary: fc.constant(one), weight: weight(one) }))
      .filter((choice) => choice.weight > 0);
    return choices.length === 0 ? undefined : fc.oneof(...choices).generate(random, undefined).value;
  };
  const { measured, hasUsers } = survey;
  const isExempt = ({ recipe }: Measured): boolean => isListed(settings.exempt, recipe.f);
  const writes = measured.filter(({ recipe }) => !isRead(recipe));
  const reads = measured.filter(({ recipe }) => isRead(recipe));
  if (writes.length === 0 && survey.broken.length === 0) return [];

  const { users = "both", groups = 2 } = settings;
  const userCount = users === "shared" ? 1 : users === "own" ? Math.min(3, clients.length) : 2;
  const userOf = (nth: number): string | undefined => (hasUsers ? wordOf(nth % userCount) : undefined);
  const draft = new Draft(firstWord);
  const places = new Map<string, { readonly client: number; readonly afterUs: number }>();
  const lookers = new Set([userOf(0)]);
  let group = 0;
  const overlap = (members: readonly { recipe: Recipe; user: string | undefined; request: Request; afterUs: number }[]): void => {
    const firstUs = Math.min(...members.map(({ afterUs }) => afterUs));
    group++;
    for (const [client, { recipe, user, request, afterUs }] of members.entries()) {
      const server = random.nextInt(0, 5);
      const { id } = draft.add(recipe, user, {
        ...request,
        call: { ...request.call, group, ...(survey.hasServers && { server }) },
      });
      places.set(id, { client, afterUs: afterUs - firstUs });
      lookers.add(user);
    }
  };
  const look = ({ recipe }: Measured, user: string | undefined): Request | undefined => {
    const [call] = recipe.lookAt(draft, user, true);
    return call && { call, things: [] };
  };
  survey.logIn(draft, userCount);

  let latest: Recipe | undefined;
  for (let nth = 0; nth < groups && writes.length > 0; nth++) {
    const first = weighted(writes, (one) =>
      Math.ceil((12 * interestOf(one, reads)) / writes.filter(({ recipe }) => recipe.f === one.recipe.f).length),
    )!;
    const { recipe, limit } = first;
    const user = userOf(0);
    latest = recipe;
    // At the limit, one request of the group is the last to succeed.
    const isAtLimit = limit !== undefined && (limit.times > 1 || limit.amount !== undefined) && odds(50);
    const values: Omit<Style, "word"> = isAtLimit
      ? limit.amount === undefined
        ? {}
        : { amount: limit.amount }
      : odds(60)
        ? { random }
        : {};
    if (isAtLimit || odds(75))
      draft.beginAnew(
        (one) => one.isFixed === true && measured.some((other) => other.recipe === one && other.limit?.times === 1),
      );
    draft.pick = isAtLimit ? 0 : random.nextInt(0, 3);
    draft.style = values.random === undefined ? {} : values;
    const shared = new Map<Recipe, boolean>();
    // Each user reads for himself, since a page holds a token of his own.
    draft.shares = (one) =>
      !isRead(one) && (shared.get(one) ?? shared.set(one, odds(one.sources.length === 0 ? 75 : 35)).get(one)!);
    if (isAtLimit) for (let i = 1; i < limit.times; i++) draft.send(recipe, user, values);
    else if (odds(25))
      draft.send(
        weighted([
          recipe,
          ...relatedTo(
            recipe,
            writes.map((one) => one.recipe),
          ),
        ])!,
        user,
      );
    if (isExempt(first)) {
      draft.send(recipe, user, values);
      continue;
    }
    const style = (word = draft.word()): Style => ({
      ...values,
      word,
      ...(/^P[UA]/.test(recipe.f) && odds(50) && { random, isSparse: true }),
    });
    const word = draft.word();
    const request = draft.make(recipe, user, style(word));
    draft.coming = request.things;
    const members = [{ recipe, user, request, afterUs: 0 }];
    const size = Math.min(clients.length, odds(20) ? 3 : 2);
    for (let i = 1; i < size; i++) {
      const other = userOf(users === "own" || odds(45) ? i : 0);
      const partner = isAtLimit
        ? first
        : weighted(
            measured.filter((one) => !isExempt(one)),
            (one) => affinityOf(first, one),
          )!;
      const read = isRead(partner.recipe) ? look(partner, other) : undefined;
      const own = isRead(partner.recipe) && read === undefined ? first : partner;
      const isTwin = own === first && other === user && odds(isAtLimit ? 30 : 50);
      const made =
        read ??
        (isTwin ? request : draft.make(own.recipe, other, style(own === first && !isAtLimit && odds(30) ? word : undefined)));
      // A cache gets an old value if the read takes it just before the write's first step.
      const isFilling = read !== undefined && fillsCache(first, own);
      const meetUs = own === first ? 0 : (weighted(conflictsOf(first, own).slice(0, isFilling ? 1 : undefined)) ?? 0);
      const afterUs = odds(isFilling ? 90 : 65) ? meetUs : random.nextInt(-own.tookUs, first.tookUs) >> 1;
      members.push({ recipe: own.recipe, user: other, request: made, afterUs });
    }
    const filling = weighted(reads, (one) => Number(fillsCache(first, one)));
    // While a pool opens a second connection, the first request is done. Overlapping reads leave it with enough of them.
    const pure =
      nth === 0 && odds(80)
        ? weighted(reads, ({ touches }) => (touches.some((one) => one.writes) ? 0 : Math.min(1, touches.length)))
        : undefined;
    for (const warming of [pure, filling]) {
      const warm = warming && look(warming, user);
      if (warm !== undefined) overlap(members.map(() => ({ recipe: warming!.recipe, user, request: warm, afterUs: 0 })));
    }
    // A full cache stays stale if a fault keeps the write from emptying it. A read that is to race with the write must find it empty.
    if (filling !== undefined && members.some((one) => isRead(one.recipe))) draft.send(recipe, user, values);
    overlap(members);
    draft.coming = [];
    // A client that has a key sends its request again, whatever became of the first.
    if (idempotencyKeyOf(request.call) !== undefined && odds(50)) draft.add(recipe, user, request);
  }
  draft.style = {};
  if (survey.broken.length > 0 && (writes.length === 0 || odds(15))) draft.send(weighted(survey.broken)!, userOf(0));

  // The last write shows what no read does, such as a lock that was never released.
  const lastWrite = latest && draft.make(latest, userOf(0), { word: draft.word() });
  const looks = reads.flatMap(({ recipe }) =>
    [...lookers].flatMap((user) =>
      recipe
        .lookAt(draft, user, false)
        .map((call, i) => ({ recipe, user, call, rank: i + (isNear(recipe, draft, measured) ? 0 : 3) })),
    ),
  );
  const distinct = new Map(looks.sort((a, b) => a.rank - b.rank).map((one) => [JSON.stringify([one.call, one.user]), one]));
  for (const { recipe, user, call } of [...distinct.values()].slice(0, mostLastReads))
    draft.add(recipe, user, { call: { ...call, last: true }, things: [] });
  if (lastWrite !== undefined) draft.add(latest!, userOf(0), { ...lastWrite, call: { ...lastWrite.call, last: true } });

  let [atUs, groupUs, nth] = [0, 0, 0];
  const operations = draft.all.map(({ id, call }): PlannedOperation => {
    const { client = 0, afterUs } = places.get(id) ?? {};
    if (afterUs !== undefined && client === 0)
      groupUs = Math.max(atUs + stepUs, isRead(call) ? 0 : Math.floor((withinUs(settings) * ++nth) / (groups + 1)));
    const ownUs = afterUs === undefined ? atUs + (call.last === true ? 0 : stepUs) : groupUs + afterUs;
    atUs = Math.max(atUs, ownUs);
    return { id, client: clients[client]!, atUs: ownUs, op: call };
  });
  return operations.sort((a, b) => a.atUs - b.atUs);
}

/** A write with several steps, a limit or a cache has more room for a race. */
function interestOf(write: Measured, reads: readonly Measured[]): number {
  const { touches, limit } = write;
  return (
    (reads.some((read) => fillsCache(write, read)) ? 4 : 1) +
    (new Set(touches.map(({ atUs }) => atUs)).size > 1 ? 2 : 0) +
    (limit === undefined ? 0 : 1)
  );
}

const isSamePath = (a: Recipe, b: Recipe): boolean =>
  `${pathOf(a)}/`.startsWith(`${pathOf(b)}/`) || `${pathOf(b)}/`.startsWith(`${pathOf(a)}/`);

/** Whether a read keeps a copy of what a write changes. No copy can be there of a thing that the write creates. */
const fillsCache = (write: Measured, read: Measured): boolean =>
  !read.recipe.sources.includes(write.recipe) && conflictsOf(write, read).length > 0 && read.touches.some(({ writes }) => writes);

/** How much it is worth to overlap a write with this request. */
function affinityOf(first: Measured, other: Measured): number {
  if (other === first) return 24;
  const conflicts = conflictsOf(first, other).length > 0;
  const isClose =
    isSamePath(first.recipe, other.recipe) || other.recipe.sources.some((one) => first.recipe.sources.includes(one));
  if (!isRead(other.recipe)) return (conflicts ? 3 : 0) + (isClose ? 3 : 0) + (first.touches.length === 0 ? 1 : 0);
  // A read matters only if it leaves something behind, as one that fills a cache does. A cache in memory does not show.
  return fillsCache(first, other) ? 36 : Number(isClose || conflicts) + Number(isClose && conflicts) * 2;
}

/** Whether a read may show what the writes of the draft did. */
function isNear(read: Recipe, { all }: Draft, measured: readonly Measured[]): boolean {
  const of = (recipe: Recipe): Measured | undefined => measured.find((one) => one.recipe === recipe);
  return all.some(
    ({ recipe, call }) =>
      call.group !== undefined && !isRead(call) && (isSamePath(read, recipe) || conflictsOf(of(recipe)!, of(read)!).length > 0),
  );
}

/** Moves groups so that a fault begins while they are under way. What follows a group moves with it. */
export function aimAtFaults(
  operations: readonly PlannedOperation[],
  faultsAtUs: readonly number[],
  draw: (most: number) => number,
): PlannedOperation[] {
  let [byUs, previousUs, group] = [0, 0, 0];
  const moved = operations.map((one, i) => {
    const call: Call = callOf(one);
    if (call.group !== undefined && call.group > group) {
      group = call.group;
      const isWrite = operations.some((other) => callOf(other).group === group && !isRead(callOf(other)));
      // The requests before it need time for their answers.
      const soonestUs = previousUs + 4 * stepUs * Math.min(i, 8);
      const faultUs = isWrite && draw(99) < 60 ? faultsAtUs.find((atUs) => atUs > soonestUs + 6 * stepUs) : undefined;
      if (faultUs !== undefined) byUs = faultUs - stepUs / 2 - draw(draw(1) === 0 ? 2.5 * stepUs : 5 * stepUs) - one.atUs;
    }
    const atUs = Math.max(previousUs, one.atUs + byUs);
    previousUs = atUs;
    return { ...one, atUs };
  });
  return moved;
}
