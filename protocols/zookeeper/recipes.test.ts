import { describe, expect, it } from "vitest";
import { close, open, pass } from "./barrier.ts";
import { Lock } from "./lock.ts";
import { KeeperError, type Recipe } from "./recipe.ts";
import { apply, childrenOf, emptyTree, prepare, type SessionId, type Tree } from "./tree.ts";
import { swap } from "./values.ts";

/** An ensemble without faults, except that it can lose connections. The clients 1 and 2 are its sessions. */
class Ensemble {
  tree: Tree = { ...emptyTree, sessions: { 1: "c1", 2: "c2" } };
  private zxid = 10;

  /** Runs a program until it waits for an event, or ends. `loses`: the calls, from 1, whose answers are lost with the connection. */
  run<Result>(session: SessionId, program: Recipe<Result>, ...loses: readonly number[]): Result | "waits" {
    let next = program.next();
    for (let calls = 1; !next.done; calls++) {
      const step = next.value;
      if (step.wait !== "answer") return "waits";
      const { op } = step;
      let result: object;
      if (op.f === "getData") result = { znode: this.tree.znodes[op.path] ?? null };
      else if (op.f === "getChildren") result = { children: childrenOf(this.tree, op.path) };
      else {
        this.zxid += 1;
        const txn = prepare(this.tree, session, op);
        this.tree = apply(this.tree, this.zxid, txn);
        result = txn;
      }
      next = loses.includes(calls) ? program.throw(new KeeperError("ConnectionLoss")) : program.next({ result, zxid: this.zxid });
    }
    return next.value;
  }
}

const lock = new Lock();

describe("the lock", () => {
  it("goes to the next client when the holder gives it back, with a greater token", () => {
    const ensemble = new Ensemble();
    const first = ensemble.run(1, lock.acquire("a"));
    const waiting = lock.acquire("b");
    expect(ensemble.run(2, waiting)).toBe("waits");
    if (first === "waits") throw new Error("the lock was free");
    ensemble.run(1, lock.release(first));
    expect(ensemble.run(2, waiting)).toMatchObject({ path: "/lock/b-0001" });
    expect(ensemble.tree.znodes["/lock/b-0001"]!.czxid).toBeGreaterThan(first.token);
  });

  it("is not asked for twice when the answer to the first request is lost", () => {
    const ensemble = new Ensemble();
    ensemble.run(1, lock.acquire("before"));
    expect(ensemble.run(2, lock.acquire("a"), 1)).toBe("waits");
    expect(childrenOf(ensemble.tree, "/lock")).toEqual(["/lock/before-0000", "/lock/a-0001"]);
  });
});

describe("the barrier", () => {
  it("stays closed for the next client when the answer to its opening is lost", () => {
    const ensemble = new Ensemble();
    const opening = open(() => 1);
    // The first client's delete has happened, and the second client has closed the barrier again.
    opening.next();
    ensemble.run(
      2,
      close(() => 2),
    );
    expect(opening.throw(new KeeperError("ConnectionLoss")).value).toMatchObject({ op: { f: "sync" } });
    opening.next({ result: {} });
    expect(opening.next({ result: { znode: ensemble.tree.znodes["/barrier"] } }).done).toBe(true);
  });

  it("holds everybody back until it is open", () => {
    const ensemble = new Ensemble();
    expect(ensemble.run(2, pass())).toBeUndefined();
    expect(
      ensemble.run(
        1,
        close(() => 1),
      ),
    ).toBe(true);
    expect(ensemble.run(2, pass())).toBe("waits");
  });

  it("is known to be one's own when the answer is lost", () => {
    const ensemble = new Ensemble();
    expect(
      ensemble.run(
        1,
        close(() => 1),
        1,
      ),
    ).toBe(true);
    expect(
      ensemble.run(
        2,
        close(() => 2),
      ),
    ).toBe(false);
  });
});

describe("a swap", () => {
  it("happens once when its answer is lost", () => {
    const ensemble = new Ensemble();
    expect(ensemble.run(1, swap("/a", 1))).toEqual({ replaced: null });
    expect(ensemble.run(1, swap("/a", 2), 2)).toEqual({ replaced: 1 });
    expect(ensemble.tree.znodes["/a"]).toMatchObject({ data: 2, version: 1 });
  });
});
