import { describe, expect, it } from "vitest";
import { Recording } from "../../testing/recording.ts";
import { Gossip } from "./gossip.ts";
import { type Message, overrides, type Update } from "./messages.ts";
import { Swim } from "./swim.ts";

const options = { period: 100, answer: 30, suspicion: 500, helpers: 2 };
const update = (member: string, state: Update["state"], incarnation = 0): Update => ({ member, state, incarnation });

function started(): { recording: Recording<Message>; member: Swim } {
  const recording = new Recording<Message>("n1", ["n1", "n2", "n3", "n4"]);
  const member = new Swim(recording, options);
  member.onStart();
  member.onTimer("period");
  return { recording, member };
}
const state = (member: Swim, of: string): unknown => (member.inspect() as Record<string, unknown>)[of];

describe("a period", () => {
  it("pings one member, asks others after some time, and ends with a suspicion", () => {
    const { recording, member } = started();
    expect(recording.take("n")).toEqual([expect.stringMatching(/^n4 <- \{"type":"ping","asker":"n1","probe":1,/)]);
    member.onTimer("answer");
    expect(recording.take("n").map((line) => line.slice(0, 40))).toEqual([
      'n2 <- {"type":"ping-request","target":"n',
      'n3 <- {"type":"ping-request","target":"n',
    ]);
    member.onTimer("period");
    expect(state(member, "n4")).toBe("suspect, incarnation 0");
    expect(recording.take("timer suspicion")).toEqual(["timer suspicion n4 500ms"]);
  });

  it("ends well with an answer to its own ping, not to an earlier one", () => {
    const { member } = started();
    member.onMessage("n4", { type: "ack", asker: "n1", probe: 0, updates: [] });
    member.onTimer("period");
    expect(state(member, "n4")).toBe("suspect, incarnation 0");

    const answered = started().member;
    answered.onMessage("n2", { type: "ack", asker: "n1", probe: 1, updates: [] });
    answered.onTimer("period");
    expect(state(answered, "n4")).toBe("alive, incarnation 0");
  });

  it("of another member: this one pings on its behalf, and passes the answer on", () => {
    const { recording, member } = started();
    recording.take();
    member.onMessage("n2", { type: "ping-request", target: "n3", probe: 7, updates: [] });
    expect(recording.take("n3")).toEqual([expect.stringContaining('"type":"ping","asker":"n2","probe":7')]);
    member.onMessage("n3", { type: "ack", asker: "n2", probe: 7, updates: [] });
    expect(recording.take("n2")).toEqual([expect.stringContaining('"type":"ack","asker":"n2","probe":7')]);
  });
});

describe("a suspicion", () => {
  it("is refuted by the suspected member with a higher incarnation", () => {
    const { recording, member } = started();
    recording.take();
    member.onMessage("n2", { type: "ping", asker: "n2", probe: 1, updates: [update("n1", "suspect", 3)] });
    expect(recording.take("n2")).toEqual([expect.stringContaining('{"member":"n1","state":"alive","incarnation":4}')]);
  });

  it("ends with death after its time, and no late update of the same incarnation changes that", () => {
    const { member } = started();
    member.onMessage("n2", { type: "ping", asker: "n2", probe: 1, updates: [update("n3", "suspect")] });
    member.onTimer("suspicion n3", "n3");
    expect(state(member, "n3")).toBe("dead, incarnation 0");
    member.onMessage("n2", { type: "ping", asker: "n2", probe: 2, updates: [update("n3", "alive")] });
    expect(state(member, "n3")).toBe("dead, incarnation 0");
    member.onMessage("n2", { type: "ping", asker: "n2", probe: 3, updates: [update("n3", "alive", 1)] });
    expect(state(member, "n3")).toBe("alive, incarnation 1");
  });

  it("is said to the suspected member in each message to it", () => {
    const { recording, member } = started();
    member.onMessage("n2", { type: "ping", asker: "n2", probe: 1, updates: [update("n3", "suspect")] });
    recording.take();
    for (let probe = 1; probe <= 20; probe += 1) member.onMessage("n3", { type: "ping", asker: "n3", probe, updates: [] });
    const answers = recording.take("n3");
    expect(answers).toHaveLength(20);
    expect(answers.every((line) => line.includes('{"member":"n3","state":"suspect","incarnation":0}'))).toBe(true);
  });
});

it("updates are ordered: by incarnation, then alive, suspected, dead", () => {
  const ascending = [update("n2", "alive"), update("n2", "suspect"), update("n2", "dead"), update("n2", "alive", 1)];
  for (const [i, one] of ascending.entries())
    for (const [j, other] of ascending.entries()) expect(overrides(one, other)).toBe(i > j);
});

it("gossip repeats each update a limited number of times, the rarest first", () => {
  const gossip = new Gossip(4);
  gossip.add(update("n2", "suspect"));
  expect(gossip.next(undefined)).toEqual([update("n2", "suspect")]);
  gossip.add(update("n3", "dead"));
  expect(gossip.next(undefined).map(({ member }) => member)).toEqual(["n3", "n2"]);
  let messages = 0;
  while (gossip.next(undefined).length > 0) messages += 1;
  expect(messages).toBe(8);
});
