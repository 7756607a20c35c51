import { expect, it } from "vitest";
import type { Activity, RequestStep } from "../../../check/checkers/instruments.ts";
import { noActivity } from "../requests/trials.ts";
import { pausesOf } from "./job-orderings.ts";

const step: RequestStep = {
  kind: "sql",
  verb: "",
  text: "",
  from: "worker",
  to: "db",
  reads: [],
  writes: [],
  commits: false,
  turn: 0,
};
const read = (table: string): RequestStep => ({ ...step, reads: [table] });
const write = (table: string): RequestStep => ({ ...step, writes: [table], commits: true });
const job = (...steps: RequestStep[]): Activity => ({ ...noActivity, steps });

it("lets others run after each commit of a job but the last", () => {
  expect(pausesOf(job(write("files"), read("files"), write("sizes"), write("files")), false)).toEqual([1, 3]);
});

it("does not take an outgoing call or a report of progress for a commit", () => {
  const between: RequestStep[] = [
    { ...write("calls to mail"), kind: "call" },
    { ...write("redis bull:files:*"), isQueue: true },
  ];
  expect(pausesOf(job(read("files"), ...between, write("files")), false)).toEqual([]);
});

it("lets a second worker run only once the first has marked what it read", () => {
  expect(pausesOf(job(read("holds"), write("stock"), write("holds")), false)).toEqual([2]);
  expect(pausesOf(job(read("holds"), write("stock"), write("holds")), true)).toEqual([]);
  expect(pausesOf(job(read("holds"), write("holds"), write("stock")), true)).toEqual([2]);
});

it("keeps a request atomic up to its response", () => {
  expect(pausesOf({ ...job(write("a"), write("b"), write("c"), write("d")), stepsBeforeResponse: 2 }, false)).toEqual([2, 3]);
});
