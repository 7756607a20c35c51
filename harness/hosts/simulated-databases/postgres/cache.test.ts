import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { cached, decode, encode } from "./cache.ts";

it("keeps a block once, however many buffers have it", () => {
  const large = Buffer.from(Array.from({ length: 9_001 }, (_, i) => (i * i) % 251));
  const value = { files: new Map([["a", large]]), others: [Buffer.concat([large, Buffer.from("more")]), Buffer.alloc(0)], n: 1n };
  const bytes = encode(value);
  expect(decode(bytes)).toEqual(value);
  expect(bytes.length).toBeLessThan(1.1 * large.length);
});

it("makes a value again only for other inputs, or if its file is damaged", async () => {
  const folder = mkdtempSync(join(tmpdir(), "seedquake-cache-"));
  vi.stubEnv("SEEDQUAKE_CACHE", folder);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(folder, { recursive: true });
  });
  let made = 0;
  const ask = (input: string): Promise<string> => cached("", input, () => `value ${++made}`);
  expect([await ask("a"), await ask("a")]).toEqual(["value 1", "value 1"]);
  const file = join(folder, readdirSync(folder)[0]!);
  writeFileSync(file, readFileSync(file, "latin1").replace("value 1", "value 7"), "latin1");
  expect([await ask("a"), await ask("b"), await ask("a")]).toEqual(["value 2", "value 3", "value 2"]);
});
