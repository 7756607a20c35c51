/** A lost message is reported if it was not sent again. Periodic messages are not. */

import { expect, it } from "vitest";
import { traceOf } from "../testing/sample.ts";
import { missedMessages } from "./missed.ts";

const register = { type: "register", instance: "i1" };
const ping = { type: "ping" };
const send = (to: string, message: object, more: object = { fate: "sent" }) =>
  ({ kind: "send", channel: "message", to, message, ...more }) as never;

it("reports the only message of its kind that a node missed because it was down", () => {
  const trace = traceOf([
    [1_000, "i1", send("r1", register)],
    [1_000, "i1", send("r2", register)],
    [2_000, "r1", { kind: "deliver", channel: "message", from: "i1", message: register }, 1],
    [2_000, "r2", { kind: "drop", channel: "message", from: "i1", message: register, why: "down" }, 2],
  ]);
  expect(missedMessages(trace, 9_000).map(({ who, text }) => `${who}: ${text}`)).toEqual([
    "i1: its only register to r2 is lost: r2 is down",
  ]);
  expect(missedMessages(trace, 1_500)).toEqual([]);
});

it("reports messages that a fault dropped, but not heartbeats or ordinary loss", () => {
  const lost = { fate: "lost", by: ["loss-1"] };
  const trace = traceOf([
    [1_000, "n1", send("n2", register, lost)],
    [1_000, "n1", send("n3", register, { fate: "lost" })],
    ...[2_000, 3_000, 4_000].map((atUs) => [atUs, "n1", send("n2", ping, lost)] as const),
  ]);
  expect(missedMessages(trace, 9_000).map(({ text }) => text)).toEqual(["its only register to n2 is lost (loss-1)"]);
});
