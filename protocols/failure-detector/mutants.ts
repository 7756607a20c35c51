/** Mutants of the heartbeat detector. Each changes one decision. */

import type { Context, Mutant, NodeId, Options } from "../../harness/protocol.ts";
import { HeartbeatDetector, type Watched } from "./heartbeats.ts";
import type { Heartbeat } from "./messages.ts";
import { AccrualTimeout, type Timeout } from "./timeout.ts";

class NeverTrustsAgain extends HeartbeatDetector {
  protected override trustAgain(): void {}
}

class OldLivesCount extends HeartbeatDetector {
  protected override isNew({ boot, number }: Watched, heartbeat: Heartbeat): boolean {
    return heartbeat.boot !== boot || heartbeat.number > number;
  }
}

class DoublesCount extends HeartbeatDetector {
  protected override isNew({ boot }: Watched, heartbeat: Heartbeat): boolean {
    return heartbeat.boot >= boot;
  }
}

class OneTimerForAll extends HeartbeatDetector {
  protected override awaitHeartbeat(peer: NodeId): void {
    super.awaitHeartbeat(peer);
    for (const other of this.watched.keys())
      if (other !== peer && !this.watched.get(other)!.suspected) super.awaitHeartbeat(other);
  }
}

class BootInMemory extends HeartbeatDetector {
  protected override recordBoot(): void {}
}

class WallClock extends HeartbeatDetector {
  protected override clock(): number {
    return this.ctx.now();
  }

  /** Looks at the clock at every heartbeat, as a loop over a table of last contacts does. */
  override onMessage(from: NodeId, heartbeat: Heartbeat): void {
    super.onMessage(from, heartbeat);
    for (const [peer, { heardMs, suspected, timeout }] of this.watched)
      if (!suspected && this.clock() - heardMs > timeout.currentMs()) this.onTimer(`silence ${peer}`, peer);
  }
}

class LearnsFromOutages extends HeartbeatDetector {
  protected override isUsualGap(): boolean {
    return true;
  }

  protected override newTimeout(): Timeout {
    return new Unbounded(this.bounds, 8);
  }
}

/** Without the longest timeout that the correct detector enforces. */
class Unbounded extends AccrualTimeout {
  override currentMs(): number {
    if (this.gapsMs.length < 5) return this.bounds.longestMs;
    return Math.max(super.currentMs(), 3 * Math.max(...this.gapsMs));
  }
}

class NoMargin extends HeartbeatDetector {
  protected override newTimeout(): Timeout {
    const { bounds } = this;
    return new AccrualTimeout({ shortestMs: 0, longestMs: bounds.longestMs }, 1);
  }
}

const create = (mutant: typeof HeartbeatDetector) => (ctx: Context, options: Options) =>
  new mutant(ctx as Context<Heartbeat, readonly NodeId[]>, options);

export const mutants: readonly Mutant[] = [
  {
    name: "never-trusts-again",
    breaks: "Never trusts a suspected server again, so one long delay removes that server from the cluster.",
    create: create(NeverTrustsAgain),
  },
  {
    name: "old-lives-count",
    breaks:
      "Accepts a late heartbeat from an earlier incarnation of a restarted server, and then confuses the current incarnation with the old one.",
    create: create(OldLivesCount),
  },
  {
    name: "duplicates-count",
    breaks: "Accepts a heartbeat that it has seen before, so that a duplicate makes a dead server look alive.",
    create: create(DoublesCount),
  },
  {
    name: "one-timer-for-all",
    breaks: "Any heartbeat restarts the timers of all servers, so a dead server is not noticed while others are alive.",
    create: create(OneTimerForAll),
  },
  {
    name: "boot-in-memory",
    breaks: "Does not store its incarnation number, so after a restart the others ignore its heartbeats as old.",
    create: create(BootInMemory),
  },
  {
    name: "wall-clock",
    breaks: "Measures silence on the wall clock. When NTP moves the clock forward, every other server seems dead.",
    create: create(WallClock),
    needs: {
      scenario: "mutants/failure-detector-clock-jump.yaml",
      why: "a wall clock must jump, which happens in only some runs of the general scenario",
    },
  },
  {
    name: "learns-from-outages",
    breaks:
      "Adds the gap of an outage to the usual gaps and has no upper limit, so after each outage the next one is noticed later (seen with accrual detectors that keep a large window).",
    create: create(LearnsFromOutages),
  },
  {
    name: "no-margin",
    breaks: "Suspects a server as soon as a heartbeat is a little later than usual, with no shortest timeout.",
    create: create(NoMargin),
  },
];
