/** Each lemma on a story that it must accept and on one that it must reject. */

import { describe, expect, it } from "vitest";
import { Story } from "../testing/story.ts";
import { caughtUp, followsPromises, promiseToTheLeader } from "./lemmas.ts";

const nodes = ["n1", "n2", "n3"];
const ballot = { round: 5, leader: "n1" };

class Paxos extends Story {
  /** Promises ballot 5.n1, having accepted a request for slot 1 under this round of n2. */
  promise(node: string, accepted?: readonly [round: number, id: string], state: object | null = null): this {
    const pvalue = accepted && { slot: 1, ballot: { round: accepted[0], leader: "n2" }, command: { id: accepted[1] } };
    return this.send(node, "n1", { type: "P1b", ballot, accepted: pvalue ? [pvalue] : [], state });
  }
  propose(request: string | null): readonly string[] {
    return this.fact("n1", "proposed", { slot: 1, ballot, request }).violations;
  }
}

describe("proposals follow promises", () => {
  const story = (): Paxos => new Paxos(followsPromises, { nodes });

  it("needs the promises of a majority", () => {
    expect(story().promise("n1").promise("n2").fact("n1", "leader", { ballot }).violations).toEqual([]);
    expect(story().promise("n1").fact("n1", "leader", { ballot }).violations).toEqual([
      "n1 leads under ballot 5.n1 with the promises of 1 acceptors, but a majority is 2.",
    ]);
  });

  it("needs the command of the highest ballot that they have accepted", () => {
    const reported = (): Paxos => story().promise("n1", [1, "a"]).promise("n2", [3, "b"]);
    expect(reported().propose("b")).toEqual([]);
    expect(reported().propose("a")).toHaveLength(1);
    expect(reported().propose(null)).toEqual([
      "n1 proposed a no-op for slot 1 under ballot 5.n1, but the acceptors that promised it had accepted request a, request b.",
    ]);
  });
});

describe("no promise under a lease", () => {
  const options = { reads: "lease", "election-timeout": { min: 200, max: 400 }, drift: 0 };
  const story = (): Paxos =>
    new Paxos(promiseToTheLeader, { nodes, options })
      .at(1_000)
      .send("n3", "n2", { type: "heartbeat", sent: 7 })
      .at(1_050)
      .send("n2", "n3", { type: "heartbeat-ack", sent: 7 });

  it("counts from when the leader sent the heartbeat", () => {
    expect(story().at(1_199).promise("n2").violations).toEqual([]);
    expect(story().at(1_190).promise("n2").violations).toHaveLength(1);
  });
});

describe("caught up", () => {
  const story = (): Paxos =>
    new Paxos(caughtUp, { nodes: ["n1", "n2"] })
      .fact("n1", "performed", { slot: 1 })
      .fact("n1", "performed", { slot: 2 })
      .fact("n2", "performed", { slot: 1 })
      .heal();

  it("waits until every replica has executed what was executed before the heal", () => {
    expect(story().awaits).toBe(true);
    expect(story().fact("n2", "performed", { slot: 2 }).awaits).toBe(false);
    expect(story().end().violations).toEqual([
      "n2 has executed the slots up to 1 by the end, but slot 2 was executed before the heal.",
    ]);
  });
});
