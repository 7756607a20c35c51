/** seedquake record: records the requests of a browser or a test suite for the workload `api`. */

import { rmSync, writeFileSync } from "node:fs";
import { readProjectEnvFiles } from "../../hosts/common/env-files.ts";
import { credentialsAround } from "../../project/secret-variables.ts";
import { writeUserFile } from "../../project/write-file.ts";
import { describeRecording, readRecording } from "../../web/races/requests/har.ts";
import type { Add } from "../command.ts";
import { complain, exit, out } from "../terminal.ts";
import { UsageError } from "../usage.ts";
import { withoutCredentials } from "./credentials.ts";
import { type Recording, startRecorder } from "./proxy.ts";

const signals = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

export const add: Add = (cli, end) => {
  cli
    .command("record")
    .description("record the requests of a browser or a test suite as a HAR file")
    .argument("<url>", "where your app runs on this machine, such as http://localhost:3000")
    .option("--port <number>", "the port of 127.0.0.1 to use in place of the app's (default: a free one)")
    .option("--out <file>", "the file to write", "session.har")
    .addHelpText(
      "after",
      `
Examples:
  seedquake record http://localhost:3000 --out scenarios/session.har
  seedquake record http://localhost:8000 --port 8100`,
    )
    .action(async (url: string, { port = "0", out: file }: { port?: string; out: string }) => {
      const target = targetOf(url);
      if (!/^\d+$/.test(port) || Number(port) > 65_535 || Number(port) === Number(target.port || 80))
        throw new UsageError(`--port ${port}: expected a port up to 65535 that is not the app's`, "command-line");
      const recorder = await startRecorder(target, Number(port), complain).catch((error: NodeJS.ErrnoException) => {
        throw new UsageError(
          `--port ${port}: expected a free port, found an error (${error.code}); choose another`,
          "command-line",
        );
      });
      try {
        // It will hold the data of an account.
        writeFileSync(file, "", { flag: "wx", mode: 0o600 });
      } catch (error) {
        recorder.stop();
        const { code } = error as NodeJS.ErrnoException;
        const found = code === "EEXIST" ? "one that exists" : `an error (${code})`;
        throw new UsageError(`--out ${file}: expected a new file in a folder that exists, found ${found}`, "command-line");
      }
      const interrupted = interruption();
      out(
        `recording: use ${recorder.origin} in place of ${target.origin}, with a test account, and press Ctrl-C when you are done`,
      );
      await interrupted;
      end(save(file, recorder.stop()));
    });
};

/** @throws UsageError */
function targetOf(url: string): URL {
  const target = URL.canParse(url) ? new URL(url) : undefined;
  if (target?.protocol === "http:" && /^(?:localhost|127\.0\.0\.1|\[::1\])$/.test(target.hostname)) return target;
  throw new UsageError(
    `${url}: expected the http address of an app on this machine, such as http://localhost:3000`,
    "command-line",
  );
}

function interruption(): Promise<void> {
  return new Promise((done) => {
    // The handlers stay, because npx passes on a second signal after the terminal's.
    for (const signal of signals) process.on(signal, () => done());
  });
}

/** Returns the exit status. A recording with requests is kept even if it cannot be used as it is. */
function save(file: string, recording: Recording): number {
  if (recording.log.entries.length === 0) {
    rmSync(file);
    complain("no request was recorded, so no file was written");
    return exit.usage;
  }
  const { entries, typed } = withoutCredentials(recording.log.entries, credentialsAround(readProjectEnvFiles(process.cwd())));
  const stored = { log: { ...recording.log, entries } };
  writeUserFile(file, `${JSON.stringify(stored, null, 2)}\n`);
  const usable = readRecording(stored);
  if (typeof usable === "string") {
    complain(`wrote ${file}, but a scenario cannot use it: ${usable}`);
    return exit.usage;
  }
  out(
    `wrote ${file} with ${usable.exchanges.length} requests; name it as \`har\` of the workload api, by its path from the scenario`,
  );
  for (const note of describeRecording(usable, file)) out(note);
  if (typed.length > 0)
    out(
      "it has a reference in place of each credential; before you run it, set these variables in the environment or in a .env file:",
    );
  for (const { variable, place } of typed) out(`  ${variable}: ${place}`);
  return exit.asExpected;
}
