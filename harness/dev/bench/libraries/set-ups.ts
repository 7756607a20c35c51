/** Libraries under test, as a user has set them up. The files of the devices are outside data, and those of the pages are fixtures of our tests. */

import { cpSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { installSet, type PackageSet, packageSets, syncLibrarySet } from "../../testing/packages.ts";

const setUpsFolder = "../shared/reference/prototypes/sync-libraries";

export interface SetUp {
  readonly title: string;
  /** The file of a scenario that passes, so that every run goes to its end, and the arguments that select its case. */
  readonly scenario: readonly string[];
  readonly runs: number;
  /** For a page: the folder of its files among the fixtures, and its packages. */
  readonly fixture?: readonly [folder: string, packages: PackageSet];
}

const tabs = ["tabs/glue", packageSets.latestTabs] as const;

/** By the names of their folders. */
export const setUps: Readonly<Record<string, SetUp>> = {
  sharedb: { title: "ShareDB, devices", scenario: ["twin-latest.yaml"], runs: 300 },
  rxdb: { title: "RxDB, devices", scenario: ["twin-fixed.yaml"], runs: 100 },
  mqtt: { title: "MQTT.js, devices", scenario: ["twin-patched.yaml"], runs: 100 },
  "tanstack-page": {
    title: "TanStack, page",
    scenario: ["tanstack-offline.yaml", "--case", "outbox"],
    runs: 60,
    fixture: ["tabs/glue", packageSets.fixedTabs],
  },
  "yjs-page": { title: "Yjs, page", scenario: ["tabs.yaml"], runs: 50, fixture: ["sync-libraries/yjs", syncLibrarySet("yjs")] },
  "broadcast-page": { title: "broadcast-channel, page", scenario: ["broadcast-channel.yaml"], runs: 200, fixture: tabs },
  "tldraw-page": { title: "tldraw, page", scenario: ["tldraw.yaml", "--case", "loading"], runs: 50, fixture: tabs },
};

/** Copies a set-up to `folder` and installs its packages, unless that was done before. */
export function install(name: string, folder: string): void {
  const { fixture } = setUps[name]!;
  if (fixture !== undefined) {
    if (!existsSync(join(folder, "node_modules"))) installSet(fixture[1], folder);
    cpSync(join("harness/dev/testing/fixtures/packages", fixture[0]), folder, { recursive: true });
    return;
  }
  if (!existsSync(setUpsFolder)) throw new Error(`the part ${name} needs outside data, which is not in ${setUpsFolder}`);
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
