/** A project with a compose file whose services are shell scripts. */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll } from "vitest";
import { shellFiles, type TestImage, writeArchive } from "../../../images/testing/build.ts";
import { project } from "../../../live/testing/project.ts";

/** A service that runs these lines, and fails at the first that does. `is A B` compares two texts. */
export function script(lines: string, more: object = {}): object {
  const text = `is() { [ "$1" = "$2" ] || { echo "error: expected $2, found $1"; exit 9; }; }\n${lines}`;
  return { image: "shell", command: ["sh", "-ec", text.replaceAll("$", () => "$$")], ...more };
}

/** A command that fails an assertion, so that the run's output has these words in quotes, as the shell expands them. */
export function report(words: string): string {
  const record = JSON.stringify({ antithesis_assert: { message: "%s", condition: false } });
  return `printf '${record}\\n' "$(echo ${words})" >> $ANTITHESIS_OUTPUT_DIR/sdk.jsonl`;
}

/** `images`: those besides "shell". */
export function composeProject(images: () => readonly TestImage[] = () => []) {
  const own = project();
  const { folder, write } = own;
  beforeAll(() => writeArchive(join(folder, "images.tar"), [{ name: "shell", layers: [shellFiles()] }, ...images()]), 120_000);
  /** Unless `scenario` has another workload, the first role is the test, which must exit with 0. */
  function describe(compose: object, scenario: object = {}): void {
    write("compose.yaml", JSON.stringify({ name: "test", ...compose }));
    const system = "app" in scenario ? {} : { compose: "./compose.yaml", images: ["./images.tar"] };
    write("s.yaml", JSON.stringify({ ...system, workload: { "exit-status": {} }, runs: 1, start: "warm", ...scenario }));
  }
  function seedquake(line = "run s.yaml --workers 1 --shrink none", variables: Readonly<Record<string, string>> = {}) {
    return own.startWith(variables, ...line.split(" ")).ended;
  }
  /** The contents of all files below a folder. */
  function textOf(name: string): string {
    const entries = readdirSync(join(folder, name), { recursive: true, withFileTypes: true });
    return entries.flatMap((one) => (one.isFile() ? readFileSync(join(one.parentPath, one.name), "latin1") : [])).join();
  }
  return { ...own, describe, seedquake, textOf };
}
