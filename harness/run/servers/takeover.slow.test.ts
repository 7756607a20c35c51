/** The failover that seed 1 times, with the installed Redis and a Sentinel. */

import { join } from "node:path";
import { expect, it } from "vitest";
import { composeProject } from "../../hosts/containers/common/testing/compose-project.ts";
import { installedFiles, shellFiles } from "../../hosts/images/testing/build.ts";

const layers = () => [shellFiles(), installedFiles(["redis-server"]), [{ name: "data", type: "directory" as const }]];
const { folder, write, read, describe, seedquake } = composeProject(() => [
  { name: "redis:7", layers: layers(), settings: { WorkingDir: "/data" } },
]);

/** `starts`: how often a server began to listen, in all runs. */
async function run(cache: string, seed: number) {
  const calls = write("calls.txt", "");
  const variables = { SEEDQUAKE_CACHE: join(folder, cache), SEEDQUAKE_STRACE: join(folder, calls) };
  const { said } = await seedquake(`run s.yaml --workers 1 --shrink none --runs 1 --seed ${seed} --verbose`, variables);
  const digest = /"digest": ?"(\w+)"/.exec(read("reports/summary.json"))?.[1];
  return { said, digest, starts: read(calls).match(/ listen\(/g)!.length };
}

it("is used by later seeds, which make the same runs if they have to time it themselves", { timeout: 300_000 }, async () => {
  const server = (options: string): object => ({
    image: "redis:7",
    command: `redis-server --protected-mode no --hz 1 --repl-diskless-sync-delay 0 ${options}`,
  });
  const settings = ["resolve-hostnames yes", "monitor m a 6379 1", "down-after-milliseconds m 2000"];
  const script = `printf 'sentinel %s\\n' '${settings.join("' '")}' >s.conf; exec redis-server s.conf --sentinel`;
  describe(
    { services: { a: server(""), b: server("--replicaof a 6379"), s: { image: "redis:7", command: ["sh", "-c", script] } } },
    {
      connect: "redis://a,b?wait=off",
      workload: { "set-full": { operations: 10, within: "1s" } },
      faults: ["tolerated"],
      check: ["invariants"],
      settle: "10s",
    },
  );
  // Sentinel learns of the replica only 10 s after its start, and cannot fail over before that.
  expect((await run("warm", 1)).said).toMatch(
    /primary is cut off.*the longest fault kept a server down or cut off for \d(\.\d+)?s/,
  );
  const [warm, cold] = [await run("warm", 2), await run("cold", 2)];
  // The plan of such a run has the time of the failover.
  expect(warm.said).toMatch(/runs by profile: 1 reactive/);
  expect(cold.digest).toBe(warm.digest);
  // No run restarts a server, so these are the starts of a single run.
  expect(warm.starts).toBe((await run("warm", 1)).starts);
  expect(cold.starts).toBeGreaterThanOrEqual(3 * warm.starts);
});
