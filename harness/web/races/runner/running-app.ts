/**
 * Executes request sequences on one running app. Between two sequences it rewinds the app's databases, to the longest set-up that
 * they share.
 */

import type { Activity, Snapshot } from "../../../check/checkers/instruments.ts";
import type { RecordedOperation } from "../../../check/checkers/recording.ts";
import type { ScriptedRun } from "../../../check/checkers/reruns.ts";
import { type ApiResponse, type Call, isSuccess } from "../call.ts";
import { shortRateLimitWaitsUs } from "../retries.ts";
import { type Settings, staleForUs } from "../settings.ts";
import { BackgroundDirector } from "./background.ts";
import { deadlinesIn } from "./deadlines.ts";
import { affordable, finish } from "./final-requests.ts";
import { JobLog, type ObservedJob } from "./job-survey.ts";
import { callsOf, heldAfter } from "./job-timing.ts";
import { type Action, attemptsIn, type Execution, type ExecutionOptions, type RequestSequence } from "./sequence.ts";
import { type PlannedRequest, responseIn, Session, type SessionState } from "./session.ts";

const pauseUs = 500_000;
/** While jobs are held, less than the time by which a request precedes a deadline. */
const heldPauseUs = 300_000;
const longerWaitUs = 3_300_000;
const clockShiftUs = 187_013_000;
/** An older state is not used again, since its tokens and reservations may have expired. */
const maxCheckpointAgeUs = 40_000_000;
/** Clocks are never set back, so the app is started again before dates in its requests have passed. */
const maxAdvanceMs = 100 * 86_400_000;

/** A state that can be restored, with all that led to it. */
interface Checkpoint {
  readonly snapshot: Snapshot;
  readonly session: SessionState;
  readonly activities: ReadonlyMap<string, Activity>;
  readonly beganUs: number;
  readonly jobs: readonly ObservedJob[];
}

export class RunningApp {
  private readonly run: ScriptedRun;
  private readonly settings: Settings;
  private readonly session: Session;
  /** The state after the start; undefined if this bench never rewinds. */
  private start: Checkpoint | undefined;
  /** By the moves that lead to them. */
  private readonly checkpoints = new Map<string, Checkpoint>();
  private isUsed = false;
  /** Undefined unless background work is tested. */
  private readonly director: BackgroundDirector | undefined;
  private jobLog: JobLog | undefined;
  /** How far the clocks can be set ahead before the state of the start is out of date. */
  private readonly maxAdvanceMs: number = maxAdvanceMs;

  constructor(run: ScriptedRun, settings: Settings, rewinds: boolean) {
    this.run = run;
    this.settings = settings;
    this.session = new Session(run, settings);
    run.awaitServers("all");
    // Many apps create their tables while they already listen.
    run.pause(pauseUs);
    const control = run.instruments?.background;
    this.director = control && new BackgroundDirector(run, control);
    this.director?.warmUp();
    if (rewinds) this.start = this.checkpoint(run.nowUs);
    if (this.start?.snapshot.hasDatabase !== true) this.start = undefined;
    const [deadline] = control && this.start ? deadlinesIn(this.start.snapshot) : [];
    if (deadline !== undefined) this.maxAdvanceMs = Math.min(maxAdvanceMs, deadline.atMs - this.start!.snapshot.clockMs);
  }

  /** Whether a further course can be executed without a new start. */
  get canRewind(): boolean {
    return this.start !== undefined;
  }

  /** Undefined if the state of the start could not be restored. */
  execute({ actions, last }: RequestSequence, options: ExecutionOptions): Execution | undefined {
    const { run, session, director } = this;
    const { pace = "usual", variation = 0 } = options;
    const keys = this.canRewind && variation === 0 && options.random === undefined ? keysOf(actions, options) : [];
    const advancedMs = director?.control.advancedMs ?? 0;
    if (advancedMs > this.maxAdvanceMs) return undefined;
    const jobs = actions.flatMap(callsOf).filter(({ job }) => job !== undefined);
    const held = director === undefined ? [] : heldAfter(actions, pace);
    if (options.readsBeforeLastAction === true) keys.splice(actions.length - 1);
    // A job that is held is in no snapshot, and a cron job moves the clocks before the set-up.
    if (held.includes(true)) keys.splice(held.indexOf(true));
    if (jobs.some(({ job }) => job!.source === "cron")) keys.length = 0;
    for (const [key, { beganUs }] of options.keeps === undefined ? this.checkpoints : [])
      if (run.nowUs - beganUs > maxCheckpointAgeUs) this.checkpoints.delete(key);
    const usable = options.repeatsSetUp === true ? keys.slice(0, options.keeps ?? 0) : keys;
    const skipped = usable.findLastIndex((key) => this.checkpoints.has(key)) + 1;
    const from = this.checkpoints.get(keys[skipped - 1] ?? "") ?? this.start;
    if (this.isUsed) {
      if (from === undefined || run.instruments?.restore(from.snapshot) !== true) return undefined;
      session.restore(from.session);
    }
    this.isUsed = true;
    const beganUs = skipped > 0 ? from!.beganUs : run.nowUs;
    const known = from?.activities ?? new Map<string, Activity>();
    const interruptionsBefore = run.interruptions.length;
    if (skipped === 0 && (variation > 0 || options.hasGaps === true)) run.instruments?.shiftSequences(1 + variation);
    if (variation > 0) {
      run.jumpClocks(variation * clockShiftUs);
      this.checkpoints.clear();
    }
    run.instruments?.vary({ random: options.random, ...(variation > 0 && { delayMs: 2 + variation }) });
    director?.begin(jobs, variation);
    this.jobLog = director && new JobLog(director, run.instruments!, from?.jobs ?? []);

    let stateBeforeLastAction: Snapshot | undefined;
    for (const [i, action] of actions.entries()) {
      if (i < skipped) continue;
      if (options.readsBeforeLastAction === true && i === actions.length - 1) stateBeforeLastAction = run.instruments?.snapshot();
      this.holdJobs(actions, i);
      const responses = this.make(action);
      if (held[i] === false) this.runJobs(action, jobs);
      if (held[i] === true) run.pause(pace === "no-wait" && jobs.length === 0 ? 0 : heldPauseUs);
      else if (pace !== "no-wait")
        run.pause(pace === "long-wait" || responses.some((one) => one?.status === 202) ? run.settleUs : pauseUs);
      // Slow work after this response would otherwise overlap the next request of a serial ordering.
      if (held[i] === true && pace !== "no-wait" && jobs.length === 0) director!.awaitIdle();
      // A session in the app's memory may have ended since the state was saved.
      if (skipped > 0 && !("group" in action) && responses[0]?.status === 401) {
        this.checkpoints.clear();
        director?.drain();
        return this.execute({ actions, last }, options);
      }
      const hasFailed = !responses.every(isSuccess);
      if (hasFailed && options.isTrial === true) {
        if (held[i] === true) director?.drain();
        break;
      }
      if (hasFailed) keys.length = 0;
      if (i < keys.length) this.checkpoints.set(keys[i]!, this.checkpoint(beganUs, known));
    }
    if (options.survey !== undefined) this.jobLog?.survey(options.survey);
    const jumpedMs = (director?.control.advancedMs ?? 0) - advancedMs;
    if (jumpedMs > 0) this.checkpoints.clear();
    // Durations such as the age of a thing must vary too.
    if (run.can.controlTime) run.wait(variation * longerWaitUs);
    const interruptions = run.interruptions.slice(interruptionsBefore);
    // No client waits for a job whose call has timed out, so its retry needs time of its own.
    const awaitsRetry = jobs.length > 0 && interruptions.length > 0;
    const longerUs = pace === "long-wait" || awaitsRetry ? staleForUs(this.settings, run.can) : 0;
    const mayExpire = longerUs > 0 || jumpedMs > 0 || interruptions.length > 0 || actions.some((action) => "restart" in action);
    const ending =
      options.isTrial === true ? undefined : finish(session, last, { longerUs, mayExpire, readsTwice: variation > 0 });
    this.jobLog?.collect();
    const attempts = attemptsIn(session.history);
    return {
      ...ending,
      ...(stateBeforeLastAction && { stateBeforeLastAction }),
      attempts,
      activities: this.activitiesOf(attempts, known),
      usesRandom: run.instruments?.randomCalls !== 0,
      tookMs: (run.nowUs - beganUs) / 1_000 + jumpedMs,
      ...(director && { background: this.jobLog!.all, queues: this.jobLog!.queues, hasEscapedJob: director.control.hasEscaped }),
      restarts: interruptions.flatMap(({ node, restartedAtUs }) =>
        restartedAtUs === undefined ? [] : [{ node, atUs: restartedAtUs }],
      ),
      firstFaultUs: interruptions[0]?.atUs ?? Number.POSITIVE_INFINITY,
    };
  }

  /** Holds background work for the ith action. Before the first action of a group, it gets the group's jobs ready. */
  private holdJobs(actions: readonly Action[], i: number): void {
    const { director, session } = this;
    const [call] = callsOf(actions[i]!);
    if (director === undefined || call === undefined) return;
    const { control } = director;
    const earlier = actions.slice(0, i).flatMap(callsOf);
    const rest = actions.slice(i).flatMap(callsOf);
    control.setMode("held");
    if (call.group === undefined && rest.slice(1).some(({ pending }) => pending === call.f)) control.detachNextRequest();
    const members = rest.filter(({ group }) => group === call.group);
    const jobs = members.filter(({ job }) => job !== undefined);
    if (jobs.length === 0 || earlier.some(({ group }) => group === call.group)) return;
    const { advancedMs } = control;
    director.prepare(jobs, ({ pending }) => pending === undefined || earlier.some(({ f }) => f === pending));
    // Sessions may have expired meanwhile.
    if (control.advancedMs > advancedMs) for (const member of members) session.renew(member);
  }

  /** Lets background work finish after an action. `jobs`: those that the sequence plans. */
  private runJobs(action: Action, jobs: readonly Call[]): void {
    const [call] = callsOf(action);
    const operation = this.session.history.at(-1);
    this.director!.drain();
    if (call?.group !== undefined) this.director!.repeat(jobs.filter(({ group }) => group === call.group));
    else if (call !== undefined && operation !== undefined) this.jobLog!.collectAfter(operation);
  }

  /** Returns the responses to its requests. */
  private make(action: Action): (ApiResponse | undefined)[] {
    const { run, session } = this;
    if ("group" in action) return session.sendAll(action.group, action.preemptions).map(responseIn);
    if ("call" in action && action.call.job !== undefined) {
      this.director?.passDeadline();
      return action.isSkipped === true ? [] : session.sendAll([action], [[]]).map(responseIn);
    }
    if ("command" in action) session.command(action.id, action.command);
    else if ("restart" in action) {
      // The app gets the time to finish, or work that it acknowledges and only then stores would be lost here too.
      run.pause(run.settleUs);
      run.restart(action.restart);
      if (!run.can.controlTime) run.awaitServers("all");
      run.pause(run.settleUs);
    } else {
      let response = responseIn(session.send(action));
      for (const waitUs of action.mayBeRefused === true ? [] : affordable(run, shortRateLimitWaitsUs)) {
        if (response?.status !== 429 && response?.status !== 503) break;
        run.wait(waitUs);
        response = responseIn(session.send(action));
      }
      return [response];
    }
    return [];
  }

  private checkpoint(beganUs: number, known: ReadonlyMap<string, Activity> = new Map()): Checkpoint {
    const { session } = this;
    const snapshot = this.run.instruments?.snapshot() ?? {
      clockMs: 0,
      tables: {},
      omitted: {},
      hasDatabase: false,
      can: this.run.can,
    };
    return {
      snapshot,
      session: session.save(),
      activities: this.activitiesOf(attemptsIn(session.history), known),
      beganUs,
      jobs: [...(this.jobLog?.all ?? [])],
    };
  }

  /** `known`: those of the operations before the last rewind. */
  private activitiesOf(
    attempts: ReadonlyMap<string, RecordedOperation>,
    known: ReadonlyMap<string, Activity>,
  ): Map<string, Activity> {
    const { instruments } = this.run;
    return new Map(
      instruments === undefined ? [] : [...attempts].map(([id, sent]) => [id, known.get(id) ?? instruments.activityOf(sent.id)]),
    );
  }
}

/** A key for the state after each of the leading moves that are plain requests of the set-up. */
function keysOf(actions: readonly Action[], { pace = "usual", hasGaps, isTrial, maxCheckpoints }: ExecutionOptions): string[] {
  const keys: string[] = [];
  const tried = isTrial === true ? actions.flatMap(callsOf).at(-1)?.f : undefined;
  let repeats = 0;
  // A trial's own request is always sent, since its steps are wanted.
  for (const action of isTrial === true ? actions.slice(0, -1) : actions) {
    if (!isSetUp(action)) break;
    // A snapshot costs as much as a request, and nothing builds on a trial that repeats its request to find a limit.
    if (keys.length === maxCheckpoints || (action.call.f === tried && ++repeats > 2)) break;
    keys.push(`${keys.at(-1) ?? `${pace} ${hasGaps}`}\n${action.id} ${JSON.stringify(action.call)}`);
  }
  return keys;
}

const isSetUp = (action: Action): action is PlannedRequest => "call" in action && action.call.group === undefined;
