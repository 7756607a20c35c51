import { existsSync, utimesSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { shellFiles, writeArchive } from "../../images/testing/build.ts";
import { templatesFolder } from "../commands/catalog.ts";
import { commandProject, reporting } from "../commands/testing/project.ts";

const { folder, write, build, check, read, writeCommands } = commandProject();
const holds = reporting("it holds", { condition: true });

it("copied files keep their executable bit, and a private file stays private", async () => {
  write("start.sh", "#!/bin/sh -e", '[ "$(stat -c %a key)" = 600 ]; [ ! -x plain ]', holds, "sleep infinity");
  build("touch key plain; chmod 600 key; chmod 664 plain");
  const role = { executable: "sh", args: ["-c", "./start.sh"], files: ["./start.sh", "./key", "./plain"] };
  const { status, said } = await check({ role });
  expect(status, said).toBe(0);
});

it("a library that is rebuilt in place during a command gives no verdict", async () => {
  write("main.c", "int work(void); int main(void) { return work(); }");
  write("one.c", "int work(void) { return 0; }");
  write("two.c", 'char more[20000] = "two"; int work(void) { return more[9]; }');
  build("gcc -shared -fPIC one.c -o libwork.so; gcc -shared -fPIC two.c -o two.so; gcc main.c ./libwork.so -o main");
  writeCommands({ parallel_driver_a: "./main", finally_b: "true" });
  const journal = "reports/journal.jsonl";
  build("rm -rf reports");
  const ran = check({ tester: { commands: "./tests", readable: ["./main", "./libwork.so"] } }, { runs: 80 });
  const lines = (): number => (existsSync(join(folder, journal)) ? read(journal).split("\n").length : 0);
  await expect.poll(lines, { timeout: 60_000, interval: 10 }).toBeGreaterThan(2);
  build("cat two.so >libwork.so");
  const { status, said } = await ran;
  expect(said).toContain("libwork.so has changed since the command began");
  expect(status, said).toBe(3);
});

it("a saved first start is not used after an edit that keeps a file's size and time", async () => {
  await writeArchive(join(folder, "images.tar"), [{ name: "shell:1", layers: [shellFiles()] }]);
  const slowly = "i=0; while [ $$i -lt 3000 ]; do i=$$((i + 1)); : </dev/null; done";
  const command = ["sh", "-c", `${slowly}; read n </count; echo $$n >/copy; exec sleep 9999`];
  const volumes = ["./count:/count", `./tests:${templatesFolder}/main`];
  write("compose.yaml", JSON.stringify({ services: { app: { image: "shell:1", command, volumes } } }));
  writeCommands({ parallel_driver_a: "true", finally_b: "sleep 1; read n </copy; [ $n = 3 ]" });
  const statusWith = async (count: string) => {
    utimesSync(join(folder, write("count", count)), 1e9, 1e9);
    return (await check({}, { app: undefined, compose: "./compose.yaml", images: ["./images.tar"], start: "warm" })).status;
  };
  expect([await statusWith("3"), await statusWith("1")]).toEqual([0, 1]);
});
