import { describe, expect, it } from "vitest";
import { TORN } from "../../harness/protocol.ts";
import type { Op } from "./messages.ts";
import { CoordinatorFixture } from "./testing/fixture.ts";

const transfer: Op = { f: "transfer", from: "a1", to: "a2", amount: 30 };
const read: Op = { f: "read", accounts: ["a1", "a2"] };
const [one, two] = ["participant3", "participant1"] as const;

describe("the first phase", () => {
  it("logs the start, then asks whoever has a part in it", () => {
    expect(CoordinatorFixture.make().asks(transfer).takeEffects()).toEqual([
      "append started t1",
      "sync",
      "timer votes t1 150ms",
      `${one} <- prepare t1 a1-30`,
      `${two} <- prepare t1 a2+30`,
    ]);
  });

  it("asks one participant for both accounts where it holds both", () => {
    const effects = CoordinatorFixture.make().asks({ f: "transfer", from: "a1", to: "a4", amount: 5 }).takeActions();
    expect(effects.slice(2)).toEqual([`${one} <- prepare t1 a1-5 a4+5`]);
  });

  it("waits for every vote, and counts a duplicated one once", () => {
    const fixture = CoordinatorFixture.make().asks(transfer);
    fixture.takeEffects();
    expect(fixture.votes("t1", true, one, one).takeEffects()).toEqual([]);
  });
});

describe("the second phase", () => {
  it("logs the commit, then sends it", () => {
    const fixture = CoordinatorFixture.make().asks(transfer);
    fixture.takeEffects();
    expect(fixture.votes("t1", true, one, two).takeEffects()).toEqual([
      "cancel votes t1",
      "append committed t1",
      "sync",
      `fact decided {"txn":"t1","outcome":"commit","participants":["${one}","${two}"]}`,
      "timer re-send 100ms",
      `${one} <- commit t1`,
      `${two} <- commit t1`,
      "reply c1#1 true",
    ]);
  });

  it("puts a read together from all votes", () => {
    const fixture = CoordinatorFixture.make().asks(read);
    fixture.receives(one, { type: "vote", txn: "t1", yes: true, read: { a1: 70 } });
    fixture.receives(two, { type: "vote", txn: "t1", yes: true, read: { a2: 130 } });
    expect(fixture.takeActions().at(-1)).toBe('reply c1#1 {"a1":70,"a2":130}');
  });

  it("aborts on the first no, forces nothing, and takes no votes any more", () => {
    const fixture = CoordinatorFixture.make().asks(transfer);
    fixture.takeEffects();
    expect(fixture.votes("t1", false, two).takeActions()).toEqual([
      "append aborted t1",
      `${one} <- abort t1`,
      `${two} <- abort t1`,
      "reply c1#1 false",
    ]);
    expect(fixture.votes("t1", true, one, two).takeEffects()).toEqual([]);
  });

  it("aborts when a vote is missing, and a read that was aborted is a failure", () => {
    const fixture = CoordinatorFixture.make().asks(read).votes("t1", true, one);
    fixture.takeEffects();
    expect(fixture.timerFires("votes t1", "t1").takeActions().at(-1)).toBe("fail c1#1: not everybody voted in time");
  });

  it("repeats a commit until every participant has acknowledged it, and then forgets it", () => {
    const fixture = CoordinatorFixture.make().asks(transfer).votes("t1", true, one, two);
    fixture.receives(one, { type: "ack", txn: "t1" });
    fixture.takeEffects();
    expect(fixture.timerFires("re-send").takeEffects()).toEqual([
      "sometimes decision re-sent",
      `${two} <- commit t1`,
      "timer re-send 100ms",
    ]);
    expect(fixture.receives(two, { type: "ack", txn: "t1" }).takeEffects()).toEqual(["append end t1"]);
    expect(fixture.timerFires("re-send").takeEffects()).toEqual([]);
  });
});

describe("a request that is sent again", () => {
  it("is the same transaction while that is open, and gets the same answer afterwards", () => {
    const fixture = CoordinatorFixture.make().asks(transfer);
    fixture.takeEffects();
    expect(fixture.asks(transfer).takeEffects()).toEqual([]);
    fixture.votes("t1", true, one, two);
    fixture.takeEffects();
    expect(fixture.asks(transfer).takeActions()).toEqual(["reply c1#1 true"]);
  });

  it("gets it from the next incarnation, too", () => {
    const fixture = CoordinatorFixture.make().asks(transfer).votes("t1", true, one, two).asks(transfer, 1, "c2").restarted();
    fixture.takeEffects();
    expect(fixture.asks(transfer).takeActions()).toEqual(["reply c1#1 true"]);
    expect(fixture.asks(transfer, 1, "c2").takeActions()).toEqual(["reply c2#1 false"]);
  });

  it("is ignored when its client has sent a later request", () => {
    const fixture = CoordinatorFixture.make().asks(transfer, 2);
    fixture.takeEffects();
    expect(fixture.asks(transfer, 1).takeEffects()).toEqual([]);
  });
});

describe("a participant in doubt is sent", () => {
  const fixture = CoordinatorFixture.make().asks(transfer);
  const inquire = (): string[] => {
    fixture.takeEffects();
    return fixture.receives(one, { type: "inquire", txn: "t1" }).takeActions();
  };

  it("nothing while votes are coming in, and the outcome afterwards", () => {
    expect(inquire()).toEqual([]);
    fixture.votes("t1", true, one, two);
    expect(inquire()).toEqual([`${one} <- commit t1`]);
  });

  it("abort when nothing is known", () => {
    expect(CoordinatorFixture.make().receives(one, { type: "inquire", txn: "t9" }).takeEffects()).toEqual([
      "sometimes abort presumed",
      `${one} <- abort t9`,
    ]);
  });
});

describe("after a restart", () => {
  it("what was started is aborted, what was committed is sent again, what was acknowledged is over", () => {
    const fixture = CoordinatorFixture.make().asks(transfer).votes("t1", true, one, two);
    for (const participant of [one, two]) fixture.receives(participant, { type: "ack", txn: "t1" });
    fixture.asks(transfer, 2).votes("t2", true, one, two).asks(transfer, 3);
    expect(fixture.restarted().takeEffects()).toEqual([
      'fact recovered {"prepared":[],"committed":["t1","t2"],"aborted":[]}',
      "sometimes aborted at recovery",
      "append aborted t3",
      'fact decided {"txn":"t3","outcome":"abort","participants":[]}',
      `${one} <- abort t3`,
      `${two} <- abort t3`,
      "sometimes decision re-sent",
      `${one} <- commit t2`,
      `${two} <- commit t2`,
      "timer re-send 100ms",
    ]);
  });

  it("no number is given twice", () => {
    const fixture = CoordinatorFixture.make().asks(transfer).restarted().asks(transfer, 2);
    expect(fixture.takeEffects()).toContain("append started t2");
  });

  it("a torn entry is dropped, with all entries after it", () => {
    const fixture = CoordinatorFixture.make().asks(transfer).asks(transfer, 1, "c2").asks(transfer, 1, "c3");
    fixture.disk.entries[1] = TORN;
    expect(fixture.restarted().takeEffects().slice(0, 3)).toEqual([
      "truncate 1",
      "sync",
      'fact recovered {"prepared":[],"committed":[],"aborted":[]}',
    ]);
  });
});
