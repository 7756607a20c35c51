/** maelstrom/goroutines.slow.test.ts reads what the real runtime prints. */

import { expect, test } from "vitest";
import { readGoroutines } from "./goroutines.ts";

const sources = { importPath: "example.com/kv", sourceRoots: [["example.com/kv/", ""]] } as const;

/** `locks`: the wanted one, and those that it holds. */
function goroutine(id: number, reason: string, locks: string, line: number, file = "example.com/kv/store.go"): string[] {
  return [
    `locks ${locks}`,
    `goroutine ${id} [${reason}]:`,
    "sync.(*Mutex).Lock(0xc000010000)",
    "\tsync/mutex.go:46 +0x5",
    `example.com/kv/db.(*Store).at${line}({0x1, 0x2}, ...)`,
    `\t${file}:${line} +0x1f`,
    "created by main.main in goroutine 1",
    "\texample.com/kv/main.go:7 +0x3",
  ];
}

const read = (...goroutines: string[][]) => readGoroutines(goroutines.flat(), sources);
const linesOf = ({ groups }: ReturnType<typeof read>) => groups.map(({ stack }) => stack[0]!.line);
const idle = Array.from({ length: 300 }, (_, i) => goroutine(100 + i, "select, 2 minutes", "0x0", 100 + (i % 50)));

test("a cycle comes first, then those that wait behind it as one group, and no idle goroutine", () => {
  const found = read(
    ...idle,
    goroutine(1, "sync.Mutex.Lock", "0x20 0x10", 11),
    goroutine(2, "sync.Mutex.Lock", "0x10 0x20", 22),
    ...[3, 4, 5].map((id) => goroutine(id, "sync.Mutex.Lock", "0x10", 33)),
  );
  const stackAt = (line: number) => [{ name: `db.(*Store).at${line}`, line: `store.go:${line}` }];
  expect(found).toEqual({
    groups: [
      { count: 1, waits: "for a lock", stack: stackAt(11), holders: [1] },
      { count: 1, waits: "for a lock", stack: stackAt(22), holders: [0] },
      { count: 3, waits: "for a lock", stack: stackAt(33), holders: [0] },
    ],
    cycle: [0, 1],
    omitted: 300,
  });
});

test.each([
  ["a lock that is taken twice", [goroutine(1, "sync.Mutex.Lock", "0x10 0x10", 1)], 1],
  ["a reader that wants to write", [goroutine(1, "sync.RWMutex.Lock", "0x10 0x11 0x10", 1)], 1],
  [
    "a nested read lock with a writer between",
    [goroutine(1, "sync.RWMutex.RLock", "0x10 0x11", 1), goroutine(2, "sync.RWMutex.Lock", "0x10 0x10", 2)],
    2,
  ],
  [
    "one function with two orders of its locks",
    [goroutine(1, "sync.Mutex.Lock", "0x20 0x10", 1), goroutine(2, "sync.Mutex.Lock", "0x10 0x20", 1)],
    2,
  ],
])("%s is a cycle", (_name, goroutines, length) => {
  const { cycle, groups } = read(...goroutines);
  expect([cycle.length, groups.length]).toEqual([length, length]);
});

test("a writer that waits for a sleeping reader is in no cycle, and the reader is shown", () => {
  const found = read(goroutine(1, "sleep", "0x10 0x11", 1), goroutine(2, "sync.RWMutex.Lock", "0x10 0x10", 2));
  expect(found).toMatchObject({ cycle: [], groups: [{ waits: "in a sleep" }, { holders: [0] }] });
});

test("without a wanted lock, a blocked send and the newest of the idle goroutines are shown", () => {
  const found = read(goroutine(1, "chan send", "0x0", 1), ...idle);
  expect(linesOf(found)).toEqual(["store.go:1", "store.go:149", "store.go:148", "store.go:147"]);
  expect(found.omitted).toBe(300 - 3 * 6);
});

test("goroutines of dependencies and text of the program are left out", () => {
  const foreign = goroutine(1, "chan send", "0x0", 1, "google.golang.org/grpc@v1.2.3/server.go");
  expect(read(["locks are fine", "goroutine 9 [chan send]:"], foreign)).toEqual({ groups: [], cycle: [], omitted: 0 });
});

test("a writer that waits for a reader does not count as holding the lock", () => {
  const { groups } = read(goroutine(1, "sync.RWMutex.RLock", "0x10 0x11", 1), goroutine(2, "sync.RWMutex.Lock", "0x10 0x10", 2));
  expect(groups.map(({ waits, holds }) => [waits, holds])).toEqual([
    ["for a lock", "read"],
    ["for a read lock", "queue"],
  ]);
});
