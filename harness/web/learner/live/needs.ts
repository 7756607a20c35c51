/** Reports from inside a real process which variables, hosts and files it needs, with the observations that the simulation uses. */

import dns from "node:dns";
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import net from "node:net";
import { dirname, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { readArguments } from "../../../hosts/live/inside/guard.ts";
import type { Whereabouts } from "../../../hosts/live/inside/routes.ts";
import { observe, observeInto } from "../../../hosts/nodejs/diagnostics/observations.ts";
import { captureStack } from "../../../sim/contract/sites.ts";
import { before } from "../observe/adapter.ts";

const maxFrames = 30;

/** The program's files on the stack, from the innermost outwards. */
export function filesOnStack(): string[] {
  return captureStack(filesOnStack, maxFrames, (_, frames) => frames.map((frame) => frame.getFileName() ?? "")).filter(
    (file) => file !== "" && !file.startsWith("node:") && dirname(file) !== __dirname,
  );
}

/** The packages on the stack, as far as the first file of the project's own. */
function packagesOnStack(): string[] {
  const names = filesOnStack().map((file) => /^.*\/node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(file)?.[1] ?? "");
  return [...new Set(names.includes("") ? names.slice(0, names.indexOf("")) : names)];
}

export function reportNeeds({ id, folder, observations }: Whereabouts): void {
  observeInto(observations);
  reportVariables();
  reportConnections(id);
  reportFiles(folder);
  syncBuiltinESMExports();
}

function reportVariables(): void {
  const get = (all: NodeJS.ProcessEnv, name: string | symbol): unknown => {
    if (typeof name === "string" && !(name in all)) {
      const reader = captureStack(get as () => unknown, 1, (_, [frame]) => frame?.getFileName() ?? "node:");
      if (!reader.startsWith("node:"))
        observe(() => ({ kind: "unset-variable", name, isOwn: !reader.includes("/node_modules/") }));
    }
    return Reflect.get(all, name);
  };
  process.env = new Proxy(process.env, { get, set: (all, name, value) => Reflect.set(all, name, value) });
}

function reportConnections(node: string): void {
  before<net.Server>(net.Server.prototype, "listen", (server) =>
    server.once("listening", () => {
      const { port } = Object(server.address()) as Partial<net.AddressInfo>;
      if (port !== undefined) observe(() => ({ kind: "listens", node, port }));
    }),
  );
  before<net.Socket>(net.Socket.prototype, "connect", (socket, args) => {
    const { host, port, path } = readArguments(args).options;
    if (path) return;
    const packages = packagesOnStack();
    observe(() => ({ kind: "connection", node, host: host || "localhost", port: Number(port), packages }));
    if (packages.some((name) => /^(?:mysql2?|mariadb)$/.test(name)))
      // Connecting resets this method.
      socket.once("connect", () =>
        before(socket, "write", (_, [bytes]) => {
          if (/create\s+table\b/i.test(String(bytes))) observe(() => ({ kind: "creates-table" }));
        }),
      );
    // This driver would retry for 30 s, although a host that is not part of the run never appears.
    if (packages.includes("mongodb"))
      socket.once("error", ({ syscall, message }: NodeJS.ErrnoException) => {
        if (syscall !== "connect" && syscall !== "getaddrinfo") return;
        console.error(`Error: the MongoDB driver cannot connect: ${message}`);
        process.exit(1);
      });
  });
  for (const holder of [dns, dns.promises])
    before(holder, "lookup", (_, [host]) =>
      observe(() => ({ kind: "connection", node, host: String(host), packages: packagesOnStack() })),
    );
}

/** The process runs in `folder`/app, which has a copy of only some of the project's files. */
function reportFiles(folder: string): void {
  const { existsSync, readdirSync } = fs;
  for (const name of ["access", "exists", "open", "opendir", "readdir", "readFile", "stat", "lstat", "appendFile", "writeFile"]) {
    const report = (_: unknown, [given]: unknown[]): void => {
      const path = given instanceof URL ? fileURLToPath(given) : typeof given === "string" ? resolve(given) : "";
      if (!path.startsWith(`${folder}/app/`) || path.includes("/node_modules")) return;
      if (!existsSync(path)) observe(() => ({ kind: "missing-file", path: path.slice(folder.length) }));
      else if (name.endsWith("dir"))
        observe(() => ({ kind: "listed-folder", path: path.slice(folder.length), names: readdirSync(path) }));
    };
    before(fs, name, report);
    before(fs, `${name}Sync`, report);
    before(fs.promises, name, report);
  }
}
