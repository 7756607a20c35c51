/** Three libraries under test, as a user has set them up. Their files are outside data, and are copied unchanged. */

import { cpSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { installSet } from "../../testing/packages.ts";

export const setUpsFolder = "../shared/reference/prototypes/sync-libraries";

export interface SetUp {
  readonly title: string;
  /** Runs a corrected version of the library, so that every run goes to its end. */
  readonly scenario: string;
  readonly runs: number;
}

/** By the names of their folders. */
export const setUps: Readonly<Record<string, SetUp>> = {
  sharedb: { title: "ShareDB", scenario: "twin-latest.yaml", runs: 300 },
  rxdb: { title: "RxDB", scenario: "twin-fixed.yaml", runs: 100 },
  mqtt: { title: "MQTT.js", scenario: "twin-patched.yaml", runs: 100 },
};

/** Copies a set-up to `folder` and installs its packages, unless that was done before. */
export function install(name: string, folder: string): void {
  const source = join(setUpsFolder, name);
  if (!existsSync(join(folder, "node_modules"))) {
    const command = ["npm", "install", "--no-audit", "--no-fund", "--ignore-scripts", "--legacy-peer-deps"] as const;
    installSet({ manifest: ["package.json", readFileSync(join(source, "package.json"), "utf8")], commands: [command] }, folder);
  }
  cpSync(source, folder, { recursive: true });
  if (name === "mqtt") addPatchedMqtt(join(folder, "node_modules"));
}

/** The corrected MQTT.js is a copy that sends its queued messages when a connection closes, instead of dropping them. */
function addPatchedMqtt(packages: string): void {
  const patched = join(packages, "mqtt-patched");
  if (existsSync(patched)) return;
  cpSync(join(packages, "mqtt"), patched, { recursive: true });
  const file = join(patched, "build/lib/client.js");
  const text = readFileSync(file, "utf8");
  const drops = /(outStore = null;\s*)this\._flushStoreProcessingQueue\(\);(\s*)clearStoreProcessing\(\);/;
  if (!drops.test(text)) throw new Error(`${file}: expected the code of MQTT.js 5.13.2, found other code`);
  writeFileSync(file, text.replace(drops, "$1clearStoreProcessing();$2this._invokeAllStoreProcessingQueue();"));
}
