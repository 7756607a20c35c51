import { expect, it, vi } from "vitest";
import type { ClientContext, Request } from "../../../protocol.ts";
import { CannotHostError } from "../../../sim/contract/violation.ts";
import { LineClient } from "./line-client.ts";

function begin() {
  const [reply, onReady] = [vi.fn(), vi.fn()];
  const ctx = {
    id: "c1",
    nodes: () => ["n1"],
    reply,
    setTimer() {},
    cancelTimer() {},
    isGone: () => false,
  } as unknown as ClientContext;
  const client = new LineClient(ctx, {
    policy: { target: "home", tryMs: 100, timeoutMs: 100, retry: false } as never,
    clients: { workload: "register", names: ["c1"], asked: new Map(), committed: new Map() },
    write() {},
    onReady,
  });
  const print = (body: object) => client.onLine(JSON.stringify({ src: "n1", dest: "c1", body }));
  return { client, print, reply, onReady };
}

it("accepts init_ok without in_reply_to, which Go's omitempty leaves out", () => {
  const { print, onReady } = begin();
  print({ type: "init_ok" });
  expect(onReady).toHaveBeenCalledOnce();
});

it("refuses any other response that names no request", () => {
  expect(() => begin().print({ type: "read_ok", value: 1 })).toThrow(CannotHostError);
});

it.each([
  [{}, true],
  [{ value: false }, false],
])("takes cas_ok with %j as the result %s", (fields, result) => {
  const { client, print, reply } = begin();
  const request = { op: { f: "cas", from: 1, to: 2 } } as unknown as Request;
  client.onRequest(request);
  print({ type: "cas_ok", in_reply_to: 1, ...fields });
  expect(reply).toHaveBeenCalledWith(request, result);
});
