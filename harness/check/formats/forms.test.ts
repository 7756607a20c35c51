/** One history in every supported format: the operations and the verdict are the same. */

import { describe, expect, it } from "vitest";
import { judgeRecorded } from "../judge-recorded.ts";
import { models } from "../models/registry.ts";
import { detectFormat, HistoryReader, type Reading, type RecordedHistory } from "./index.ts";

const events = [
  { process: 0, type: "invoke", f: "write", value: 1, time: 10 },
  { process: 0, type: "ok", f: "write", value: 1, time: 20 },
  { process: 1, type: "invoke", f: "cas", value: [1, 2], time: 30 },
  { process: 0, type: "invoke", f: "read", value: null, time: 35 },
  { process: 1, type: "ok", f: "cas", value: [1, 2], time: 40 },
  { process: 0, type: "ok", f: "read", value: 2, time: 50 },
] as const;

const objects = events.map((event) => JSON.stringify(event));
const line = ({ process, type, f, value }: (typeof events)[number]): string =>
  `${process}\t:${type}\t:${f}\t${value === null ? "nil" : Array.isArray(value) ? `[${value.join(" ")}]` : value}`;
const whole = [
  { client: "a", op: "write", value: 1, result: null, call: 10, return: 20 },
  { client: "b", op: "cas", value: [1, 2], result: true, call: 30, return: 40 },
  { client: "a", op: "read", value: null, result: 2, call: 35, return: 50 },
] as const;

const forms: Readonly<Record<string, string>> = {
  "JSON Lines": objects.join("\n"),
  "an array in one line": `[${objects.join(",")}]`,
  "an array, one object a line": `[${objects.join(",\n")}]`,
  "an array, pretty-printed": JSON.stringify(events, null, 2),
  "objects, pretty-printed one after the other": events.map((event) => JSON.stringify(event, null, 2)).join("\n"),
  "an object with the history": JSON.stringify({ name: "run 7", nodes: [{ id: 1 }], history: events }, null, 1),
  "Jepsen's history.txt": events.map(line).join("\n"),
  "lines in jepsen.log": events
    .map(
      (event) =>
        `2026-12-19 00:00:00,123{GMT}\tINFO\t[jepsen worker 0] jepsen.util: ${line(event)}\n2026-12-19 00:00:00,124{GMT}\tINFO\t[jepsen node n1] jepsen.db: up`,
    )
    .join("\n"),
  "a log that begins with much else": `${"2026-12-19 INFO [main] jepsen.core: Test version 7\n".repeat(400)}${events.map((event) => `2026-12-19 INFO [jepsen worker 1] jepsen.print: ${line(event)}`).join("\n")}`,
  "a table of events": `process,type,f,value,time\n${events.map(({ process, type, f, value, time }) => `${process},${type},${f},"${value === null ? "" : JSON.stringify(value)}",${time}`).join("\n")}\n`,
  "operations as JSON Lines": whole.map((one) => JSON.stringify(one)).join("\n"),
  "operations as an array": JSON.stringify([...whole].reverse(), null, 2),
  "operations as CSV": 'client,op,value,result,call,return\na,write,1,,10,20\nb,cas,"[1,2]",true,30,40\na,read,,2,35,50\n',
  "operations as a spreadsheet saves them":
    "\uFEFFHistory of run 7;;;;;\r\n;;;;;\r\nClient;Op;Value;Result;Call (ms);Return (ms)\r\na;write;1;;1,0;2,0\r\n\r\nb;cas;[1 2];TRUE;3,0;4,0\r\na;read;;2;3,5;5,0\r\n",
  "operations with tabs":
    "worker\toperation\tinput\toutput\tstart\tend\na\twrite\t1\t\t10\t20\nb\tcas\t(1, 2)\ttrue\t30\t40\na\tread\t\t2\t35\t50\n",
  "operations with dates": whole
    .map(({ call, return: end, ...one }) =>
      JSON.stringify({ ...one, startedAt: `2026-12-19T10:00:00.0${call}Z`, endedAt: `2026-12-19T10:00:00.0${end}Z` }),
    )
    .join("\n"),
  "operations with their lengths":
    'client,op,value,result,start_ms,latency_us\na,write,1,,1,1000\nb,cas,"[1,2]",true,3,1000\na,read,,2,3.5,1500\n',
  "JSON behind the prefix of a log": events
    .map((event) => `client-1  | 2026-12-19T00:00:00Z INFO ${JSON.stringify(event)}\nclient-1  | connected`)
    .join("\n"),
  "an array with comments and a comma too many": `// run 7\n\n${JSON.stringify(events, null, 2).replace(/\n\]$/, ",\n]")}`,
  "lines in a fence, as in a README": `\`\`\`json\n${objects.join("\n")}\n\`\`\`\n`,
  "a table in a fence":
    '```csv\nclient,op,value,result,call,return\na,write,1,,10,20\nb,cas,"[1,2]",true,30,40\na,read,,2,35,50\n```\n',
  "a table with units in its cells":
    'client,op,value,result,call,return\na,write,1,,10 ms,20 ms\nb,cas,"[1,2]",true,30ms,0.04 s\na,read,,2,35 ms,50 ms\n',
  "a table that Python writes":
    'client,op,value,result,call,return\r\na,write,1,None,10,20\r\nb,cas,"(1, 2)",True,30,40\r\na,read,None,2,35,50\r\n',
  "a table that pandas writes":
    ',client,op,value,result,call,return\n0,a,write,1.0,,10.0,20.0\n1,b,cas,"[1, 2]",True,30.0,40.0\n2,a,read,,2,35.0,50.0\n',
  "a table with blanks after its commas":
    'client, op, value, result, call, return\na, write, 1, , 10, 20\nb, cas, "[1,2]", true, 30, 40\na, read, , 2, 35, 50\n',
  "a table with grouped digits":
    'client,op,value,result,call,return\na,write,1,,990,"1,000"\nb,cas,"[1,2]",true,"1,030","1,040"\na,read,,2,"1,035","1,050"\n',
  "operations with the values of a cas apart":
    "client,op,value,expected,desired,result,call,return\na,write,1,,,,10,20\nb,cas,,1,2,true,30,40\na,read,,,,2,35,50\n",
};

function read(text: string, reading: Partial<Reading> = {}, piece = text.length + 1): RecordedHistory {
  const reader = new HistoryReader({ format: "auto", model: "cas-register", ...reading });
  const clean = text.replace(/^\uFEFF/, "");
  for (let at = 0; at < clean.length; at += piece) reader.feed(clean.slice(at, at + piece));
  return reader.end();
}

describe("the same history", () => {
  it.each(Object.entries(forms))("as %s", (_, text) => {
    const { operations } = read(text);
    expect(operations.map(({ input, output, invoked, returned }) => ({ input, output, invoked, returned }))).toEqual([
      { input: { f: "write", value: 1 }, output: null, invoked: 0, returned: 1 },
      { input: { f: "cas", from: 1, to: 2 }, output: true, invoked: 2, returned: 4 },
      { input: { f: "read" }, output: 2, invoked: 3, returned: 5 },
    ]);
    expect(read(text, {}, 7).operations).toEqual(operations);
    expect(judgeRecorded(read(text), models["cas-register"]!).verdict).toBe("valid");
  });
});

describe("a table", () => {
  it("asks for the name of a column that it cannot identify", () => {
    const text = "who,what,arg,from_t,to_t\na,write,1,10,20\na,read,1,30,40\n";
    expect(() => read(text)).toThrow(
      'expected a field with the name of the operation, found only "who", "what", "arg", "from_t", "to_t"; specify it with --columns f=NAME',
    );
    const columns = { f: "what", process: "who", call: "from_t", return: "to_t" };
    expect(read(text, { columns }).operations).toHaveLength(2);
    expect(() => read(text, { columns: { f: "wat" } })).toThrow(
      'expected a field called "wat", which --columns names as f, found "who"',
    );
  });

  it("asks which of two columns it is", () => {
    const text = "client,op,method,value,call,return\na,write,POST,1,10,20\n";
    expect(() => read(text)).toThrow(
      'expected one field with the name of the operation, found "op" and "method"; specify it with --columns f=op',
    );
    expect(read(text, { columns: { f: "op" } }).operations).toHaveLength(1);
  });

  it.each([
    ["as psql prints it", "client|op|value|call|return\na|write|1|1|2\nb|read|1|3|4\n(2 rows)\n"],
    [
      "as psql aligns it",
      " client |  op   | value | call | return \n--------+-------+-------+------+--------\n a      | write |     1 |    1 |      2\n b      | read  |     1 |    3 |      4\n(2 rows)\n",
    ],
    [
      "in Markdown",
      "| client | op | value | call | return |\n|---|:---|---:|---|---|\n| a | write | 1 | 1 | 2 |\n| b | read | 1 | 3 | 4 |\n",
    ],
    ["with the row numbers of pandas", ",client,op,value,call,return\n0,a,write,1.0,1,2\n1,b,read,1.0,3,4\n"],
    ["with mixed line ends", "client,op,value,call,return\r\na,write,1,1,2\nb,read,1,3,4\r\n"],
    ["with the line ends of an old Macintosh", "client,op,value,call,return\ra,write,1,1,2\rb,read,1,3,4\r"],
  ])("%s", (_, text) => {
    const history = read(text);
    expect(history.operations.map(({ client, line, invoked }) => [client, line, invoked])).toEqual([
      ["a", text.slice(0, text.indexOf("write")).split(/\r\n|\n|\r/).length, 0],
      ["b", text.slice(0, text.indexOf("read")).split(/\r\n|\n|\r/).length, 2],
    ]);
    expect(judgeRecorded(history, models["register"]!).verdict).toBe("valid");
  });

  it("is refused where a spreadsheet has rounded its times", () => {
    expect(() => read("client,op,value,call,return\na,write,1,1.73457E+12,1.73457E+12\n")).toThrow(
      "which a spreadsheet has rounded",
    );
  });

  it("keeps different values distinct and equal values equal", () => {
    const text = "client,op,value,call,return\na,write,007,1,2\na,read,7,3,4\n";
    expect(read(text).operations.map(({ input, output }) => [input, output])).toEqual([
      [{ f: "write", value: "007" }, null],
      [{ f: "read" }, 7],
    ]);
  });

  it("reads the outcome of an operation", () => {
    const rows = ["a,write,1,10,20,ok", "a,write,2,30,40,fail", "a,write,3,50,60,timeout", "b,write,4,70,,"].join("\n");
    const { operations, failed } = read(`client,op,value,start,end,status\n${rows}`);
    expect(operations.map(({ outcome }) => outcome)).toEqual(["ok", "info", "info"]);
    expect(failed).toMatchObject([{ input: { value: 2 } }]);
    const errors = "client,op,value,start,end,error\na,write,1,10,20,timeout\na,write,2,30,40,\n";
    expect(read(errors).operations.map(({ outcome }) => outcome)).toEqual(["info", "ok"]);
    expect(() => read("client,op,value,start,end,status\na,write,1,10,20,504\n")).toThrow(
      "expected the outcome to be ok, fail (it did not happen) or info (it may have happened), found 504",
    );
  });

  it("lets a client do several things at once", () => {
    const text = "client,op,value,call,return\napi,write,1,10,50\napi,write,2,20,40\napi,read,1,60,70\n";
    expect(judgeRecorded(read(text), models["register"]!).verdict).toBe("valid");
    expect(read(text).operations[1]).toMatchObject({ client: "api" });
  });
});

it("an error in history.txt may have several lines", () => {
  const text =
    "0\t:invoke\t:write\t1\n0\t:info\t:write\t1\tjava.net.SocketException: reset\n\tat read0\n1\t:invoke\t:read\tnil\n1\t:ok\t:read\t1\n";
  expect(read(text).operations.map(({ outcome }) => outcome)).toEqual(["info", "ok"]);
});

it("an event may use a synonym for its outcome", () => {
  const text = objects.join("\n").replace('"type":"ok"', '"type":"timeout"').replace('"type":"ok"', '"type":"Succeeded"');
  expect(read(text).operations.map(({ outcome }) => outcome)).toEqual(["info", "ok", "ok"]);
});

it("a process may be a name", () => {
  const text =
    '{"process":"n1-w3","type":"invoke","f":"write","value":1}\n{"process":"n1-w3","type":"ok","f":"write","value":1}\n{"process":"n2","type":"invoke","f":"read"}\n{"process":"n2","type":"ok","f":"read","value":2}';
  const history = read(text);
  expect(history.operations).toMatchObject([{ client: "n1-w3" }, { client: "n2" }]);
  expect(judgeRecorded(history, models["register"]!).reason).toContain("process n2");
});

it("every form is detected", () => {
  const bare = Object.values(forms).map((text) => text.replace(/^(?:```|\/\/).*\n/, ""));
  expect(bare.map((text) => detectFormat(text.replace(/^\uFEFF/, ""), true))).toEqual([
    "jsonl",
    "json",
    "json",
    "json",
    "json",
    "json",
    "jepsen-text",
    "jepsen-text",
    "jepsen-text",
    "csv",
    "jsonl",
    "json",
    "csv",
    "csv",
    "csv",
    "jsonl",
    "csv",
    "jsonl",
    "json",
    "jsonl",
    "csv",
    "csv",
    "csv",
    "csv",
    "csv",
    "csv",
    "csv",
  ]);
});
