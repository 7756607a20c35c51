/** The story of a Go server that deadlocks. */

import { expect, it } from "vitest";
import { unsupportedPlatform } from "../../go/native/target.ts";
import { project } from "../../live/testing/project.ts";

const { write, start, run } = project();

const server = `package main
import ("net/http"; "sync")
var a, b sync.Mutex
func get(w http.ResponseWriter, _ *http.Request) {
	a.Lock(); defer a.Unlock()
	b.Lock(); defer b.Unlock()
	w.Write([]byte("null"))
}
func put(http.ResponseWriter, *http.Request) {
	b.Lock(); defer b.Unlock()
	a.Lock(); defer a.Unlock()
}
func main() {
	http.HandleFunc("GET /", get)
	http.HandleFunc("PUT /", put)
	http.ListenAndServe(":8080", nil)
}`;

const app = `import { defineApp } from "seedquake/app";
export default defineApp({
  roles: { kv: { go: "." } },
  async operate(op, { servers, signal }) {
    await (await fetch("http://" + servers[0] + ":8080/", { method: op.f === "read" ? "GET" : "PUT", signal })).text();
    return null;
  },
});`;

it.skipIf(unsupportedPlatform() !== undefined)("shows the delay and the cycle, without changing the digest", async () => {
  write("go.mod", "module example.com/kv", "go 1.27");
  write("main.go", server);
  write("kv.app.ts", app);
  write(
    "kv.yaml",
    "app: ./kv.app.ts",
    "workload: { register: { operations: 20, within: 200ms, mix: { read: 1, write: 1, cas: 0 } } }",
    "faults: [{ delay-thread: all, lines: [main.go:6], extra: 50ms, at: 0s, for: 300ms }]",
    "settle: 2s",
  );
  const { said } = await run("kv.yaml", "--runs", "5", "--bail", "--shrink", "none");
  expect(said).toMatch(
    /delayed for [\d.]+ ms at main\.go:6, before Lock, in sync\.[^;]*\(main\.go:6\)[^;]*; meanwhile it receives [^;]*PUT/,
  );
  expect(
    /kv has a deadlock: .*? the first/
      .exec(said)![0]
      .match(/main\.\w+ \(.*?\)/g)!
      .sort(),
  ).toEqual(["main.get (main.go:6)", "main.put (main.go:11)"]);
  expect((await start("replay", /replay (reports\/\S+\.yaml)/.exec(said)![1]!).ended).said).toContain("the digest matches");
});

it.skipIf(unsupportedPlatform() !== undefined)("warns of a listed line at which nothing was delayed", async () => {
  write("go.mod", "module example.com/kv", "go 1.27");
  write("main.go", server);
  // With only GET requests there is no deadlock.
  write("kv.app.ts", app.replace('op.f === "read" ? "GET" : "PUT"', '"GET"').replace("return null", "return op.value"));
  write(
    "kv.yaml",
    "app: ./kv.app.ts",
    "workload: { echo: { operations: 20, within: 200ms } }",
    "faults: [{ delay-thread: all, lines: [main.go:6, main.go:1], extra: 5ms, at: 0s, for: 300ms }]",
  );
  const { said } = await run("kv.yaml", "--runs", "2");
  expect(said).toMatch(/no goroutine was delayed at main\.go:1; each/);
});
