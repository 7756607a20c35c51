import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { writeFiles } from "../testing/project.ts";
import { bundleProgram } from "./bundle.ts";
import { nodeUseOf } from "./node-use.ts";

const root = mkdtempSync(join(tmpdir(), "seedquake-node-use-"));
afterAll(() => rmSync(root, { recursive: true }));

it("counts only the modules that a program names", async () => {
  writeFiles(root, {
    "package.json": "{}",
    "glue.js": 'require("seedquake/node").runNode((ctx) => ctx.fact("leader"));',
    "device.js": 'require("./glue.js");',
    "server.js": 'for (const name of require("fs").readdirSync(__dirname + "/routes")) require("./routes/" + name);',
  });
  const [device, server] = await Promise.all(
    ["./device.js", "./server.js"].map((one) => bundleProgram(one, { root, from: root })),
  );
  expect(nodeUseOf(device!)).toEqual({ facts: ["leader"] });
  expect(server!.modules.filter((file) => file.endsWith("glue.js"))).toHaveLength(1);
  expect(nodeUseOf(server!)).toBeUndefined();
});
