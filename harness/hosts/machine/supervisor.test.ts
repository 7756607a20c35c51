import { expect, test } from "vitest";
import type { ProcessHost } from "./process.ts";
import { appSupervisor, type EndedProcess } from "./supervisor.ts";

/** Ends a process `count` times, and returns the number of the first exit that is reported as a violation. */
function firstReported(count: number, isAppStarting: boolean, how: Partial<EndedProcess> = {}): number | undefined {
  const supervise = appSupervisor({ isAppStarting: () => isAppStarting });
  const reported: number[] = [];
  for (let i = 1; i <= count; i++) {
    const report = () => reported.push(i);
    const host = {
      isFirstStart: i === 1,
      ctx: { id: "n1", isCalm: true, exited() {}, whenApplied() {}, exitedWithError: report, breach: report },
    };
    supervise(
      { code: 1, hasListened: true, uptimeMs: 5, wasTerminating: false, ...how } as EndedProcess,
      host as unknown as ProcessHost,
    );
  }
  return reported[0];
}

test("a process that gives up while the app starts is restarted, but not forever", () => {
  expect(firstReported(30, true)).toBe(21);
  expect(firstReported(30, false)).toBe(1);
});

test("an accidental crash is a violation even while the app starts", () => {
  const crash = { message: "nil pointer dereference", isAccidental: true };
  expect(firstReported(1, true, { crash } as Partial<EndedProcess>)).toBe(1);
  expect(firstReported(1, true, { crash: { ...crash, isAccidental: false } } as Partial<EndedProcess>)).toBeUndefined();
});

test.each([
  [0, []],
  [1_000_000, ["cannot start"]],
])(
  "a server that listens and then dies of a broken connection three times, %i µs after a fault, states %j",
  (sinceFaultUs, expected) => {
    const supervise = appSupervisor();
    const facts: string[] = [];
    const ctx = { isCalm: false, sinceFaultUs, exited() {}, fact: (name: string) => facts.push(name) };
    const peerError = { what: "a connection to db failed", isLastEvent: true };
    const ended = { code: 1, crash: { message: "ECONNRESET" }, peerError, hasListened: true, uptimeMs: 5, wasTerminating: false };
    for (let i = 0; i < 3; i++) supervise(ended as EndedProcess, { ctx } as unknown as ProcessHost);
    expect(facts).toEqual(expected);
  },
);
