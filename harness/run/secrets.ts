/**
 * Keeps secrets out of the results of a task. Checkers see the real values. What they return is masked before it reaches a report, the console,
 * a journal or a queue.
 */

import { CodedError } from "../codes.ts";
import { worldOf } from "../scenario/catalogue.ts";
import { type Catalogue, protocolOf } from "../scenario/index.ts";
import { oldSystemOf } from "../scenario/servers/old.ts";
import { credentialsInData, type Variables } from "../text/credentials.ts";
import { DataMask, isPlainObject, mapTexts, mayBeIdentifier } from "../text/masked-values.ts";
import { hiddenSegment } from "../text/route.ts";
import { type Mask, Secrets } from "../text/secrets.ts";
import type { Plan, Scenario } from "../worlds/scenario.ts";

/** A counterexample refers to a secret that no longer exists. */
export class SecretError extends CodedError {}

export interface ScenarioSecrets {
  /** All that results must not show. */
  readonly all: Secrets;
  /** Those that are known before any run, so that a file can refer to them. */
  readonly given: Secrets;
  /** Whether the system under test has any of its own. The others are only in the environment of this process. */
  readonly hasOwn: boolean;
}

interface FurtherSecrets {
  /** See `SecretsOptions`. */
  readonly names?: readonly string[];
  /** Those that runs have given to processes. */
  readonly learned?: readonly Variables[];
  /** Those of the environment, which the system may never see. */
  readonly outer?: readonly Variables[] | undefined;
  /** Whether the system reads files that seedquake does not know, and so counts as having secrets. */
  readonly mayHaveOthers?: boolean;
}

/** `own`: the secrets that the system under test is known to get. */
export function maskingOf(
  own: readonly Variables[],
  { names, learned = [], outer = [], mayHaveOthers }: FurtherSecrets = {},
): ScenarioSecrets {
  const hasOwn = mayHaveOthers === true || !new Secrets([...own, ...learned], { names }).isEmpty;
  // Otherwise a result would differ on a machine that has an unrelated token in its environment, or a password that is a plain word.
  const options = { names, hidesTokens: mayHaveOthers === true ? ("always" as const) : hasOwn };
  const known = [...own, ...new Secrets(outer, options).distinctive];
  const given = new Secrets(known, options);
  return { all: learned.length === 0 ? given : new Secrets([...known, ...learned], options), given, hasOwn };
}

/** Tasks of one scenario follow each other, and a mask is costly to make. */
let last: { readonly key: string; readonly catalogue: Catalogue; readonly secrets: ScenarioSecrets } | undefined;

/** The secrets of a scenario and its system, as far as they are known by now, and those of the environment. */
export function secretsOf(scenario: Scenario, catalogue: Catalogue): ScenarioSecrets {
  const world = worldOf(protocolOf(scenario, catalogue));
  const { args, old, workload } = scenario;
  // The options of a protocol are numbers and choices that its code lists. Those of other systems are variables.
  const settings = [world.runs === "protocol" ? {} : [scenario.options, old?.options], args, old?.args, workload.settings];
  const names = [
    ...scenario.servers.map(({ id }) => id),
    ...scenario.clients,
    scenario.file,
    workload.name,
    ...scenario.check,
    ...(world.publicNames ?? []),
  ];
  const learned = world.learnedSecrets ?? [];
  const key = JSON.stringify([scenario.protocol, old?.protocol, workload.name, settings, names, learned.length]);
  if (last?.key === key && last.catalogue === catalogue) return last.secrets;
  const own: Variables[] = [
    ...(world.secrets ?? []),
    ...(oldSystemOf(scenario, catalogue)?.world?.secrets ?? []),
    ...(catalogue.workloads.find(({ name }) => name === workload.name)?.secrets?.(workload.settings, catalogue.documents ?? {}) ??
      []),
    ...credentialsInData(settings),
  ];
  last = { key, catalogue, secrets: maskingOf(own, { names, learned, outer: catalogue.secrets }) };
  return last.secrets;
}

const wordsIn = (text: string): ReadonlySet<string> => new Set(text.split(/\s+/));

/** Fields that hold the system's own data, in which any key, number or list of bytes may be a secret. */
const dataFields = wordsIn("output body form headers value data rows decoded shown");
/** The same, but these also have numbers that reports depend on, such as those of a segment. */
const messageFields = wordsIn("message meant changed");
/** Outside such data, a word in these fields is an identifier that reports depend on, even if a password such as "fail" equals it. */
const identifierFields = wordsIn(
  "by call channel check code f family fate fault how id kind language model op outcome phase tcp type unknownCode verb verdict why world",
);

/** Other keys come from the system, as those of a count by the names of facts do. */
const isFieldName = (key: string): boolean => /^[a-z]{1,12}(?:[A-Z][a-z]+)*$/.test(key);

/** A copy of a task's result without secrets. The operations and faults of a plan keep references to them, so that it can be replayed. */
export function withoutSecrets<Result>(result: Result, { all, given, hasOwn }: ScenarioSecrets): Result {
  if (all.isEmpty) return result;
  const masksFor = (opaque: "searched" | "dropped") => ({
    data: new DataMask(all.mask, { masksNumbers: true, opaque: hasOwn ? opaque : undefined }),
    other: new DataMask(all.mask, { opaque: hasOwn ? opaque : undefined }),
  });
  const inTrace = masksFor("dropped");
  // No file can refer to a secret that only a run has learned.
  const hidden = (segment: string): string =>
    segment.includes("{{secret:") || all.mask(segment) === segment ? segment : hiddenSegment;
  const inPlan = { operation: given.refer, request: (name: string) => given.refer(name).replace(/(?<=\/)[^/\s]+/g, hidden) };
  const visit = (value: unknown, key: string, masks: typeof inTrace): unknown => {
    if (dataFields.has(key)) return masks.data.value(value);
    if (messageFields.has(key)) return masks.other.value(value);
    if (typeof value === "string") return identifierFields.has(key) && mayBeIdentifier(value) ? value : masks.other.text(value);
    if (Array.isArray(value)) return value.map((item) => visit(item, key, masks));
    if (!isPlainObject(value)) return value;
    if (key === "scenario") return withPlan(value as unknown as Scenario, inPlan);
    // Paths and hashes of installed files, which later runs compare with their own.
    if (key === "inputs" && "processor" in value) return value;
    if ("healAtUs" in value && "operations" in value) return mapPlan(value as unknown as Plan, inPlan);
    return Object.fromEntries(
      Object.entries(value).map(([name, field]) => [
        isFieldName(name) ? name : all.mask(name),
        visit(field, name, name === "trace" ? inTrace : masks),
      ]),
    );
  };
  return visit(result, "", masksFor("searched")) as Result;
}

/**
 * A counterexample with the secrets that its plan refers to.
 * @throws SecretError if one of them no longer exists.
 */
export function withSecrets(scenario: Scenario, catalogue: Catalogue): Scenario {
  if (!JSON.stringify(scenario.explicit?.plan ?? {}).includes("{{secret:")) return scenario;
  const secrets = secretsOf(scenario, catalogue).given;
  const onMissing = (id: string): never => {
    throw new SecretError(
      `${scenario.file}: the plan refers to {{secret:${id}}}, but that value is in no env file, HAR file, setting or variable of the environment; restore it there, at its former position if it is in a list, or replace the reference with the value`,
      "unknown-name",
    );
  };
  const resolve: Mask = (text) => secrets.resolve(text, onMissing);
  return withPlan(scenario, { operation: resolve, request: resolve });
}

/** For the texts of an operation, and for the name of a request at which a fault is aimed. */
type PlanMasks = Readonly<Record<"operation" | "request", Mask>>;

function withPlan(scenario: Scenario, change: PlanMasks): Scenario {
  const { explicit } = scenario;
  return explicit === undefined ? scenario : { ...scenario, explicit: { ...explicit, plan: mapPlan(explicit.plan, change) } };
}

/** A method with a path. A reference may stand for a whole one. */
const isRoute = (name: string): boolean => name.includes(" ") || name.includes("{{secret:");

function mapPlan(plan: Plan, change: PlanMasks): Plan {
  const operations = plan.operations.map((planned) => {
    const op = mapTexts(planned.op, change.operation);
    // The name of an operation is the workload's own word, unless it is a method with a path.
    return { ...planned, op: isRoute(planned.op.f) ? op : { ...op, f: planned.op.f } };
  });
  return { ...plan, operations, faults: mapTexts(plan.faults, (text) => (isRoute(text) ? change.request(text) : text)) };
}
