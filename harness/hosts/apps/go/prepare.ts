/** Builds a Go role or client, by default for the simulation. */

import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import type { GoRole } from "../../common/define.ts";
import { reportInputs } from "../../common/inputs.ts";
import type { GoTarget } from "../../go/build.ts";
import { readLayout } from "../../go/coverage/layout.ts";
import { type Covered, coveredLinux } from "../../go/coverage/target.ts";
import type { GoProgram } from "../../go/native/process.ts";
import { GoLimitError, simulatedLinux, unsupportedPlatform } from "../../go/native/target.ts";
import { buildNamed } from "../../go/programs.ts";
import { GoBuildError, GoMissingError } from "../../go/toolchain.ts";
import { type Bundle, BundleError } from "../../nodejs/modules/bundle.ts";

/** Plain data. `file` is the name of the executable beside the bundle. */
export interface BuiltGoProgram extends GoProgram {
  readonly hash: string;
  /** With coverage: the name of the file with its `CoverageLayout`. */
  readonly layoutFile?: string;
}

/** A program that was not built has a sentence that says why. */
export type HostedGoProgram = BuiltGoProgram | { readonly unbuilt: string };

export interface PreparedGoProgram {
  readonly hosted: HostedGoProgram;
  readonly executable?: Bundle<Buffer>;
  /** Further files that belong beside the bundle. */
  readonly others?: readonly Bundle<string | Buffer>[];
  readonly notes: readonly string[];
}

/**
 * The executable is copied beside the bundle, so that building it again does not change a campaign that is running. `whose` begins a
 * message. Without `compiles`, the program will not run.
 * @throws BundleError
 */
export async function prepareGoProgram(
  whose: string,
  go: string,
  from: string,
  compiles: boolean,
  target: GoTarget<Partial<Covered>> = simulatedLinux,
): Promise<PreparedGoProgram> {
  // The other scenarios of a suite can run without this one.
  const unbuilt = (reason: string): PreparedGoProgram => {
    reportInputs({ unknown: [`the Go package ${go} was not built`] });
    return { hosted: { unbuilt: `${whose}: ${reason}` }, notes: [] };
  };
  if (!compiles) return unbuilt("it was not built");
  const obstacle = target.hasOverlay ? unsupportedPlatform() : undefined;
  if (obstacle !== undefined) return unbuilt(obstacle);
  try {
    const { file, notes, folders, ...sources } = await buildNamed(go, from, target);
    const text = readFileSync(file);
    const hash = createHash("sha256").update(text).digest("hex").slice(0, 16);
    const name = `${hash}.exe`;
    const prepared = { hosted: { ...sources, file: name, hash }, executable: { name, text, isExecutable: true as const }, notes };
    if (folders === undefined || folders.size === 0) return prepared;
    const layout = readLayout(text, folders);
    if (layout === undefined)
      return { ...prepared, notes: [...notes, `the coverage of ${go} is not measured, because its executable has no symbols`] };
    const layoutFile = `${hash}.coverage.json`;
    return {
      ...prepared,
      hosted: { ...prepared.hosted, layoutFile },
      others: [{ name: layoutFile, text: JSON.stringify(layout) }],
    };
  } catch (error) {
    if (error instanceof GoMissingError || error instanceof GoLimitError) return unbuilt(error.message);
    throw error instanceof GoBuildError ? new BundleError(`${whose} is the Go package "${go}": ${error.message}`) : error;
  }
}

/** Like `prepareGoProgram`, with the coverage that the role asks for. */
export function prepareGoRole(
  whose: string,
  { go, cover = [] }: GoRole,
  from: string,
  compiles: boolean,
): Promise<PreparedGoProgram> {
  return prepareGoProgram(whose, go, from, compiles, cover === false ? undefined : coveredLinux(cover));
}
