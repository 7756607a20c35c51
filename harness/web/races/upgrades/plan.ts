/** The requests of an upgrade test: writes and reads before, during and after each step of the rollout. */

import type { PlannedOperation, Reruns } from "../../../check/checkers/reruns.ts";
import { type Call, isRead } from "../call.ts";
import { type RequestTemplate, users } from "../requests/builder.ts";
import { type Discovery, discoverRequests } from "../requests/discovery.ts";
import { isAboutSessions } from "../requests/login.ts";
import { ScriptedRunner } from "../runner/scripted-runner.ts";

/** A request is sent at its `stage`: 0 before the first step of the rollouts, 1 during it, 2 after it, and so on. */
export type StagedCall = Call & { readonly stage?: number };

/** Uniform in 0..max. */
type Random = (max: number) => number;

/** A run of a larger app sends a sample of its operations. */
const max = { writes: 24, reads: 24, duringStep: 3 } as const;

/** The requests that succeed with one version alone. */
export function discoveryOf(reruns: Reruns, version: "old" | "new"): Discovery {
  const alone = reruns.upgrade!.alone(version);
  return alone.keep("requests", () => {
    const runner = new ScriptedRunner(alone);
    return runner.run(discoverRequests(runner, alone));
  });
}

function shuffled<Item>(items: readonly Item[], random: Random): Item[] {
  const result: Item[] = [];
  for (const item of items) result.splice(random(result.length), 0, item);
  return result;
}

/** Most runs use the operations that both versions have, whose results can be compared. The others use all of the new version. */
export function generateUpgradeRequests(reruns: Reruns, random: Random): PlannedOperation[] {
  const [old, current] = [discoveryOf(reruns, "old"), discoveryOf(reruns, "new")];
  const shared = old.known.filter(({ template }) => current.known.some((other) => other.template.f === template.f));
  if (shared.length === 0) return [];
  const usesNew = random(2) === 0;
  const { trials, authentication } = usesNew ? current : old;
  const templates = (usesNew ? current.known : shared).map(({ template }) => template);
  const writes = shuffled(
    templates.filter((one) => !isRead(one) && !authentication.has(one.f) && !isAboutSessions(one)),
    random,
  ).slice(0, max.writes);
  const reads = shuffled(templates.filter(isRead), random).slice(0, max.reads);
  const { user } = trials;
  const { steps, servers } = reruns.upgrade!;
  const builder = trials.newBuilder();
  const add = (template: RequestTemplate, call: Call): unknown =>
    builder.add(template, call.user ?? user, { call, resources: [] });
  const looks = () =>
    reads.flatMap((template) =>
      template
        .lookAt(builder, user, false)
        .slice(0, 2)
        .map((call) => ({ template, call })),
    );
  /** It works on what an earlier stage has created, or on something new. What is deleted is always new, so that old data stays. */
  const write = (template: RequestTemplate): void => {
    const [earlier, deletes] = [[...builder.current], template.f.startsWith("DELETE ")];
    if (deletes || random(2) === 0) builder.forget();
    builder.send(template, user, { hasOwnValues: random(1) === 0 });
    builder.current = [...new Set([...earlier, ...builder.current.filter((one) => !deletes || builder.isLogIn(one))])];
  };

  const stages: number[] = [];
  const lastStage = 2 * steps;
  const signUpStage = random(lastStage);
  let first: ReturnType<typeof looks> | undefined;
  builder.logIn(user);
  for (let stage = 0; stage <= lastStage + 1; stage++) {
    if (stage === signUpStage && user !== undefined) builder.logIn(users[1]);
    if (stage > lastStage) for (const { template, call } of builder.all.filter((one) => one.call.renews)) add(template, call);
    if (stage % 2 === 1 && stage < lastStage) {
      for (const template of shuffled([...writes, ...writes], random).slice(0, max.duringStep)) write(template);
      for (const { template, call } of shuffled(looks(), random).slice(0, max.duringStep)) add(template, call);
    } else {
      if (stage <= lastStage)
        for (const template of shuffled(stage === 0 ? [...writes, ...writes] : writes, random)) write(template);
      first ??= looks();
      const distinct = new Map([...first, ...looks()].map((one) => [JSON.stringify(one.call), one]));
      for (const { template, call } of distinct.values())
        for (let server = 0; server < servers; server++) add(template, { ...call, server });
    }
    while (stages.length < builder.all.length) stages.push(stage);
  }
  return builder.all.map(({ id, call }, i) => {
    const op: StagedCall = {
      server: random(servers - 1),
      ...call,
      ...(stages[i]! > lastStage ? { last: true } : { stage: stages[i]! }),
    };
    return { id, client: reruns.clients[0]!, atUs: 0, op };
  });
}
