import { expect, it } from "vitest";
import type { System } from "../../worlds/world.ts";
import type { ScenarioFile } from "../schema.ts";
import { compileServices } from "./services.ts";

const servers = ["web-1", "web-2", "db", "route"].map((id) => ({ id, role: "servers" }));

function servicesOf(file: object, { isHttpService = false, hasVolume = true }) {
  const containers = new Map([
    ["web-1", { service: "web" }],
    ["web-2", { service: "web" }],
    ["db", { service: "db", hasVolume }],
  ]);
  const system = { isHttpService, world: { containers, relays: ["route"] } } as unknown as System;
  return compileServices({ workload: { requests: {} }, ...file } as unknown as ScenarioFile, system, servers).services;
}

it("groups the servers behind a URL by service, whatever their roles are", () => {
  expect(servicesOf({}, { isHttpService: true })).toEqual([
    { name: "web", nodes: ["web-1", "web-2"] },
    { name: "db", nodes: ["db"] },
  ]);
});

it("leaves every scenario that was valid without services as it is", () => {
  const supports = ["recreation"];
  expect(servicesOf({ supports }, { hasVolume: false })).toHaveLength(2);
  expect(servicesOf({ supports }, { hasVolume: true })).toBeUndefined();
  expect(servicesOf({}, { hasVolume: false })).toBeUndefined();
  expect(servicesOf({ supports, workload: { records: {} } }, { hasVolume: false })).toBeUndefined();
});
