/** What the page reads from the segments of an app, and how it labels exchanges and operations. */

import { expect, it } from "vitest";
import { pack } from "../html/pack.ts";
import { storyMessagesOf } from "../html/story-messages.ts";
import { traceOf } from "../testing/sample.ts";
import { label } from "./describe.ts";
import { fittedLabel } from "./draw/signs.ts";
import { payloadOf } from "./payload.ts";
import { viewOf } from "./view.ts";

const data = (bytes: string, says = "") => ({ channel: "message", tcp: "data", message: { c: 7, n: 0, bytes, says } }) as const;
const send = (to: string, bytes: string, says?: string) => ({ kind: "send", to, fate: "sent", ...data(bytes, says) }) as const;
const got = (from: string, bytes: string) => ({ kind: "deliver", from, ...data(bytes) }) as const;
const read = (bytes: string, says?: string) => payloadOf(traceOf([[0, "api", send("c1", bytes, says)]])[0]!);

it("splits HTTP into its first line, its headers and its decoded body", () => {
  const head = "HTTP/1.1 200 OK\r\nDate: Mon, 13:46:40\r\nTransfer-Encoding: chunked\r\n\r\n";
  expect(read(`${head}4\r\ncaf\xc3\r\n3\r\n\xa9\r\n\r\n0\r\n\r\n`)).toEqual({
    firstLine: "HTTP/1.1 200 OK",
    headers: [
      ["Date", "Mon, 13:46:40"],
      ["Transfer-Encoding", "chunked"],
    ],
    bodies: ["café\r\n"],
  });
  expect(read("GET / HTTP/1.1\r\nHost: api\r\n\r\n")!.bodies).toEqual([]);
});

it("shows any other text as it is, and bytes by their summary", () => {
  expect(read("*1\r\n$4\r\nPING\r\n")).toEqual({ headers: [], bodies: ["*1\r\n$4\r\nPING\r\n"] });
  expect(read("Q\0\0\0\tBEGIN\0", "BEGIN")!.bodies).toEqual(["BEGIN"]);
});

const request = 'POST /sync HTTP/1.1\r\n\r\n{"edits":[]}';
const response = (item: string): string => `HTTP/1.1 200 OK\r\n\r\n{"edits":["${item}"]}`;
const fact = { kind: "fact", name: "POST /sync -> 200", request: "POST /sync", data: { edits: [] } } as const;
const exchange = traceOf([
  [0, "c1", send("api", request)],
  [1, "api", got("c1", request), 1],
  [1, "api", fact, 2],
  [1, "api", send("c1", response("yak")), 2],
  [1, "api", fact, 2],
  [1, "api", fact, 2],
  [1, "api", send("c1", response("elk")), 2],
  [2, "c2", send("api", request)],
]);

it("labels an exchange with the body of its own response, and never with that of the request", () => {
  const view = viewOf({ lanes: [], trace: pack(exchange) });
  const labels = view.records.filter(({ kind }) => kind === "fact").map((one) => label(one, view, new Map()));
  expect(labels).toEqual(["POST /sync -> 200 {edits: [yak]}", "POST /sync -> 200", "POST /sync -> 200 {edits: [elk]}"]);
});

it("counts what the handler of a step has received and sent among the messages of the story", () => {
  expect(storyMessagesOf(exchange, [{ n: 3 }])).toEqual([1, 4, 7]);
});

it("cuts the request of an operation before its result", () => {
  const within = (max: number) => fittedLabel("final request: read balance -> 42", ({ length }) => length <= max);
  expect([40, 20, 5].map(within)).toEqual(["final request: read balance -> 42", "final request~ -> 42", undefined]);
});
