/** The progress bar: runs per second, violations, time left. Only on a terminal. */

import { SingleBar } from "cli-progress";
import type { Progress } from "../../campaign/run-campaign.ts";
import { count } from "../../report/words/text.ts";

export class Status {
  private readonly bar: SingleBar | undefined;
  private readonly scenarios: number;
  private shown = false;

  constructor(scenarios: number) {
    this.scenarios = scenarios;
    if (!process.stdout.isTTY || process.env["CI"] !== undefined) return;
    this.bar = new SingleBar({
      format: "{title} {bar} {what}",
      clearOnComplete: true,
      hideCursor: true,
      barsize: 20,
    });
  }

  /** `done`: the number of finished scenarios. `sinceMs`: the start of this one, from `performance.now()`. */
  progress(name: string, done: number, sinceMs: number, { phase, runs, of, violations, time, smaller }: Progress): void {
    if (this.bar === undefined) return;
    const speed = (runs * 1000) / Math.max(1, performance.now() - sinceMs);
    const timed = phase === "run" && time !== undefined;
    // With --time the bar shows the time, as the number of runs is not known.
    const [total, value] = timed ? [Math.round(time.of), Math.min(Math.round(time.elapsed), Math.round(time.of))] : [of, runs];
    const leftMs = timed ? Math.max(0, time.of - time.elapsed) : ((of - runs) * 1000) / Math.max(1, speed);
    const left = leftMs < 120_000 ? `${Math.ceil(leftMs / 1_000)} s` : `${Math.round(leftMs / 60_000)} min`;
    const payload = {
      title: `[${done + 1}/${this.scenarios}] ${name}`,
      what:
        phase === "shrink"
          ? shrinkingText(runs, of, smaller)
          : `${timed ? runs : `${runs}/${of}`} runs, ${Math.round(speed)} per second, ${violations} violations, ${left} left`,
    };
    if (!this.shown) this.bar.start(total, value, payload);
    else {
      this.bar.setTotal(total);
      this.bar.update(value, payload);
    }
    this.shown = true;
  }

  clear(): void {
    if (this.shown) this.bar?.stop();
    this.shown = false;
  }
}

/** "shrinking failures: 1 of 3 done; 640 runs so far, 5 operations and 1 fault left" */
export function shrinkingText(done: number, of: number, [first]: Progress["smaller"] = []): string {
  const text = `shrinking failures: ${done} of ${of} done`;
  if (first === undefined) return text;
  return `${text}; ${count(first.runs, "run")} so far, ${count(first.operations, "operation")} and ${count(first.faults, "fault")} left`;
}
