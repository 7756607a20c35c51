/**
 * A world whose runs do not repeat, as those of real processes: a counter that forgets its total in two of three kills. All runs
 * share one source of randomness, so a seed does not determine the result.
 */

import type { RecordedOperation } from "../../check/checkers/recording.ts";
import type { TraceRecord } from "../../sim/model/trace.ts";
import { policies } from "../policy.ts";
import { programsIn, type World } from "../world.ts";

let [runs, kills] = [0, 0];

const toy: World = {
  runs: "protocol",
  nodeKind: "handlers",
  policy: policies.protocol,
  repeats: false,
  refuses: (fault, role) =>
    fault === "crash" && role === "counter" ? undefined : `a toy ${role} cannot get ${fault}; remove it`,
  run(_setup, { operations, faults, healAtUs }) {
    const history: RecordedOperation[] = [];
    const trace: TraceRecord[] = [{ n: 1, cause: 0, atUs: 0, node: "counter", kind: "log", message: `run ${++runs}` }];
    let total = 0;
    for (const step of [...operations, ...faults].sort((a, b) => a.atUs - b.atUs)) {
      const { id, atUs } = step;
      const at = (node: string) => ({ n: trace.length + 1, cause: 0, atUs, node });
      if ("fault" in step) {
        if (++kills % 3 !== 0) total = 0;
        trace.push({ ...at("counter"), kind: "crash", lost: 0, torn: 0, by: id });
        continue;
      }
      const { client, op: input } = step;
      if (input.f === "add") total += input["value"] as number;
      const output = input.f === "add" ? null : total;
      const [process, invoked] = [Number(client.slice(1)), 2 * history.length];
      const times = { invoked, returned: invoked + 1, invokedAtUs: atUs, returnedAtUs: atUs };
      history.push({ id, client, process, input, output, outcome: "ok", ...times });
      trace.push({ ...at(client), kind: "invoke", op: id, process, input });
      trace.push({ ...at(client), kind: "return", op: id, process, outcome: "ok", output });
    }
    const effects = new Map(faults.map(({ id }) => [id, 1]));
    return { history, trace, effects, digest: String(runs).padStart(16, "0"), events: trace.length, healAtUs, endUs: healAtUs };
  },
};

export const protocol = programsIn(toy, {
  name: "toy",
  description: "A counter outside the simulator.",
  roles: [
    { name: "counter", default: 1, min: 1 },
    { name: "proxy", default: 1, min: 1 },
  ],
  workloads: ["counter"],
  client: { target: "any", tryMs: 100, timeoutMs: 100, retry: false },
});
