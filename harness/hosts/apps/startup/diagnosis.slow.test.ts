import { expect, it } from "vitest";
import { idProject } from "../../executables/testing/id-servers.ts";

const { define, write, read, run, replay } = idProject();
const campaign = (...args: string[]) => run("ids.yaml", "--runs", "6", "--workers", "1", ...args);

write(
  "server.py",
  `import os, socket
listener = socket.create_server(("", 7000))
while True:
    with listener.accept()[0] as client:
        if os.path.exists("licence"): client.send(os.urandom(8).hex().encode())
        else: print("[ERROR] there is no licence"); client.send(b"-DENIED")`,
);

function defineServer(files: string[], ...lines: string[]): void {
  define({ executable: "/usr/bin/python3", args: ["-uS", "server.py"], files: ["server.py", ...files] }, ...lines);
  write("ids.app.ts", read("ids.app.ts").replace('text === ""', "text.length !== 16"));
}

it("stops at a wrong option after a few starts, and shows the output with --verbose", { tags: "gate" }, async () => {
  define({ nodes: 2, executable: "sh", args: ["-c", "echo unknown option >&2; echo see the manual; exit 2"] });
  const { said, status } = await campaign("--verbose");
  expect(said).toMatch(/stopped after the first run: the app never got ready.*ids1, ids2 printed: unknown option see the manual/);
  expect(said).toContain("first run: 0 of 2 servers are up");
  expect(said).toContain("; 1 run;");
  expect([5, 6]).toContain(said.split("ids1 | unknown option").length - 1);
  expect(read("reports/junit.xml")).toContain("unknown option");
  expect(status).toBe(3);
});

it("stops under a strategy whose dry run is only the start", async () => {
  define({ executable: "sh", args: ["-c", "echo unknown option; exit 2"] });
  const { said, status } = await campaign("--strategy", "random");
  expect(said).toMatch(/stopped after the first run: the app never got ready.*unknown option/);
  expect(status).toBe(3);
  defineServer([]);
  expect(await campaign("--strategy", "random")).toEqual({ status: 3, said: expect.stringContaining("no operation succeeded") });
});

it("stops if no operation succeeds without faults, until that is corrected", async () => {
  defineServer([], "faults: [tolerated]");
  const { said, status } = await campaign();
  expect(said).toMatch(
    /no operation succeeded, even without faults the last error of c\d: .*ids printed: there is no licence .*from ids: -DENIED/,
  );
  expect(said).not.toMatch(/ids \||not tested/);
  expect(status).toBe(3);
  defineServer([write("licence", "")], "faults: [tolerated]");
  expect((await campaign()).status).toBe(0);
});

it("leaves that failure to a scenario that expects it", async () => {
  defineServer([], "expect: { violation: liveness, within: 2 runs }");
  expect((await campaign("--shrink", "none")).status).toBe(0);
});

it("still reports a crash at the start as a violation", async () => {
  define({ executable: "/usr/bin/python3", args: ["-Sc", "import ctypes; ctypes.string_at(1)"] });
  const { said, status } = await campaign("--shrink", "none");
  expect(said).toContain("SIGSEGV");
  expect(said).toContain("; 3 runs;");
  expect(status).toBe(1);
});

it("explains it in a shard too, and its seed replays", async () => {
  define({ executable: "sh", args: ["-c", "echo unknown option; exit 2"] });
  expect(await campaign("--shard", "1/2")).toEqual({ status: 3, said: expect.stringContaining("ids printed: unknown option") });
  expect(await replay("ids.yaml", "--seed", "1")).toEqual({ status: 1, said: expect.stringContaining("exited with code 2") });
});
