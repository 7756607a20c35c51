/** Small histories with verdicts that are known from the literature or can be seen by hand: for each checker and for brute force. */

import { expect, it } from "vitest";
import { HistoryReader } from "./formats/index.ts";
import { checkLinearizable } from "./linearizable.ts";
import { models } from "./models/registry.ts";
import { bruteForce } from "./search/brute-force.ts";
import { asJsonLines, events } from "./testing/shorthand.ts";

const valid = true;
const invalid = false;

it.each<readonly [what: string, model: string, history: string, expected: boolean]>([
  ["a stale read", "register", "0>write:1 0< 0>write:2 0< 1>read 1<1", invalid],
  ["a read beside a write may find either value", "register", "0>write:1 0< 0>write:2 1>read 1<1 0<", valid],
  ["but not the new value and then the old one", "register", "0>write:1 0< 0>write:2 1>read 1<2 1>read 1<1 0<", invalid],
  ["a write of unknown outcome takes effect late", "register", "0>write:1 0< 1>write:2 1? 0>read 0<1 0>read 0<2", valid],
  ["but only once", "register", "0>write:1 0< 1>write:2 1? 0>read 0<2 0>write:3 0< 0>read 0<2", invalid],
  ["a value from nowhere", "register", "0>write:1 0< 1>read 1<7", invalid],
  ["two cas from one value both succeed", "cas-register", "0>write:0 0< 0>cas:[0,1] 1>cas:[0,2] 0<true 1<true", invalid],
  ["one of them succeeds", "cas-register", "0>write:0 0< 0>cas:[0,1] 1>cas:[0,2] 0<true 1<false 1>read 1<1", valid],
  ["a cas that must succeed does not", "cas-register", "0>write:0 0< 1>cas:[0,1] 1<false", invalid],
  ["a put between two appends", "kv", '0>append/x:"a" 0< 1>put/x:"b" 0>append/x:"c" 1< 0< 0>get/x 0<"bc"', valid],
  ["a lost append", "kv", '0>append/x:"a" 0< 1>append/x:"b" 1< 0>get/x 0<"b"', invalid],
  ["enqueued at once, taken out in any order", "fifo-queue", "0>enqueue:1 1>enqueue:2 0< 1< 0>dequeue 0<2 0>dequeue 0<1", valid],
  ["enqueued in turn, taken out the wrong way round", "fifo-queue", "0>enqueue:1 0< 0>enqueue:2 0< 1>dequeue 1<2", invalid],
  ["taken out twice", "fifo-queue", "0>enqueue:1 0< 0>dequeue 1>dequeue 0<1 1<1", invalid],
  ["taken out while it is put in", "fifo-queue", "0>enqueue:1 1>dequeue 1<1 0<", valid],
  ["found empty although a value was in it", "fifo-queue", "0>enqueue:1 0< 1>dequeue 1< 0>dequeue 0<1", invalid],
  ["any order will do", "unordered-queue", "0>enqueue:1 0< 0>enqueue:2 0< 1>dequeue 1<2 1>dequeue 1<1 1>dequeue 1<", valid],
  ["a message is delivered twice", "unordered-queue", "0>enqueue:1 0< 0>enqueue:2 0< 1>dequeue 1<2 1>dequeue 1<2", invalid],
  ["a message is lost", "unordered-queue", "0>enqueue:1 0< 1>dequeue 1<", invalid],
  ["a client that died may have it", "unordered-queue", "0>enqueue:1 0< 2>dequeue 2? 1>dequeue 1<", valid],
  ["what was gone does not come out later", "unordered-queue", "0>enqueue:1 0< 2>dequeue 2? 1>dequeue 1< 1>dequeue 1<1", invalid],
  ["but not two of them", "unordered-queue", "0>enqueue:1 0< 0>enqueue:2 0< 2>dequeue 2? 1>dequeue 1<", invalid],
  ["last in, first out", "stack", "0>push:1 0< 0>push:2 0< 1>pop 1<2 1>pop 1<1 1>pop 1<", valid],
  ["first in, first out, of a stack", "stack", "0>push:1 0< 0>push:2 0< 1>pop 1<1", invalid],
  ["not the least", "priority-queue", "0>insert:2 0< 0>insert:1 0< 1>delete-min 1<2", invalid],
  ["the least that was surely there", "priority-queue", "0>insert:2 0< 0>insert:1 1>delete-min 1<2 0<", valid],
  ["an element is lost", "set", "0>add:1 0<true 0>add:2 0<true 1>read 1<[2]", invalid],
  ["two clients remove one element", "set", "0>add:1 0<true 0>remove:1 1>remove:1 0<true 1<true", invalid],
  ["reads that see different halves", "g-set", "0>add:1 1>add:2 2>read 3>read 2<[1] 3<[2] 0< 1<", invalid],
  ["reads that see more and more", "g-set", "0>add:1 1>add:2 2>read 2<[1] 2>read 2<[1,2] 0< 1<", valid],
  ["a sum without an increment that was over", "counter", "0>add:1 0< 1>add:2 1< 0>read 0<1", invalid],
  ["a sum with one that is still open", "counter", "0>add:1 0< 1>add:2 0>read 0<3 1<", valid],
  ["one ticket for two", "fetch-add", "0>fetch-add:1 1>fetch-add:1 0<0 1<0", invalid],
  ["one identifier for two", "unique-ids", '0>generate 0<"a" 1>generate 1<"a"', invalid],
  ["two holders", "mutex", "0>acquire 0< 1>acquire 1<", invalid],
  ["a holder that nobody heard of releases", "mutex", "0>acquire 0? 1>release 1< 1>acquire 1<", valid],
  ["released by somebody else", "lock", '0>acquire:"a" 0< 1>release:"b" 1<', invalid],
  ["fencing tokens that fall", "lock", '0>acquire:"a" 0<7 0>release:"a" 0< 1>acquire:"b" 1<6', invalid],
  ["one offset for two", "log", '0>append:"a" 1>append:"b" 0<0 1<0', invalid],
  ["a log in the order of its offsets", "log", '0>append:"a" 1>append:"b" 0<1 1<0 0>read:0 0<[0,["b","a"]]', valid],
  ["two decisions", "consensus", "0>propose:1 1>propose:2 0<1 1<2", invalid],
  ["a decision that was proposed too late", "consensus", "0>propose:1 0<2 1>propose:2 1<2", invalid],
  ["two first writers", "write-once", "0>write:1 1>write:2 0<true 1<true", invalid],
  // Transactions, in the words of Adya
  [
    "write skew",
    "multi-register",
    '0>txn:[["r","x",null],["w","y",1]] 1>txn:[["r","y",null],["w","x",1]] 0<[["r","x",null],["w","y",1]] 1<[["r","y",null],["w","x",1]]',
    invalid,
  ],
  [
    "long fork",
    "list-append",
    '0>txn:[["append","x",1]] 1>txn:[["append","y",1]] 2>txn:[["r","x",null],["r","y",null]] 3>txn:[["r","x",null],["r","y",null]] 0< 1< 2<[["r","x",[1]],["r","y",[]]] 3<[["r","x",[]],["r","y",[1]]]',
    invalid,
  ],
  [
    "lost update",
    "list-append",
    '0>txn:[["r","x",null],["append","x",1]] 1>txn:[["r","x",null],["append","x",2]] 0<[["r","x",[]],["append","x",1]] 1<[["r","x",[]],["append","x",2]]',
    invalid,
  ],
  [
    "an intermediate read",
    "list-append",
    '0>txn:[["append","x",1],["append","x",2]] 1>txn:[["r","x",null]] 0< 1<[["r","x",[1]]]',
    invalid,
  ],
  [
    "its own appends, and those of others before",
    "list-append",
    '0>txn:[["append","x",1]] 1>txn:[["append","x",2],["r","x",null]] 0< 1<[["append","x",2],["r","x",[1,2]]]',
    valid,
  ],
  [
    "serializable, but against real time",
    "list-append",
    '0>txn:[["append","x",1]] 0< 1>txn:[["r","x",null]] 1<[["r","x",[]]]',
    invalid,
  ],
])("%s (%s)", (_, model, shorthand, expected) => {
  const reader = new HistoryReader({ format: "jsonl", model });
  reader.feed(asJsonLines(events(shorthand)));
  const { operations } = reader.end();
  expect(bruteForce(operations, models[model]!)).toBe(expected);
  for (const engine of ["auto", "search", "closed"] as const) {
    const { verdict } = checkLinearizable(operations, models[model]!, { engine });
    // A closed form need not cover it, and some models have none.
    if (engine !== "closed" || verdict !== "unknown") expect(verdict, engine).toBe(expected ? "valid" : "invalid");
  }
});
