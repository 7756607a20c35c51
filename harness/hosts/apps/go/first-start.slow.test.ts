/** A Go server that writes files at its first start and never syncs them. */

import { readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { project } from "../../live/testing/project.ts";

const { folder, write, run, start, read } = project();
write("go.mod", "module example.com/ids", "go 1.27");
write(
  "main.go",
  "package main",
  'import ("crypto/rand"; "fmt"; "log"; "net/http"; "os")',
  "func main() {",
  '  isFirst := os.Mkdir("/data/node", 0o755) == nil',
  "  for i := range 8 {",
  '    path := fmt.Sprint("/data/node/key", i)',
  '    if isFirst { os.WriteFile(path, []byte("key"), 0o644) }',
  '    if key, _ := os.ReadFile(path); len(key) == 0 { log.Fatal("the key is empty") }',
  "  }",
  '  if folder, err := os.Open("/data"); err == nil { folder.Sync() }',
  "  count := 0",
  '  log.Fatal(http.ListenAndServe(":8080", http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {',
  '    if count++; os.Getenv("COUNTS") != "" { fmt.Fprint(w, count) } else { fmt.Fprintf(w, "%q", rand.Text()) }',
  "  })))",
  "}",
);
write(
  "ids.app.ts",
  'import { defineApp } from "seedquake/app";',
  "export default defineApp({",
  "  roles: { ids: { go: '.', ports: { http: 8080 } } },",
  "  operate: async (_op, { signal }) => (await fetch('http://ids:8080/', { signal })).json(),",
  "});",
);
const scenario = [
  "app: ./ids.app.ts",
  "clients: 1",
  "workload: { unique-ids: { operations: 6, within: 600ms } }",
  "faults: [{ power-cut: ids, at: 300ms, for: 10ms }]",
];
const sentence = /needs\s+a\s+power\s+cut\s+soon\s+after\s+the\s+first\s+start/;

it("only a first start loses the file, and its shrunk counterexample says so and replays", async () => {
  write("key.yaml", ...scenario);
  expect((await run("key.yaml", "--runs", "6")).said).toContain("1 as expected");
  const { said } = await run("key.yaml", "--runs", "40", "--bail", "--futures", "1", "--out", "key");
  expect(said).toContain("starts is violated");
  expect(said).toMatch(sentence);
  const paths = readdirSync(join(folder, "key"), { recursive: true, encoding: "utf8" });
  const file = join("key", paths.find((path) => path.endsWith("counterexample.yaml"))!);
  expect(read(file)).toMatch(/^start: first$/m);
  expect((await start("replay", file).ended).said).toContain("the key is empty");
  write(
    "warm.yaml",
    read(file)
      .replace("start: first", "start: warm")
      .replace(/^app: .*$/m, scenario[0]!),
  );
  expect((await start("replay", "warm.yaml").ended).said).not.toContain("the key is empty");
});

it("another bug is listed first, although its seed is higher", async () => {
  write("both.yaml", ...scenario, "env: { COUNTS: yes }");
  const { said } = await run("both.yaml", "--seed", "11", "--runs", "3", "--shrink", "none", "--out", "both");
  expect(said.match(/\w+ is violated \(seed \d+/g)).toEqual(["unique is violated (seed 12", "starts is violated (seed 11"]);
  expect(said).toMatch(sentence);
});
