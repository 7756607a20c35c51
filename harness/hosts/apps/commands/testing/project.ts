/** A project whose test commands are shell scripts. */

import { rmSync } from "node:fs";
import { join } from "node:path";
import { idProject } from "../../../executables/testing/id-servers.ts";

/** A line of a script that reports an assertion. */
export function reporting(message: string, fields: object): string {
  return `echo '${JSON.stringify({ antithesis_assert: { message, ...fields } })}' >>$ANTITHESIS_OUTPUT_DIR/sdk.jsonl`;
}

export function commandProject() {
  const made = idProject();
  const { folder, write, run } = made;
  return {
    ...made,
    /** Replaces the folder `tests`. A script without a first line of its own is for /bin/sh. */
    writeCommands(scripts: Readonly<Record<string, string>>): void {
      rmSync(join(folder, "tests"), { recursive: true, force: true });
      for (const [name, text] of Object.entries(scripts)) {
        write(`tests/${name}`, text.startsWith("#!") ? text : `#!/bin/sh -e\n${text}`);
      }
    },
    /** `scenario`: its keys, of which `commands` has the settings of the workload. */
    check(roles: object, { commands, ...scenario }: Readonly<Record<string, unknown>> = {}, ...args: string[]) {
      write(
        "test.app.ts",
        'import { defineApp } from "seedquake/app";',
        `export default defineApp(${JSON.stringify({ roles })});`,
      );
      const workload = { commands: { operations: 4, within: "1s", ...Object(commands) } };
      write("test.yaml", JSON.stringify({ app: "./test.app.ts", workload, runs: 1, ...scenario }));
      return run("test.yaml", ...(args.includes("--shrink") ? [] : ["--shrink", "none"]), ...args);
    },
  };
}
