import { describe, expect, it } from "vitest";
import { inTurn } from "./in-turn.ts";

/** Work whose steps the test takes, one by one. */
class Bench {
  readonly log: string[] = [];
  readonly passed: (() => void)[] = [];
  readonly done: ((result: string) => void)[] = [];
  readonly failed: ((error: Error) => void)[] = [];
  open = true;
  readonly results: AsyncGenerator<string, void>;
  private readonly received: string[] = [];
  ended: Promise<string>;

  constructor(count: number, ahead: number) {
    this.results = inTurn({
      count,
      ahead,
      more: () => this.open,
      begin: (turn, passed) => {
        this.log.push(`begin ${turn}`);
        return new Promise((resolve, reject) => {
          this.passed[turn] = passed;
          this.done[turn] = resolve;
          this.failed[turn] = reject;
        });
      },
    });
    this.ended = this.take();
  }

  private async take(): Promise<string> {
    try {
      for await (const result of this.results) this.received.push(result);
      return this.received.join(" ");
    } catch (error) {
      return `${this.received.join(" ")}, then ${(error as Error).message}`;
    }
  }
}

const breath = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

describe("work in turn", () => {
  it("starts the next task when the previous one passes its turn, and yields results in order", async () => {
    const bench = new Bench(3, 2);
    expect(bench.log).toEqual(["begin 0"]);
    bench.passed[0]!();
    expect(bench.log).toEqual(["begin 0", "begin 1"]);
    bench.done[1]!("one");
    await breath();
    expect(bench.log).toEqual(["begin 0", "begin 1", "begin 2"]);
    bench.done[2]!("two");
    bench.done[0]!("zero");
    expect(await bench.ended).toBe("zero one two");
  });

  it("respects the concurrency limit", async () => {
    const alone = new Bench(3, 0);
    alone.passed[0]!();
    alone.passed[0]!();
    await breath();
    expect(alone.log).toEqual(["begin 0"]);
    alone.done[0]!("zero");
    await breath();
    expect(alone.log).toEqual(["begin 0", "begin 1"]);
    const two = new Bench(4, 1);
    for (const turn of [0, 1]) two.passed[turn]!();
    expect(two.log).toEqual(["begin 0", "begin 1"]);
    two.done[1]!("one");
    await breath();
    expect(two.log).toEqual(["begin 0", "begin 1"]);
    two.done[0]!("zero");
    await breath();
    expect(two.log).toEqual(["begin 0", "begin 1", "begin 2"]);
  });

  it("starts nothing after a stop, and yields the results of running tasks", async () => {
    const bench = new Bench(4, 4);
    bench.passed[0]!();
    bench.open = false;
    bench.passed[1]!();
    bench.done[1]!("one");
    bench.done[0]!("zero");
    expect(await bench.ended).toBe("zero one");
    expect(bench.log).toEqual(["begin 0", "begin 1"]);
  });

  it("throws an error in task order, and starts nothing after it", async () => {
    const bench = new Bench(4, 4);
    bench.passed[0]!();
    bench.failed[1]!(new Error("one is broken"));
    await breath();
    bench.done[0]!("zero");
    expect(await bench.ended).toBe("zero, then one is broken");
    expect(bench.log).toEqual(["begin 0", "begin 1"]);
  });
});
