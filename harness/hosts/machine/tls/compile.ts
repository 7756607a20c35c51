/** Compiles rustls to WebAssembly. The module is in the repository, so users need no compiler. */

import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { homedir, tmpdir } from "node:os";
import { dirname, join } from "node:path";

const target = "wasm32-unknown-unknown";

interface Crate {
  readonly name: string;
  readonly version: string;
  readonly license: string;
  readonly source: string | null;
  readonly manifest_path: string;
}

function noticeOf({ name, version, license, manifest_path }: Crate): string {
  const folder = dirname(manifest_path);
  const files = readdirSync(folder).filter((file) => /^licen[cs]e/i.test(file));
  // Where a crate offers a choice, one licence is enough.
  const chosen = license.includes(" OR ") ? files.filter((file) => /mit/i.test(file)) : files;
  const texts = chosen.sort().map((file) => readFileSync(join(folder, file), "utf8").trim());
  if (texts.length === 0) throw new Error(`${folder}: expected a licence in a file, found none`);
  return `${name} ${version} (${license})\n\n${texts.join("\n\n")}\n`;
}

/**
 * Writes client.wasm and NOTICES.txt into `folder`, which has the sources. Needs clang 14, llvm-ar 14, and Rust with the target
 * wasm32-unknown-unknown. The module in the repository is from Rust 1.96.0 of conda-forge and the clang of Debian 12.
 */
export function compileTls(folder: string): void {
  const output = join(tmpdir(), "seedquake-tls");
  const cargoHome = process.env["CARGO_HOME"] ?? join(homedir(), ".cargo");
  const sources = join(cargoHome, "registry/src");
  const cargo = (args: string[], env = {}): string =>
    execFileSync("cargo", [...args, "--locked"], {
      cwd: folder,
      env: { ...process.env, ...env },
      encoding: "utf8",
      maxBuffer: 1e8,
    });
  const { packages } = JSON.parse(cargo(["metadata", "--format-version=1", "--filter-platform", target])) as {
    packages: Crate[];
  };
  // The messages of panics would have this computer's paths.
  const remapped = readdirSync(sources).map((registry) => `--remap-path-prefix=${join(sources, registry)}/=`);
  cargo(["build", "--release", "--target", target, "--target-dir", output], {
    CC_wasm32_unknown_unknown: "clang-14",
    AR_wasm32_unknown_unknown: "llvm-ar-14",
    CARGO_ENCODED_RUSTFLAGS: ["-Clink-arg=-zstack-size=131072", ...remapped].join("\x1f"),
  });
  writeFileSync(join(folder, "client.wasm"), readFileSync(join(output, target, "release/seedquake_tls.wasm")));
  const linked = cargo(["tree", "--edges=normal", "--prefix=none", "--target", target]);
  const crates = packages.filter(({ name, version, source }) => source !== null && linked.includes(`${name} v${version}`));
  writeFileSync(join(folder, "NOTICES.txt"), crates.map(noticeOf).join(`\n${"-".repeat(80)}\n\n`));
}

if (process.argv[1]?.endsWith("compile.js")) compileTls("harness/hosts/machine/tls/native");
