import { expect, it } from "vitest";
import { keyValue } from "../../workloads/key-value.ts";
import type { Workload } from "../../workloads/workload.ts";
import type { World } from "../../worlds/world.ts";
import type { ScenarioFile } from "../schema.ts";
import { checkDisruptionLimits } from "./disruption-limits.ts";

function problemsOf(hasBuiltInClient: boolean, check?: string): string {
  const file = { faults: ["tolerated"], limits: { "lost-writes": 0 }, check } as unknown as ScenarioFile;
  const world = { policy: { kind: "servers" } } as World;
  const problems: string[] = [];
  checkDisruptionLimits(
    file,
    world,
    keyValue as Workload,
    { hasBuiltInClient, services: undefined, isAvailable: true },
    (_path, _code, text) => void problems.push(text),
  );
  return problems.join();
}

it("accepts `lost-writes` under key-value only with markers, and a check of the other writes", () => {
  expect([problemsOf(true), problemsOf(true, "linearizable")]).toEqual(["", ""]);
  expect(problemsOf(false)).toContain("cannot count lost writes");
  expect(problemsOf(true, "replicas-agree")).toContain("add linearizable");
});
