/** Explicit scenarios: one run with its whole plan written out. */

import type * as fc from "fast-check";
import type { Params } from "../faults/fault.ts";
import { definedFields } from "../text/fields.ts";
import { flow } from "../text/flow.ts";
import { parseDuration } from "../text/units.ts";
import { randomFrom } from "../workloads/random.ts";
import type { Op, PlannedOperation } from "../workloads/workload.ts";
import { withSettleOf } from "../worlds/outages.ts";
import { withChoices } from "../worlds/run-choices.ts";
import type { FaultItem, Plan, RunChoices, Scenario } from "../worlds/scenario.ts";
import { startOf } from "../worlds/servers/first-start.ts";
import { type Catalogue, clusterOf, faultOf, protocolOf, workloadOf, worldOf } from "./catalogue.ts";
import { explicitAllow } from "./implied-allowances.ts";
import { healAt } from "./plan/plan.ts";
import { sized } from "./plan/sizes.ts";
import { describeValue, type Path, type Report } from "./problems/problems.ts";
import type { ScenarioFile } from "./schema.ts";
import { edition } from "./stored/edition.ts";
import { currentFormat, isMarkedExplicit } from "./stored/format.ts";
import { isBound } from "./values/limits.ts";

/** Keys that only explicit scenarios have. */
const keys = [
  "edition",
  "violated",
  "found-in",
  "seed",
  "boot-seed",
  "skip-starts",
  "start-offsets",
  "health-checks",
  "ending",
  "watch",
  "final-round",
  "final-edits-after",
  "heal",
  "plan",
  "inputs",
] as const;

/** Whether the file is explicit. Reports a file that has only some of the keys of one. */
export function isExplicit(file: ScenarioFile, report: Report): boolean {
  if (isMarkedExplicit(file)) {
    for (const key of ["seed", "plan"] as const) {
      if (file[key] !== undefined) continue;
      report(["format"], "explicit", `an explicit scenario needs the key "${key}"; add it, or remove "format"`, "key");
    }
    return true;
  }
  for (const key of keys) {
    if (file[key] === undefined) continue;
    const isForRuns = key === "seed" && file.plan === undefined;
    const instead = isForRuns
      ? "remove it, and choose the first seed with the option --seed"
      : `add "format: ${currentFormat}", or remove the key`;
    report([key], "explicit", `only an explicit scenario has this key; ${instead}`, "key");
  }
  return false;
}

/** `raw` is the plan as the file writes it, so that the fields of each operation keep their order. */
export function readPlan(file: ScenarioFile, raw: unknown, scenario: Scenario, catalogue: Catalogue, report: Report): Plan {
  const { operationSchema } = workloadOf(scenario, catalogue);
  const ids = new Set<string>();
  const operations = (file.plan ?? []).map((planned, i) => {
    const path = ["plan", i];
    if (ids.has(planned.id))
      report([...path, "id"], "named-twice", `another operation also has the id "${planned.id}"; give each operation its own id`);
    ids.add(planned.id);
    if (!scenario.clients.includes(planned.client)) {
      report(
        [...path, "client"],
        "unknown-name",
        `there is no client "${planned.client}"; expected one of ${scenario.clients.join(", ")}`,
      );
    }
    const written = (raw as Record<string, unknown>[])[i]!;
    const { via, ...withoutVia } = written;
    const hasVia = via !== undefined;
    if (hasVia && !scenario.servers.some(({ id }) => id === via))
      report(
        [...path, "via"],
        "unknown-name",
        `there is no server ${describeValue(via)}; expected one of ${scenario.servers.map(({ id }) => id).join(", ")}`,
      );
    const op = readOperation(hasVia ? withoutVia : written, path, report);
    for (const issue of operationSchema?.safeParse(op, { reportInput: true }).error?.issues ?? []) {
      const found = issue.code === "unrecognized_keys" ? `the key ${describeValue(issue.keys[0])}` : describeValue(issue.input);
      report([...path, ...issue.path.map(String)], "explicit", `${issue.message}, found ${found}`);
    }
    return {
      id: planned.id,
      client: planned.client,
      atUs: parseDuration(planned.at)!,
      op,
      ...(hasVia && { via: via as string }),
    };
  });
  const cluster = { ...clusterOf(scenario, catalogue), isExplicit: true };
  const faults = scenario.faults.map((item, i) => {
    const fault = faultOf(item.fault, catalogue);
    const [params, ...others] = sampleCount(fault.draw(item.item, cluster));
    if (others.length > 0) {
      const one = flow(fault.explicit(params!, cluster));
      report(
        ["faults", i],
        "explicit",
        `an explicit scenario cannot have random values, and this fault has several possible targets; write one of them, such as ${one}`,
      );
    }
    const { when, for: length } = item;
    return {
      id: item.id,
      fault: item.fault,
      atUs: "at" in when ? when.at.minUs : 0,
      ...("moment" in when ? { moment: { ...when.moment, nth: when.moment.nth.min } } : {}),
      ...(length === undefined ? {} : { forUs: length.minUs }),
      params: params!,
    };
  });
  const withinUs = workloadOf(scenario, catalogue).withinUs(scenario.workload.settings);
  const healAtUs = file.heal === undefined ? healAt(withinUs, faults, scenario.faults) : parseDuration(file.heal)!;
  return { operations, faults, healAtUs, ...optionalKeysOf(file), ...readStartOffsets(file, scenario, catalogue, report) };
}

function optionalKeysOf({
  "boot-seed": bootSeed,
  "skip-starts": skipsStarts,
  "final-round": finalRound,
  "final-edits-after": finalEditsAfter,
  ending,
  "health-checks": healthChecks,
  watch,
}: ScenarioFile): Pick<Plan, "bootSeed" | "skipsStarts" | "finalRound" | "finalEditsAfterUs" | keyof RunChoices> {
  const finalEditsAfterUs = finalEditsAfter === undefined ? undefined : parseDuration(finalEditsAfter);
  return definedFields({ bootSeed, skipsStarts, finalRound, finalEditsAfterUs, ending, healthChecks, watch });
}

/** Under `--live`, real processes start as fast as they can. */
function readStartOffsets(
  file: ScenarioFile,
  scenario: Scenario,
  catalogue: Catalogue,
  report: Report,
): Pick<Plan, "startOffsetsUs"> {
  const written = file["start-offsets"];
  const { nodeJsRoles = [], isLive } = worldOf(protocolOf(scenario, catalogue));
  if (written === undefined || isLive === true) return {};
  const known = scenario.servers.flatMap(({ id, role }) => (nodeJsRoles.includes(role) ? id : []));
  const instead = known.length === 0 ? "remove the key" : `expected one of ${known.join(", ")}`;
  for (const node of Object.keys(written).filter((one) => !known.includes(one)))
    report(["start-offsets", node], "unknown-name", `there is no Node.js server "${node}"; ${instead}`, "key");
  return { startOffsetsUs: Object.fromEntries(Object.entries(written).map(([node, time]) => [node, parseDuration(time)!])) };
}

function readOperation(raw: object, path: Path, report: Report): Op {
  const { id: _id, client: _client, at: _at, op, ...fields } = raw as Readonly<Record<string, unknown>>;
  if (op !== undefined) {
    const others = Object.keys(fields);
    if (others.length > 0) {
      report(
        [...path, others[0]!],
        "explicit",
        `expected all fields of the operation under "op", found "${others[0]}" next to it`,
        "key",
      );
    }
    return op as Op;
  }
  if (typeof fields["f"] !== "string") {
    report(
      [...path, "f"],
      "explicit",
      `expected the name of the operation, such as "f: write", found ${describeValue(fields["f"])}`,
    );
  }
  return fields as Op;
}

/** The different results of a few samples. There is only one when the item leaves nothing to chance. */
function sampleCount(params: fc.Arbitrary<Params>): readonly Params[] {
  const generated = [1, 2, 3, 4, 5, 6, 7, 8].map((start) => {
    let state = start;
    const next = (): number => {
      // This generator reaches every 32-bit number, so that no rejection loop runs forever.
      state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
      return state;
    };
    return params.generate(randomFrom(next), undefined).value;
  });
  return [...new Map(generated.map((one) => [JSON.stringify(one), one])).values()];
}

function explicitFaults(scenario: Scenario, plan: Plan, catalogue: Catalogue): FaultItem[] {
  const cluster = clusterOf(scenario, catalogue);
  return plan.faults.map(({ id, fault, atUs, moment, forUs, params }): FaultItem => {
    const lasting = forUs === undefined ? {} : { for: { minUs: forUs, maxUs: forUs } };
    const { explicit, schema } = faultOf(fault, catalogue);
    return {
      id,
      fault,
      item: schema.parse(explicit(params, cluster)),
      when:
        moment === undefined
          ? { at: { minUs: atUs, maxUs: atUs } }
          : { moment: { ...moment, nth: { min: moment.nth, max: moment.nth } } },
      ...lasting,
      line: scenario.line,
    };
  });
}

/** The explicit scenario of one plan and one seed: a single run in which nothing is generated. */
export function asExplicit(scenario: Scenario, seed: number, plan: Plan, catalogue: Catalogue): Scenario {
  // The result describes one run of one case, so names of cases and minima over many runs do not apply.
  // Zones only name targets, and here every target is written out.
  const {
    expect,
    case: _case,
    aliases: _aliases,
    strategy: _strategy,
    zones: _zones,
    from: _from,
    regression: _regression,
    failsIfStale: _stale,
    recorded: _recorded,
    variations: _variations,
    outOfReach: _outOfReach,
    openOptions: _open,
    openWithSteadyTimers: _steady,
    longestOutageUs: _longest,
    hasExtraClients: _extra,
    hasDefaultSettle: _default,
    supports: _supports,
    violated: _violated,
    ...own
  } = withSettleOf(sized(scenario, seed), plan);
  const {
    options = scenario.options,
    profile: _profile,
    steps: _steps,
    longOutage: _long,
    hasQuietPhase: _quiet,
    reactive,
    start: ownStart,
    ...rest
  } = plan;
  // Shrinking may have removed a server. A reactive plan that was not played only has operations to choose from.
  const directed = ({ via, ...one }: PlannedOperation): PlannedOperation =>
    via !== undefined && own.servers.some(({ id }) => id === via) ? { ...one, via } : one;
  const planned = { ...rest, operations: reactive === undefined ? rest.operations.map(directed) : [] };
  const protocol = protocolOf(scenario, catalogue);
  const start = ownStart ?? startOf({ scenario, protocol }, seed);
  return {
    ...own,
    ...(start && { start }),
    options,
    faults: explicitFaults(scenario, plan, catalogue),
    expect: expect.kind === "valid" ? { kind: "valid" } : { ...expect, within: 1 },
    require: { answeredPpm: 0 },
    reach: [],
    limits: scenario.limits.filter(isBound),
    ...explicitAllow(scenario),
    runs: 1,
    edition,
    explicit: { seed, plan: withChoices({ protocol }, planned, seed) },
  };
}

/** Whether a field of the operation has a name that an item of the plan cannot hold. Such an operation is written under `op:`. */
export function isHidden({ op }: PlannedOperation): boolean {
  return ["id", "client", "at", "via", "op", "__proto__"].some((key) => Object.hasOwn(op, key));
}
