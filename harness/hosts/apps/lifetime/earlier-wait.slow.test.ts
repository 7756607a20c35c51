/** A replica of the installed Redis that never finds its primary after a restart. */

import { expect, it } from "vitest";
import { composeProject } from "../../containers/common/testing/compose-project.ts";
import { installedFiles, shellFiles } from "../../images/testing/build.ts";

const layers = () => [shellFiles(), installedFiles(["redis-server"]), [{ name: "data", type: "directory" as const }]];
const { read, describe, seedquake } = composeProject(() => [
  { name: "redis:7", layers: layers(), settings: { WorkingDir: "/data" } },
]);

it("is waited for only once, also by the counterexample", { timeout: 200_000 }, async () => {
  const server = "exec redis-server --protected-mode no --hz 1 --repl-diskless-sync-delay 0";
  const service = (script: string): object => ({ image: "redis:7", command: ["sh", "-c", script], volumes: ["/data"] });
  const replica = `[ -e seen ] && ${server} --replicaof a 1; touch seen; sync; ${server} --replicaof a 6379`;
  describe(
    { services: { a: service(server), b: service(replica) } },
    {
      connect: "redis://a,b?wait=off",
      workload: { "set-full": { operations: 10, within: "1s" } },
      supports: ["persistence"],
      faults: ["tolerated"],
      check: ["invariants"],
    },
  );
  const { said } = await seedquake("run s.yaml --workers 1 --shrink none --seed 2");
  expect(said).toMatch(/found at seed 2, to be repeated: s: liveness is violated: b failed/);
  const counterexample = /reports\/\S+counterexample.yaml/.exec(said)![0];
  const healMs = 1_000 * Number(/^heal: ([\d.]+)s/m.exec(read(counterexample))![1]);
  const endMs = Number(/([\d.]+) ms +liveness is violated/.exec(said)![1]);
  expect(healMs).toBeGreaterThan(120_000);
  expect(endMs - healMs).toBeLessThan(60_000);
  expect((await seedquake(`replay ${counterexample}`)).said).toContain("the digest matches");
});
