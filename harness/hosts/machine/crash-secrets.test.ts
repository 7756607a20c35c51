import { expect, it } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { faults } from "../../faults/index.ts";
import { withRunMask } from "../../observations/run-mask.ts";
import { prepare } from "../../run/prepare.ts";
import { record } from "../../run/simulate.ts";
import { loadScenario } from "../../scenario/index.ts";
import type { MachineContext } from "../../sim/servers/machine.ts";
import { Secrets } from "../../text/secrets.ts";
import { workloads } from "../../workloads/index.ts";
import { causeOf } from "./crash.ts";
import { observeCrash } from "./crash-reports.ts";
import { countExit } from "./exit-rule.ts";
import { withObservations } from "./observed.ts";

const secret = "Bc3jklMn-Df4pqrSt-Gh5uvwXy";
const message = `try 2 with ${secret} failed`;

it("masks a secret before its digits are replaced, also in a world that has no mask", () => {
  const catalogue = { protocols, workloads, faults, secrets: [{ API_KEY: secret }] };
  const prepared = prepare(
    loadScenario("protocol: raft\nworkload: { key-value: { operations: 1, within: 1s } }", "s.yaml", catalogue),
    catalogue,
  );
  const ctx = { id: "n1", role: "node", whenApplied: (action: () => void) => action() } as MachineContext;
  const crash = { message, sourceLine: undefined };
  const run: typeof prepared.world.run = (...given) =>
    withObservations(() => {
      observeCrash(ctx, crash);
      countExit("node", { code: 1, lastLine: message }, undefined);
      return prepared.world.run(...given);
    });
  const { observations = [] } = record({ ...prepared, world: { ...prepared.world, run } }, 1, {});
  const texts = [...observations.map(({ text }) => text), observations[0]!.data!["cause"]];
  expect(texts).toEqual([
    "node died of try # with $API_KEY failed",
    "node exited with code 1 (try # with $API_KEY failed)",
    "try # with $API_KEY failed",
  ]);
});

it("keeps a cause whose pattern leaves the secret out", () => {
  const { mask } = new Secrets([{ API_KEY: secret }]);
  expect(withRunMask(mask, () => causeOf({ lastLine: message }))).toBe(causeOf({ lastLine: message }));
});
