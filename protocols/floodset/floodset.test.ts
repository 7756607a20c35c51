import { describe, expect, it } from "vitest";
import { TORN } from "../../harness/protocol.ts";
import { Server } from "./testing/server.ts";

const asked = (value = 5, f = 2): Server => {
  const server = new Server(f).isAsked(value);
  server.takeEffects();
  return server;
};

describe("the rounds", () => {
  it("begin when a client asks: with its value, broadcast", () => {
    const server = new Server();
    expect(server.takeEffects()).toEqual(["write started", "sync"]);
    expect(server.isAsked(5).takeEffects()).toEqual(['fact input {"key":"d1","value":5}', "timer round d1 20ms", "all <- 5"]);
  });

  it("begin when another server is heard, with what that one knows", () => {
    expect(new Server().receives("n2", 7, 3).takeSent()).toEqual(["all <- 7 3"]);
  });

  it("are f + 1, and in each all that is known is broadcast", () => {
    const server = asked().receives("n2", 3);
    expect(server.roundEnds().takeSent()).toEqual(["all <- 5 3"]);
    expect(server.receives("n3", 9).roundEnds().takeSent()).toEqual(["all <- 5 3 9"]);
    expect(server.roundEnds().takeEffects()).toEqual([
      'fact flooded {"key":"d1","values":[3,5,9]}',
      "log 3",
      "sync",
      'fact decided {"key":"d1","value":3}',
      "reply c1#1 3",
    ]);
  });

  it("are one when nobody crashes, and four for three crashes", () => {
    expect(asked(5, 0).roundEnds().takeSent()).toEqual(["reply c1#1 5"]);
    expect(asked(5, 3).roundEnds(4).takeSent().slice(-2)).toEqual(["all <- 5", "reply c1#1 5"]);
  });

  it("take no input once they have begun, but answer the client that sent it", () => {
    const server = asked().receives("n2", 4).isAsked(1);
    expect(server.roundEnds(3).takeSent().slice(-2)).toEqual(["reply c1#1 4", "reply c1#2 4"]);
  });

  it("notice a value that came late, as only a crash lets it", () => {
    expect(asked().receives("n2", 4).takeEffects()).toEqual(["sometimes several inputs met"]);
    const second = asked().roundEnds();
    second.takeEffects();
    expect(second.receives("n2", 5).receives("n3", 4).takeEffects()).toEqual(["sometimes a value came after the first round"]);
  });
});

describe("once decided", () => {
  it("a client is answered at once, and a server that floods is sent the decision", () => {
    const server = asked().roundEnds(3);
    server.takeEffects();
    expect(server.isAsked(1).receives("n4", 1).takeSent()).toEqual(["reply c1#2 5", "n4 <- decided 5"]);
  });

  it("the decision is known after a restart", () => {
    const back = asked().roundEnds(3).restarted();
    expect(back.takeEffects()).toEqual(['fact decided {"key":"d1","value":5}', "timer over 80ms"]);
    expect(back.isAsked(1).takeSent()).toEqual(["reply c1#1 5"]);
  });

  it("a torn decision counts as never sent", () => {
    const server = asked().roundEnds(3);
    server.disk.entries[0] = TORN;
    const back = server.restarted().waits();
    back.takeEffects();
    expect(back.isAsked(1).takeSent()).toEqual(["all <- 1"]);
  });
});

describe("a server that comes back", () => {
  const back = (): Server => {
    const server = asked().restarted();
    server.takeEffects();
    return server;
  };

  it("sends clients away, and stays out of what it hears of, now and later", () => {
    const server = back().isAsked(2).receives("n2", 3);
    expect(server.takeSent()).toEqual(["redirect c1#1"]);
    expect(server.waits().receives("n2", 3, 4).isAsked(2).takeSent()).toEqual(["redirect c1#2"]);
  });

  it("takes part in what begins when the rest is over", () => {
    expect(back().waits().receives("n2", 3).takeSent()).toEqual(["all <- 3"]);
  });

  it("floods for a decision that it has missed, and is sent the result", () => {
    const server = back().waits().isAsked(1);
    expect(server.takeSent()).toEqual(["all <- 1"]);
    expect(server.receivesDecision(5).takeSent()).toEqual(["reply c1#1 5"]);
    expect(server.roundEnds(3).takeSent()).toEqual([]);
    expect(server.receivesDecision(5).takeEffects()).toEqual([]);
  });
});
