/** Background work from end to end: each kind of job is found, overlapped and blamed, and its corrected twin passes. */

import { describe, expect, it } from "vitest";
import {
  bestEffortCancel,
  canceledExport,
  chargeAfterResponse,
  dailyCharge,
  duplicateJob,
  earlyJob,
  hourlySweep,
  leasedOutbox,
  librarySweep,
  overlappingRounds,
  readBeforeJob,
  retriedCharge,
  sharedTotal,
  statusPoll,
  twoPollers,
  workAfterResponse,
} from "./testing/background-apps.ts";
import { campaignRunner } from "./testing/searching.ts";

const run = campaignRunner();

describe.each([
  ["an hourly sweep", hourlySweep, /POST \/holds\/1\/confirm got 200 while timer server.js:\d+ on api ran/],
  [
    "a poller on two workers",
    twoPollers,
    /timer worker.js:\d+ on worker1 and timer worker.js:\d+ on worker2 ran at the same time/,
  ],
  ["a sweep that a library schedules", librarySweep, /confirm got 200 while timer server.js:\d+ on api ran/],
  ["work after the response", workAfterResponse, /cancel got 200 while the work after POST \/uploads on api ran/],
  ["a job that is enqueued early", earlyJob, /^job started too early: POST \/builds got 201 while job worker.js:\d+/],
  [
    "a job that overwrites a cancellation",
    canceledExport,
    /cancel got 200 while timer server.js:\d+ on api ran.* has status done/,
  ],
  ["a charge after the response on two nodes", chargeAfterResponse, /^repeated side effect: .*POST \/orders .* 2 calls/],
  ["two workers with an item each", sharedTotal, /^lost update: timer .* on worker1 and .* on worker2 .*paid/],
  ["a job that is enqueued twice", duplicateJob, /^repeated side effect: job .* and job .* 2 calls/],
  ["a read that writes until a job has run", readBeforeJob, /GET \/builds\/1 .*job worker.js.* pending/],
  ["an interval that overlaps itself", overlappingRounds, /ran at the same time.*paid 10/],
  ["a daily charge on each replica", dailyCharge, /on worker1 and then .* on worker2 .* same call to POST pay.example\/charges$/],
  ["a job that retries a charge", retriedCharge, /outgoing call of job worker.js:\d+ .*timed out.* got 2 calls instead of 1$/],
])("%s", (_, app, sentence) => {
  it("is blamed for its race", async () => {
    const { failures } = await run(app(false));
    expect(failures[0]?.violation.sentence).toMatch(sentence);
  });

  it("is tested and passes once it is fixed", async () => {
    const { verdict, coverage } = await run(app(true));
    const statuses = coverage!.pairs.filter(({ first }) => /^(?:JOB|TIMER|AFTER) /.test(first)).map(({ status }) => status);
    expect(statuses).toContain("held");
    expect(statuses).not.toContain("unknown");
    expect(verdict).toBe("as expected");
  });
});

it.each([
  ["a job that finishes after a cancellation came too late", bestEffortCancel],
  ["a call that every round of a poller makes", statusPoll],
])("does not blame %s", async (_, app) => {
  const { verdict, failures } = await run(app);
  expect(failures.map(({ violation }) => violation.sentence)).toEqual([]);
  expect(verdict).toBe("as expected");
});

it("waits for the lease of a poller that was killed, also without background", async () => {
  const { verdict, notes } = await run(leasedOutbox, 12);
  expect(verdict).toBe("as expected");
  expect(notes!.join("\n")).toContain("outbox recorded further attempts");
});
