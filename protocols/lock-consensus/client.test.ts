import { describe, expect, it } from "vitest";
import type { ClientContext, Node } from "../../harness/protocol.ts";
import { ConsensusLockClient } from "./client.ts";
import { Fixture } from "./testing/fixture.ts";

const options = { try: 200, "back-off": { min: 50, max: 50 }, patience: 2_000 };
const servers = ["server1", "server2", "server3", "resource"];

function client(): Fixture {
  const fixture = new Fixture("c1", servers, (ctx) => new ConsensusLockClient(ctx as ClientContext, options) as Node);
  fixture.takeEffects();
  return fixture;
}

const use = { f: "use", lease: 1_000, hold: 300, write: "resource", value: 7 };
const answer = (n: number, result: unknown) => ({ type: "answer", id: `c1#1.${n}`, result });

/** What it sent and to whom, without the words that are always the same. */
function sent(fixture: Fixture): string[] {
  return fixture.takeActions().map((line) => line.replace(/ask id=c1#1\.(\d+) serial=\d+ op=/, "$1 "));
}

describe("a client that uses the lock", () => {
  it("takes it, holds it, writes under its token, and gives it back", () => {
    const fixture = client().asked(use);
    expect(sent(fixture)).toEqual(["server1 <- 1 {f:acquire,owner:c1#1.1,client:c1,leaseMs:1000}"]);
    fixture.receives("server1", answer(1, { granted: 4 })).after(300);
    expect(sent(fixture)).toEqual(["resource <- write owner=c1#1.1 value=7 token=4"]);
    fixture.receives("resource", { type: "accepted", owner: "c1#1.1" });
    expect(sent(fixture)).toEqual(["server1 <- 2 {f:release,owner:c1#1.1}"]);
    fixture.receives("server1", answer(2, true));
    expect(sent(fixture)).toEqual(['reply c1#1 {"token":4}']);
  });

  it("asks another server when one keeps silent, always under the same name, and goes where it is sent", () => {
    const fixture = client().asked(use).after(200);
    expect(sent(fixture).map((line) => line.slice(0, 12))).toEqual(["server1 <- 1", "server2 <- 1"]);
    fixture.receives("server2", { type: "redirect", id: "c1#1.1", to: "server3" });
    expect(sent(fixture)).toEqual(["server3 <- 1 {f:acquire,owner:c1#1.1,client:c1,leaseMs:1000}"]);
    fixture.receives("server3", answer(1, { taken: 3 })).after(50);
    expect(sent(fixture)).toEqual(["server3 <- 2 {f:acquire,owner:c1#1.2,client:c1,leaseMs:1000}"]);
  });

  it("counts its lease from when it first asked, and does not begin what it cannot end", () => {
    const fixture = client().asked(use).after(800);
    fixture.takeEffects();
    fixture.receives("server1", answer(1, { granted: 4 }));
    expect(sent(fixture)).toEqual(["server1 <- 2 {f:release,owner:c1#1.1}"]);
  });

  it("extends its lease while it holds the lock, and lets go of it when it was lost", () => {
    const fixture = client()
      .asked({ ...use, hold: 5_000, extend: true })
      .receives("server1", answer(1, { granted: 4 }));
    fixture.takeEffects();
    fixture.after(334);
    expect(sent(fixture)).toEqual(["server1 <- 2 {f:extend,owner:c1#1.1}"]);
    fixture.receives("server1", answer(2, false));
    expect(sent(fixture)).toEqual(["server1 <- 3 {f:release,owner:c1#1.1}"]);
    fixture.receives("server1", answer(3, false));
    expect(sent(fixture)).toEqual(["fail c1#1: the lock was lost before anything was written"]);
  });

  it("gives up when the lock stays unavailable, and releases what it may have got", () => {
    const fixture = client().asked(use).after(2_300);
    expect(sent(fixture).at(-1)).toBe("server1 <- 2 {f:release,owner:c1#1.1}");
    fixture.receives("server1", answer(2, false));
    expect(sent(fixture)[0]).toMatch(/^fail c1#1/);
  });
});

describe("a client that is asked for single commands", () => {
  it("extends and releases what it acquired last, and reports which that was", () => {
    const fixture = client()
      .asked({ f: "acquire", lease: 500 })
      .receives("server1", answer(1, { granted: 4 }));
    expect(sent(fixture).at(-1)).toBe('reply c1#1 {"granted":4}');
    fixture.asked({ f: "release" }, 2);
    expect(fixture.takeActions()[0]).toContain("op={f:release,owner:c1#1}");
    fixture.receives("server1", { type: "answer", id: "c1#2.1", result: false });
    expect(fixture.takeActions()).toEqual(['reply c1#2 {"token":4,"done":false}']);
  });

  it("reports an unknown outcome for an unanswered command", () => {
    expect(client().asked({ f: "holder" }).after(2_000).takeActions().at(-1)).toBe(
      "info c1#1: no answer before patience was at an end",
    );
  });
});
