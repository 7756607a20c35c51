/**
 * Keeps a scenario's secrets out of its results: the values of its .env files and the credentials in its HAR file. Checkers see
 * the real values. What they return is masked before it reaches a report, the console, a journal or a queue.
 */

import { CodedError } from "../../codes.ts";
import { worldOf } from "../../scenario/catalogue.ts";
import { type Catalogue, protocolOf } from "../../scenario/index.ts";
import { oldSystemOf } from "../../scenario/servers/old.ts";
import { forReaders, type Mask, Secrets } from "../../text/secrets.ts";
import type { Plan, Scenario } from "../../worlds/scenario.ts";

/** A counterexample refers to a secret that no longer exists. */
export class SecretError extends CodedError {}

/** The secrets of a scenario, which may be none. */
export function secretsOf(scenario: Scenario, catalogue: Catalogue): Secrets {
  const workload = catalogue.workloads.find(({ name }) => name === scenario.workload.name);
  const { secrets = [], publicNames } = worldOf(protocolOf(scenario, catalogue));
  const nodes = [...scenario.servers.map(({ id }) => id), ...scenario.clients];
  const variables = [
    ...secrets,
    ...(oldSystemOf(scenario, catalogue)?.world?.secrets ?? []),
    ...(workload?.secrets?.(scenario.workload.settings, catalogue.documents ?? {}) ?? []),
  ];
  return new Secrets(variables, (value) => nodes.some((id) => id.includes(value)), publicNames);
}

/** Fields that hold the app's own data, in which any key or value may be a secret. */
const dataFields: ReadonlySet<string> = new Set([
  "output",
  "body",
  "form",
  "headers",
  "value",
  "data",
  "rows",
  "decoded",
  "shown",
]);
/** Outside such data, a single word in these fields is an identifier that reports depend on, even if a password such as "fail" equals it. */
const identifierFields: ReadonlySet<string> = new Set(
  `by call channel check code digest f family fate fault foundDigest goals how id kind language op outcome phase site tcp type unknownCode
  unnamedFaults verb verdict why world`.split(/\s+/),
);

/** Signatures and goals are made of these fields, and of a sentence without a code. Public names stay masked in them, as baselines have them. */
const storedFields: ReadonlySet<string> = new Set([
  "signature",
  "symptom",
  "cause",
  "waitsIn",
  "name",
  "goals",
  "facts",
  "data",
  "site",
]);

/** A copy of a task's result without secrets. The operations of a plan keep references to them, so that it can be replayed. */
export function withoutSecrets<Result>(result: Result, secrets: Secrets): Result {
  const visit = (value: unknown, key: string, isData: boolean, mask: Mask): unknown => {
    if (typeof value === "string") return !isData && identifierFields.has(key) && !value.includes(" ") ? value : mask(value);
    if (typeof value === "number" && isData) return secrets.mask(`${value}`).startsWith("$") ? secrets.mask(`${value}`) : value;
    if (Array.isArray(value)) return value.map((item) => visit(item, key, isData, mask));
    if (!isPlain(value)) return value;
    if (!isData && key === "scenario") return withOperations(value as unknown as Scenario, secrets.refer);
    // Paths and hashes of installed files, which later runs compare with their own.
    if (!isData && key === "inputs" && "processor" in value) return value;
    if (!isData && "healAtUs" in value && "operations" in value) return mapOperations(value as unknown as Plan, secrets.refer);
    const isStored = (name: string): boolean => storedFields.has(name) || (name === "sentence" && value["code"] === undefined);
    return Object.fromEntries(
      Object.entries(value).map(([name, field]) => [
        isData ? secrets.mask(name) : name,
        visit(field, name, isData || dataFields.has(name), isStored(name) ? secrets.mask : mask),
      ]),
    );
  };
  return secrets.isEmpty ? result : (visit(result, "", false, forReaders(secrets.mask)) as Result);
}

/**
 * A counterexample with the secrets that its operations refer to.
 * @throws SecretError if one of them no longer exists.
 */
export function withSecrets(scenario: Scenario, catalogue: Catalogue): Scenario {
  if (!JSON.stringify(scenario.explicit?.plan.operations ?? []).includes("{{secret:")) return scenario;
  const secrets = secretsOf(scenario, catalogue);
  const onMissing = (id: string): never => {
    throw new SecretError(
      `${scenario.file}: an operation refers to {{secret:${id}}}, but neither the app's envFile nor the HAR file has that value; restore the file, or replace the reference with the value`,
      "unknown-name",
    );
  };
  return withOperations(scenario, (text) => secrets.resolve(text, onMissing));
}

function withOperations(scenario: Scenario, change: Mask): Scenario {
  const { explicit } = scenario;
  return explicit === undefined
    ? scenario
    : { ...scenario, explicit: { ...explicit, plan: mapOperations(explicit.plan, change) } };
}

function mapOperations(plan: Plan, change: Mask): Plan {
  const visit = (value: unknown): unknown => {
    if (typeof value === "string") return change(value);
    if (Array.isArray(value)) return value.map(visit);
    return isPlain(value) ? Object.fromEntries(Object.entries(value).map(([key, field]) => [key, visit(field)])) : value;
  };
  const operations = plan.operations.map((planned) => {
    const op = visit(planned.op) as typeof planned.op;
    // The name of an operation is the workload's own word, unless it is a method with a path.
    return { ...planned, op: planned.op.f.includes(" ") ? op : { ...op, f: planned.op.f } };
  });
  return { ...plan, operations };
}

function isPlain(value: unknown): value is Readonly<Record<string, unknown>> {
  return Object.prototype.toString.call(value) === "[object Object]";
}
