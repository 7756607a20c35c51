/** Hosted apps as a world: the simulator, with a machine on each node that runs the app's own code. */

import { defaultBudgets } from "../sim/model/budgets.ts";
import { simulate } from "../worlds/simulated.ts";
import type { World } from "../worlds/world.ts";
import { watchActs } from "./acts.ts";
import { withTranscript } from "./telling/transcript.ts";

const connections = "an app uses connections, which deliver every byte once and in order";
const killOrCut = "an app crashes in one of two ways: its process is killed, or its machine loses power; write kill or power-cut";

const refused: Readonly<Record<string, string>> = {
  crash: killOrCut,
  "crash-loop": killOrCut,
  duplicate: `${connections}: nothing is duplicated; a request arrives twice only if a client retries after a reset`,
  reorder: `${connections}: nothing is reordered; use slow-link to reorder the messages of different connections`,
  corrupt: `${connections}: nothing is corrupted in transit`,
  equivocate: "the messages of an app cannot be forged; remove the item",
  replay: `${connections}: nothing is sent again`,
  resubmit: "the app's own file decides when its clients retry; remove the item",
  "half-open": "for a half-open connection in an app, use disconnect with heard: one, or a partition with direction: out",
  operate: "the processes of an app take no orders; remove it",
};

/** In one turn of a process. An app that fills an SQLite database row by row has about ten for each. */
const mostEffects = 500_000;

export const hostedWorld: World = {
  runs: "app",
  repeats: true,
  refuses: (fault) => (Object.hasOwn(refused, fault) ? refused[fault] : undefined),
  run(setup, plan, seed, { survey, mutation = setup.mutation, ...options }) {
    // Bugs are planted in the acts of programs, so the simulator's own effects are left alone.
    let seen: ReturnType<typeof watchActs> | undefined;
    const begin = (): void => {
      seen = watchActs(survey, mutation);
    };
    const budgets = { ...(options.budgets ?? defaultBudgets), effects: mostEffects };
    const recording = simulate(
      { ...setup, mutation: undefined },
      plan,
      seed,
      { ...options, budgets },
      { begin, finalReads: true },
    );
    return { ...recording, trace: options.trace === true ? withTranscript(recording.trace) : [], mutationSeen: seen?.() };
  },
};
