/** The error messages for files that are not valid histories. */

import { expect, it } from "vitest";
import { FormatError, type FormatName, HistoryReader } from "./index.ts";

function complaint(text: string, model: string, format: FormatName | "auto"): string {
  const reader = new HistoryReader({ format, model });
  try {
    reader.feed(text);
    reader.end();
  } catch (error) {
    if (error instanceof FormatError) return `${error.line}: ${error.message}`;
    throw error;
  }
  return "no complaint";
}

const event = (fields: object): string =>
  `${JSON.stringify({ process: 0, type: "invoke", f: "read", value: null, ...fields })}\n`;
const call = event({});

it.each<readonly [text: string, model: string, format: FormatName | "auto", sentence: string]>([
  // The two events of an operation disagree on its key
  ...["ok", "fail", "info"].map(
    (type) =>
      [
        event({ key: "x" }) + event({ process: 1, key: "y" }) + event({ type, key: "y" }),
        "register",
        "auto",
        '3: expected the key "x", as in line 1, found "y"',
      ] as const,
  ),
  [
    call + event({ type: "ok", key: "y" }),
    "register",
    "auto",
    '2: expected no key, as in line 1, found "y"; record the key in the invoke too',
  ],
  [event({ key: 1 }) + event({ type: "ok", key: "1" }), "register", "auto", "no complaint"],
  [event({ key: "x" }) + event({ type: "ok" }), "register", "auto", "no complaint"],
  // No history at all
  ["", "register", "auto", "0: expected a history, found an empty file"],
  ["\n\n", "register", "jsonl", "0: expected a history, found no client operations in it"],
  [event({ process: "nemesis" }), "register", "auto", "0: expected a history, found no client operations in it"],
  [
    "time,process\n",
    "register",
    "auto",
    '1: expected a field with the name of the operation, found only "time", "process"; specify it with --columns f=NAME',
  ],
  [
    "a,write,1,1,2\nb,read,1,3,4\n",
    "register",
    "auto",
    '1: expected a header that names the columns, such as client,op,value,call,return, found the values "a", "write", "1", "1", "2"',
  ],
  [
    "- process: 0\n  type: invoke\n",
    "register",
    "auto",
    '1: expected a history in one of the formats jsonl, json, csv, edn, jepsen-text, etcd-log, kv-log (--format says which), found "- process: 0"',
  ],
  [
    event({ time: 5 }) + event({ type: "ok", time: "2026-01-31T12:00:00Z" }),
    "register",
    "auto",
    '2: expected all times in one form: numbers, numbers with a unit, or dates, found "2026-01-31T12:00:00Z"',
  ],
  // What clients cannot have done
  [
    call + call,
    "register",
    "auto",
    "2: expected the read that process 0 invoked in line 1 to return first, found that it invokes a read; give each thread a process of its own, and record info for a call that got no response",
  ],
  [
    event({ type: "ok" }),
    "register",
    "auto",
    "1: expected an open invoke of process 0 before this ok of a read, found none; an event is missing or duplicated",
  ],
  [
    call + event({ type: "ok", value: 1 }) + event({ type: "ok", value: 1 }),
    "register",
    "auto",
    "3: expected an open invoke of process 0 before this ok of a read, found none; an event is missing or duplicated",
  ],
  [
    call + event({ type: "ok", f: "write", value: 1 }),
    "register",
    "auto",
    "2: expected the return of the read that process 0 invoked in line 1, found ok of a write",
  ],
  [
    event({ time: 2000 }) + event({ type: "ok", value: 1, time: 1000 }),
    "register",
    "auto",
    "2: expected a time after 2000, the time of the last event of process 0 (line 1), found 1000; if its clock was set back and the lines are in order, add --order lines",
  ],
  [
    event({ time: 2000 }) + event({ type: "ok", value: 1, time: 3000 }) + event({ time: 2500 }),
    "register",
    "auto",
    "3: expected a time after 3000, the time of the last event of process 0 (line 2), found 2500; if its clock was set back and the lines are in order, add --order lines",
  ],
  // Fields
  [
    `${call}{"process":0`,
    "register",
    "auto",
    '2: expected a JSON object such as {"process":0,"type":"invoke","f":"read","value":null}, found {"process":0',
  ],
  [
    `${call}[1]`,
    "register",
    "auto",
    '2: expected one JSON object per line ({"process":0,"type":"invoke","f":"read","value":null}), found [1]',
  ],
  [event({ process: 1.5 }), "register", "auto", '1: expected the process to be a whole number, a name, or "nemesis", found 1.5'],
  [
    event({ process: undefined }),
    "register",
    "jsonl",
    '1: expected a field with the client, found only "type", "f", "value"; specify it with --columns process=NAME',
  ],
  [event({ type: "return" }), "register", "auto", '1: expected the type to be invoke, ok, fail or info, found "return"'],
  [event({ f: 3 }), "register", "auto", '1: expected f, the name of the operation, such as "read", found 3'],
  [
    event({ time: "now" }),
    "register",
    "auto",
    '1: expected the time to be a number of nanoseconds, or a date such as 2026-01-31T12:00:00.000Z, found "now"',
  ],
  // Operations and values
  [event({ f: "wriet" }), "register", "auto", '1: expected an operation of the model register (read or write), found "wriet"'],
  [
    event({ f: "read" }),
    "unique-ids",
    "auto",
    '1: expected an operation of the model unique-ids (generate), found "read"; models that have all operations of this history: register, cas-register, write-once, kv, set, g-set, counter, log',
  ],
  [
    event({ f: "write", value: [{ a: 1 }] }),
    "register",
    "auto",
    '1: expected the value of a write to be one value (a number, a string, a boolean, an object or null), found [{"a":1}]',
  ],
  [event({ f: "cas", value: [1] }), "cas-register", "auto", "1: expected the value of a cas to be [from, to], found [1]"],
  [event({ f: "add", value: "3" }), "counter", "auto", '1: expected the value of an add to be a number, found "3"'],
  [event({ f: "get" }), "kv", "auto", "1: expected a key for a get, found none"],
  [event({ f: "put", key: "x", value: [3] }), "kv", "auto", "1: expected the value of a put to be a string, found [3]"],
  [call + event({ type: "ok", value: 3 }), "g-set", "auto", "2: expected the result of a read to be an array of values, found 3"],
  [
    event({ f: "read", value: 5 }) + event({ type: "ok", value: ["a"] }),
    "log",
    "auto",
    '2: expected the result of a read to be [offset, values], found ["a"]',
  ],
  // EDN
  [
    "[{:process 0, :type :invoke, :f :read}\n 3]",
    "register",
    "auto",
    "2: expected a map such as {:process 0, :type :invoke, :f :read, :value nil}, found 3]",
  ],
  [
    "[{:process 0, :type :invoke, :f :read}",
    "register",
    "auto",
    "1: expected a closing bracket for the list of events, found the end of the file",
  ],
  ["\n{:process 0, :type :invoke,", "register", "edn", "2: expected the map that begins here to end, found the end of the file"],
  ["{:process 0, :type}", "register", "edn", "1: expected a map of keys and values, found a key without a value"],
  ["{:process 0, :value (1]}", "register", "edn", '1: expected ")" to end the "(" of line 1, found ]'],
  [
    "{:type :invoke, :f :read}",
    "register",
    "edn",
    '1: expected the process to be a whole number, a name, or "nemesis", found none',
  ],
  [
    "{:process 0, :type :invoke, :f :write, :value [:x 1]}\n{:process 1, :type :invoke, :f :write, :value 1}",
    "register",
    "edn",
    "2: expected the value of a write to be [key value], as at the beginning of the file, found 1",
  ],
  [
    "{:process 0, :type :invoke, :f :read, :value [:x nil]}\n{:process 0, :type :ok, :f :read, :value [:y 1]}",
    "register",
    "edn",
    '2: expected the key "x", as in line 1, found "y"',
  ],
  // Logs
  [
    "0\t:invoke\t:write\t1\n0\t:okay\t:write\t1",
    "register",
    "auto",
    "2: expected an event such as `3 :invoke :cas [1 2]`, found 0\t:okay\t:write\t1",
  ],
  [
    "INFO  jepsen.util - 0 :invoke :read",
    "register",
    "auto",
    "1: expected an event such as `3 :invoke :cas [1 2]`, found INFO  jepsen.util - 0 :invoke :read",
  ],
  [
    "INFO  jepsen.util - 0 :invoke :write []",
    "register",
    "auto",
    "1: expected the value of a write to be one value (a number, a string, a boolean, an object or null), found []",
  ],
  [
    "{:process 0, :type :invoke, :f :get, :value nil}",
    "kv",
    "kv-log",
    '1: expected a line such as {:process 0, :type :invoke, :f :put, :key "0", :value "x"}, found no :key that is a string; the file looks like edn, so leave out --format kv-log',
  ],
])("%j for %s, as %s", (text, model, format, sentence) => {
  expect(complaint(text, model, format)).toBe(sentence);
});
