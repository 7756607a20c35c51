/** Builds a Go package as an executable that runs only inside the simulation. */

import { unsupportedSystem } from "../../executables/limits.ts";
import { architecture } from "../../syscalls/abi/amd64.ts";
import type { GoTarget } from "../build.ts";
import { overlayFor } from "../overlay.ts";
import { CommandError, GoBuildError } from "../toolchain.ts";
import { changes, compilerFlags } from "./overlay.ts";

/** The releases of Go that the overlay is tested with. */
const supportedReleases = ["1.26", "1.27"] as const;

/** Why no Go server can be simulated on this computer; undefined if one can. Any processor with x86-64 will do. */
export const unsupportedPlatform = (): string | undefined => unsupportedSystem();

/** The package may well be correct, but the simulation cannot build it. */
export class GoLimitError extends GoBuildError {}

/** The packages outside the standard library that have files which only cgo compiles. */
const cgoPackages = ["list", "-e", "-deps", "-f", "{{if and .CgoFiles (not .Standard)}}{{.ImportPath}}{{end}}"];

export const simulatedLinux: GoTarget = {
  name: "simulated",
  command: "CGO_ENABLED=0 go build",
  variables: { GOOS: "linux", GOARCH: architecture.go, CGO_ENABLED: "0", ...architecture.baseline },
  hasOverlay: true,
  fileName: () => "server",
  async compile(build, { GOROOT, GOVERSION }, list) {
    const overlay = overlayFor(GOROOT, changes);
    const use = `use Go ${supportedReleases.join(" or ")}, for example with GOTOOLCHAIN=go${supportedReleases[0]}.0, or run with --live`;
    if (overlay.losses.length > 0)
      throw new GoLimitError(
        `seedquake's changes to the standard library do not apply to ${GOVERSION}: ${overlay.losses[0]}; ${use}`,
      );
    const withCgo = (await list(cgoPackages, { CGO_ENABLED: "1" })).split("\n").filter(Boolean).join(", ");
    await build(overlay, [...compilerFlags, "-buildmode=exe"]).catch((error: unknown) => {
      if (!(error instanceof CommandError)) throw error;
      if (/^# (?:runtime|syscall|sync|os|time|internal)\b/m.test(error.message))
        throw new GoLimitError(
          `seedquake's changes to the standard library do not compile with ${GOVERSION}; ${use}\n\n${error.message}`,
        );
      if (withCgo === "") throw error;
      throw new GoLimitError(
        `it needs cgo for ${withCgo}, and the simulation builds with CGO_ENABLED=0; use a package in pure Go, or run with --live\n\n${error.message}`,
      );
    });
    return {
      notes: withCgo === "" ? [] : [`the simulation builds with CGO_ENABLED=0, so the cgo files of ${withCgo} were left out`],
    };
  },
};
