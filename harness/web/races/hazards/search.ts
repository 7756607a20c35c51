/** Runs the hazards that the settings turn on, for the requests that discovery has found. Each kind has a budget of its own. */

import type { Reruns } from "../../../check/checkers/reruns.ts";
import { notTested } from "../../../text/notes.ts";
import { isRead, nameOf } from "../call.ts";
import type { TableRoles } from "../checks/table-roles.ts";
import type { Discovery, WorkingRequest } from "../requests/discovery.ts";
import { hasEffect } from "../requests/trials.ts";
import type { AppRunner, Experiment } from "../runner/runner.ts";
import type { Candidates } from "../search/candidates.ts";
import { conflict, footprintOf } from "../search/conflicts.ts";
import type { Findings } from "../search/findings.ts";
import { type OperationPair, searchRaces } from "../search/races.ts";
import { isListed } from "../settings.ts";
import { isEnabled, isPossible, testKinds } from "../test-kinds.ts";
import { faultsAtCalls, searchRetries } from "./client-retries.ts";
import { deliveriesOf, likelyWebhooksIn } from "./deliveries.ts";
import { mayHoldLocks, searchLockOrder } from "./lock-order.ts";
import { oppositeOrdersOf } from "./opposite-orders.ts";
import { connectionCountOf, searchPool } from "./pools.ts";
import { findRefusals } from "./refusals.ts";
import { readPairsOf, searchSharedState } from "./shared-state.ts";
import { searchStartUp } from "./start-up.ts";
import { searchDeliveries } from "./webhooks.ts";

export interface HazardSearch {
  readonly runner: AppRunner;
  readonly reruns: Reruns;
  readonly discovery: Discovery;
  readonly candidates: Candidates;
  /** Gets the findings, the observations and the notes. */
  readonly findings: Findings;
  readonly tableRoles: TableRoles;
  /** For each kind, in the unit of `AppRunner.cost`. */
  readonly budget: number;
}

export function* searchHazards(search: HazardSearch): Experiment<void> {
  const { runner, reruns, findings } = search;
  const withOneClient = reruns.clients.length < 2 ? "the scenario has only one client" : undefined;
  const kinds = [
    ["start-up", withOneClient, () => searchStartUp(runner, findings, reruns)],
    ["inputs", withOneClient, () => pairRefusals(search)],
    ["retries", undefined, () => retryWrites(search)],
    ["deadlocks", withOneClient, () => provokeDeadlocks(search)],
  ] as const;
  yield* deliverWebhooks(search);
  for (const [kind, whyNot, run] of kinds) {
    // `notesOnKinds` names those that are off or impossible.
    if (!isEnabled(runner.settings, kind) || !isPossible(runner.can, kind)) continue;
    if (whyNot === undefined) yield* run();
    else findings.notes.add(notTested(`${testKinds[kind]}, because ${whyNot}`));
  }
}

/** Overlaps each request that stores nothing with another of its operation. It follows the search for races, which finds more. */
export function* overlapReads(search: HazardSearch): Experiment<void> {
  const { runner, reruns, discovery, findings } = search;
  if (!isEnabled(runner.settings, "reads")) return;
  if (reruns.clients.length < 2) {
    findings.notes.add(notTested(`${testKinds.reads}, because the scenario has only one client`));
    return;
  }
  // A POST that changes no database may still write to memory, unless rewinding has shown that the app keeps no state there.
  const reads = distinctRequestsOf(search).filter(
    ({ template, activity }) =>
      activity.steps.length + activity.waits > 0 &&
      (isRead(template) || (runner.rewinds && !hasEffect(activity) && !discovery.authentication.has(template.f))),
  );
  yield* withinBudget(search, "overlapping reads of", reads, (one) =>
    searchSharedState(
      runner,
      findings,
      one,
      readPairsOf(one.template, discovery, reruns.clients, runner.settings.users === "shared"),
    ),
  );
}

const operationOf = ({ template }: Pick<WorkingRequest, "template">): string => template.f;

/** Tests one request after another, and notes those that the budget does not reach. */
function* withinBudget<Item extends Pick<WorkingRequest, "template">>(
  { runner, findings, budget }: HazardSearch,
  what: string,
  items: readonly Item[],
  test: (item: Item) => Experiment<void>,
): Experiment<void> {
  const maxCost = runner.cost + budget;
  const left = new Set<string>();
  for (const item of items) {
    if (runner.cost < maxCost) yield* test(item);
    else left.add(nameOf(operationOf(item)));
  }
  const names = [...[...left].slice(0, 3), ...(left.size > 3 ? [`and ${left.size - 3} more`] : [])].join(", ");
  if (left.size > 0) findings.notes.add(notTested(`${what} ${names}, because the budget ended; raise \`budget\` to try more`));
}

/** The requests that are not exempt, one for each path through an operation. */
function distinctRequestsOf({ discovery, runner }: HazardSearch): WorkingRequest[] {
  const all = discovery.known.filter((one) => !isListed(runner.settings.exempt, operationOf(one)));
  const paths = all.map((one) => JSON.stringify([operationOf(one), footprintOf(one.activity)]));
  return all.filter((_, i) => paths.indexOf(paths[i]!) === i);
}

function* deliverWebhooks(search: HazardSearch): Experiment<void> {
  const { runner, reruns, discovery, findings } = search;
  const { settings } = runner;
  const miss = (place: string, what: string): void =>
    findings.observe({ code: "unsent-requests", place, text: `repeated deliveries to ${what}` });
  const operations = [...discovery.known.map(operationOf), ...discovery.unreached.keys()];
  const likely = settings.webhooks === undefined && isEnabled(settings, "retries") ? likelyWebhooksIn(operations) : [];
  if (likely.length > 0)
    findings.notes.add(
      notTested(
        `repeated deliveries to ${likely.join(", ")}; if a provider calls that, write webhooks: ${JSON.stringify(likely)}`,
      ),
    );
  const events = discovery.known.filter(
    ({ template, activity }) =>
      isListed(settings.webhooks, template.f) && (hasEffect(activity) || (!runner.rewinds && !isRead(template))),
  );
  for (const pattern of settings.webhooks ?? [])
    if (!operations.some((f) => isListed([pattern], f)))
      miss(pattern, `"${pattern}" under \`webhooks\` were not made, because it names no operation`);
  for (const f of operations.filter((one) => isListed(settings.webhooks, one) && !isRead({ f: one })))
    if (!events.some((one) => operationOf(one) === f))
      miss(
        nameOf(f),
        `${f} were not made, because no delivery changed anything; give it an example or a flow, and write \`sign\` in the app file if it needs a signature`,
      );
  const failed = new Set<string>();
  const plans = events.flatMap((event) =>
    deliveriesOf(event, discovery, settings, reruns.clients).map((plan, rank) => ({ ...event, plan, rank })),
  );
  // The user has asked for these operations by name, so they get more than the other kinds.
  yield* withinBudget(
    { ...search, budget: 4 * search.budget },
    "some deliveries to",
    plans.sort((a, b) => a.rank - b.rank),
    function* (one) {
      if (!failed.has(operationOf(one)) && (yield* searchDeliveries(runner, findings, one.plan))) failed.add(operationOf(one));
    },
  );
}

function* retryWrites(search: HazardSearch): Experiment<void> {
  const { runner, findings, candidates } = search;
  const writes = distinctRequestsOf(search)
    .filter(({ template }) => !isRead(template))
    .map((one) => ({ ...one, timeouts: faultsAtCalls(one.activity.steps, "timeout") }))
    .sort((a, b) => b.timeouts.length - a.timeouts.length);
  // A request without calls of its own may enqueue a job that makes one.
  yield* withinBudget(search, "retries of", writes, (one) =>
    searchRetries(runner, findings, candidates.alone(one), [...one.timeouts, "lost-response"]),
  );
}

function* provokeDeadlocks(search: HazardSearch): Experiment<void> {
  const { runner, reruns, discovery, findings, candidates } = search;
  const requests = distinctRequestsOf(search);
  const locking = requests
    .filter(({ template, activity }) => !isRead(template) && !discovery.authentication.has(template.f) && mayHoldLocks(activity))
    .sort((a, b) => b.activity.steps.length - a.activity.steps.length);
  yield* withinBudget(search, "the lock order of", locking, function* (write) {
    for (const alternatives of oppositeOrdersOf(write, discovery, reruns.clients)) {
      for (const plan of alternatives) {
        const result = yield* searchLockOrder(findings, plan);
        if (result.status === "held") break;
        if (result.status === "unknown")
          findings.notes.add(notTested(`the lock order of ${nameOf(operationOf(write))}, because ${result.reason}`));
        if (result.status !== "void") return;
      }
    }
  });
  const rankOf = ({ activity }: WorkingRequest): number => Number(activity.nestsConnections !== true);
  const nesting = requests.filter(({ activity }) => connectionCountOf(activity) > 1).sort((a, b) => rankOf(a) - rankOf(b));
  yield* withinBudget(search, "an exhausted pool in", nesting, (one) => searchPool(runner, findings, candidates.alone(one)));
}

function* pairRefusals(search: HazardSearch): Experiment<void> {
  const { runner, discovery, findings, candidates, tableRoles, budget } = search;
  const writes = distinctRequestsOf(search).filter(({ template }) => !isRead(template));
  const builder = discovery.trials.newBuilder();
  builder.logIn(discovery.trials.user);
  const all = [...builder.all.toReversed(), ...discovery.refused.map((template) => ({ template })), ...writes];
  const { skip = [], exempt = [] } = runner.settings;
  const operations = [...new Map(all.map((one) => [operationOf(one), one])).values()].filter(
    (one) => !isListed([...skip, ...exempt], operationOf(one)),
  );
  const refusals: WorkingRequest[] = [];
  yield* withinBudget(search, "refused requests to", operations, function* (one) {
    refusals.push(...(yield* findRefusals(operationOf(one), discovery, tableRoles)));
  });
  const pairOf = (first: WorkingRequest, second: WorkingRequest): OperationPair => ({
    first: operationOf(first),
    second: operationOf(second),
    plans: (withThird) => candidates.ofPair([first], [second], withThird),
    isGuessed: () => true,
  });
  const pairs = [
    ...refusals.map((one) => pairOf(one, one)),
    ...refusals.flatMap((one) =>
      writes
        .filter((other) => conflict(footprintOf(one.activity), footprintOf(other.activity)))
        .map((other) => pairOf(one, other)),
    ),
  ];
  if (pairs.length === 0) return;
  const races = yield* searchRaces(runner, pairs, findings, { budget, maxMembers: 2, goesDeeper: false });
  findings.notes.add(`also paired when refused, because they still write: ${[...new Set(refusals.map(operationOf))].join(", ")}`);
  for (const { first, status, reason } of races.pairs)
    if (status === "not-tried" || status === "unknown")
      findings.notes.add(notTested(`some pairs with a refused ${nameOf(first)}, because ${reason}`));
}
