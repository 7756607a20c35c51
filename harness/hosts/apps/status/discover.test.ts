import { expect, it } from "vitest";
import type { ServerRole } from "../../../sim/servers/roles.ts";
import { discover } from "./discover.ts";

it("prefers the port of a store to that of a Sentinel or proxy on the same server", async () => {
  const roles: Record<number, ServerRole> = { 1: "none", 2: "proxy", 3: "replica" };
  const ports = new Map(Object.entries({ all: [0, 1, 2, 3], sentinel: [0, 1], silent: [0] }));
  const found = await discover(
    async ({ port }) => roles[port] && { role: roles[port] },
    ports,
    async () => {},
  );
  expect(found).toEqual({ all: { role: "replica", port: 3 }, sentinel: { role: "none", port: 1 } });
});
