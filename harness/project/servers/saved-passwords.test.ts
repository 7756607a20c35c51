import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { explicitPlatform } from "../../scenario/servers/platform.ts";
import { readConnect } from "./saved-passwords.ts";

const folder = mkdtempSync(join(tmpdir(), "seedquake-passwords-"));
afterAll(() => rmSync(folder, { recursive: true }));
const scenario = join(folder, "s.yaml");

function saved(text: string, file = scenario): string {
  const connect = readConnect(text, file, "");
  return String(explicitPlatform({ compose: { file: ["c.yaml"] }, images: [], connect }, (path) => path)["connect"]);
}
const loaded = (text: string): string => readConnect(text, join(folder, "found.yaml"), "found.yaml:3").written;

it.each(["redis://db", "postgres://user@db", "host=db password=$P", "redis://:$PASSWORD@db", "$URL"])(
  "a counterexample has %s as it is",
  (text) => {
    expect(saved(text)).toBe(text);
  },
);

it.each([
  "redis://u:hunter@2@db",
  "redis://hunter@db",
  "nats://u:hunter@a,nats://u:hunter@b",
  "jdbc:postgresql://db/shop?user=u&password=hunter&ssl=true",
  "redis+sentinel://:$P@db?sentinelPassword=hunter",
  "host=db password='hunter 2' user=u",
  `\${DSN:-host=db password=hunter}`,
  `redis://:\${P:-hunter}@db`,
  `\${URL:-redis://:hunter@db}`,
])("%s stays in its scenario", (text) => {
  writeFileSync(scenario, JSON.stringify({ connect: text, cases: { a: {}, b: { connect: "redis://:other@cache" } } }));
  expect(saved(text)).not.toContain("hunter");
  expect(loaded(saved(text))).toBe(text);
  expect(saved(saved(text), join(folder, "found.yaml"))).toBe(saved(text));
});

it("a password that is no longer there is an error", () => {
  writeFileSync(scenario, "connect: redis://db");
  expect(() => loaded("redis://:{{secret:./s.yaml}}@db")).toThrow(/^found.yaml:3: .*has no password/);
  expect(() => loaded("redis://:{{secret:./gone.yaml}}@db")).toThrow("there is no such file");
});
