import { describe, expect, it } from "vitest";
import { Master } from "./testing/master.ts";

const one = (): Master => new Master().opened("c1");
const two = (): Master => new Master().opened("c1", "c2");

describe("sessions", () => {
  it("answers a keep-alive when the lease is half over, and says how long it kept it", () => {
    expect(one().after(100).keepAlive("c1").takeEffects()).toEqual([]);
    expect(one().after(100).keepAlive("c1").after(400).takeEffects()).toEqual(["c1 kept after 400"]);
  });

  it("ends a session whose client keeps silent for a lease, and tells it if it comes back", () => {
    expect(one().after(999).takeEffects()).toEqual([]);
    const master = one().after(1_000);
    expect(master.takeEffects()).toEqual(["fact session-ended session=c1"]);
    expect(master.keepAlive("c1").takeEffects()).toEqual(["c1 <- session-over session=c1"]);
    expect(master.read("c1").takeEffects()).toEqual(["c1 answer gone"]);
  });

  it("keeps a session whose client sends keep-alives", () => {
    expect(
      one()
        .keptFor(5_000, "c1")
        .takeEffects()
        .filter((line) => line.startsWith("fact")),
    ).toEqual([]);
  });
});

describe("caches", () => {
  it("delays a write until every client that may cache the file has invalidated it", () => {
    const master = two().read("c1").read("c2");
    expect(master.takeEffects()).toEqual([
      "c1 answer {value:null,generation:0}, cacheable",
      "c2 answer {value:null,generation:0}, cacheable",
    ]);
    master.keepAlive("c1").keepAlive("c2").takeEffects();
    expect(master.write("c2", 7).takeEffects()).toEqual(["c1 kept after 0, invalidate f1 0", "c2 kept after 0, invalidate f1 0"]);
    expect(master.keepAlive("c1", 1).takeEffects()).toEqual([]);
    const after = master.keepAlive("c2", 1).takeEffects();
    expect(after.slice(0, 2)).toEqual(["fact written file=f1 generation=1", "c2 answer 1"]);
    expect(after.slice(2).sort()).toEqual(["c1 kept after 0, modified f1 1", "c2 kept after 0, modified f1 1"]);
  });

  it("forbids caching a file while a write to it is pending", () => {
    const master = two().read("c1").write("c2", 7);
    master.takeEffects();
    expect(master.read("c2").takeEffects()).toEqual(["c2 answer {value:null,generation:0}"]);
  });

  it("waits for one that keeps silent until its lease is over", () => {
    const master = two().read("c1").write("c2", 7).keptFor(900, "c2");
    expect(master.takeEffects().some((line) => line.startsWith("fact"))).toBe(false);
    const facts = master
      .keptFor(200, "c2")
      .takeEffects()
      .filter((line) => line.startsWith("fact"));
    expect(facts).toEqual(["fact session-ended session=c1", "fact written file=f1 generation=1"]);
  });

  it("does not apply an acknowledgement to a copy that was read after the invalidation", () => {
    const master = two().read("c1").write("c2", 7).write("c2", 8);
    // Two writes, two invalidations of generation 0. The first acknowledgement lets both writes go on.
    master.keepAlive("c1", 1).read("c1").takeEffects();
    master.keepAlive("c1", 2);
    expect(
      master
        .write("c2", 9)
        .takeEffects()
        .some((line) => line.startsWith("fact written")),
    ).toBe(false);
  });
});

describe("locks", () => {
  it("gives a lock to one session, with the next generation each time", () => {
    const master = two().acquire("c1").acquire("c2");
    expect(master.takeEffects()).toEqual([
      "fact locked file=f1 generation=1 session=c1",
      "c1 answer {granted:1}",
      "c2 answer {taken:1}",
    ]);
    master.call("c2", { f: "release", session: "c2", file: "f1", generation: 1 });
    expect(master.takeEffects()).toEqual(["c2 answer false"]);
    master.call("c1", { f: "release", session: "c1", file: "f1", generation: 1 }).acquire("c2");
    expect(master.takeEffects().at(-1)).toBe("c2 answer {granted:2}");
  });

  it("withholds a lock whose holder was lost for the lock-delay", () => {
    const master = two().acquire("c1").keptFor(1_400, "c2");
    master.takeEffects();
    expect(master.acquire("c2").takeEffects().at(-1)).toBe("c2 answer {taken:1}");
    master.keptFor(200, "c2").takeEffects();
    expect(master.acquire("c2").takeEffects().at(-1)).toBe("c2 answer {granted:2}");
  });
});

describe("fail-over", () => {
  it("accepts nothing from the previous epoch", () => {
    const master = two().restarted();
    expect(master.keepAlive("c1", 5).read("c1").takeEffects()).toEqual(["c1 <- new-epoch epoch=2", "c1 <- new-epoch epoch=2"]);
  });

  it("lets calls wait until every session has heard of it", () => {
    const master = two().restarted();
    master.epoch = 2;
    expect(master.keepAlive("c1", 0).takeEffects()).toEqual(["c1 kept after 0, fail-over"]);
    master.keepAlive("c1", 1).write("c1", 7);
    expect(master.takeEffects()).toEqual([]);
    master.keepAlive("c2", 0).keepAlive("c2", 1);
    expect(master.takeEffects()).toContain("fact written file=f1 generation=1");
  });

  it("extends all leases to their full length, and gives a lost holder's lock the whole delay again", () => {
    const before = two().acquire("c1").keptFor(1_100, "c2");
    expect(before.takeEffects()).toContain("fact session-ended session=c1");
    // The old master has counted 100 ms of the delay already. The new one took office after 300 ms and has counted 400.
    const master = before.restarted();
    master.epoch = 2;
    master.keepAlive("c2", 0).keepAlive("c2", 1).takeEffects();
    expect(master.after(99).acquire("c2").takeEffects().at(-1)).toBe("c2 answer {taken:1}");
    expect(master.after(1).acquire("c2").takeEffects().at(-1)).toBe("c2 answer {granted:2}");
  });
});
