/** The story and the coverage of a Go server, through the command line. */

import { execFileSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import { project } from "../../hosts/live/testing/project.ts";

const source = `package main
import ("encoding/json"; "fmt"; "log"; "net/http"; "os"; "strings"; "sync")
var values = []json.Number{}
func restore(data []byte) {
  log.Print("[INF] restoring")
  for _, line := range strings.Fields(string(data)) {
    if value, isWhole := strings.CutSuffix(line, ";"); isWhole { values = append(values, json.Number(value)) }
  }
  if len(values) == 0 { log.Print("[WRN] the log is empty") }
}
func compact() {
  values = values[:0]
  os.Remove("/data/log")
}
func record(file *os.File, value string) {
  fmt.Fprintf(file, "\\n%s;", value)
  if os.Getenv("BUG") == "" { file.Sync() }
}
func main() {
  var mu sync.Mutex
  if data, err := os.ReadFile("/data/log"); err == nil { restore(data) }
  file, _ := os.OpenFile("/data/log", os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o644)
  file.Sync()
  http.ListenAndServe(":8080", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
    mu.Lock()
    defer mu.Unlock()
    if os.Getenv("REFUSES") != "" && r.URL.Query().Has("early") { http.Error(w, "not yet", 503); return }
    if r.URL.Path == "/compact" { compact() }
    if value := r.URL.Query().Get("append"); value != "" {
      record(file, value)
      values = append(values, json.Number(value))
    }
    json.NewEncoder(w).Encode(values)
  }))
}`;

const app = (fields = ""): string => `import { defineApp } from "seedquake/app";
let firstMs;
export default defineApp({
  roles: { store: { go: ".", ports: { http: 8080 }, ${fields} } },
  facts: { restored: /restoring/, compacted: /compacting/, spoiled: /bad checksum/ },
  async operate(op, { signal }) {
    const early = Date.now() < (firstMs ??= Date.now()) + 2000 ? "&early" : "";
    const all = await (await fetch("http://store:8080/?append=" + (op.value ?? "") + early, { signal })).json();
    return op.f === "read" ? all : undefined;
  },
});`;

describe("a Go server", { timeout: 300_000 }, () => {
  const { folder, write, run, read, start } = project();
  write("go.mod", "module example.com/store", "go 1.27");
  write("main.go", source);
  write("store.app.ts", app());
  const cut = "faults: [{ power-cut: store, at: 700ms, for: 10ms }]";
  const scenario = (name: string, ...lines: string[]): string =>
    write(
      `${name}.yaml`,
      "app: ./store.app.ts",
      "workload: { records: { operations: 20, within: 1s } }",
      "strategy: random",
      ...lines,
    );

  it("shows what a pass has tested, and writes a profile that Go reads", async () => {
    const { status, said } = await run(
      scenario("pass", cut, "reach: [main.restore]", "invariants: [{ never: spoiled }]"),
      "--runs",
      "2",
    );
    expect(status, said).toBe(0);
    expect(said).toMatch(/\d+% of operations succeeded, restored 2 times/);
    expect(said).toContain("never ran: main.compact ");
    expect(said).toContain("faults that the scenario does not have: kill, pause");
    expect(said).toMatch(/facts that never occurred: compacted(?!, spoiled)/);
    const shares = execFileSync("go", ["tool", "cover", "-func", "reports/pass-coverage/coverage.out"], {
      cwd: folder,
      encoding: "utf8",
    });
    expect(shares).toMatch(/compact\s+0\.0%.*record\s+100\.0%/s);
    expect(read("reports/pass-coverage/coverage.html")).toMatch(/class=never>.* 0 +os\.Remove\(&#34;/);
  });

  it("tells a maintenance operation that always fails from one that succeeds", async () => {
    write(
      "maintained.app.ts",
      app()
        .replace("  facts:", '  maintenance: ["trim", "migrate"],\n  facts:')
        .replace("    const early", '    if (op.f === "migrate") throw new Error("no such slot");\n    const early'),
    );
    const lines = ["app: ./maintained.app.ts", "workload: { records: { operations: 20, within: 1s } }", "strategy: random"];
    const { status, said } = await run(write("maintained.yaml", ...lines), "--runs", "8", "--workers", "2");
    expect(status, said).toBe(0);
    expect(said).toMatch(/operations that never succeeded: migrate \(\d+ attempts failed or timed out\)(?!, trim)/);
    expect(said).toMatch(/facts that never occurred: compacted, restored, spoiled(?!,)/);
  });

  it("is inconclusive if it hangs after a few operations, although those succeeded", async () => {
    const lines = ["app: ./store.app.ts", "workload: { records: { operations: 400, within: 1s } }", "strategy: random"];
    const { status, said } = await run(
      write("hang.yaml", ...lines, "faults: [{ pause: store, at: 5ms, for: 1s }]"),
      "--runs",
      "1",
    );
    expect(status, said).toBe(3);
    expect(said).toMatch(/only \d of 400 operations, of which \d+ were sent, succeeded/);
  });

  it("merges the coverage of shards", async () => {
    const file = scenario("shards", cut);
    await run(file, "--runs", "4", "--out", "whole");
    for (const part of [1, 2]) await run(file, "--runs", "4", "--shard", `${part}/2`, "--out", `part${part}`);
    const { status, said } = await start("merge", "part1", "part2", "--out", "merged").ended;
    expect(status, said).toBe(0);
    expect(read("merged/shards-coverage/coverage.out")).toMatch(/ 4\n/);
    expect(read("merged/shards-coverage/coverage.out")).toBe(read("whole/shards-coverage/coverage.out"));
  });

  it("is inconclusive if a required function never runs, and refuses one that does not exist", async () => {
    const missed = await run(scenario("missed", "reach: [main.compact]"), "--runs", "1");
    expect([missed.status, missed.said]).toEqual([3, expect.stringContaining('never reached the goal "main.compact"')]);
    const unknown = await run(scenario("unknown", "reach: [main.compat]"), "--runs", "1");
    expect([unknown.status, unknown.said]).toEqual([2, expect.stringContaining('did you mean "main.compact"')]);
  });

  it("is inconclusive if no operation of the workload succeeds", async () => {
    const { status, said } = await run(scenario("refused", 'env: { REFUSES: "yes" }'), "--runs", "6");
    expect([status, said]).toEqual([3, expect.stringContaining("none of 120 operations succeeded")]);
    expect(said).not.toContain("certainty");
  });

  it("names the lost write with its line, and the server that responded", async () => {
    const { status, said } = await run(
      scenario("lost", cut, 'env: { BUG: "yes" }'),
      "--runs",
      "10",
      "--bail",
      "--shrink",
      "none",
    );
    expect(status, said).toBe(1);
    expect(said).toMatch(
      /loses power.*main\.go:16 wrote \d+ bytes to \/data\/log .*not synced; (?:lost|torn.*?) \((?:last )?in main\.record </,
    );
    expect(said).toContain("logs [restored]: restoring");
    expect(said).toMatch(/read -> \[[\d,]*\], from store/);
  });

  it("measures nothing with `cover: false`, and refuses a package that it does not use", async () => {
    write("store.app.ts", app("cover: false"));
    const { status, said } = await run(scenario("plain"), "--runs", "1");
    expect([status, said.includes("coverage")], said).toEqual([0, false]);
    write("store.app.ts", app('cover: ["example.org/other/..."]'));
    expect((await run("plain.yaml")).said).toContain('`cover` has "example.org/other/...", which matches no package');
  });
});
