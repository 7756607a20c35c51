import { expect, test } from "vitest";
import { crashIn, limitIn } from "./crash.ts";

const goPanic = `2026/01/01 tocommit(5) is out of range
panic: tocommit(5) is out of range

goroutine 9 [running]:
log.(*Logger).Panicf(0x1, {0x2, 0x3})
\tlog/log.go:318 +0xb
example.com/raft.(*DefaultLogger).Panicf(0x1)
\texample.com/raft@v1.0.0/logger.go:137 +0x4
example.com/raft.(*raftLog).commitTo(0x1, 0x5)
\texample.com/raft@v1.0.0/log.go:324 +0x1c
main.main()
\texample.com/node/main.go:7 +0x2`.split("\n");

test("a panic is located at the code that asked for it, not in the logger", () => {
  expect(crashIn(goPanic, [])).toEqual({
    functionName: "example.com/raft.(*raftLog).commitTo",
    message: "panic: tocommit(5) is out of range",
    sourceLine: "example.com/raft@v1.0.0/log.go:324",
  });
});

test("a file of the user's module gets its path from the working directory", () => {
  expect(crashIn(goPanic.toSpliced(8, 2), [["example.com/node/", "../node/"]])?.sourceLine).toBe("../node/main.go:7");
});

test("a fatal error of Go's runtime is a crash", () => {
  const message = "fatal error: sync: unlock of unlocked mutex";
  const lines = [message, "", "goroutine 1 [running]:", ...goPanic.slice(-2)];
  expect(crashIn(lines, [])).toMatchObject({ message, sourceLine: "example.com/node/main.go:7" });
});

test("a log line that begins like a panic is none", () => {
  expect(crashIn(["panic: recovered from this one", "listening"], [])).toBeUndefined();
});

test("a panic of Rust has its message and line, unless a limit of the simulation caused it", () => {
  const place = "thread 'main' (1) panicked at src/main.rs:12:5:";
  expect(crashIn([place, "no leader"], [])).toEqual({ message: "panic: no leader", sourceLine: "src/main.rs:12" });
  expect(limitIn([place, "no leader"])).toBeUndefined();
  expect(limitIn([place, "failed to spawn thread: Error { kind: Unsupported }"])).toContain("starts a thread");
  expect(limitIn(["fatal error: out of memory"])).toContain("MiB of memory");
});
