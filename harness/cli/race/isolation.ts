/** Decides whether the tests run in a sandbox. If they cannot, it says what is at risk, and asks a user at a terminal. */

import { confinementOf, requireConfinement } from "../../hosts/live/isolation/launch.ts";
import type { Consent } from "../../worlds/consent.ts";
import { withConsent } from "../consent.ts";
import { complain } from "../terminal.ts";
import { UsageError } from "../usage.ts";
import type { Invocation } from "./flags.ts";

/** @throws UsageError on Windows, which lacks the process groups, Unix sockets and forks that `race` relies on */
export function checkPlatform(): void {
  if (process.platform === "win32")
    throw new UsageError(
      "seedquake race does not run on Windows itself; run it inside WSL 2, with Node.js and the project installed there",
      "test-command",
    );
}

const limitOfGuards =
  "seedquake guards repeated requests only in Node.js and Python code, and cannot see what native code sends or writes; isolation covers that too";

function risksOf({ setup }: Invocation): string[] {
  return [
    "Without isolation, this run can change:",
    "  - your own databases, if the tests ignore or override the addresses that seedquake puts into DATABASE_URL and similar variables",
    ...(setup === undefined
      ? []
      : [
          "  - your own databases, if --setup does the same in a program other than Node.js or Python, such as psql or Prisma's schema engine",
        ]),
    "  - the files and outside services that the tests also change when you run them yourself",
    "  - a file that the tests and another program write at the same time: it is set back, and a copy of its content is kept",
    `  - whatever ${setup === undefined ? "" : "--setup or "}a shell script around the tests changes: it runs unguarded, up to twice, and a stopped run skips its clean-up`,
  ];
}

/** Returns the user's consent to a run without a sandbox, if there is any. @throws NoSandboxError if there is neither */
export async function chooseIsolation(invocation: Invocation): Promise<Consent | undefined> {
  const consent = await withConsent(
    (given) => {
      requireConfinement(confinementOf(given, { project: process.cwd() }));
      return given;
    },
    [...risksOf(invocation), limitOfGuards],
  );
  if (consent === undefined) return undefined;
  if (consent === "flag") complain(`without isolation, ${limitOfGuards}`);
  if (invocation.hosts.length > 0) complain("--host has no effect without isolation; pass the addresses with --env instead");
  if (invocation.start !== undefined) complain("--start has no effect without isolation: the server might use your own database");
  return consent;
}
