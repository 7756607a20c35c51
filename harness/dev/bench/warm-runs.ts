/** Times a warm simulated run of a scenario beside the same run on real processes. */

import { row } from "./common.ts";
import { timePassingRun } from "./timed-command.ts";

/**
 * A warm run is the difference between a command with several runs and one with a single run, divided by the runs that it adds.
 * `scenario`: the arguments that select it. `prefix`: a command that starts seedquake, such as taskset.
 */
export function compareWithLive(
  name: string,
  folder: string,
  scenario: readonly string[],
  runs: { readonly simulated: number; readonly live: number },
  prefix: readonly string[] = [],
): void {
  function warmSeconds(world: string, count: number, flags: readonly string[]): number {
    const seconds = (total: number, before?: readonly string[]): number =>
      timePassingRun(folder, [...scenario, "--runs", String(total), ...flags], before).elapsedSeconds;
    // Fills the caches.
    seconds(1);
    const [one, all] = [seconds(1, prefix), seconds(count, prefix)];
    const warm = (all - one) / (count - 1);
    row(`${name}, ${world}`, `${warm.toFixed(2)} s a run`, `the command takes ${one} s for 1 run, ${all} s for ${count}`);
    return warm;
  }
  const simulated = warmSeconds("simulated", runs.simulated, []);
  const live = warmSeconds("--live", runs.live, ["--live"]);
  row("--live takes", `${(live / simulated).toFixed(1)} times as long`);
}
