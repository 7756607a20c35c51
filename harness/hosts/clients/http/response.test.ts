import { expect, it } from "vitest";
import { describeResponse, ResponseReader } from "./response.ts";

const bytesOf = (text: string): Buffer => Buffer.from(text.replaceAll("|", "\r\n"));

it.each([
  ["HTTP/1.1 200 OK|Content-Length: 6||abcdef", "abcd", Infinity],
  ["HTTP/1.1 200|Transfer-Encoding: chunked||2;x=y|ab|A|cdefghijkl|0|Sum: 1||", "abcd", Infinity],
  ["HTTP/1.1 103 Hints|Connection: close||HTTP/1.1 204 None||", "", Infinity],
  ["HTTP/1.1 304 Same|Content-Length: 6|Keep-Alive: timeout=5, max=9||", "", 4_000],
  ["HTTP/1.1 204 None|Keep-Alive: max=0||", "", 0],
  ["HTTP/1.1 204 None|CONNECTION: Close||", "", 0],
  ["HTTP/1.0 200 OK\nContent-Length: 1\n\na", "a", 0],
  ["HTTP/1.0 204 None|Connection: keep-alive||", "", Infinity],
])("reads %j, wherever it is split", (text, body, reusableForMs) => {
  const bytes = bytesOf(text);
  for (let at = 0; at < bytes.length; at++) {
    const reader = new ResponseReader(4);
    expect([reader.add(bytes.subarray(0, at)), reader.add(bytes.subarray(at))]).toEqual([false, true]);
    expect([reader.response.body, reader.reusableForMs]).toEqual([body, reusableForMs]);
  }
});

it.each([
  ["-ERR", "a status line"],
  ["HTTP/1.1 200 OK|Content-Length: 1|Content-Length: 2||", "CONTENT_LENGTH"],
  ["HTTP/1.1 200 OK|Transfer-Encoding: chunked||x|", "CHUNK_SIZE"],
  ["HTTP/1.1 200 OK|Transfer-Encoding: chunked||1|ab|", "Expected empty line"],
])("refuses %j", (text, expected) => expect(() => new ResponseReader(4).add(bytesOf(text))).toThrow(expected));

it.each([
  ["HTTP/1.1 200 OK||ab", true],
  ["HTTP/1.1 200 OK|Content-Length: 3||ab", false],
  ["HTTP/1.1 200 OK|Transfer-Encoding: chunked||2|ab|", false],
  ["HTTP/1.1 200 OK|Content-", false],
  ["HTTP/1.1 100 Continue||", false],
])("after the end of the connection, %j is complete: %s", (text, isComplete) => {
  const reader = new ResponseReader(4);
  expect([reader.add(bytesOf(text)), reader.end()]).toEqual([false, isComplete]);
});

it.each(["x", "HTTP/1.1 408 Timeout|Content-Length: 1||b", "not HTTP||"])("does not reuse a connection after %j", (extra) => {
  const reader = new ResponseReader(4);
  expect(reader.add(bytesOf(`HTTP/1.1 200 OK|Content-Length: 1||a${extra}`))).toBe(true);
  expect([reader.response.status, reader.response.body, reader.reusableForMs]).toEqual([200, "a", 0]);
});

it("shows a page as one line of safe text", () => {
  const body = "<html><style>a { b: c }</style><h1>No\x1b\n\u202edatabase</h1> today";
  expect(describeResponse({ status: 500, headers: {}, body }, 11)).toBe("HTTP 500: No database...");
});

it.each([
  ["<title>502 Bad Gateway</title><h1>502 Bad Gateway</h1><hr>nginx", "Bad Gateway nginx"],
  ["<title>No database</title><h1>Sorry</h1>", "No database Sorry"],
])("repeats neither the status nor the title of %s", (body, text) => {
  expect(describeResponse({ status: 502, headers: {}, body }, 99)).toBe(`HTTP 502: ${text}`);
});
