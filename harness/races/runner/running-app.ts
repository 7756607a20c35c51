/** Executes courses on one running app. Between two courses it rewinds the app's databases, to the longest set-up that they share. */

import type { Activity, Snapshot } from "../../check/checkers/instruments.ts";
import type { RecordedOperation } from "../../check/checkers/recording.ts";
import type { Stage } from "../../check/checkers/reruns.ts";
import { type Answer, isSuccess } from "../call.ts";
import { type Settings, staleForUs } from "../settings.ts";
import { affordable, finish } from "./final-requests.ts";
import { attemptsIn, type Course, type Execution, type Manner, type Move } from "./sequence.ts";
import { answerIn, type Sending, Session, type SessionState } from "./session.ts";

const pauseUs = 500_000;
/** How long a client waits before each retry of a request that got 429 or 503. */
const retryWaitsUs = [2_000_000, 61_000_000];
const longerWaitUs = 3_300_000;
const clockShiftUs = 187_013_000;
/** An older state is not used again, since its tokens and reservations may have expired. */
const maxMarkAgeUs = 40_000_000;

/** A state that can be restored, with all that led to it. */
interface Mark {
  readonly snapshot: Snapshot;
  readonly session: SessionState;
  readonly activities: ReadonlyMap<string, Activity>;
  readonly beganUs: number;
}

export class Bench {
  private readonly stage: Stage;
  private readonly settings: Settings;
  private readonly session: Session;
  /** The state after the start; undefined if this bench never rewinds. */
  private start: Mark | undefined;
  /** By the moves that lead to them. */
  private readonly marks = new Map<string, Mark>();
  private isUsed = false;

  constructor(stage: Stage, settings: Settings, rewinds: boolean) {
    this.stage = stage;
    this.settings = settings;
    this.session = new Session(stage, settings);
    stage.awaitServers("all");
    // Many apps create their tables while they already listen.
    stage.pause(pauseUs);
    if (rewinds) this.start = this.mark(stage.nowUs);
    if (this.start?.snapshot.hasDatabase !== true) this.start = undefined;
  }

  /** Whether a further course can be executed without a new start. */
  get canRewind(): boolean {
    return this.start !== undefined;
  }

  /** Undefined if the state of the start could not be restored. */
  execute({ moves, last }: Course, manner: Manner): Execution | undefined {
    const { stage, session } = this;
    const { pace = "usual", variation = 0 } = manner;
    const keys = this.canRewind && variation === 0 && manner.random === undefined ? keysOf(moves, manner) : [];
    for (const [key, { beganUs }] of manner.keeps === undefined ? this.marks : [])
      if (stage.nowUs - beganUs > maxMarkAgeUs) this.marks.delete(key);
    const usable = manner.repeatsSetUp === true ? keys.slice(0, manner.keeps ?? 0) : keys;
    const skipped = usable.findLastIndex((key) => this.marks.has(key)) + 1;
    const from = this.marks.get(keys[skipped - 1] ?? "") ?? this.start;
    if (this.isUsed) {
      if (from === undefined || stage.instruments?.restore(from.snapshot) !== true) return undefined;
      session.restore(from.session);
    }
    this.isUsed = true;
    const beganUs = skipped > 0 ? from!.beganUs : stage.nowUs;
    const known = from?.activities ?? new Map<string, Activity>();
    const interruptionsBefore = stage.interruptions.length;
    if (skipped === 0 && (variation > 0 || manner.hasGaps === true)) stage.instruments?.shiftSequences(1 + variation);
    if (variation > 0) {
      stage.jumpClocks(variation * clockShiftUs);
      this.marks.clear();
    }
    stage.instruments?.vary({ random: manner.random, ...(variation > 0 && { delayMs: 2 + variation }) });

    for (const [i, move] of moves.entries()) {
      if (i < skipped) continue;
      const answers = this.make(move);
      if (pace !== "hasty")
        stage.pause(pace === "patient" || answers.some((one) => one?.status === 202) ? stage.settleUs : pauseUs);
      // A session in the app's memory may have ended since the state was saved.
      if (skipped > 0 && !("group" in move) && answers[0]?.status === 401) {
        this.marks.clear();
        return this.execute({ moves, last }, manner);
      }
      const hasFailed = !answers.every(isSuccess);
      if (hasFailed && manner.isTrial === true) break;
      if (hasFailed) keys.length = 0;
      if (i < keys.length) this.marks.set(keys[i]!, this.mark(beganUs, known));
    }
    // Durations such as the age of a thing must vary too.
    if (!stage.isRealTime) stage.wait(variation * longerWaitUs);
    const interruptions = stage.interruptions.slice(interruptionsBefore);
    const longerUs = pace === "patient" ? staleForUs(this.settings, stage.isRealTime) : 0;
    const mayExpire = longerUs > 0 || interruptions.length > 0 || moves.some((move) => "restart" in move);
    const ending =
      manner.isTrial === true ? undefined : finish(session, last, { longerUs, mayExpire, readsTwice: variation > 0 });
    const attempts = attemptsIn(session.history);
    return {
      ...ending,
      attempts,
      activities: this.activitiesOf(attempts, known),
      usesRandom: stage.instruments?.randomCalls !== 0,
      tookMs: (stage.nowUs - beganUs) / 1_000,
      restarts: interruptions.flatMap(({ node, restartedAtUs }) =>
        restartedAtUs === undefined ? [] : [{ node, atUs: restartedAtUs }],
      ),
      firstFaultUs: interruptions[0]?.atUs ?? Number.POSITIVE_INFINITY,
    };
  }

  /** Returns the responses to its requests. */
  private make(move: Move): (Answer | undefined)[] {
    const { stage, session } = this;
    if ("group" in move) return session.sendAll(move.group, move.preemptions).map(answerIn);
    if ("command" in move) session.command(move.id, move.command);
    else if ("restart" in move) {
      // The app gets the time to finish, or work that it acknowledges and only then stores would be lost here too.
      stage.pause(stage.settleUs);
      stage.restart(move.restart);
      if (stage.isRealTime) stage.awaitServers("all");
      stage.pause(stage.settleUs);
    } else {
      let answer = answerIn(session.send(move));
      for (const waitUs of move.mayBeRefused === true ? [] : affordable(stage, retryWaitsUs)) {
        if (answer?.status !== 429 && answer?.status !== 503) break;
        stage.wait(waitUs);
        answer = answerIn(session.send(move));
      }
      return [answer];
    }
    return [];
  }

  private mark(beganUs: number, known: ReadonlyMap<string, Activity> = new Map()): Mark {
    const { session } = this;
    const snapshot = this.stage.instruments?.snapshot() ?? { clockMs: 0, tables: {}, omitted: {}, hasDatabase: false };
    return { snapshot, session: session.save(), activities: this.activitiesOf(attemptsIn(session.history), known), beganUs };
  }

  /** `known`: those of the operations before the last rewind. */
  private activitiesOf(
    attempts: ReadonlyMap<string, RecordedOperation>,
    known: ReadonlyMap<string, Activity>,
  ): Map<string, Activity> {
    const { instruments } = this.stage;
    return new Map(
      instruments === undefined ? [] : [...attempts].map(([id, sent]) => [id, known.get(id) ?? instruments.activityOf(sent.id)]),
    );
  }
}

/** A key for the state after each of the leading moves that are plain requests of the set-up. */
function keysOf(moves: readonly Move[], { pace = "usual", hasGaps, isTrial }: Manner): string[] {
  const keys: string[] = [];
  // A trial's own request is always sent, since its steps are wanted.
  for (const move of isTrial === true ? moves.slice(0, -1) : moves) {
    if (!isSetUp(move)) break;
    keys.push(`${keys.at(-1) ?? `${pace} ${hasGaps}`}\n${move.id} ${JSON.stringify(move.call)}`);
  }
  return keys;
}

const isSetUp = (move: Move): move is Sending => "call" in move && move.call.group === undefined;
