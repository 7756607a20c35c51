/** The operations and faults that a scenario generates, as separate fast-check arbitraries for your own properties. */

import type * as fc from "fast-check";
import type { Cluster, Fault, Params } from "../../faults/fault.ts";
import type { NodeId } from "../../protocol.ts";
import { didYouMean } from "../../text/suggest.ts";
import type { PlannedOperation, Workload } from "../../workloads/workload.ts";

/** A fault with everything generated except its time. */
export interface DrawnFault {
  /** The fault word. */
  readonly fault: string;
  readonly params: Params;
}

/**
 * The operations of one run of a workload. `settings` is what a scenario writes under the workload's name (`{ operations: 20,
 * within: "5s" }`). There are exactly as many operations as the settings specify, and values are generated without bias.
 * @throws an Error whose message says what is wrong with the settings
 */
export function operationsArbitrary(
  workload: Workload,
  settings: unknown,
  clients: readonly NodeId[],
): fc.Arbitrary<readonly PlannedOperation[]> {
  const read = workload.schema.safeParse(settings);
  if (!read.success) throw new Error(`${workload.name}: ${formatIssues(read.error)}`);
  const [problem] = workload.check(read.data);
  if (problem !== undefined) throw new Error(`${workload.name}, at ${problem.path.join(".")}: ${problem.message}`);
  return workload.draw(read.data, clients);
}

/**
 * A fault as a scenario writes it, without its times (`{ crash: "minority" }`, `{ partition: "halves" }`): its target and its
 * parameters are generated as for a run.
 * @throws an Error whose message says that there is no such fault, or why it does not fit the cluster
 */
export function faultArbitrary(item: object, cluster: Cluster, faults: readonly Fault[]): fc.Arbitrary<DrawnFault> {
  const words = faults.map(({ word }) => word);
  const fault = faults.find(({ word }) => Object.hasOwn(item, word));
  if (fault === undefined) {
    const [key = "nothing"] = Object.keys(item);
    throw new Error(`expected a fault with its target, such as { crash: "any" }, found ${key}; ${didYouMean(key, words)}`);
  }
  const read = fault.schema.safeParse(item);
  if (!read.success) throw new Error(`${fault.word}: ${formatIssues(read.error)}`);
  const [problem] = fault.check(read.data, cluster);
  if (problem !== undefined) throw new Error(`${fault.word}, at ${problem.path.join(".")}: ${problem.message}`);
  return fault.draw(read.data, cluster).map((params) => ({ fault: fault.word, params }));
}

function formatIssues({
  issues,
}: {
  readonly issues: readonly { readonly path: readonly PropertyKey[]; readonly message: string }[];
}): string {
  return issues
    .map(({ path, message }) => (path.length === 0 ? message : `at ${path.map(String).join(".")}: ${message}`))
    .join("; ");
}
