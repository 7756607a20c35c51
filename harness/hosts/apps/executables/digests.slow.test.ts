// @module-tag gate
/** With the same files, a seed gives the same run on every processor. A change of these digests needs a new edition. */

import { createHash } from "node:crypto";
import { cpSync, existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { compile } from "../../executables/testing/hosted.ts";
import { installedFiles, shellFiles, writeArchive } from "../../images/testing/build.ts";
import { project } from "../../live/testing/project.ts";

const { folder, write, start } = project();
const libc = "/lib/x86_64-linux-gnu/libc.so.6";

function hashOf(...paths: string[]): string {
  const hash = createHash("sha256").update(process.versions.node.split(".")[0]!);
  for (const path of paths) hash.update(existsSync(path) ? readFileSync(path) : path);
  return hash.digest("hex").slice(0, 12);
}

async function digestOf(...args: string[]): Promise<string | undefined> {
  const { said } = await start("replay", ...args, "--seed", "2").ended;
  return /digest (\w{16})/.exec(said)?.[1] ?? said;
}

describe("pinned digests of executables", () => {
  it("a server in C under the faults that it tolerates", async ({ skip }) => {
    // Without debug information, which would hold the path of this checkout.
    const program = compile("register", folder, "-g0");
    skip(hashOf(program, libc) !== "d48ef7ed6bca", "another compiler, C library or version of Node.js");
    write(
      "db.app.ts",
      'import { defineApp } from "seedquake/app";',
      "export default defineApp({",
      '  roles: { db: { executable: "./register-g0", config: () => ({ value: "" }), args: [8080, "/data/value"] } },',
      '  operate: async (op, { signal }) => (await fetch("http://db:8080/" + (op.value ?? ""), { signal })).json(),',
      "});",
    );
    const workload = "workload: { register: { operations: 12, within: 300ms, mix: { read: 1, write: 1 } } }";
    const scenario = write("db.yaml", "app: ./db.app.ts", workload, "supports: [persistence]", "faults: [tolerated]");
    expect(await digestOf(scenario)).toBe("833c9e6c8da16817");
  });

  it("Redis under a power cut", async ({ skip }) => {
    const libraries = ["libjemalloc.so.2", "libcrypto.so.3", "libssl.so.3"].map((name) => join("/lib/x86_64-linux-gnu", name));
    skip(hashOf("/usr/bin/redis-server", libc, ...libraries) !== "9dd7045fa3ba", "another Redis, library or version of Node.js");
    for (const name of ["redis", "redis-sentinel"])
      cpSync(join(import.meta.dirname, "../../../../scenarios/live", name), join(folder, name), { recursive: true });
    expect(await digestOf("redis/redis.yaml", "--case", "always")).toBe("89aad547fbec63df");
  });

  it("a compose file of three services under power cuts", async ({ skip }) => {
    const programs = ["/bin/busybox", "/usr/bin/redis-server", "/usr/bin/redis-cli", "/usr/bin/setpriv"];
    skip(hashOf(...programs, libc) !== "086c9302ab63", "another BusyBox, Redis, library or version of Node.js");
    cpSync(join(import.meta.dirname, "../../containers/common/testing/example"), folder, { recursive: true });
    const layers = [shellFiles(), installedFiles(["redis-server", "redis-cli", "setpriv"])];
    await writeArchive(join(folder, "images.tar"), [{ name: "example:1", layers }]);
    expect(await digestOf("counter.yaml")).toBe("5feae6377acb7192");
  });
});
