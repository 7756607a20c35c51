/** Go's target wasip1, with seedquake's changes to the standard library. */

import type { Build, GoTarget } from "../../go/build.ts";
import { type Overlay, overlayFor } from "../../go/overlay.ts";
import type { GoSettings } from "../../go/toolchain.ts";
import { noteOnLinuxFiles } from "./linux-files.ts";
import { buildsRestartableModules, changes } from "./overlay.ts";
import { oldLogrus, remedyFor } from "./remedies.ts";

/** For `isRestartable`, see `WasiProgram`. */
export const wasip1: GoTarget<{ readonly isRestartable: boolean }> = {
  name: "wasip1",
  command: "GOOS=wasip1 GOARCH=wasm go build",
  variables: { GOOS: "wasip1", GOARCH: "wasm", CGO_ENABLED: "0" },
  hasOverlay: true,
  fileName: () => "node.wasm",
  compile: async (build, settings, list) => ({
    notes: [...(await buildModule(build, settings)), ...(await noteOnLinuxFiles(list))],
    isRestartable: buildsRestartableModules(settings.GOROOT),
  }),
  remedyFor,
};

const noOverlay: Overlay = { files: new Map(), losses: changes.map(({ loss }) => loss) };

/** Builds for wasip1, with the overlay if it compiles. Returns notes on whatever had to be done differently. @throws CommandError */
async function buildModule(build: Build, { GOROOT, GOVERSION, GOFLAGS }: GoSettings): Promise<string[]> {
  const notes: string[] = [];
  const flags: string[] = [];
  let overlay = overlayFor(GOROOT, changes);
  await build(overlay)
    .catch((error: Error) => {
      if (!oldLogrus.output.test(error.message)) throw error;
      flags.push(`-tags=${[oldLogrus.tag, ...(/-tags=(\S+)/.exec(GOFLAGS)?.slice(1) ?? [])]}`);
      notes.push(
        `the program was built with the tag ${oldLogrus.tag}, because its version of logrus does not support wasip1. ${oldLogrus.upgrade}`,
      );
      return build(overlay, flags);
    })
    .catch(() => {
      // If the program itself is at fault, this build fails too, with the error that the user would get.
      overlay = noOverlay;
      return build(undefined, flags);
    });
  if (overlay.losses.length > 0)
    notes.push(
      `seedquake's changes to the standard library do not all apply to ${GOVERSION}, so ${overlay.losses.join(", and ")}`,
    );
  return notes;
}
