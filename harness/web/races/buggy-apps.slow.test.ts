/** A slice of `npm run bench -- api`: with only what `init` writes, a project's bug is found, and its corrected twin holds. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { installPackages } from "../../dev/testing/fixtures/buggy-apps/projects.ts";

// `init` makes its trial run in a worker thread, which needs the built files.
const built = new URL("../../../dist/harness/web/races/testing/projects.js", import.meta.url).href;
const { initialised, tryProject }: typeof import("./testing/projects.ts") = await import(built);

const root = mkdtempSync(join(tmpdir(), "api-"));
beforeAll(() => installPackages(root));
afterAll(() => rmSync(root, { recursive: true }));

it("finds that a room is booked twice, and nothing once that is corrected", async () => {
  const wrong = await tryProject(await initialised("bookings", "wrong", root), { seeds: 20 });
  expect(wrong.failed).toMatch(/POST \/bookings .* got 201; one after the other, .* gets 409/);
  expect((await tryProject(await initialised("bookings", "fixed", root), { seeds: 2 })).failed).toBeUndefined();
});
