/** Checks, before anything starts, that this computer has what the executables of an app need. */

import { resolve } from "node:path";
import type { System } from "../../../worlds/world.ts";
import { installHint, needsProgram } from "../../common/missing-programs.ts";
import type { Needs } from "../../common/needs.ts";
import { isTooWide, isWithin, realPathOf } from "../../common/paths.ts";
import { findExecutable } from "../../executables/files/locate.ts";
import { BundleError } from "../../nodejs/modules/bundle.ts";
import { dataFolder } from "../native/node.ts";

/**
 * What is not installed and how to install it, as a sentence without its full stop; undefined if nothing is missing.
 * It is an error unless the role has `install`, since a build that has failed must not pass as a skipped test.
 * `name`: that of the app. `from`: the folder of its file.
 * @throws BundleError if `readable` is wrong
 */
export function findMissing(name: string, needs: readonly Needs[], from: string): System["unavailable"] {
  const missing: NonNullable<System["unavailable"]>[] = [];
  for (const { whose, certain, readable, commands, install } of needs) {
    for (const program of certain)
      if (findExecutable(program, from) === undefined)
        missing.push({ reason: `${whose} ${needsProgram(program, from, install)}`, isError: install === undefined });
    if (commands !== undefined && isWithin(from, resolve(from, commands)))
      throw new BundleError(
        `${name}: \`commands\` of ${whose} is a folder that contains this file; move the test commands to one of their own, such as "./tests"`,
      );
    for (const path of commands === undefined ? readable : [...readable, commands]) {
      const field = path === commands ? "commands" : "readable";
      const real = realPathOf(resolve(from, path));
      if (real !== undefined && (isTooWide(real) || resolve(from, path) === dataFolder))
        throw new BundleError(
          `${name}: ${whose} lists ${path} under \`${field}\`, which holds far more than a program needs; list the folders in it that it reads`,
        );
      if (real !== undefined) continue;
      if (install === undefined)
        throw new BundleError(
          `${name}: ${whose} lists ${path} under \`${field}\`, and there is no such file or folder; write its path relative to this file`,
        );
      missing.push({ reason: `${whose} needs ${path}, which does not exist; ${installHint(install, from)}`, isError: false });
    }
  }
  return missing.find(({ isError }) => isError) ?? missing[0];
}
