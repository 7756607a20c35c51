/** Follows the README's steps for a compose file as an ordinary user, with the packed package. It needs the npm registry. */

import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { installedFiles, shellFiles, writeArchive } from "../../../hosts/images/testing/build.ts";
import { blocksOf } from "../transcripts.ts";
import { runCommand } from "../tutorials.ts";
import { startEngine } from "./engine.ts";
import { whyNoEngine } from "./namespaces.ts";
import { checkout } from "./tree.ts";

/** No account needs to have these ids. */
const [user, dockerGroup] = [64_241, 64_242];

const commandsIn = (code: string): string[] => code.replace(/ +#.*/g, "").trim().split("\n");

/** Writes the README's files, runs npm as the user who has its settings, and returns the other commands. */
function install(project: string): string[] {
  mkdirSync(join(project, "scenarios"), { recursive: true });
  symlinkSync(checkout, join(project, "../seedquake"));
  const blocks = blocksOf("README.md").map(({ code }) => code);
  const [compose, scenario, steps] = blocks.slice(blocks.findIndex((code) => code.startsWith("# compose.yaml\n")));
  for (const code of [compose!, scenario!]) writeFileSync(join(project, /^# (\S+)/.exec(code)![1]!), code);
  const commands = [blocks[0]!, steps!].flatMap(commandsIn);
  for (const command of commands) if (command.startsWith("npm ")) runCommand(project, command);
  execFileSync("chown", ["-R", `${user}:${user}`, project]);
  return commands.filter((command) => !command.startsWith("npm "));
}

describe("a real Docker engine", () => {
  it("gives an ordinary user the README's violation, and a pass after its remedy", async ({ skip }) => {
    const obstacle = whyNoEngine();
    skip(obstacle !== undefined, obstacle);
    const engine = await startEngine(dockerGroup);
    onTestFinished(engine.stop);
    const project = join(engine.folder, "project");
    const [pull, run, ...others] = install(project);
    expect([pull, ...others]).toEqual(["docker compose pull"]);

    function type(command: string, status: number, group = dockerGroup): string {
      const env = {
        ...engine.env,
        HOME: project,
        NO_COLOR: "1",
        npm_config_offline: "true",
        npm_config_update_notifier: "false",
      };
      const ids = [`--reuid=${user}`, `--regid=${user}`, `--groups=${group}`];
      const result = spawnSync("setpriv", [...ids, "sh", "-c", command], { cwd: project, env, encoding: "utf8" });
      const output = result.stdout + result.stderr;
      expect(result.status, `${command}\n${output}`).toBe(status);
      return output.replace(/\s+/g, " ");
    }

    const denied = type(run!, 2, user);
    expect(denied).toContain("permission denied");
    expect(denied).not.toMatch(/docker compose .*pull/);
    expect(type(run!, 2)).toMatch(/No such image.*docker compose .*pull/);

    // The engine cannot pull, so the user loads an image of the installed Redis.
    const archive = join(project, "image.tar");
    const layers = [shellFiles(), installedFiles(["redis-server"]), [{ name: "data", type: "directory" as const }]];
    await writeArchive(archive, [
      { name: type("docker compose config --images", 0).trim(), layers, settings: { WorkingDir: "/data" } },
    ]);
    type("docker load --input image.tar", 0);
    rmSync(archive);

    const found = type(`${run} --workers 1 --shrink none`, 1);
    expect(found).toContain("converges is violated");
    expect(found).toMatch(/server loses power [\d.]+ s [1-9]\d* of /);

    const compose = join(project, "compose.yaml");
    writeFileSync(compose, readFileSync(compose, "utf8").replace("--appendonly yes", "$& --appendfsync always"));
    expect(type(`${run} --workers 1 --runs 1`, 0)).toMatch(/server loses power [\d.]+ s 0 of /);
    expect(await engine.docker("ps", "--all", "--quiet")).toBe("");
  });
});
