import { describe, expect, it } from "vitest";
import { Recording } from "../testing/recording.ts";
import { HeartbeatDetector } from "./heartbeats.ts";
import type { Heartbeat } from "./messages.ts";
import { AccrualTimeout, FixedTimeout } from "./timeout.ts";

const options = { interval: 100, shortest: 300, longest: 1_000, timeout: "fixed", phi: 8 };
const bounds = { shortestMs: 300, longestMs: 1_000 };

function started(recording = new Recording<Heartbeat>("n1", ["n1", "n2", "n3"])): {
  recording: Recording<Heartbeat>;
  server: HeartbeatDetector;
} {
  const server = new HeartbeatDetector(recording, options);
  server.onStart();
  return { recording, server };
}
const members = (server: HeartbeatDetector, recording: Recording<Heartbeat>): readonly string[] => {
  recording.take();
  server.onRequest({ id: "c1#1", client: "c1", serial: 1, op: { f: "members" } });
  return recording.take("reply");
};

describe("a server", () => {
  it("stores the number of its incarnation before its first heartbeat", () => {
    const { recording } = started();
    const effects = recording.take();
    expect(effects.slice(0, 2)).toEqual(["write boot", "sync"]);
    for (const peer of ["n2", "n3"]) expect(effects).toContain(`${peer} <- {"type":"heartbeat","boot":1,"number":1}`);
    expect(recording.disk.read("boot")).toBe(1);

    started(recording);
    expect(recording.take("write")).toEqual(["write boot"]);
    expect(recording.disk.read("boot")).toBe(2);
  });

  it("suspects a silent server, and trusts it again at its next heartbeat", () => {
    const { recording, server } = started();
    server.onMessage("n2", { type: "heartbeat", boot: 1, number: 1 });
    server.onTimer("silence n2", "n2");
    expect(members(server, recording)).toEqual(['reply c1#1 ["n1","n3"]']);
    server.onMessage("n2", { type: "heartbeat", boot: 1, number: 2 });
    expect(recording.take("fact trust")).toHaveLength(1);
    expect(members(server, recording)).toEqual(['reply c1#1 ["n1","n2","n3"]']);
  });

  it("ignores heartbeats that come twice, or from an earlier incarnation", () => {
    const { recording, server } = started();
    server.onMessage("n2", { type: "heartbeat", boot: 2, number: 5 });
    server.onTimer("silence n2", "n2");
    recording.take();
    server.onMessage("n2", { type: "heartbeat", boot: 2, number: 5 });
    server.onMessage("n2", { type: "heartbeat", boot: 1, number: 9 });
    expect(recording.take("fact")).toEqual([]);
    expect(members(server, recording)).toEqual(['reply c1#1 ["n1","n3"]']);
  });
});

describe("the timeout", () => {
  it("if fixed, grows after each false alarm, up to the longest", () => {
    const timeout = new FixedTimeout(bounds);
    const growing = [1, 2, 3, 4, 5, 6].map(() => {
      timeout.recordFalseAlarm();
      return timeout.currentMs();
    });
    expect(growing).toEqual([450, 600, 750, 900, 1_000, 1_000]);
  });

  it("if accrual, follows the usual gaps and their spread", () => {
    const timeoutAfter = (gaps: readonly number[]): number => {
      const timeout = new AccrualTimeout(bounds, 8);
      for (const gap of gaps) timeout.recordGap(gap);
      return Math.round(timeout.currentMs());
    };
    expect(timeoutAfter([100, 100])).toBe(1_000);
    expect(timeoutAfter([100, 100, 100, 100, 100])).toBe(300);
    expect(timeoutAfter([100, 200, 100, 200, 100, 200])).toBe(431);
    expect(timeoutAfter([100, 900, 100, 900, 100, 900])).toBe(1_000);
  });
});
