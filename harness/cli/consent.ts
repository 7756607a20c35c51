/** How a command gets the user's consent to real processes without a sandbox: from `--no-isolation`, or from a prompt. */

import { createInterface } from "node:readline";
import type { Command } from "commander";
import type { Setting } from "../report/reporter.ts";
import { type Consent, NoSandboxError } from "../worlds/consent.ts";
import { complain } from "./terminal.ts";

/** It holds for one command. */
let consent: Consent | undefined;

export const givenConsent = (): Consent | undefined => consent;

/** What a command line that is printed for this user must end with. Never write it into a file, which may be used on another machine. */
export const consentFlag = (): string => (consent === undefined ? "" : " --no-isolation");

/** The setting for what is printed for this user, and for no report. */
export const onConsole = (setting: Setting): Setting => ({ ...setting, consentFlag: consentFlag() });

/** For every command that can start real processes. */
export function addIsolationFlag(command: Command): Command {
  return command
    .option(
      "--no-isolation",
      "start real processes without a sandbox; only for a machine that holds nothing of value, such as a CI job",
    )
    .hook("preAction", () => {
      consent = command.opts()["isolation"] === false ? "flag" : undefined;
    });
}

const usualRisks = [
  "Without a sandbox, the processes can change your own files and databases, and their calls reach real outside services.",
];

/** Some CI servers give their jobs a terminal at which nobody answers. Windows cannot run real processes at all. */
const canAsk = (): boolean =>
  process.stdin.isTTY === true && process.stderr.isTTY === true && !process.env["CI"] && process.platform !== "win32";

/** Ctrl-C and the end of the input count as no. */
function confirm(question: string): Promise<boolean> {
  const lines = createInterface({ input: process.stdin, output: process.stderr });
  return new Promise((done) => {
    lines.on("close", () => done(false));
    lines.question(`${question} [y/N] `, (answer) => {
      done(/^y(?:es)?$/i.test(answer.trim()));
      lines.close();
    });
  });
}

/**
 * Calls `check`, which must start nothing. If that finds no sandbox, a user at a terminal is shown the `risks` and asked, and after a
 * yes `check` is called again.
 * @throws NoSandboxError
 */
export async function withConsent<T>(check: (consent: Consent | undefined) => T | Promise<T>, risks = usualRisks): Promise<T> {
  try {
    return await check(consent);
  } catch (error) {
    if (!(error instanceof NoSandboxError) || !canAsk()) throw error;
    for (const line of [error.message, ...risks]) complain(line);
    if (!(await confirm("Run without isolation?")))
      throw new NoSandboxError("nothing was run; add --no-isolation to run without isolation and without this question");
    consent = "prompt";
    return check(consent);
  }
}
