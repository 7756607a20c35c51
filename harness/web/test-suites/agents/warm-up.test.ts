import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { lacks } from "../../../hosts/live/databases/testing/servers.ts";

it.skipIf(lacks("python3"))("warms Python up with its frameworks, but never with a project that is installed among them", () => {
  const folder = mkdtempSync(join(tmpdir(), "seedquake-warm-up-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const packages = join(folder, "site-packages");
  mkdirSync(packages);
  const sources = {
    shop: "print('ran')",
    calendar: "print('ran')",
    flask: "",
    jinja2: "try:\n  import shop\nexcept Exception:\n  pass",
  };
  for (const [name, source] of Object.entries(sources)) writeFileSync(join(packages, `${name}.py`), source);
  const script = `import runpy, sys
names = ${JSON.stringify([...Object.keys(sources), "colorsys"])}
runpy.run_path(sys.argv[1])["load"]([{"modules": names, "templates": []}])
print([name for name in names if name in sys.modules])
import shop`;
  const file = join(import.meta.dirname, "python/seedquake_agent/warm_up.py");
  const output = execFileSync("python3", ["-B", "-c", script, file], { env: { ...process.env, PYTHONPATH: packages } });
  expect(String(output)).toBe("['flask', 'colorsys']\nran\n");
});
