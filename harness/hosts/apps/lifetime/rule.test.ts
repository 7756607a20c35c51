import { expect, it } from "vitest";
import { type Circumstances, judgeExit, unrecovered } from "./rule.ts";

const serving = { isRunning: true, isListening: true, hasServed: true };
const silent = { ...serving, isListening: false };

it("takes a silent server for a standby only if another has taken over", () => {
  expect(unrecovered([serving, silent], 1)).toEqual([]);
  expect(unrecovered([serving, silent], 2)).toEqual([silent]);
  expect(unrecovered([{ ...silent, hasServed: false }, silent], 1)).toEqual([silent]);
});

it("requires a standby to run", () => {
  const dead = { isRunning: false, isListening: false, hasServed: false };
  expect(unrecovered([serving, dead], 1)).toEqual([dead]);
});

it("excuses a failed assertion after a disk error in a server, and never in a test", () => {
  const exit = { code: 134, crash: { message: "SIGABRT", sourceLine: undefined, isAssertion: true }, diskError: "fsync failed" };
  const node = { expectedExits: [] } as unknown as Circumstances;
  expect(judgeExit(exit, node).kind).toBe("legitimate");
  expect(judgeExit(exit, { ...node, isTest: true, expectedExits: [/SIGABRT/] }).kind).toBe("violation");
});

it("lets a standby exit as its role expects, but only while another server listens", () => {
  const waiting = { ...silent, isRunning: false, hasStoppedAsExpected: true };
  expect(unrecovered([serving, waiting], 1)).toEqual([]);
  expect(unrecovered([serving, waiting], 2)).toEqual([waiting]);
});

it("requires a new member to listen if all members do", () => {
  const joined = { ...silent, hasServed: false };
  expect(unrecovered([serving, joined], 2)).toEqual([joined]);
});

it("does not excuse a segmentation fault by a disk error", () => {
  const exit = { code: 139, crash: { message: "SIGSEGV", sourceLine: undefined, isAccidental: true }, diskError: "fsync failed" };
  expect(judgeExit(exit, { expectedExits: [] } as unknown as Circumstances).kind).toBe("violation");
});
