/** Campaigns of the library check determinism, like those of the command line. */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll, describe, expect, it } from "vitest";
import { catalogueFrom, readCases } from "../project/load.ts";
import { runFiles } from "./files.ts";
import { runInProcess } from "./in-process.ts";

const folder = mkdtempSync(join(tmpdir(), "seedquake-in-process-"));
afterAll(() => rmSync(folder, { recursive: true }));

const registry = pathToFileURL(join(folder, "protocols.mjs"));
writeFileSync(
  registry,
  `const counting = (name, counter) => ({
    name, description: "", paper: "", transport: "datagram", roles: [{ name: "server", default: 1, min: 1 }], workloads: ["register"],
    client: { target: "any", tryMs: 100, timeoutMs: 500, retry: false }, tolerates: () => ({ wiped: 0 }), invariants: [], mutants: [],
    create(ctx) {
      const count = counter();
      let value = null;
      return {
        onMessage() {},
        onRequest(request) {
          ctx.send("n1", { type: "count", requests: ++count.requests });
          if (request.op.f === "write") value = request.op.value;
          ctx.reply(request, value);
        },
      };
    },
  });
  const shared = { requests: 0 };
  export const protocols = [counting("tidy", () => ({ requests: 0 })), counting("leaky", () => shared)];`,
);

describe.each([
  ["tidy", "as expected", []],
  ["leaky", "violation", ["determinism"]],
])("a %s protocol", (protocol, verdict, checks) => {
  const file = join(folder, `${protocol}.yaml`);
  const workload = "{ register: { operations: 3, within: 1s, mix: { read: 1, write: 1 } } }";
  writeFileSync(file, `protocol: ${protocol}\nworkload: ${workload}\nruns: 3\n`);
  const expected = { verdict, runs: 3, failures: checks.map((check) => ({ violation: { check } })) };

  it(`is judged "${verdict}" by runInProcess`, async () => {
    const catalogue = await catalogueFrom(registry.href);
    expect(runInProcess(readCases(file, catalogue)[0]!, catalogue)).toMatchObject(expected);
  });

  it(`is judged "${verdict}" by runScenarios`, async () => {
    expect(await runFiles(registry.href, file)).toMatchObject([expected]);
  });
});
