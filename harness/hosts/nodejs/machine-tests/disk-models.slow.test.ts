/** What each disk model can leave after a power cut. */

import type fs from "node:fs";
import { describe, expect, it } from "vitest";
import type { Cluster } from "../../../sim/cluster.ts";
import type { ClusterOptions } from "../../../sim/options.ts";
import { host, type Main } from "../testing/hosted.ts";

type Files = typeof fs;
const sync = (files: Files, path: string) => files.fsyncSync(files.openSync(path, "r"));

/**
 * Begins with the durable files a/x ("old") and other, and the empty folder b. Returns every state in which a power cut after `work` leaves
 * a and b, such as "a/x=old b/y=".
 */
async function statesAfter(options: Partial<ClusterOptions>, work: (files: Files) => void, seeds = 40): Promise<string[]> {
  const server: Main = ({ require, console }) => {
    const files = require<Files>("node:fs");
    if (files.existsSync("a")) {
      const paths = ["a", "b"].flatMap((folder) => files.readdirSync(folder).map((name) => `${folder}/${name}`));
      return console.log(paths.map((path) => `${path}=${files.readFileSync(path, "latin1")}`).join(" "));
    }
    for (const folder of ["a", "b"]) files.mkdirSync(folder);
    for (const path of ["a/x", "other"]) files.writeFileSync(path, "old", { flush: true });
    for (const folder of [".", "a"]) sync(files, folder);
    return work(files);
  };
  const cut = (cluster: Cluster): void => {
    cluster.at(10_000, () => cluster.crash("cut", "server"));
    cluster.at(20_000, () => cluster.restart("cut", "server"));
  };
  const states = new Set<string>();
  for (let seed = 1; seed <= seeds; seed++) states.add((await host({ server }, 30, cut, seed, options)).lines("server").join());
  return [...states].sort();
}

const [strict, ext4] = [{ diskModel: "strict" }, { diskModel: "ext4" }] as const;

describe.each([strict, ext4])("a rename between folders, with %o", (model) => {
  const move = (files: Files) => files.renameSync("a/x", "b/x");

  it("is kept or lost as a whole", async () => {
    expect(await statesAfter(model, move)).toEqual(["a/x=old", "b/x=old"]);
  });

  it.each(["a", "b"])("is covered by a sync of %s", async (folder) => {
    expect(await statesAfter(model, (files) => [move(files), sync(files, folder)], 10)).toEqual(["b/x=old"]);
  });

  it("neither loses nor duplicates the file when its old folder changes again", async () => {
    const states = await statesAfter(model, (files) => [move(files), files.writeFileSync("a/y", "")]);
    expect(states).toEqual(["a/x=old", "a/y= b/x=old", "b/x=old"]);
  });
});

describe("only ext4", () => {
  /** Compares the states under ext4, and finds a further one under the strict model. */
  async function guarantees(work: (files: Files) => void, states: unknown[], strictOnly: string): Promise<void> {
    expect(await statesAfter(ext4, work)).toEqual(states);
    expect(await statesAfter(strict, work)).toContain(strictOnly);
  }

  it("keeps the name of a synced file", () =>
    guarantees((files) => files.writeFileSync("b/y", "new", { flush: true }), ["a/x=old b/y=new"], "a/x=old"));

  it("changes different folders in order", () =>
    guarantees((files) => [files.writeFileSync("b/y", ""), files.unlinkSync("a/x")], ["a/x=old", "a/x=old b/y=", "b/y="], ""));

  it("writes a file before it replaces another by a rename", () =>
    guarantees((files) => [files.writeFileSync("next", "new"), files.renameSync("next", "a/x")], ["a/x=new", "a/x=old"], "a/x="));

  it("writes a file that was emptied and closed with the next commit", () =>
    guarantees((files) => [files.writeFileSync("a/x", "new"), sync(files, "b")], ["a/x=new"], "a/x=old"));

  it("keeps or loses a small append as a whole", () =>
    guarantees((files) => files.appendFileSync("a/x", "12"), ["a/x=old", "a/x=old12"], "a/x=old\0\0"));

  it("grows a file only after earlier changes to folders", () =>
    guarantees(
      (files) => [files.writeFileSync("b/y", ""), files.appendFileSync("a/x", "1")],
      ["a/x=old", "a/x=old b/y=", "a/x=old1 b/y="],
      "a/x=old1",
    ));
});

it("ext4 loses the data of a file that was not synced, although its folder was", async () => {
  const states = await statesAfter(ext4, (files) => [files.writeFileSync("b/y", "n"), sync(files, "b")]);
  expect(states).toEqual(["a/x=old b/y=", "a/x=old b/y=n"]);
});

it("a file may be named __proto__", async () => {
  const work = (files: Files) => [files.writeFileSync("b/__proto__", "new", { flush: true }), sync(files, "b")];
  expect(await statesAfter(strict, work, 1)).toEqual(["a/x=old b/__proto__=new"]);
});
