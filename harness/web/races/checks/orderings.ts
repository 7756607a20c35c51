/** Lists the orders in which the events of a run may have happened, the likeliest first. */

/** Something that happened at one moment between `fromUs` and `untilUs`. */
export interface Event {
  readonly fromUs: number;
  readonly untilUs: number;
  /** Its likeliest moment. */
  readonly guessUs: number;
  /** It may not have happened at all, and most likely did not, unless it `isLikely`. */
  readonly isOptional: boolean;
  readonly isLikely?: boolean;
}

/**
 * Every order of the events, and of each choice among the optional ones, that keeps what ended before another began in front of it. An order
 * comes after all that depart less often from the likeliest (limited discrepancy search, Harvey and Ginsberg 1995). No order is listed that
 * begins as one which `isRuledOut` rejects; it is called again at each step, so it may learn from the orders listed so far.
 */
export function* orderingsOfEvents<T extends Event>(
  events: readonly T[],
  isRuledOut: (begin: readonly T[]) => boolean,
): Generator<readonly T[]> {
  const sorted = events.toSorted((a, b) => a.guessUs - b.guessUs);
  let isCut = true;
  function* arrange(placed: readonly T[], left: readonly T[], departures: number): Generator<readonly T[]> {
    if (isRuledOut(placed)) return;
    if (left.length === 0) {
      if (departures === 0) yield placed;
      return;
    }
    const ready = left.filter((event) => left.every((other) => other === event || other.untilUs >= event.fromUs));
    for (const [i, event] of ready.entries()) {
      if (i > 0 && departures === 0) isCut = true;
      else if (i === 0 || !isRuledOut(placed))
        yield* arrange(
          [...placed, event],
          left.filter((other) => other !== event),
          departures - Math.min(i, 1),
        );
    }
  }
  function* choose(chosen: readonly T[], open: readonly T[], departures: number): Generator<readonly T[]> {
    yield* arrange(
      [],
      sorted.filter((event) => !event.isOptional || chosen.includes(event) !== (event.isLikely === true)),
      departures,
    );
    if (isRuledOut([])) return;
    if (open.length > 0 && departures === 0) isCut = true;
    else for (const [i, event] of open.entries()) yield* choose([...chosen, event], open.slice(i + 1), departures - 1);
  }
  for (let departures = 0; isCut; departures++) {
    isCut = false;
    yield* choose(
      [],
      sorted.filter(({ isOptional }) => isOptional),
      departures,
    );
  }
}
