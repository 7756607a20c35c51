/** Recommends the routes of the manual that `init` cannot draft, from a project's dependencies and tests. */

import { statSync } from "node:fs";
import { argument } from "../../report/words/names.ts";
import { visible } from "../../report/words/text.ts";
import { findDatabases } from "./live/databases.ts";
import { findServer } from "./server.ts";
import { type Codebase, readCodebase } from "./survey/codebase.ts";
import { findIntegrationTests } from "./survey/integration-tests.ts";
import { isViteApp } from "./vite/init-vite.ts";

interface LibraryRoute {
  /** What the guide tests, after the word "test". */
  readonly subject: string;
  /** The guide's path in the folder docs. */
  readonly guide: string;
  /** A dependency on one of these packages selects the route. It only chooses advice, and never affects a result. */
  readonly packages: readonly string[];
  /** Set if a web app with the same package has a route of its own. */
  readonly isWithoutDom?: true;
}

/** Each guide is a route in the first table of docs/README.md. */
export const libraryRoutes: readonly LibraryRoute[] = [
  {
    subject: "that devices agree and keep their edits",
    guide: "guides/sync-engines.md",
    isWithoutDom: true,
    packages: [
      "@automerge/automerge-repo",
      "@automerge/react",
      "@electric-sql/client",
      "@electric-sql/pglite-sync",
      "@evolu/common",
      "@hocuspocus/provider",
      "@instantdb/core",
      "@instantdb/react",
      "@liveblocks/client",
      "@livestore/livestore",
      "@nozbe/watermelondb",
      "@powersync/node",
      "@powersync/web",
      "@rocicorp/zero",
      "@tanstack/db",
      "@tanstack/offline-transactions",
      "@tanstack/react-db",
      "@tldraw/sync",
      "@triplit/client",
      "dexie-cloud-addon",
      "jazz-tools",
      "loro-crdt",
      "pouchdb",
      "pouchdb-browser",
      "replicache",
      "rxdb",
      "sharedb",
      "tinybase",
      "workbox-background-sync",
      "yjs",
    ],
  },
  {
    subject: "that each job has its effects exactly once",
    guide: "guides/workflows.md",
    packages: [
      "@dbos-inc/dbos-sdk",
      "@langchain/langgraph",
      "@mastra/core",
      "@nestjs/bull",
      "@nestjs/bullmq",
      "@restatedev/restate-sdk",
      "@temporalio/worker",
      "bee-queue",
      "bull",
      "bullmq",
      "graphile-worker",
      "pg-boss",
      "workflow",
    ],
  },
];

/** The lines of advice for the project in `folder`, with an empty line after each route. None if `init`'s own draft is the best start. */
export function recommendRoutes(folder: string): string[] {
  if (statSync(folder, { throwIfNoEntry: false })?.isDirectory() !== true) return [];
  const base = readCodebase(folder);
  const routes = libraryRoutes.filter(({ isWithoutDom }) => isWithoutDom !== true || !isViteApp(base));
  const guides = routes.flatMap((route) => recommendGuide(route, base));
  return [...recommendRace(folder, base), ...guides, ...recommendPage(folder, base)];
}

/** `init` drafts the page of a Vite app only if the project has no server, whose draft comes first. */
function recommendPage(folder: string, base: Codebase): string[] {
  if (!isViteApp(base) || findServer(folder, base) === undefined) return [];
  const subject = "that the page loses no edit, if it keeps data in the browser";
  return recommendGuide({ subject, guide: "guides/web-apps.md", packages: ["vite"] }, base);
}

function recommendGuide({ subject, guide, packages }: LibraryRoute, base: Codebase): string[] {
  const used = base.uses(...packages);
  if (used.length === 0) return [];
  return [
    `recommended for ${used.join(", ")}: test ${subject}. No draft of init does that, so start with this guide:`,
    `  node_modules/seedquake/docs/${guide}`,
    "",
  ];
}

/** Existing tests reach more of an app than learned requests do. No lines unless the project has some, and a database that `race` supports. */
function recommendRace(folder: string, base: Codebase): string[] {
  const tests = findDatabases(base).length === 0 ? undefined : findIntegrationTests(folder, base);
  if (tests === undefined) return [];
  return [
    `recommended first: race the requests of your integration tests, such as ${visible(tests.file)}`,
    `  ${folder === "." ? "" : `cd ${argument(folder)} && `}npx seedquake race -- ${tests.command}`,
    "",
  ];
}
