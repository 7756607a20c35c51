/** For tests against real servers: the drivers from npm, a server in a temporary folder, and a proxy that uses a `Conversation`. */

import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { chmodSync, mkdtempSync, rmSync } from "node:fs";
import { createRequire } from "node:module";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { installSet, packageSets } from "../../../../dev/testing/packages.ts";
import { dial, serve } from "../../inside/guard.ts";
import { checkIsolation } from "../../isolation/availability.ts";
import { findProgram } from "../../supervisor/programs.ts";
import type { RealService, ServiceSite } from "../../supervisor/services.ts";
import type { ClientPiece, Conversation, Outcome } from "../database.ts";

export function lacks(program: string): boolean {
  try {
    findProgram("this test", program, ".");
    return false;
  } catch (error) {
    console.warn(`skipped: ${(error as Error).message}`);
    return true;
  }
}

export function lacksIsolation(): boolean {
  const unavailable = checkIsolation();
  if (unavailable !== undefined) console.warn(`skipped: ${unavailable.reason}; ${unavailable.remedy}`);
  return unavailable !== undefined;
}

export function installDrivers(folder: string): NodeJS.Require {
  installSet(packageSets.liveDrivers, folder);
  return createRequire(join(folder, "package.json"));
}

export async function startServer(
  make: (site: ServiceSite) => RealService,
): Promise<{ readonly port: number; stop(): Promise<void> }> {
  const folder = mkdtempSync(join(tmpdir(), "seedquake-server-"));
  chmodSync(folder, 0o755);
  const probe = createServer();
  const port = await serve(probe, 0);
  await once(probe.close(), "close");
  const run = async ([program, ...args]: readonly string[], uid?: number): Promise<void> =>
    void (await promisify(execFile)(program!, args, { cwd: folder, uid, gid: uid }));
  const { command, owner, before, after, isReady } = make({
    role: "db",
    folder,
    from: folder,
    kept: folder,
    real: port,
    run,
  } as ServiceSite);
  await before?.();
  const child = spawn(command[0]!, command.slice(1), { cwd: folder, uid: owner, gid: owner });
  const exited = once(child, "exit");
  let printed = "";
  await new Promise<void>((done, fail) => {
    for (const stream of [child.stdout, child.stderr])
      stream.on("data", (chunk) => {
        printed += chunk;
        if (isReady.test(printed)) done();
      });
    void exited.then(() => fail(new Error(printed)));
  });
  await after?.();
  const stop = async (): Promise<void> => {
    child.kill("SIGKILL");
    await exited;
    rmSync(folder, { recursive: true, force: true });
  };
  return { port, stop };
}

type Seen = NonNullable<ClientPiece["statement"]>["description"] & Partial<Outcome> & { readonly session: number | undefined };

/** Hands the bytes to each conversation three at a time. `seen` gets each statement that touches data or commits, and `errors` what is thrown. */
export async function startProxy(port: number, converse: () => Conversation) {
  const [seen, errors]: [Seen[], string[]] = [[], []];
  const server = createServer({ noDelay: true }, (near) => {
    const [far, conversation] = [dial(port), converse()];
    let running: Seen | undefined;
    const send = (): void => {
      for (let piece = conversation.next(); piece !== undefined; piece = conversation.next()) {
        const { bytes, statement } = piece;
        if (statement !== undefined) running = { ...statement.description, session: conversation.session };
        if (statement?.touchesData || statement?.description.verb === "COMMIT") seen.push(running!);
        far.write(bytes);
      }
    };
    const inParts = (take: (bytes: Buffer) => void) => (chunk: Buffer) => {
      try {
        const size = chunk.length > 2_000 ? chunk.length : 3;
        for (let at = 0; at < chunk.length; at += size) take(chunk.subarray(at, at + size));
        send();
      } catch (error) {
        errors.push((error as Error).message);
        near.destroy();
      }
    };
    const respond = (part: Buffer): void => {
      for (const { bytes, outcome } of conversation.fromServer(part)) {
        if (outcome !== undefined) Object.assign(running!, outcome);
        near.write(bytes);
      }
    };
    near.on("data", inParts(conversation.fromClient.bind(conversation)));
    far.on("data", inParts(respond));
    for (const socket of [near, far]) socket.on("error", () => {}).on("close", () => [near, far].map((one) => one.destroy()));
  });
  return { port: await serve(server.unref(), 0), seen, errors };
}
