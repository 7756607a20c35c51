/** The bugs of docs/bugs-found.md whose software has to be installed first. */

import { fromCondaForge, fromGoProxy, fromNpm, type Installer } from "../published/install.ts";
import { installers } from "../published/rows.ts";

export interface Software {
  readonly version: string;
  readonly install: Installer;
  /** Whether the installer fills the project's own folder, as npm and Go do, and not its subfolder release/. */
  readonly isDependency?: true;
  /** Files of the checkout that the project needs besides its own. */
  readonly borrows?: readonly string[];
}

const postgres = ["@electric-sql/pglite@0.6.4", "pg@8.23.1"];

/** By the names of their folders in projects/. */
export const software = {
  valkey: { version: "9.1.0", install: fromCondaForge("valkey-server"), borrows: ["scenarios/live/redis-sentinel/resp.ts"] },
  zookeeper: {
    version: "3.10.0",
    install: installers.zookeeper,
    borrows: ["harness/dev/bench/published/systems/zookeeper.app.ts", "scenarios/live/zookeeper/session.ts"],
  },
  goleveldb: { version: "v1.0.0", install: fromGoProxy("github.com/syndtr/goleveldb/leveldb"), isDependency: true },
  meilisearch: { version: "1.5.1", install: fromCondaForge("meilisearch") },
  "better-auth": { version: "1.7.30", install: fromNpm("better-auth", postgres), isDependency: true },
  vendure: { version: "3.8.2", install: fromNpm("@vendure/core", postgres), isDependency: true },
} satisfies Record<string, Software>;

export interface Bug {
  readonly project: keyof typeof software;
  readonly scenario: string;
  /** Matches the story of this bug, and not those of the project's other bugs. */
  readonly story: RegExp;
}

export const bugs: Readonly<Record<string, Bug>> = {
  valkey: { project: "valkey", scenario: "failed-import.yaml", story: /server\.c:3604/ },
  "zookeeper-log": { project: "zookeeper", scenario: "log-gap.yaml", story: /Committed proposal cached out of order/ },
  "zookeeper-snapshot": { project: "zookeeper", scenario: "first-snapshot.yaml", story: /No snapshot found/ },
  goleveldb: { project: "goleveldb", scenario: "manifest.yaml", story: /cannot be restarted.*manifest corrupted/ },
  meilisearch: { project: "meilisearch", scenario: "version-file.yaml", story: /cannot be restarted.*Version file is corrupted/ },
  "better-auth": {
    project: "better-auth",
    scenario: "invitations.yaml",
    story: /check then insert: both requests POST \S+invite-member/,
  },
  vendure: { project: "vendure", scenario: "lost-item.yaml", story: /lost update: both requests mutation addItemToOrder/ },
};
