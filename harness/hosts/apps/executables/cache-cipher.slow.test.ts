/** The work of an entry script is cached even if it has used secrets, and the cache does not reveal them. */

import { readdirSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { composeProject, script } from "../../containers/common/testing/compose-project.ts";

const own = composeProject();
const setups = join(own.folder, "cache/setups");
const entries = (): string[] => readdirSync(setups).map((name) => `${name} ${statSync(join(setups, name)).mtimeMs}`);

async function expectKept(password: string): Promise<void> {
  own.write("db.env", `PASSWORD=${password}`);
  const { said } = await own.seedquake(undefined, { SEEDQUAKE_CACHE: join(own.folder, "cache") });
  // Only the present password is masked.
  expect(said).toContain("kept $PASSWORD");
}

it("keeps the disk encrypted, and makes it again for another password or after damage", async () => {
  const prepare = "i=0; while [ $i -lt 1500 ]; do echo $PASSWORD > /saved; i=$((i + 1)); done";
  const a = script(`${prepare}; exec sh -c 'echo kept $(cat /saved); exit 1'`, { env_file: "db.env" });
  own.describe({ services: { a } });
  await expectKept("hidden-first");
  const first = entries();
  expect(first).toHaveLength(1);
  expect(own.textOf("cache/setups")).not.toContain("hidden-first");
  await expectKept("hidden-first");
  expect(entries()).toEqual(first);
  writeFileSync(join(setups, readdirSync(setups)[0]!), "damaged");
  await expectKept("hidden-first");
  await expectKept("hidden-second");
  expect(entries()).toHaveLength(2);
});
