import { expect, it } from "vitest";
import { type Fields, operation, storyText } from "../../../testing/server-stories.ts";

const segment = { node: "worker", channel: "message" };
const gets = (c: number): Fields => ({
  ...segment,
  kind: "deliver",
  from: "queue",
  tcp: "data",
  message: { c: -c, bytes: "job", length: 986 },
});
const sends = (c: number, tcp: string): Fields => ({ ...segment, kind: "send", to: "queue", fate: "sent", tcp, message: { c } });

function storyOf(...between: Fields[]): string {
  const writes = { lost: 1, acknowledged: 9 };
  const row = { label: "worker: stops and starts", service: "worker", resumption: { kind: "uninterrupted" }, writes };
  const disruption = { row, damage: "loss", fromUs: 0, toUs: 1_000_000 };
  return storyText([...operation("o1", "put"), ...between, ...operation("o2", "get")], [], { writes, disruption }).replace(
    /\s+/g,
    " ",
  );
}

it("shows that a server has closed a socket with unread data", () => {
  expect(storyOf(gets(7), sends(7, "ack"), sends(8, "data"), sends(7, "end"), sends(7, "reset"))).toContain(
    "worker resets a connection on which queue had sent it 986 bytes at 40.000 ms",
  );
});

it("leaves out a connection that it has used since, or closed in order, or that got no data", () => {
  expect(storyOf(gets(7), sends(7, "data"), sends(7, "reset"))).not.toContain("resets");
  expect(storyOf(gets(7), sends(7, "end"))).not.toContain("resets");
  expect(storyOf(gets(7), sends(8, "reset"))).not.toContain("resets");
});
