/** Writes the scenario for the HTTP service of a stack. */

import { existsSync, rmSync } from "node:fs";
import { join } from "node:path";
import { unsupportedPlatform } from "../../../hosts/executables/limits.ts";
import { maxRuns } from "../../../planner/servers/reactive/disruptions/services.ts";
import type { RoundTripDraft } from "../../../sim/servers/url-scan.ts";
import { flow } from "../../../text/flow.ts";
import { usersText, writeAndDescribe } from "../generated.ts";
import { observerFor } from "../stores/observing.ts";
import { announceStart, type Part, type StoreOptions, type Survey } from "../stores/part.ts";
import { pathFrom } from "../stores/paths.ts";
import { openingOf } from "../stores/scenario-text.ts";
import type { Selection } from "../stores/stack.ts";
import { isTool, reachedFrom } from "./applications.ts";
import { type Candidate, urlOf } from "./candidates.ts";
import { type Confirmed, confirm } from "./confirm.ts";

export const httpScenarioName = "http.yaml";

const lacksImage = ({ stack, images }: Survey, name: string): boolean =>
  stack.imagesOf(name).some((image) => images.problems.has(image));

/** A program may have the names of other services in its code, so all run except tools, and those that cannot. */
function keptFor(front: string, survey: Survey): string[] {
  const { services } = survey;
  const fit = services.filter((one) => !one.isUnfit && !one.isPreparation && !isTool(one));
  const needed = reachedFrom([front], fit);
  const canRun = !needed.some((name) => lacksImage(survey, name));
  const withAwaited = (name: string): string[] => reachedFrom([name], services, ({ needs }, other) => needs.includes(other.name));
  const kept = fit.flatMap(({ name, isJob }) => {
    const own = withAwaited(name);
    return canRun && !isJob && !needed.includes(name) && own.some((one) => lacksImage(survey, one)) ? [] : own;
  });
  return [...new Set(services.map(({ name }) => name))].filter((name) => kept.includes(name));
}

/** Returns the stores that a new container leaves empty. A cache may do without its data. */
function volatileStores({ stores }: Survey, kept: readonly string[]): string[] {
  const volatile = stores.filter(({ entry, containers }) => {
    return !entry.scheme.startsWith("redis") && !containers.some(({ hasVolume, hasImageVolume }) => hasVolume || hasImageVolume);
  });
  return volatile.flatMap(({ servers }) => servers).filter((name) => kept.includes(name));
}

/** Only its user knows whether a write works, and which read shows that its work is done. */
function roundTripComment(draft: RoundTripDraft | undefined): string[] {
  const { write, read } = draft ?? { write: { post: "/items", json: { name: "$value" } }, read: "/items?name=$value" };
  const opening = draft === undefined ? "adapt these two lines" : "check these two lines from the OpenAPI document";
  return [
    `# To find lost work, ${opening}: each acknowledged $value must come back.`,
    `# write: ${flow(write)}`,
    `# read: ${flow(read)}`,
    "# setup: [{ post: /signup, json: { user: test, password: $TEST_PASSWORD } }] # once, after the first start",
    "# login: { post: /login, form: { user: test, password: $TEST_PASSWORD } } # if the requests need a session",
  ];
}

/** Without any restart policy, the stack is not meant to come back by itself. */
function supportsLine({ stack, services }: Survey): string {
  if (stack.platform === "compose" && services.some(({ hasRestartPolicy }) => hasRestartPolicy))
    return "supports: [persistence, recreation, host-failure, reboot] # each service may be killed, get a new container, or lose its host, and the host may reboot";
  return "supports: [persistence, recreation, host-failure] # each service may be killed, get a new container, or lose its host";
}

function textOf(survey: Survey, { settings }: Selection, candidate: Candidate, draft?: RoundTripDraft): string {
  const { archive, folder } = survey;
  const lines = [
    ...openingOf({ settings, archive: archive && pathFrom(folder, archive), connect: urlOf(candidate) }),
    ...roundTripComment(draft),
    supportsLine(survey),
    "faults: [tolerated]",
    "# limits: { requests-resume: 10s } # fails a longer outage",
    `runs: ${maxRuns} # the table takes one run for each service, and at most this many`,
  ];
  return `${lines.join("\n")}\n`;
}

function notesOf(survey: Survey, kept: readonly string[], outcome: Part["outcome"], reachesStore?: boolean): string[] {
  const left = [...new Set(survey.services.map(({ name }) => name))].filter((name) => !kept.includes(name));
  const remedy = survey.stack.platform === "compose" ? "add it to `services`" : "remove it from `ignore`";
  const storage = survey.stack.platform === "compose" ? "volume" : "PersistentVolumeClaim";
  const notes: string[] = [];
  if (outcome === "blocked")
    notes.push("the URL is not checked, since the service cannot start yet; run `init` again after the steps below");
  if (outcome === "late")
    notes.push("the URL is not checked, since the time was up during the start; run `init` again with --time 10m");
  if (reachesStore === false)
    notes.push(
      "no URL that was tried reached a store, so the store's rows would test little; put one that does into `connect`, with `login` if it needs that",
    );
  else if (kept.length > 1 && reachesStore === undefined)
    notes.push(
      "a URL that uses the database is better than a health check or a static page; if you have one, put it into `connect`",
    );
  notes.push("lost work is checked only with `write` and `read`, which the scenario has as a comment");
  if (left.length > 0)
    notes.push(`left out, as tools or because they cannot run here: ${left.join(", ")}; if the service needs one, ${remedy}`);
  for (const name of volatileStores(survey, kept))
    notes.push(
      `${name} is under \`unharmed\`, since it has no ${storage} and would come back empty; to test its restarts, give it one`,
    );
  return notes;
}

/** A scenario that cannot run would make `seedquake run` fail for the stores too, so beside them it is only a draft. */
function write(file: string, text: string, survey: Survey, outcome: Part["outcome"]): Pick<Part, "file" | "lines"> {
  const draft = `${file}.draft`;
  const hasStore = survey.stores.some(({ servers }) => !servers.some((name) => lacksImage(survey, name)));
  if (hasStore && (outcome === "blocked" || outcome === "fails") && !existsSync(file)) {
    const note = `note: \`run\` does not read a draft; after what is still needed, run \`init\` again, or rename it to ${httpScenarioName}`;
    return { file: undefined, lines: [writeAndDescribe(draft, text), note] };
  }
  if (usersText(draft) === undefined) rmSync(draft, { force: true });
  return { file, lines: [writeAndDescribe(file, text)] };
}

/** Returns undefined if neither the settings nor a start show that a service speaks HTTP. */
export async function initHttp(survey: Survey, all: readonly Candidate[], options: StoreOptions): Promise<Part | undefined> {
  const [first] = all;
  if (first === undefined) return undefined;
  const { stack, folder, images } = survey;
  const file = join(folder, httpScenarioName);
  const kept = keptFor(first.service, survey);
  const unharmed = volatileStores(survey, kept).filter((name) => name !== first.service);
  const selection = stack.select(kept, folder, unharmed);
  const lacksImages = selection.images.some(({ name }) => images.problems.has(name));
  const isUsers = usersText(file) !== undefined;
  const isBlocked = lacksImages || unsupportedPlatform() !== undefined;
  let confirmed: Confirmed | undefined;
  const beganMs = performance.now();
  if (selection.problem === undefined && !isBlocked && !isUsers) {
    announceStart(kept, options);
    const candidates = all.filter(({ service }) => kept.includes(service));
    const stores = survey.stores.flatMap(({ servers }) => servers.flatMap((name) => stack.nodesOf(name)));
    confirmed = await confirm(candidates, (one) => textOf(survey, selection, one), observerFor(file, options.limitMs), stores);
  }
  const isHttp = confirmed?.isHttp ?? all.some(({ isLikely }) => isLikely);
  if (!isHttp && !existsSync(file)) return undefined;
  const problems = [selection.problem ?? [], images.explain(selection.images) ?? []].flat();
  const untried = selection.problem !== undefined ? "fails" : isBlocked ? "blocked" : "works";
  const outcome = confirmed?.outcome ?? untried;
  const chosen = confirmed?.chosen ?? first;
  const written = write(file, textOf(survey, selection, chosen, confirmed?.roundTrip), survey, outcome);
  const findings = [
    ...(confirmed?.lines ?? []),
    `${outcome === "works" ? "confirmed" : "guessed"} the URL ${urlOf(chosen)}, from ${chosen.source}`,
    ...[...notesOf(survey, kept, outcome, confirmed?.reachesStore), ...selection.notes].map((note) => `note: ${note}`),
  ];
  const struck = kept.filter(
    (name) => !unharmed.includes(name) && survey.services.some((one) => one.name === name && !one.isJob),
  );
  return {
    file: written.file,
    lines: [
      `recognized the HTTP service ${chosen.service}`,
      ...written.lines,
      ...problems.map((problem) => `still needed: ${problem}`),
      ...(isUsers ? [] : findings),
    ],
    toPull: lacksImages ? kept : [],
    steps: [],
    outcome,
    tableRuns: Math.min(maxRuns, struck.length),
    startMs: confirmed && performance.now() - beganMs,
  };
}
