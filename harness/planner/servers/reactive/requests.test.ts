import { expect, test } from "vitest";
import type { Stage } from "../../../worlds/servers/stage.ts";
import { Requests } from "./requests.ts";

/** One write of c1, which the proxy passes on to `backend`, and that to `replica`. */
function afterWrite(backend: string, replica: string, ignored: readonly string[]): Requests {
  const stage = { nowUs: 0, offer() {} } as unknown as Stage;
  const facts = { clients: ["c1"], usesTcp: true, isRead: () => false, readsOfAll: () => [] };
  const requests = new Requests(stage, facts, [{ id: "o1", client: "c1", atUs: 0, op: { f: "append", value: 1 } }], ["proxy"]);
  requests.traffic.ignored = ignored;
  requests.send("a", "write");
  const statement = ["c1 proxy", `proxy ${backend}`, `${backend} proxy`, "proxy c1"];
  const links = [`proxy ${replica}`, ...statement, ...statement, `${backend} ${replica}`, `${replica} ${backend}`];
  for (const [n, link] of links.entries()) {
    const [from, to] = link.split(" ");
    requests.onSend(from!, to!, { kind: "data", c: 1, n, bytes: "x" });
  }
  expect(requests.openAt("a")).toBe(1);
  requests.onReturn({ id: "o1", client: { id: "c1" }, outcome: "ok" } as Parameters<Requests["onReturn"]>[0]);
  return requests;
}

test("a write through a proxy belongs to the server behind it, although the proxy sends the most", () => {
  const { leader, successes } = afterWrite("b", "a", []);
  expect([leader, successes.write?.server]).toEqual(["b", "b"]);
});

test("a write that a server acknowledges through a proxy while it is cut off does not show that the others serve", () => {
  expect(afterWrite("a", "b", ["a"]).successes).toEqual({});
  expect(afterWrite("b", "a", ["a"]).successes).toHaveProperty("write");
});
