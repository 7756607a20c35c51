import { describe, expect, it } from "vitest";
import { MasterFixture } from "./testing/fixture.ts";

const ready = (): MasterFixture => new MasterFixture().receives("worker1", null).receives("worker2", null);

describe("the master", () => {
  it("reduces when all map tasks are completed, and answers with the output files", () => {
    const master = ready().asks("a b", "b");
    expect(master.takeActions()).toEqual(["worker1 <- 1.1: map 0", "worker2 <- 1.2: map 1"]);
    expect(master.receives("worker1", null, ["1.1"]).takeActions()).toEqual([]);
    expect(master.receives("worker2", null, ["1.2"]).takeActions()).toEqual(["worker1 <- 1.3: reduce 0 from worker1 worker2"]);
    expect(master.receives("worker1", null, ["1.1", "1.3"]).takeActions()).toEqual(["storage <- read c1#1/output-0"]);
    expect(master.reads("c1#1/output-0", { a: 1, b: 2 }).takeActions()).toEqual(['reply c1#1 {"a":1,"b":2}']);
  });

  it("executes completed map tasks again when their worker has started again", () => {
    const master = ready().asks("a", "b").receives("worker1", null, ["1.1"]);
    master.takeActions();
    expect(master.receives("worker1", null, [], 2).takeActions()).toEqual(["worker1 <- 1.3: map 0"]);
  });

  it("gives a straggler's task to an idle worker as well, and takes the first result", () => {
    const master = ready().asks("a").receives("worker2", null);
    master.takeActions();
    expect(master.after(100).takeActions()).toEqual([]);
    expect(master.after(150).takeActions()).toEqual(["worker2 <- 1.2: map 0"]);
    expect(master.receives("worker2", null, ["1.2"]).takeActions()).toEqual(["worker2 <- 1.3: reduce 0 from worker2"]);
    expect(master.receives("worker1", null, ["1.1"]).takeActions()).toEqual([]);
  });

  it("takes the last worker off a reduce task whose input was lost", () => {
    const master = ready().asks("a", "b").receives("worker1", null, ["1.1"]).receives("worker2", null, ["1.2"]);
    master.after(300).receives("worker1", "1.3");
    master.takeActions();
    expect(master.after(200).receives("worker1", "1.3").takeActions()).toEqual(["worker1 <- 1.5: map 1"]);
  });

  it.each([
    ["a restart", (master: MasterFixture) => master.restarts()],
    ["the end of its lease", (master: MasterFixture) => master.after(10_001)],
  ])("does not take an epoch again after %s, which would reuse the names of attempts", (_, loseRole) => {
    const master = ready().asks("a");
    expect(master.takeActions()).toEqual(["worker1 <- 1.1: map 0"]);
    expect(loseRole(master).isElected(1).receives("worker1", null).asks("b").takeActions()).toEqual([]);
    expect(master.isElected(2).receives("worker1", null).asks("b").takeActions()).toEqual(["worker1 <- 2.1: map 0"]);
  });

  it("still listens to a worker after its late answer to an earlier master", () => {
    const master = new MasterFixture().receivesLate("worker1", 200).asks("a");
    expect(master.takeActions()).toEqual(["worker1 <- 1.1: map 0"]);
    expect(master.receives("worker1", null, ["1.1"]).takeActions()).toEqual(["worker1 <- 1.2: reduce 0 from worker1"]);
  });

  it("gives the tasks of a silent worker to others", () => {
    const master = ready().asks("a", "b").receives("worker2", "1.2");
    master.takeActions();
    master.after(300).receives("worker2", null, ["1.2"]);
    master.takeActions();
    expect(master.after(200).takeActions()).toEqual([]);
    expect(master.receives("worker2", null, ["1.2", "1.3"]).takeActions()).toEqual([
      "worker2 <- 1.4: reduce 0 from worker2 worker2",
    ]);
  });
});
