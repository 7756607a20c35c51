/** Installs one release of a program from its registry, into a folder of its own. */

import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";

/** Fills `folder`, which does not exist yet. @throws Error with the installer's output */
export type Installer = (folder: string, version: string) => void;

/** Returns the standard output. @throws Error with the output if the program fails */
export const run = (cwd: string, program: string, ...args: string[]): string =>
  execFileSync(program, args, { cwd, stdio: "pipe", encoding: "utf8", env: { ...process.env, LC_ALL: "C" } });

export function fromCondaForge(name: string): Installer {
  return (folder, version) =>
    void run(dirname(folder), "micromamba", "create", "-y", "-q", "-p", folder, "-c", "conda-forge", `${name}=${version}`);
}

export function fromPypi(name: string, ...flags: string[]): Installer {
  return (folder, version) =>
    void run(dirname(folder), "python3", "-m", "pip", "install", "--quiet", "--target", folder, ...flags, `${name}==${version}`);
}

/** Makes a project that depends on the package and on `others`, which have their versions. No install script runs. */
export function fromNpm(name: string, others: readonly string[]): Installer {
  return (folder, version) => {
    mkdirSync(folder);
    writeFileSync(join(folder, "package.json"), JSON.stringify({ private: true }));
    run(folder, "npm", "install", "--no-audit", "--no-fund", "--ignore-scripts", `${name}@${version}`, ...others);
  };
}

/** Makes a module that requires the package with this import path. */
export function fromGoProxy(path: string): Installer {
  return (folder, version) => {
    mkdirSync(folder);
    run(folder, "go", "mod", "init", "example.com/test");
    run(folder, "go", "get", `${path}@${version}`);
  };
}

/** Makes a module with this server as a tool, which also requires `others`. They have their versions. */
export function goTool(module: string, path: string, ...others: string[]): Installer {
  return (folder, version) => {
    mkdirSync(folder);
    run(folder, "go", "mod", "init", module);
    run(folder, "go", "get", "-tool", `${path}@v${version}`);
    for (const other of others) run(folder, "go", "get", other);
  };
}

/** Writes the manifest of a program that depends on the crate, and whose source is driver.rs in the parent folder. */
export function fromCrates(name: string, optLevel: number): Installer {
  return (folder, version) => {
    mkdirSync(folder);
    const manifest = [
      'package = { name = "driver", version = "0.0.0", edition = "2024" }',
      'bin = [{ name = "driver", path = "../driver.rs" }]',
      `dependencies = { ${name} = "=${version}" }`,
      `profile.release = { opt-level = ${optLevel}, debug = "line-tables-only" }`,
    ];
    writeFileSync(join(folder, "Cargo.toml"), manifest.join("\n"));
  };
}

/** Unpacks the package, and those of its dependencies and of `others` that this computer lacks. It needs no root. */
export function fromDebian(name: string, ...others: string[]): Installer {
  return (folder, version) => {
    mkdirSync(folder);
    const plan = run(folder, "apt-get", "--simulate", "--no-install-recommends", "install", name, ...others);
    const missing = [...plan.matchAll(/^Inst (\S+)/gm)].map(([, one]) => one!).filter((one) => one !== name);
    const offered = run(folder, "apt-cache", "madison", name).match(/(?<=\| +)\d\S*(?= \|)/g) ?? [];
    const exact = offered.find((one) => one.replace(/^\d+:/, "").replace("-", ".").startsWith(`${version}.`));
    if (exact === undefined)
      throw new Error(`expected apt to offer ${name} ${version}, found: ${offered.join(", ")}; use Debian 12`);
    run(folder, "apt-get", "download", `${name}=${exact}`, ...missing);
    for (const file of readdirSync(folder)) {
      run(folder, "dpkg-deb", "--extract", file, ".");
      rmSync(join(folder, file));
    }
  };
}

function dependency(coordinates: string): string {
  const [group, artifact, version] = coordinates.split(":");
  return `<dependency><groupId>${group}</groupId><artifactId>${artifact}</artifactId><version>${version}</version></dependency>`;
}

/** Copies the jars of "group:artifact", of `others`, which have their versions, and of their dependencies, without the groups in `excluded`. */
export function fromMaven(name: string, others: readonly string[], excluded: readonly string[]): Installer {
  return (folder, version) => {
    mkdirSync(folder);
    const dependencies = [`${name}:${version}`, ...others].map(dependency).join("");
    const identity = "<groupId>bench</groupId><artifactId>bench</artifactId><version>1</version>";
    const pom = `<project><modelVersion>4.0.0</modelVersion>${identity}<dependencies>${dependencies}</dependencies></project>`;
    writeFileSync(join(folder, "pom.xml"), pom);
    const goal = "org.apache.maven.plugins:maven-dependency-plugin:3.6.1:copy-dependencies";
    run(folder, "mvn", "--batch-mode", "--quiet", goal, "-DoutputDirectory=.", `-DexcludeGroupIds=${excluded.join(",")}`);
  };
}

/** Does nothing if an earlier call has finished. The folder is not renamed afterwards, as conda writes its path into the programs. */
export function installOnce(install: Installer, folder: string, version: string): void {
  const mark = join(folder, ".installed");
  if (existsSync(mark)) return;
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(dirname(folder), { recursive: true });
  install(folder, version);
  writeFileSync(mark, "");
}
