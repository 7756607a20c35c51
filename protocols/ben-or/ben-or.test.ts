import { describe, expect, it } from "vitest";
import { Server } from "./testing/server.ts";

describe("a server that is asked", () => {
  it("reports its value in the first round, and persists it before sending", () => {
    expect(new Server().isAsked(1).takeEffects()).toEqual([
      "timer repeat 50ms",
      "log report 1: 1",
      "sync",
      'fact report {"key":"d1","round":1,"value":1}',
      "all <- report 1: 1",
    ]);
  });

  it("keeps its input when another client proposes something else, and answers both", () => {
    const server = new Server().isAsked(1).isAsked(0);
    expect(server.sent()).toEqual(["all <- report 1: 1"]);
    expect(server.receivesDecision(0).sent()).toEqual(["reply c1#1 0", "reply c1#2 0"]);
  });

  it("answers a request that comes twice once, and at once when it has decided", () => {
    const server = new Server().isAsked(1, 7).isAsked(1, 7).receivesDecision(1);
    expect(server.sent().filter((line) => line.startsWith("reply"))).toEqual(["reply c1#7 1"]);
    expect(server.isAsked(0, 8).sent()).toEqual(["reply c1#8 1"]);
  });

  it("refuses what is neither 0 nor 1 with a message", () => {
    expect(() => new Server().isAsked(7 as 0)).toThrow(
      `c1 proposes 7, and Ben-Or's protocol decides between 0 and 1: use "values: binary"`,
    );
  });
});

describe("reports", () => {
  const asked = (): Server => {
    const server = new Server().isAsked(1);
    server.takeEffects();
    return server;
  };

  it("are waited for until n - t are there, its own among them", () => {
    expect(asked().receives("report", 1, "n2 1").sent()).toEqual([]);
    expect(asked().receives("report", 1, "n2 1", "n3 1").sent()).toEqual(["all <- proposal 1: 1"]);
  });

  it("make a proposal when more than half of all say the same, not more than half of those heard", () => {
    expect(asked().receives("report", 1, "n2 1", "n3 0").sent()).toEqual(["all <- proposal 1: ?"]);
  });

  it("count once from each server, and in their own round", () => {
    expect(asked().receives("report", 1, "n2 1", "n2 1").receives("report", 2, "n3 1").sent()).toEqual([]);
  });

  it("of four servers need three, as two are half", () => {
    const server = new Server(4).isAsked(1);
    server.takeEffects();
    expect(server.receives("report", 1, "n2 1", "n3 0").sent()).toEqual(["all <- proposal 1: ?"]);
  });
});

describe("proposals", () => {
  /** Has said its own proposal in round 1: 1 or, when reports differ, none. */
  const proposing = (own: "1" | "?"): Server => {
    const server = new Server().isAsked(1).receives("report", 1, "n2 1", own === "1" ? "n3 1" : "n3 0");
    server.takeEffects();
    return server;
  };

  it("decide when more than t are for a value: logged, broadcast, answered, measured", () => {
    expect(proposing("1").receives("proposal", 1, "n2 1", "n3 1").takeEffects()).toEqual([
      "log decided 1",
      "sync",
      'fact decided {"key":"d1","value":1,"round":1}',
      "rounds to decide: 1",
      "sometimes decided in the first round",
      "all <- decided 1",
      "reply c1#1 1",
    ]);
  });

  it("are adopted when there are t of them, or one", () => {
    expect(proposing("1").receives("proposal", 1, "n2 1", "n3 ?").sent()).toEqual(["all <- report 2: 1"]);
    expect(proposing("?").receives("proposal", 1, "n2 0", "n3 ?").sent()).toEqual(["all <- report 2: 0"]);
  });

  it("lead to a coin flip when none has a value, and the result is persisted before it is sent", () => {
    const server = proposing("?");
    server.coins = [0];
    expect(server.receives("proposal", 1, "n2 ?", "n3 ?").takeEffects()).toEqual([
      "sometimes coin flipped",
      "log report 2: 0",
      "sync",
      'fact report {"key":"d1","round":2,"value":0}',
      "all <- report 2: 0",
    ]);
  });

  it("that came ahead of time end the next step at once", () => {
    const server = new Server().isAsked(1).receives("proposal", 1, "n2 1", "n3 1");
    expect(server.sent()).toEqual(["all <- report 1: 1"]);
    expect(server.receives("report", 1, "n4 1", "n5 1").sent()).toEqual([
      "all <- proposal 1: 1",
      "all <- decided 1",
      "reply c1#1 1",
    ]);
  });
});

describe("servers that lag behind", () => {
  /** In round 2, with the report 0 by its coin. */
  const ahead = (): Server => {
    const server = new Server().isAsked(1).receives("report", 1, "n2 1", "n3 0");
    server.coins = [0];
    server.receives("proposal", 1, "n2 ?", "n3 ?").takeEffects();
    return server;
  };

  it("are sent the messages of their round again", () => {
    expect(ahead().receives("report", 1, "n5 1").sent()).toEqual(["n5 <- report 1: 1"]);
    expect(ahead().receives("proposal", 1, "n5 ?").sent()).toEqual(["n5 <- proposal 1: ?"]);
  });

  it("are sent both messages of the round repeatedly", () => {
    const server = new Server().isAsked(1).receives("report", 1, "n2 1", "n3 0");
    server.takeEffects();
    const again = ["all <- report 1: 1", "all <- proposal 1: ?", "timer repeat 50ms"];
    expect(server.timerFires().takeEffects()).toEqual(again);
    expect(server.timerFires().takeEffects()).toEqual(again);
  });

  it("get the decision in answer to any message, and the repetitions stop", () => {
    const server = ahead().receivesDecision(1);
    server.takeEffects();
    expect(server.receives("report", 1, "n5 0").receives("proposal", 9, "n4 ?").sent()).toEqual([
      "n5 <- decided 1",
      "n4 <- decided 1",
    ]);
    expect(server.timerFires().takeEffects()).toEqual([]);
  });

  it("adopt the first value that they receive as their input, but not an empty proposal", () => {
    expect(new Server().receives("proposal", 1, "n2 ?").takeEffects()).toEqual([]);
    expect(new Server().receives("report", 3, "n2 0").sent()).toEqual(["all <- report 1: 0"]);
  });
});

describe("a server that comes back", () => {
  it("recovers and states everything that it has sent, and repeats the messages of its round", () => {
    const before = new Server().isAsked(1).receives("report", 1, "n2 1", "n3 0");
    expect(before.restarted().takeEffects()).toEqual([
      'fact report {"key":"d1","round":1,"value":1}',
      'fact proposal {"key":"d1","round":1,"value":"?"}',
      "sometimes came back in the middle of a round",
      "all <- report 1: 1",
      "all <- proposal 1: ?",
      "timer repeat 50ms",
    ]);
  });

  it("goes on where it was", () => {
    const back = new Server().isAsked(1).receives("report", 1, "n2 1", "n3 1").restarted();
    back.takeEffects();
    expect(back.receives("proposal", 1, "n2 1", "n3 1").sent()).toEqual(["all <- decided 1"]);
  });

  it("knows what it has decided", () => {
    const back = new Server().isAsked(1).receivesDecision(0).restarted();
    expect(back.sent()).toEqual([]);
    expect(back.isAsked(1).sent()).toEqual(["reply c1#1 0"]);
  });

  it("treats a torn entry as never sent", () => {
    const back = new Server().isAsked(1).receives("report", 1, "n2 1", "n3 0").restarted(true);
    back.takeEffects();
    expect(back.receives("report", 1, "n4 1", "n5 1").sent()).toEqual(["all <- proposal 1: 1"]);
  });

  it("goes on alone when it is alone", () => {
    const torn = new Server(1).isAsked(1).restarted(true);
    expect(torn.sent().at(-1)).toBe("all <- decided 1");
  });
});
