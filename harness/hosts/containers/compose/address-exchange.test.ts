import { expect, it } from "vitest";
import { addressOf } from "../../machine/network/addressing.ts";
import type { ProcessHost } from "../../machine/process.ts";
import { hashOfName } from "../../syscalls/tree/volume.ts";
import { AddressTable } from "../common/address-table.ts";
import { AddressExchange } from "./address-exchange.ts";

const servers = ["a", "b", "c"];

/** Stops and starts all three, and returns the last digits of their addresses. c may stop later, or be on another network. */
function restart(seed: number, { isOrderly = false, delayUs = 0, pool = "default" }): string {
  let nowUs = 0;
  const view = {
    draw: (purpose: string) => hashOfName(purpose, seed),
    stacks: new Map(),
    nowUs: () => nowUs,
    isCalm: () => false,
  };
  const table = new AddressTable(undefined, view);
  const exchange = new AddressExchange(table, view, () => true);
  const ctx = { servers, logEvent() {} } as unknown as ProcessHost["ctx"];
  const address = (node: string): string => addressOf(ctx, node, table);
  function start(id: string): string {
    exchange.beforeStart({ id, ctx, address }, id === "c" ? pool : "default", false);
    return address(id).at(-1)!;
  }
  for (const id of servers) start(id);
  for (const id of servers) {
    if (id === "c") nowUs += delayUs;
    exchange.onStop(id, isOrderly);
  }
  return servers.map(start).join("");
}

it.each([
  ["any order after a kill", {}, "123 132 213 231 312 321"],
  ["another order after an orderly stop", { isOrderly: true }, "213 231 312 321"],
  ["its own to a container that stops much later", { delayUs: 5_000_000 }, "123 213"],
  ["its own to a container on another network", { pool: "other" }, "123 213"],
])("hands out addresses: %s", (_name, options, expected) => {
  const results = new Set(Array.from({ length: 100 }, (_, seed) => restart(seed, options)));
  expect([...results].sort().join(" ")).toBe(expected);
});
