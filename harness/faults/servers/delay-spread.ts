/**
 * Moves the delays of one fault from point to point. Only one point has waiting threads at a time, because the other side of a race, such as
 * a flush with its hundreds of calls, must run at full speed to finish meanwhile.
 */

import { below } from "../../sim/core/chance.ts";
import type { SitePass } from "../../sim/servers/delays.ts";

/** A call site's chance of a delay is `weight / (offset + passes)`. So one that runs a hundred times as often gets only a few more. */
const chance = { weight: 4, offset: 8 };
/** The chance to begin a turn is smaller by this factor, so that the turns do not simply follow one thread from call to call. */
const turnHandicap = 4;
/** All chances rise after every so many passes without a delay. Otherwise a long run would have hardly any near its end. */
const passesPerRaise = 16;

interface Point {
  turns: number;
  /** By call site. Only passes that could have been delayed count. */
  readonly passes: Map<number, number>;
}

/** Further threads may begin to wait at the point until `openUntilUs`, when the first one continues. */
interface Turn {
  readonly point: Point;
  readonly openUntilUs: number;
  endUs: number;
  delays: number;
}

export class Spread {
  private readonly maxDelaysPerTurn: number;
  private readonly points = new Map<string, Point>();
  private turn: Turn | undefined;
  private idlePasses = 0;

  constructor(maxDelaysPerTurn: number) {
    this.maxDelaysPerTurn = maxDelaysPerTurn;
  }

  /** Decides whether this pass is delayed by `forUs`. `random` is an unsigned 32-bit number. */
  choose({ line, callSite = 0 }: SitePass, nowUs: number, forUs: number, random: number): boolean {
    if (this.turn !== undefined && nowUs >= this.turn.endUs) this.turn = undefined;
    const { turn } = this;
    const point = this.pointOf(line);
    const mayJoin = turn?.point === point && nowUs < turn.openUntilUs && turn.delays < this.maxDelaysPerTurn;
    if (turn !== undefined && !mayJoin) return false;
    const passes = point.passes.get(callSite) ?? 0;
    point.passes.set(callSite, passes + 1);
    // Otherwise a point with many call sites would get most of the turns.
    const handicap = mayJoin ? 1 : turnHandicap * (1 + point.turns);
    if (!mayJoin) this.idlePasses++;
    const weight = chance.weight * (1 + Math.floor(this.idlePasses / passesPerRaise));
    if (below(random, (chance.offset + passes) * handicap) >= weight) return false;
    this.idlePasses = 0;
    if (turn === undefined) point.turns++;
    this.turn ??= { point, openUntilUs: nowUs + forUs, endUs: 0, delays: 0 };
    this.turn.delays++;
    this.turn.endUs = Math.max(this.turn.endUs, nowUs + forUs);
    return true;
  }

  private pointOf(line: string): Point {
    if (!this.points.has(line)) this.points.set(line, { turns: 0, passes: new Map() });
    return this.points.get(line)!;
  }
}
