/** The errors for unusable user modules, reported before any run. */

import { mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { afterAll, describe, expect, it, vi } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { faults } from "../faults/index.ts";
import { loadScenario } from "../scenario/index.ts";
import { workloads } from "../workloads/index.ts";
import { bundleFiles } from "./user-bundle.ts";
import { importUserModules } from "./user-imports.ts";
import { bundleUserModules } from "./user-modules.ts";

const folder = mkdtempSync(join(tmpdir(), "seedquake-own-"));
afterAll(() => rmSync(folder, { recursive: true }));
const scenario = join(folder, "mine.yaml");
writeFileSync(scenario, "protocol: ./mine.ts\n");
/** On Windows, the temporary folder may be on another drive. */
function nameOf(file: string): string {
  const path = relative(process.cwd(), join(folder, file)).replaceAll("\\", "/");
  return path.startsWith("../") ? path : `./${path}`;
}
const name = nameOf("mine.ts");

const protocol = `export const protocol = {
  name: "mine", description: "", paper: "", transport: "datagram", roles: [], workloads: ["queue"], client: {},
  tolerates: () => ({ wiped: 0 }), create: () => ({ onMessage() {} }), invariants: [], mutants: [],
};`;
const workload = `import { simpleWorkload } from ${JSON.stringify(join(import.meta.dirname, "../workloads/simple.ts"))};
export const workload = simpleWorkload({ name: "queue", doc: "", operations: { take: () => ({ f: "take" }) } });`;

async function loadError(text: string): Promise<string> {
  writeFileSync(join(folder, "mine.ts"), text);
  try {
    await importUserModules({ protocols: [], faults, workloads }, (await bundleUserModules([scenario], workloads))!);
    return "nothing";
  } catch (error) {
    return (error as Error).message;
  }
}

describe("a user module", () => {
  it("is accepted if it is complete", async () => {
    expect(await loadError(protocol)).toBe("nothing");
    expect(await loadError(`${workload}\n${protocol}`)).toBe("nothing");
  });

  it("may have any name in the working directory", async () => {
    writeFileSync(join(folder, "own.js"), protocol);
    const cwd = vi.spyOn(process, "cwd").mockReturnValue(realpathSync(folder));
    const { code } = await bundleFiles([["./own.js", realpathSync(join(folder, "own.js"))]]).finally(() => cwd.mockRestore());
    expect(code).toContain('name: "mine"');
  });

  it("is searched relative to the scenario and the working directory, and the error names both", async () => {
    const lost = join(folder, "lost.yaml");
    writeFileSync(lost, "protocol: ./nowhere.ts\n");
    const near = nameOf("nowhere.ts");
    await expect(bundleUserModules([lost], workloads)).rejects.toThrow(
      `lost.yaml:1: there is no file ./nowhere.ts; looked for it at ${near} and at ./nowhere.ts. Correct the path`,
    );
  });

  it("must be named by its path from the scenario, which the error suggests", async () => {
    writeFileSync(join(folder, "mine.ts"), protocol);
    const other = join(folder, "other.yaml");
    for (const written of ["mine.ts", join(folder, "mine.ts")]) {
      writeFileSync(other, `protocol: ${written}\n`);
      await expect(bundleUserModules([other], workloads)).rejects.toThrow(
        `other.yaml: expected a path relative to this scenario, found ${written}; write ./mine.ts`,
      );
    }
    // What is no file there may be anything.
    writeFileSync(other, "description: nowhere.ts\n");
    expect(await bundleUserModules([other], workloads)).toBeUndefined();
  });

  it("must export complete definitions", async () => {
    expect(await loadError(protocol.replace("create: ", "make: "))).toBe(
      `${name}: expected \`create\` of its protocol to be a function, found nothing there; seedquake's types document this field`,
    );
    expect(await loadError("export const workload = 3;")).toBe(`${name}: expected its workload to be an object, found number`);
  });

  it("is rejected if no protocol supports its workload", async () => {
    expect(await loadError(`${workload}\n${protocol.replace('"queue"', '"stack"')}`)).toBe(
      `${name}: no protocol supports its workload "queue"; add it to the protocol's \`workloads\`, which currently lists stack`,
    );
    expect(await loadError(`${workload}\n${protocol.replace("export const protocol", "const protocol")}`)).toBe(
      `${name}: no protocol supports its workload "queue"; no file of this scenario exports a protocol; write \`export const protocol\``,
    );
    expect(await loadError(`${workload}\n${protocol.replace("export const protocol =", "export default")}`)).toMatch(
      /exports a protocol; write for example `export const protocol =` instead of `export default`$/,
    );
  });

  it("sees the same time and randomness during its import in every process", async () => {
    const ambient = `
      const kept = [Date.now(), new Date().getTime(), Math.random(), performance.now(), String(process.hrtime.bigint()),
        process.hrtime(), crypto.randomUUID(), [...crypto.getRandomValues(new Uint8Array(4))]];
      const later = () => [Date.now(), Math.random()];
      export const protocol = { ...mine, kept, later };`;
    writeFileSync(join(folder, "mine.ts"), `${protocol.replace("export const protocol", "const mine")}${ambient}`);
    const imported = async () => {
      const { protocols: all } = await importUserModules(
        { protocols: [], faults, workloads },
        (await bundleUserModules([scenario], workloads))!,
      );
      return all[0] as unknown as { readonly kept: readonly unknown[]; later(): readonly [number, number] };
    };
    const [one, other] = [await imported(), await imported()];
    expect(one.kept).not.toBe(other.kept);
    expect(one.kept).toEqual(other.kept);
    expect(one.kept[6]).toMatch(/^[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-8[0-9a-f]{3}-[0-9a-f]{12}$/);
    // Once it is imported all is as it was.
    expect(one.later()[0]).toBeGreaterThan(new Date("2024-01-01").getTime());
    expect(one.later()[1]).not.toBe(other.later()[1]);
  });

  it("restores time and randomness if its import fails", async () => {
    expect(await loadError('throw new Error("oh");')).toContain("could not be imported: ");
    expect(Date.now()).toBeGreaterThan(new Date("2024-01-01").getTime());
  });

  it("is reported if it lacks an export that the scenario needs", () => {
    const text = "protocol: raft\nworkload: { ./mine.ts: { operations: 3, within: 1s } }\n";
    expect(() => loadScenario(text, "mine.yaml", { protocols, faults, workloads })).toThrow(
      "unknown key; the file does not export what is needed here: export a workload as `workload`, a fault as `fault`.",
    );
  });
});
