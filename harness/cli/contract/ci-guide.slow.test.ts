/** The commands of the CI guide work as written. Each job starts without the reports, as on a fresh machine. */

import { execFile } from "node:child_process";
import { existsSync, readFileSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, it, onTestFinished } from "vitest";
import { parse } from "yaml";
import { readPage } from "../../dev/testing/transcripts.ts";
import { kinds } from "./testing/kinds.ts";
import { Project, Repository, type Result } from "./testing/project.ts";

interface Step {
  readonly uses?: string;
  readonly run?: string;
  readonly if?: string;
  readonly with?: Record<string, string>;
}

const guide = readPage("docs/guides/ci.md");
const [workflow, chartSteps, nightlySteps] = [...guide.matchAll(/^```yaml\n(.*?)^```/gms)].map(([, text]) => parse(text!));
const commandWith = (option: string): string =>
  new RegExp(`^ {4}(npx seedquake run .*${option}.*?) *(?:#.*)?$`, "m").exec(guide)![1]!;

/** Runs seedquake's steps, and imitates GitHub's rules for caches and for the steps after a failure. */
async function runJob(project: Project, steps: readonly Step[], cache: Map<string, string>): Promise<Result> {
  rmSync(join(project.folder, "reports"), { recursive: true, force: true });
  let result: Result = { status: 0, text: "" };
  for (const { uses = "", run = "", if: condition, with: options } of steps) {
    if (result.status !== 0 && condition !== "always()") continue;
    const files = options?.["path"]?.split("\n") ?? [];
    if (uses.startsWith("actions/cache/restore"))
      for (const file of files.filter((one) => cache.has(one))) project.write(file, cache.get(file)!);
    if (uses.startsWith("actions/cache/save"))
      for (const file of files.filter((one) => existsSync(join(project.folder, one)))) cache.set(file, project.read(file));
    const [, line] = run.split("npx seedquake ");
    if (line !== undefined) result = await project.seedquake(`${line.replace("--time 2h", "--runs 2")} --workers 1`);
  }
  return result;
}

it("the jobs pass for a service with a limit, also on later nights, and fail after a bug", async () => {
  const project = new Project(kinds["http-service"]);
  onTestFinished(() => project.remove());
  await project.create();
  rmSync(join(project.folder, "scenarios/other.yaml"));
  const cache = new Map<string, string>();
  async function expectStatus(steps: readonly Step[], status: number): Promise<void> {
    const result = await runJob(project, steps, cache);
    expect(result.status, result.text).toBe(status);
  }
  const withCommand = (option: string): Step[] => [nightlySteps[0], { run: commandWith(option) }];

  await expectStatus([{ run: commandWith("--update-baseline") }], 0);
  project.commit("baseline");
  project.git("update-ref", "refs/remotes/origin/main", "HEAD");
  await expectStatus(workflow.jobs.seedquake.steps, 0);
  for (const baseSeed of [1, 3, 5]) {
    await expectStatus(nightlySteps, 0);
    expect(project.campaignsIn("reports")).toMatchObject([{ baseSeed, verdict: "as expected" }]);
  }
  project.edit("slow");
  await expectStatus(nightlySteps, 1);
  expect(JSON.parse(cache.get("reports/summary.json")!).campaigns).toMatchObject([{ verdict: "violation" }]);
  await expectStatus(withCommand("--last-failed"), 1);
  await expectStatus(withCommand("--changed"), 1);
});

it("the job runs on the default branch, whose cache alone serves all pull requests", () => {
  expect(workflow.on).toMatchObject({ pull_request: null, push: { branches: ["main"] } });
});

it("the steps for a chart pull the images of the locked subchart, although there is a newer one", async () => {
  const project = new Repository();
  const server = createServer(({ url }, response) => response.end(readFileSync(join(project.folder, "charts", url!))));
  onTestFinished(() => {
    server.close();
    project.remove();
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  function shell(script: string, home: string) {
    const folders = ["CACHE", "CONFIG", "DATA"].map((name) => [`HELM_${name}_HOME`, join(project.parent, home)]);
    const env = { ...process.env, ...Object.fromEntries(folders), PATH: `${project.folder}/bin:${process.env["PATH"]}` };
    return promisify(execFile)("bash", ["-ec", script], { cwd: project.folder, env });
  }
  async function publish(version: string): Promise<void> {
    project.write("db/Chart.yaml", `apiVersion: v2\nname: db\nversion: ${version}\n`);
    await shell("helm package db -d charts && helm repo index charts", "publisher");
  }
  project.write("bin/docker", '#!/bin/sh\necho "docker $*"\n');
  project.write("db/templates/pod.yaml", 'kind: Pod\nspec:\n  containers:\n    - image: "db:{{ .Chart.Version }}"\n');
  const dependencies = [{ name: "db", version: "1.x", repository: url }];
  project.write("chart/Chart.yaml", JSON.stringify({ apiVersion: "v2", name: "shop", version: "1.0.0", dependencies }));
  project.write("values.yaml", "{}");
  await publish("1.0.0");
  await shell("helm dependency update chart && rm -r chart/charts", "developer");
  await publish("1.1.0");

  const { stdout } = await shell((chartSteps as Step[]).flatMap(({ run }) => run ?? []).join("\n"), "job");
  expect(stdout.match(/^docker .*/gm)).toEqual(["docker pull db:1.0.0"]);
});
