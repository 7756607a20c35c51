/**
 * Background sync, with Chromium's retries. The event of a tag is fired as soon as the browser is online. If it fails, it is fired again after
 * 5 minutes, and a last time after 15 more. Neither registering the tag again nor a return of the network shortens that wait.
 */

import { serviceEvents } from "./events.ts";
import type { Browser, Outcome, ServiceVersion } from "./version.ts";

const minuteMs = 60_000;
const retryDelaysMs = [5 * minuteMs, 15 * minuteMs];
const timeoutMs = 3 * minuteMs;

interface Tag {
  /** "renewed": it was registered again while its event was being handled. */
  state: "pending" | "firing" | "renewed";
  failures: number;
  /** A time of the run, in µs. */
  dueUs: number;
}

interface SyncOwner {
  readonly origin: Browser;
  readonly active: ServiceVersion | undefined;
  readonly isRegistered: boolean;
}

export class BackgroundSync {
  readonly tags = new Map<string, Tag>();
  private readonly registration: SyncOwner;

  constructor(registration: SyncOwner) {
    this.registration = registration;
  }

  register(name: string): void {
    const tag = this.tags.get(name);
    if (tag === undefined) this.tags.set(name, { state: "pending", failures: 0, dueUs: 0 });
    else if (tag.state === "firing") tag.state = "renewed";
    this.registration.origin.later(() => this.fireDue());
  }

  fireDue(): void {
    const { origin, active, isRegistered } = this.registration;
    if (!isRegistered || !origin.isOnline || origin.profile.isDown) return;
    if (active?.state === "activating") active.whenActivated(() => this.fireDue());
    else for (const [name, tag] of this.tags) if (tag.state === "pending" && tag.dueUs <= origin.nowUs) this.fire(name, tag);
  }

  private fire(name: string, tag: Tag): void {
    const delayMs = retryDelaysMs[tag.failures];
    const attempt = tag.failures === 0 ? "" : ` (attempt ${tag.failures + 1} of ${retryDelaysMs.length + 1})`;
    tag.state = "firing";
    this.registration.active!.fire({
      describe: () => `the sync ${JSON.stringify(name)}${attempt}`,
      create: () => new serviceEvents.SyncEvent("sync", { tag: name, lastChance: delayMs === undefined }),
      consequence:
        delayMs === undefined ? "; that was the last attempt" : `; the browser retries within ${delayMs / minuteMs} minutes`,
      timeoutMs,
      onEnd: (outcome) => this.onEnd(name, tag, outcome),
    });
  }

  private onEnd(name: string, tag: Tag, outcome: Outcome): void {
    const { origin } = this.registration;
    const [delayMs, isRenewed] = [retryDelaysMs[tag.failures], tag.state === "renewed"];
    tag.state = "pending";
    // A browser that has ended has not counted the attempt.
    if (origin.profile.isDown) return;
    if (isRenewed) {
      tag.failures = 0;
      this.fireDue();
    } else if (outcome === "fulfilled" || delayMs === undefined) this.tags.delete(name);
    else {
      tag.failures++;
      tag.dueUs = origin.nowUs + delayMs * 1_000;
      origin.run.retriesUntilUs = Math.max(origin.run.retriesUntilUs, tag.dueUs);
      origin.later(() => this.fireDue(), delayMs);
    }
  }
}
