/** Finds the programs that a Cargo, CMake, Maven or Gradle project builds. It builds nothing. */

import { spawnSync } from "node:child_process";
import { realpathSync } from "node:fs";
import { posix, relative } from "node:path";
import { argument } from "../../../report/words/names.ts";
import { UsageError } from "../../usage.ts";
import type { Codebase } from "../survey/codebase.ts";

/** Paths and the command count from the folder of the scenarios. */
export interface BuiltProgram {
  readonly name: string;
  readonly executable: string;
  /** What stands before its own arguments. */
  readonly args: readonly string[];
  readonly readable: readonly string[];
  /** The command that builds it. */
  readonly install?: string;
  /** What the user must do before that command works. */
  readonly todo?: string;
}

const fromScenarios = (...parts: string[]): string => posix.join("..", ...parts);

interface CargoMetadata {
  readonly target_directory: string;
  readonly packages: readonly { readonly targets: readonly { readonly name: string; readonly kind: readonly string[] }[] }[];
}

function cargoPrograms(project: string): BuiltProgram[] {
  const args = ["metadata", "--no-deps", "--offline", "--format-version", "1"];
  const { status, stdout, stderr, error } = spawnSync("cargo", args, { cwd: project, encoding: "utf8", maxBuffer: 1 << 28 });
  if (status !== 0) {
    const why = error === undefined ? stderr.trim().split("\n").slice(0, 3).join(" ") : "cargo is not installed";
    throw new UsageError(
      `Cargo.toml: \`cargo metadata\` failed (${why}); correct that, or name the built server: npx seedquake init --app target/debug/NAME`,
      "init",
    );
  }
  const { packages, target_directory: target } = JSON.parse(stdout) as CargoMetadata;
  const binaries = packages.flatMap(({ targets }) => targets).filter(({ kind }) => kind.includes("bin"));
  return binaries.map(({ name }) => ({
    name,
    executable: fromScenarios(relative(realpathSync(project), target), "debug", name),
    args: [],
    readable: [],
    install: `cargo build --bin ${argument(name)}`,
  }));
}

/** Only a configured build knows where a target ends up. One that exists is used, and CMake's default otherwise. */
function cmakePrograms(base: Codebase): BuiltProgram[] {
  const textOf = (file: string): string => base.text(file).replace(/#.*/g, "");
  const nameIn = (file: string): string | undefined => /\bproject\s*\(\s*"?([\w.+-]+)/i.exec(textOf(file))?.[1];
  return base.files
    .filter((file) => posix.basename(file) === "CMakeLists.txt")
    .flatMap((file) => {
      const text = textOf(file).replace(/\$\{(?:CMAKE_)?PROJECT_NAME\}/g, nameIn(file) ?? nameIn("CMakeLists.txt") ?? "$");
      const targets = [...text.matchAll(/\badd_executable\s*\(\s*"?([\w.+-]+)"?(?=[\s)])(?!\s+(?:IMPORTED|ALIAS)\b)/gi)];
      return targets.map(([, name = ""]) => {
        const places = [posix.dirname(file), "bin", "."].map((folder) => posix.join("build", folder, name));
        return {
          name,
          executable: fromScenarios(places.find((place) => base.kindOf(place) === "file") ?? places[0]!),
          args: [],
          readable: [],
          install: `cmake -S .. -B ../build && cmake --build ../build --target ${name}`,
        };
      });
    });
}

interface MainClass {
  /** The folder of its module. */
  readonly module: string;
  readonly name: string;
  readonly fullName: string;
}

function mainClasses(base: Codebase): MainClass[] {
  return base.filesIn("**/src/main/{java,kotlin}/**/*.{java,kt}").flatMap((file) => {
    const text = base.text(file);
    const isKotlin = file.endsWith(".kt");
    if (!(isKotlin ? /^(?:suspend )?fun main\s*\(/m : /\bstatic\s+(?:public\s+)?void\s+main\s*\(/).test(text)) return [];
    const name = posix.parse(file).name;
    const own = isKotlin ? `${name.charAt(0).toUpperCase()}${name.slice(1)}Kt` : name;
    const inPackage = /^\s*package\s+([\w.]+)/m.exec(text)?.[1];
    return [{ module: file.slice(0, file.indexOf("src/main/")), name, fullName: inPackage ? `${inPackage}.${own}` : own }];
  });
}

/** Every run pays for the start of the JVM, which these options shorten. */
export const jvmOptions: readonly string[] = [
  "-Xmx256m",
  "-XX:TieredStopAtLevel=1",
  "-XX:+UseSerialGC",
  "-XX:-UsePerfData",
  "-XX:-UseDynamicNumberOfCompilerThreads",
  "-XX:CICompilerCount=1",
];

/** `jars`: a folder of them. */
function javaProgram({ name, fullName }: MainClass, classes: readonly string[], jars: readonly string[]): BuiltProgram {
  const classPath = [...classes, ...jars.map((folder) => `${folder}/*`)].join(":");
  return { name, executable: "java", args: [...jvmOptions, "-cp", classPath, fullName], readable: [...classes, ...jars] };
}

function mavenPrograms(base: Codebase): BuiltProgram[] {
  const maven = base.kindOf("mvnw") === "file" ? "./mvnw" : "mvn";
  return mainClasses(base).map((main) => {
    // Without dependencies, Maven does not create their folder.
    const poms = ["pom.xml", `${main.module}pom.xml`].map((file) => base.text(file));
    const hasJars = poms.some((pom) => pom.replace(/<(dependencyManagement|build)>.*?<\/\1>/gs, "").includes("<dependency>"));
    const jars = hasJars ? [fromScenarios(main.module, "target/dependency")] : [];
    return {
      ...javaProgram(main, [fromScenarios(main.module, "target/classes")], jars),
      install: `cd .. && ${maven} -DskipTests package${hasJars ? " dependency:copy-dependencies" : ""}`,
    };
  });
}

function gradlePrograms(project: string, base: Codebase): BuiltProgram[] {
  const gradle = base.kindOf("gradlew") === "file" ? "./gradlew" : "gradle";
  const script = (name: string): string => base.text(`${name}.gradle`) || base.text(`${name}.gradle.kts`);
  const rootName =
    /\brootProject\.name\s*=\s*["']([^"']+)/.exec(script("settings"))?.[1] ?? posix.basename(realpathSync(project));
  return mainClasses(base).map((main) => {
    const build = script(`${main.module}build`);
    const name = /\bapplicationName\s*=\s*["']([^"']+)/.exec(build)?.[1] ?? (posix.basename(main.module) || rootName);
    return {
      ...javaProgram(main, [], [fromScenarios(main.module, "build/install", name, "lib")]),
      install: `cd .. && ${gradle} installDist`,
      ...(!/\bapplication\b/.test(build) && {
        todo: `apply Gradle's plugin "application" in ${main.module || "./"}, with ${main.fullName} as its mainClass`,
      }),
    };
  });
}

/** Empty if the folder has no such project, or it builds no program. @throws UsageError */
export function findBuiltPrograms(project: string, base: Codebase): BuiltProgram[] {
  const has = (...files: string[]): boolean => files.some((file) => base.kindOf(file) === "file");
  if (has("Cargo.toml")) return cargoPrograms(project);
  if (has("pom.xml")) return mavenPrograms(base);
  if (has("build.gradle", "build.gradle.kts", "settings.gradle", "settings.gradle.kts")) return gradlePrograms(project, base);
  return has("CMakeLists.txt") ? cmakePrograms(base) : [];
}
