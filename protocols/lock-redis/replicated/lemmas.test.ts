import { expect, it } from "vitest";
import { Story } from "../../testing/story.ts";
import { answersWait, epochsBind } from "./lemmas.ts";

const granted = { type: "granted", owner: "a" };

it("lets a primary answer only after the acknowledgement of this change in this epoch", () => {
  const answersAfter = (epoch: number, offset: number) =>
    new Story(answersWait, { options: { wait: 1 } })
      .receive("c1", "r1", { type: "set-nx", owner: "a" })
      .fact("r1", "granted")
      .send("r1", "r2", { type: "replicate", epoch: 2, offset: 5 })
      .receive("r2", "r1", { type: "replicated", epoch, offset })
      .send("r1", "c1", granted).codes;
  expect([answersAfter(2, 5), answersAfter(2, 4), answersAfter(1, 5)]).toEqual([[], ["not-replicated"], ["not-replicated"]]);
});

it("lets a replica give up a change only for a later epoch", () => {
  const reports = (epoch: number) =>
    new Story(answersWait, {})
      .send("r2", "r1", { type: "replicated", epoch: 2, offset: 5 })
      .send("r2", "sentinel", { type: "pong", epoch, offset: 4 }).codes;
  expect([reports(3), reports(2)]).toEqual([[], ["copy-lost"]]);
});

it("deposes a primary when it has answered the announcement, as a crash may come before that", () => {
  const told = () =>
    new Story(epochsBind, {}).fact("r1", "primary", { epoch: 1 }).receive("sentinel", "r1", { type: "ping", epoch: 2 });
  expect(told().crash("r1").send("r1", "c1", granted).codes).toEqual([]);
  expect(told().send("r1", "sentinel", { type: "pong" }).send("r1", "c1", granted).codes).toEqual(["old-epoch"]);
});
