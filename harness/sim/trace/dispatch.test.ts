/** The index of monitors' hooks, against a simple twin that offers every event to every monitor. */

import * as fc from "fast-check";
import { expect, it } from "vitest";
import type { ClusterView, Invariant } from "../../protocol.ts";
import { Monitors } from "./monitors.ts";

const route = { from: "n1", to: "n2", atMs: 0, elapsedMs: 0, punctualMs: 0 };
const source = () => ({ node: "n1", atMs: 0 });
/** By the path of their hooks in a monitor. */
const events: Record<string, (monitors: Monitors) => unknown> = {
  onCrash: (monitors) => monitors.node("onCrash", "n1"),
  onRestart: (monitors) => monitors.node("onRestart", "n1"),
  "facts.a": (monitors) => monitors.fact("a", {}, source),
  "facts.b": (monitors) => monitors.fact("b", {}, source),
  "goals.c": (monitors) => monitors.goal("c", source),
  "messages.d": (monitors) => monitors.message({ type: "d" }, "n1", "n2", 0),
  "receives.e": (monitors) => monitors.receive("e", {}, route),
};

function invariantWith(paths: readonly string[], name: string, calls: string[]): Invariant {
  const monitor: Record<string, object> = {};
  for (const path of paths) {
    const [key = "", inner] = path.split(".");
    const hook = (): void => void calls.push(`${name} ${path}`);
    monitor[key] = inner === undefined ? hook : { ...monitor[key], [inner]: hook };
  }
  return { name, states: "", monitor: () => monitor };
}

it("calls the same hooks in the same order, and reports the same silent checks", () => {
  const paths = Object.keys(events);
  const agrees = fc.property(fc.array(fc.subarray(paths)), fc.array(fc.constantFrom(...paths)), (hooked, happened) => {
    const calls: string[] = [];
    const invariants = hooked.map((own, i) => invariantWith(own, `${i}`, calls));
    const fail = (sentence: string): void => expect.fail(sentence);
    const monitors = new Monitors({} as ClusterView, invariants, {}, fail, fail);
    for (const path of happened) events[path]!(monitors);

    expect(calls).toEqual(happened.flatMap((path) => hooked.flatMap((own, i) => (own.includes(path) ? `${i} ${path}` : []))));
    expect(monitors.statedFacts).toEqual(new Set(["a", "b"].filter((name) => happened.includes(`facts.${name}`))));
    const silent = hooked
      .map((own) => own.filter((path) => path.includes(".")))
      .flatMap((awaited, i) => (awaited.length > 0 && !awaited.some((path) => happened.includes(path)) ? `${i}` : []));
    expect(monitors.silentChecks().map(({ check }) => check)).toEqual(silent);
  });
  fc.assert(agrees, { seed: 1 });
});
