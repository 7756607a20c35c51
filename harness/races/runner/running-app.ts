/** Executes courses on one running app. Between two courses it rewinds the app's databases, to the longest set-up that they share. */

import type { Activity, Snapshot } from "../../check/checkers/instruments.ts";
import type { RecordedOperation } from "../../check/checkers/recording.ts";
import type { RunDriver } from "../../check/checkers/reruns.ts";
import { type ApiResponse, isSuccess } from "../call.ts";
import { shortRateLimitWaitsUs } from "../retries.ts";
import { type Settings, staleForUs } from "../settings.ts";
import { affordable, finish } from "./final-requests.ts";
import { type Action, attemptsIn, type Execution, type ExecutionOptions, type RequestSequence } from "./sequence.ts";
import { type PlannedRequest, responseIn, Session, type SessionState } from "./session.ts";

const pauseUs = 500_000;
const longerWaitUs = 3_300_000;
const clockShiftUs = 187_013_000;
/** An older state is not used again, since its tokens and reservations may have expired. */
const maxCheckpointAgeUs = 40_000_000;

/** A state that can be restored, with all that led to it. */
interface Checkpoint {
  readonly snapshot: Snapshot;
  readonly session: SessionState;
  readonly activities: ReadonlyMap<string, Activity>;
  readonly beganUs: number;
}

export class RunningApp {
  private readonly driver: RunDriver;
  private readonly settings: Settings;
  private readonly session: Session;
  /** The state after the start; undefined if this bench never rewinds. */
  private start: Checkpoint | undefined;
  /** By the moves that lead to them. */
  private readonly checkpoints = new Map<string, Checkpoint>();
  private isUsed = false;

  constructor(driver: RunDriver, settings: Settings, rewinds: boolean) {
    this.driver = driver;
    this.settings = settings;
    this.session = new Session(driver, settings);
    driver.awaitServers("all");
    // Many apps create their tables while they already listen.
    driver.pause(pauseUs);
    if (rewinds) this.start = this.checkpoint(driver.nowUs);
    if (this.start?.snapshot.hasDatabase !== true) this.start = undefined;
  }

  /** Whether a further course can be executed without a new start. */
  get canRewind(): boolean {
    return this.start !== undefined;
  }

  /** Undefined if the state of the start could not be restored. */
  execute({ actions, last }: RequestSequence, options: ExecutionOptions): Execution | undefined {
    const { driver, session } = this;
    const { pace = "usual", variation = 0 } = options;
    const keys = this.canRewind && variation === 0 && options.random === undefined ? keysOf(actions, options) : [];
    for (const [key, { beganUs }] of options.keeps === undefined ? this.checkpoints : [])
      if (driver.nowUs - beganUs > maxCheckpointAgeUs) this.checkpoints.delete(key);
    const usable = options.repeatsSetUp === true ? keys.slice(0, options.keeps ?? 0) : keys;
    const skipped = usable.findLastIndex((key) => this.checkpoints.has(key)) + 1;
    const from = this.checkpoints.get(keys[skipped - 1] ?? "") ?? this.start;
    if (this.isUsed) {
      if (from === undefined || driver.instruments?.restore(from.snapshot) !== true) return undefined;
      session.restore(from.session);
    }
    this.isUsed = true;
    const beganUs = skipped > 0 ? from!.beganUs : driver.nowUs;
    const known = from?.activities ?? new Map<string, Activity>();
    const interruptionsBefore = driver.interruptions.length;
    if (skipped === 0 && (variation > 0 || options.hasGaps === true)) driver.instruments?.shiftSequences(1 + variation);
    if (variation > 0) {
      driver.jumpClocks(variation * clockShiftUs);
      this.checkpoints.clear();
    }
    driver.instruments?.vary({ random: options.random, ...(variation > 0 && { delayMs: 2 + variation }) });

    for (const [i, action] of actions.entries()) {
      if (i < skipped) continue;
      const responses = this.make(action);
      if (pace !== "no-wait")
        driver.pause(pace === "long-wait" || responses.some((one) => one?.status === 202) ? driver.settleUs : pauseUs);
      // A session in the app's memory may have ended since the state was saved.
      if (skipped > 0 && !("group" in action) && responses[0]?.status === 401) {
        this.checkpoints.clear();
        return this.execute({ actions, last }, options);
      }
      const hasFailed = !responses.every(isSuccess);
      if (hasFailed && options.isTrial === true) break;
      if (hasFailed) keys.length = 0;
      if (i < keys.length) this.checkpoints.set(keys[i]!, this.checkpoint(beganUs, known));
    }
    // Durations such as the age of a thing must vary too.
    if (driver.can.controlTime) driver.wait(variation * longerWaitUs);
    const interruptions = driver.interruptions.slice(interruptionsBefore);
    const longerUs = pace === "long-wait" ? staleForUs(this.settings, driver.can) : 0;
    const mayExpire = longerUs > 0 || interruptions.length > 0 || actions.some((action) => "restart" in action);
    const ending =
      options.isTrial === true ? undefined : finish(session, last, { longerUs, mayExpire, readsTwice: variation > 0 });
    const attempts = attemptsIn(session.history);
    return {
      ...ending,
      attempts,
      activities: this.activitiesOf(attempts, known),
      usesRandom: driver.instruments?.randomCalls !== 0,
      tookMs: (driver.nowUs - beganUs) / 1_000,
      restarts: interruptions.flatMap(({ node, restartedAtUs }) =>
        restartedAtUs === undefined ? [] : [{ node, atUs: restartedAtUs }],
      ),
      firstFaultUs: interruptions[0]?.atUs ?? Number.POSITIVE_INFINITY,
    };
  }

  /** Returns the responses to its requests. */
  private make(action: Action): (ApiResponse | undefined)[] {
    const { driver, session } = this;
    if ("group" in action) return session.sendAll(action.group, action.preemptions).map(responseIn);
    if ("command" in action) session.command(action.id, action.command);
    else if ("restart" in action) {
      // The app gets the time to finish, or work that it acknowledges and only then stores would be lost here too.
      driver.pause(driver.settleUs);
      driver.restart(action.restart);
      if (!driver.can.controlTime) driver.awaitServers("all");
      driver.pause(driver.settleUs);
    } else {
      let response = responseIn(session.send(action));
      for (const waitUs of action.mayBeRefused === true ? [] : affordable(driver, shortRateLimitWaitsUs)) {
        if (response?.status !== 429 && response?.status !== 503) break;
        driver.wait(waitUs);
        response = responseIn(session.send(action));
      }
      return [response];
    }
    return [];
  }

  private checkpoint(beganUs: number, known: ReadonlyMap<string, Activity> = new Map()): Checkpoint {
    const { session } = this;
    const snapshot = this.driver.instruments?.snapshot() ?? {
      clockMs: 0,
      tables: {},
      omitted: {},
      hasDatabase: false,
      can: this.driver.can,
    };
    return { snapshot, session: session.save(), activities: this.activitiesOf(attemptsIn(session.history), known), beganUs };
  }

  /** `known`: those of the operations before the last rewind. */
  private activitiesOf(
    attempts: ReadonlyMap<string, RecordedOperation>,
    known: ReadonlyMap<string, Activity>,
  ): Map<string, Activity> {
    const { instruments } = this.driver;
    return new Map(
      instruments === undefined ? [] : [...attempts].map(([id, sent]) => [id, known.get(id) ?? instruments.activityOf(sent.id)]),
    );
  }
}

/** A key for the state after each of the leading moves that are plain requests of the set-up. */
function keysOf(actions: readonly Action[], { pace = "usual", hasGaps, isTrial }: ExecutionOptions): string[] {
  const keys: string[] = [];
  // A trial's own request is always sent, since its steps are wanted.
  for (const action of isTrial === true ? actions.slice(0, -1) : actions) {
    if (!isSetUp(action)) break;
    keys.push(`${keys.at(-1) ?? `${pace} ${hasGaps}`}\n${action.id} ${JSON.stringify(action.call)}`);
  }
  return keys;
}

const isSetUp = (action: Action): action is PlannedRequest => "call" in action && action.call.group === undefined;
