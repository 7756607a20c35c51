/** What a process in a sandbox can reach of the servers, sockets and files that this test sets up, as root and as an ordinary user. */

import { execFile, execFileSync } from "node:child_process";
import {
  chmodSync,
  copyFileSync,
  lchownSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { buildSync } from "esbuild";
import { describe, expect, it, onTestFinished } from "vitest";
import { lacksIsolation } from "../databases/testing/servers.ts";

/** With "outer" it starts itself in a sandbox. Otherwise it tries everything, and prints what came of it. */
const program = `
import { execFileSync } from "node:child_process";
import fs from "node:fs";
import net from "node:net";
import { watchOutside } from "./outside.ts";
import { confinementOf, launch } from "./launch.ts";
const [mode, top, port] = process.argv.slice(2);
const attempt = (work) => { try { return String(work() ?? "done"); } catch (error) { return error.code; } };
const dial = (...args) => new Promise((done) => net.connect(...args).on("connect", () => done("connected")).on("error", (error) => done(error.code)));
async function inner() {
  const outside = await watchOutside((host) => (host === "named.test" ? "127.0.0.9" : undefined));
  await new Promise((done) => net.createServer().listen(81, done));
  const result = {
    port: await dial(Number(port), "127.0.0.1"),
    sockets: await Promise.all(["project/run/db.sock", "project/node_modules/db.sock", "tool/db.sock", "other/db.sock"].map((path) => dial(top + "/" + path))),
    names: [await dial(81, "db"), await dial(81, "named.test"), await dial(81, "payments.test")],
    write: attempt(() => fs.appendFileSync("data.txt", " changed")),
    read: attempt(() => fs.readFileSync("data.txt")),
    remove: attempt(() => fs.rmSync("run/old.txt")),
    home: attempt(() => fs.writeFileSync(process.env.HOME + "/data.txt", "changed")),
    tool: attempt(() => execFileSync("tool")),
    toolchain: attempt(() => fs.writeFileSync(top + "/tool/data.txt", "changed")),
    linked: attempt(() => fs.readFileSync("node_modules/linked/data.txt")),
    other: attempt(() => fs.readFileSync(top + "/other/data.txt")),
    kept: attempt(() => fs.writeFileSync(top + "/kept/data.txt", "changed")),
  };
  const { hosts, closedPorts } = outside.refusals();
  console.log(JSON.stringify({ ...result, hosts: [...new Set(hosts)], hasClosedPorts: closedPorts > 0 }));
  process.exit(0);
}
if (mode === "inner") inner();
else launch(confinementOf(undefined, { project: top + "/project", hosts: ["db"], writable: [top + "/kept"] }), { args: [__filename, "inner", top, port], stdio: ["ignore", "inherit", "inherit"] });
`;

const nobody = 65_534;
const users = process.getuid?.() === 0 ? [0, nobody] : [process.getuid?.()];
const cases = users.flatMap((uid) => ["its own bubblewrap", "a bubblewrap without overlays"].map((kind) => ({ uid, kind })));

describe.skipIf(lacksIsolation())("a sandbox", () => {
  it.each(cases)("protects servers, sockets and files from user $uid with $kind", async ({ uid, kind }) => {
    const top = mkdtempSync(join(tmpdir(), "seedquake-machine-"));
    onTestFinished(() => rmSync(top, { recursive: true, force: true }));
    const at = (path: string): string => join(top, path);
    const write = (path: string, text: string): void => {
      mkdirSync(dirname(at(path)), { recursive: true });
      writeFileSync(at(path), text, { mode: 0o755 });
    };
    const files = [
      "project/data.txt",
      "project/run/old.txt",
      "home/data.txt",
      "tool/data.txt",
      "linked/data.txt",
      "other/data.txt",
    ];
    for (const file of [...files, "kept/data.txt"]) write(file, "precious");
    write("tool/bin/tool", "#!/bin/sh\nprintf works");
    const bwrap = execFileSync("sh", ["-c", "command -v bwrap"], { encoding: "utf8" }).trim();
    if (kind.includes("without"))
      write("tool/bin/bwrap", `#!/bin/sh\ncase "$*" in *--tmp-overlay*) exit 1;; esac\nexec ${bwrap} "$@"`);
    for (const folder of ["tmp", "project/node_modules"]) mkdirSync(at(folder));
    symlinkSync(at("linked"), at("project/node_modules/linked"));
    const own = { "import.meta.url": JSON.stringify(`file://${top}/seedquake/dist/harness/hosts/live/helpers.js`) };
    const outfile = at("seedquake/main.cjs");
    buildSync({
      stdin: { contents: program, resolveDir: import.meta.dirname },
      bundle: true,
      platform: "node",
      define: own,
      outfile,
    });

    let connections = 0;
    const listen = async (where: object) => {
      const server = createServer((socket) => socket.destroy()).on("connection", () => connections++);
      onTestFinished(() => void server.close());
      await new Promise<void>((done) => server.listen(where, done));
      return server.address() as AddressInfo;
    };
    const { port } = await listen({ host: "127.0.0.1", port: 0 });
    for (const folder of ["project/run", "project/node_modules", "tool", "other"])
      await listen({ path: at(`${folder}/db.sock`), writableAll: true });
    chmodSync(top, 0o755);
    if (uid === nobody)
      for (const name of ["", ...readdirSync(top, { recursive: true, encoding: "utf8" })]) lchownSync(at(name), nobody, nobody);

    const env = { PATH: `${at("tool/bin")}:/usr/bin:/bin`, HOME: at("home"), TMPDIR: at("tmp") };
    // Node.js may be installed in root's home folder.
    const node = uid === nobody ? at("tool/bin/node") : process.execPath;
    if (uid === nobody) copyFileSync(process.execPath, node);
    const user = uid === nobody && { uid, gid: uid };
    const { stdout, stderr } = await promisify(execFile)(node, [outfile, "outer", top, String(port)], { env, ...user, cwd: top });
    expect(stderr).toBe("");
    const refused = expect.stringMatching(/^E[A-Z]+$/);
    expect(JSON.parse(stdout)).toEqual({
      port: "ECONNREFUSED",
      sockets: [refused, refused, refused, "ENOENT"],
      names: ["connected", "connected", "ENOTFOUND"],
      write: "done",
      read: "precious changed",
      remove: "done",
      home: "done",
      tool: "works",
      toolchain: "EROFS",
      linked: "precious",
      other: "ENOENT",
      kept: "done",
      hosts: ["payments.test"],
      hasClosedPorts: true,
    });
    expect(connections).toBe(0);
    expect(files.filter((file) => readFileSync(at(file), "utf8") !== "precious")).toEqual([]);
    expect(readFileSync(at("kept/data.txt"), "utf8")).toBe("changed");
    expect(readdirSync(at("tmp"))).toEqual([]);
  });
});
