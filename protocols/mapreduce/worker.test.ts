import { describe, expect, it } from "vitest";
import type { Input, Message } from "./messages.ts";
import { WorkerFixture } from "./testing/fixture.ts";

const assign = (attempt: string, task: object): Message =>
  ({ type: "assign", epoch: 1, attempt, task: { job: "c1#1", number: 0, ...task } }) as unknown as Message;
const map = (attempt: string, document: string): Message => assign(attempt, { kind: "map", document, regions: 1 });
const reduce = (...inputs: Input[]): Message => assign("1.9", { kind: "reduce", inputs });
const input = (worker: string, attempt: string): Input => ({ worker, boot: 1, attempt });
const region = (attempt: string, counts: Record<string, number>): Message => ({ type: "region", attempt, region: 0, counts });

describe("a worker", () => {
  it("keeps the output of a map task for those who reduce", () => {
    const worker = new WorkerFixture().receives("master1", map("1.1", "a b a")).works();
    worker.takeActions();
    const read = (attempt: string): Message => ({ type: "read-region", attempt, region: 0 });
    expect(worker.receives("worker2", read("1.1")).takeActions()).toEqual(['worker2 <- 1.1 {"a":2,"b":1}']);
    expect(worker.receives("worker2", read("1.2")).takeActions()).toEqual([]);
  });

  it("gives its output the final name when all of it is written", () => {
    const worker = new WorkerFixture().receives("master1", reduce(input("worker2", "1.1")));
    expect(worker.takeActions()).toEqual(["worker2 <- read 1.1"]);
    worker.receives("worker2", region("1.1", { a: 1, b: 2, c: 3 })).works();
    const file = "c1#1/output-0 of 1.9";
    expect(worker.takeActions()).toEqual([`storage <- write ${file} {"a":1,"b":2}`, `storage <- write ${file} {"c":3}`]);
    expect(worker.receives("storage", { type: "written", file, part: "1.9 from 0" }).takeActions()).toEqual([]);
    expect(worker.receives("storage", { type: "written", file, part: "1.9 from 2" }).takeActions()).toEqual([
      `storage <- rename ${file} to c1#1/output-0`,
    ]);
  });

  it("counts a map task once, although it was executed again after its output was read", () => {
    const worker = new WorkerFixture().receives("master1", reduce(input("worker2", "1.1"), input("worker3", "1.2")));
    worker.receives("worker2", region("1.1", { a: 1 })).receives("worker2", region("1.1", { a: 1 }));
    worker.receives("master1", reduce(input("worker4", "1.3"), input("worker3", "1.2")));
    worker.receives("worker4", region("1.3", { a: 1 })).receives("worker3", region("1.2", { b: 1 }));
    worker.takeActions();
    expect(worker.works().takeActions()).toEqual(['storage <- write c1#1/output-0 of 1.9 {"a":1,"b":1}']);
  });
});
