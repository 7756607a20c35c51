/** All probes, and what Chromium did in them. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { endingProbes } from "./endings.ts";
import { fileProbes } from "./files.ts";
import { indexedDbProbes } from "./indexeddb.ts";
import { networkProbes } from "./network.ts";
import { pageProbes } from "./page.ts";
import type { Probe } from "./probe.ts";
import { serviceWorkerProbes } from "./service-workers.ts";
import { sharingProbes } from "./sharing.ts";
import { syncProbes } from "./sync.ts";
import { workerProbes } from "./workers.ts";

export const groups: Readonly<Record<string, readonly Probe[]>> = {
  IndexedDB: indexedDbProbes,
  "storage, channels and locks": sharingProbes,
  "the network": networkProbes,
  "files and their readers": fileProbes,
  "the page": pageProbes,
  "a tab's end": endingProbes,
  "several APIs together": syncProbes,
  "service workers": serviceWorkerProbes,
};

export const probes: readonly Probe[] = [...Object.values(groups).flat(), ...workerProbes];

/** By the name of a probe: how often Chromium showed each outcome. */
export type Recording = Record<string, { times: number; outcome: unknown }[]>;

export const recordingFile = join(import.meta.dirname, "chromium.jsonl");

export function readRecording(): Recording {
  const recording: Recording = {};
  for (const line of readFileSync(recordingFile, "utf8").split("\n").filter(Boolean)) {
    const [name, times, outcome] = JSON.parse(line) as [string, number, unknown];
    recording[name] = [...(recording[name] ?? []), { times, outcome }];
  }
  return recording;
}

export function formatRecording(recording: Recording): string {
  return probes
    .flatMap(({ name }) => (recording[name] ?? []).map(({ times, outcome }) => `${JSON.stringify([name, times, outcome])}\n`))
    .join("");
}

export function allowedOutcomes(probe: Probe, recording: Recording): string[] {
  const recorded = (recording[probe.name] ?? []).map(({ outcome }) => outcome);
  return [...recorded, ...(probe.permitted?.outcomes ?? [])].map((outcome) => JSON.stringify(outcome));
}
