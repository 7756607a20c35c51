/** What the processes of a sealed run share through its folder. `SealSettings` describes the run and the files. */

import fs from "node:fs";
import type { Server } from "node:net";
import { join } from "node:path";
import type { JournalEntry, SavedPath } from "../../../protocol.ts";
import { areCallsBlocked } from "../context.ts";
import { monotonicMs } from "../hooks.ts";
import { settings } from "../link.ts";

/** From before any test has mocked them. */
const { existsSync, readFileSync, statSync, writeFileSync } = fs;
const { kill } = process;

export const isSealed = settings.seal?.isWholeRun === true;

export const sharedPath = (name: string): string => join(settings.seal!.folder, name);

export const addToJournal = (entry: JournalEntry): void =>
  writeFileSync(sharedPath("journal"), `${JSON.stringify(entry)}\n`, { encoding: "utf8", flag: "a" });

const lastBlockedMs = new Map<string, number>();

/** Tells the supervisor that the tests lack one of their effects. A client that retries at once is recorded once per second. */
export function recordBlocked(what: string): void {
  if (!isSealed || areCallsBlocked() || monotonicMs() - (lastBlockedMs.get(what) ?? Number.NEGATIVE_INFINITY) < 1_000) return;
  lastBlockedMs.set(what, monotonicMs());
  addToJournal({ kind: "blocked", what });
}

/** What all processes of the run have saved so far. */
export const savedPaths = (): SavedPath[] =>
  (readFileSync(sharedPath("journal"), "utf8").match(/^\{.*\}$/gm) ?? [])
    .map((line) => JSON.parse(line) as JournalEntry)
    .filter((entry) => "path" in entry);

/** `address`: a port, or the path of a Unix socket. */
const serverFileOf = (address: number | string): string =>
  sharedPath(typeof address === "number" ? `server-${address}` : `socket-${statSync(address, { bigint: true }).ino}`);

/** Lets the other processes of the tests connect to a server that has begun to listen. */
export function announceServer(server: Server): void {
  const address = server.address();
  if (!isSealed || address === null) return;
  try {
    const file = serverFileOf(typeof address === "string" ? address : address.port);
    writeFileSync(file, String(process.pid));
    server.once("close", () => writeFileSync(file, ""));
  } catch {
    // An abstract socket has no file, and stays closed to other processes.
  }
}

export function isServerOfTests(address: number | string): boolean {
  try {
    const pid = Number(readFileSync(serverFileOf(address), "utf8"));
    return pid > 0 && kill(pid, 0);
  } catch {
    return false;
  }
}

/** Lets the processes of the tests send signals to one that they have started. */
export function announceProcess(pid: number | undefined): void {
  // A process may outlive the run.
  if (existsSync(settings.seal!.folder)) writeFileSync(sharedPath(`process-${pid}`), "");
}

export const isProcessOfTests = (pid: number): boolean =>
  pid === process.pid || pid === process.ppid || existsSync(sharedPath(`process-${pid}`));
