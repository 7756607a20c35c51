import { expect, it } from "vitest";
import { simulate } from "../testing/hosted.ts";
import type { SpawnedExit, SpawnOptions } from "./spawned.ts";

function spawn(options: Omit<SpawnOptions, "onExit">, { atMs = 10, killAfterMs = 60_000 } = {}) {
  const exits: SpawnedExit[] = [];
  const { lines } = simulate(
    { node: ["/bin/sleep", "5"] },
    {
      onProcess: (process) =>
        process.after(atMs, () => {
          const spawned = process.spawn({ ...options, onExit: (exit) => exits.push(exit) });
          process.after(killAfterMs, () => spawned.kill());
        }),
    },
  );
  return { exits, lines: lines("node") };
}

it("reports the exit of a further program, while the first goes on", () => {
  const { exits, lines } = spawn({ argv: ["sh", "-c", "echo no $HOME; exit 3"], isQuiet: true });
  expect(exits).toMatchObject([{ code: 3, lastLine: "no /data", limit: undefined }]);
  expect(lines).toEqual(["exit 0"]);
});

it("says why a program cannot be executed", () => {
  expect(spawn({ argv: ["/data/none"] }).exits).toMatchObject([
    { code: 127, limit: "cannot be executed: there is no /data/none" },
  ]);
});

it("kills a program together with its children", () => {
  const { exits, lines } = spawn({ argv: ["sh", "-c", "(sleep 1; echo alive) & wait"] }, { killAfterMs: 500 });
  expect(exits).toMatchObject([{ code: 137 }]);
  expect(lines).toEqual(["exit 0"]);
});

it("takes random bytes from the key, whenever the program starts", () => {
  const argv = ["sh", "-c", "od -An -N8 -tx8 /dev/urandom; true"];
  const bytesOf = (randomKey: string, atMs: number) => spawn({ argv, randomKey }, { atMs }).lines[0];
  expect(bytesOf("a", 10)).toBe(bytesOf("a", 700));
  expect(bytesOf("a", 10)).not.toBe(bytesOf("b", 10));
});
