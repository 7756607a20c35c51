/** Every command that takes a scenario works for every kind of system, or refuses with its reason. contract.slow.test.ts covers `run`. */

import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type } from "../../dev/testing/command.ts";
import { kinds } from "./testing/kinds.ts";
import { Project, type Result, scenarioFile } from "./testing/project.ts";

const withJavaScript = ["protocol", "node-app", "maelstrom"];

function expectResult({ status, text }: Result, expected: number, says: RegExp): void {
  expect(text.replace(/\s+/g, " ")).toMatch(says);
  expect(status, text).toBe(expected);
}

/** Writes the run of a seed as an explicit scenario. */
async function save(project: Project, seed: number): Promise<string> {
  const { status, out, err } = await type(project.folder, "show", scenarioFile, "--explicit", "--seed", String(seed));
  expect(status, err).toBe(0);
  project.write(`seed-${seed}.yaml`, out);
  return `seed-${seed}.yaml`;
}

const commands: Record<string, (project: Project, name: string) => Promise<void>> = {
  async list(project) {
    expectResult(await project.seedquake(`list ${scenarioFile}`), 0, /store/);
  },
  async why(project) {
    expectResult(await project.seedquake(`why ${scenarioFile}`), 0, /Messages take/);
  },
  async fmt(project) {
    const meaning = await project.seedquake(`why ${scenarioFile}`);
    expect(await project.seedquake(`fmt ${scenarioFile} --check`)).toMatchObject({ status: 1 });
    expect(await project.seedquake(`fmt ${scenarioFile}`)).toMatchObject({ status: 0 });
    expect(await project.seedquake(`fmt ${scenarioFile} --check`)).toMatchObject({ status: 0 });
    expect(await project.seedquake(`why ${scenarioFile}`)).toEqual(meaning);
  },
  async show(project) {
    expect(project.read(await save(project, 1))).toMatch(/^format: \d+$.*^seed: 1$/ms);
  },
  async replay(project) {
    const digestOf = async (what: string) => {
      const result = await project.seedquake(`replay ${what} --out out/replay`);
      expectResult(result, 0, /digest/);
      return /\b[\da-f]{16}\b/.exec(result.text)![0];
    };
    expect(await digestOf(await save(project, 1))).toBe(await digestOf(`${scenarioFile} --seed 1`));
  },
  async points(project) {
    expectResult(await project.seedquake(`points ${scenarioFile}`), 0, /receive/);
  },
  async diff(project) {
    const [first, second] = [await save(project, 1), await save(project, 2)];
    expectResult(await project.seedquake(`diff ${first} ${second} --out out/diff`), 1, /differ/);
  },
  async threshold(project) {
    project.write(scenarioFile, JSON.stringify({ ...JSON.parse(project.read(scenarioFile)), settle: "30s" }));
    const line = `threshold ${scenarioFile} --over settle --from 30s --to 31s --runs 1 --workers 1 --out out/threshold`;
    expectResult(await project.seedquake(line), 3, /no threshold|never fails|passes/);
  },
  async mutants(project) {
    expectResult(await project.seedquake(`mutants ${scenarioFile} --workers 1 --out out/mutants`), 2, /mutants/);
  },
  async mutate(project, name) {
    const result = await project.seedquake(`mutate ${scenarioFile} --runs 1 --workers 1 --out out/mutate`);
    if (!withJavaScript.includes(name)) return expectResult(result, 2, /mutate changes only JavaScript and TypeScript/);
    expectResult(result, 0, /catches [1-9]\d* of/);
    const { mutations } = JSON.parse(project.read("out/mutate/store-mutate/score.json")) as { mutations: { places: string[] }[] };
    expect(mutations.flatMap(({ places }) => places).filter((place) => !place.startsWith("src/"))).toEqual([]);
  },
};

it("covers every command that takes a scenario", { tags: ["gate"] }, async () => {
  const { out: help } = await type(".", "--help");
  const names = [...help.matchAll(/^ {2}([a-z]+) /gm)].map(([, name]) => name!);
  const further = /Further commands: ([^.]+)\./.exec(help)![1]!.split(/,\s+/);
  const taking: string[] = [];
  for (const name of [...names, ...further])
    if (/^Usage: .*(?:scenario|paths)/.test((await type(".", name, "--help")).out)) taking.push(name);
  expect(taking.sort()).toEqual([...Object.keys(commands), "run"].sort());
});

for (const [name, kind] of Object.entries(kinds)) {
  describe(name, { tags: kind.isInGate ? ["gate"] : [] }, () => {
    let project: Project;
    beforeAll(() => {
      project = new Project(kind);
      return project.create();
    });
    afterAll(() => project.remove());

    it.each(Object.keys(commands))("%s", (command) => {
      project.reset();
      return commands[command]!(project, name);
    });
  });
}
