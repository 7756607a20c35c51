import { expect, it } from "vitest";
import { z } from "zod";
import { HarmlessKeys } from "../../hosts/images/unread-keys.ts";
import { expectGenerated } from "../testing/transcripts.ts";
import {
  baselineRulesText,
  clientsTable,
  composeTables,
  keysTable,
  kubernetesTables,
  observationsTable,
  resultsTable,
} from "./tables.ts";

it.each([
  ["clients.md", "clients", clientsTable],
  ["compose.md", "compose-keys", composeTables],
  ["kubernetes.md", "kubernetes-keys", kubernetesTables],
  ["baseline.md", "baseline-rules", baselineRulesText],
  ["observations.md", "results", resultsTable],
  ["observations.md", "observations", observationsTable],
])("the table in docs/reference/%s is current (SEEDQUAKE_UPDATE=1 rewrites it)", (page, name, generate) => {
  expectGenerated(`docs/reference/${page}`, name, generate());
});

it("separates the keys that are read from the others, and lists a shared object once", () => {
  const check = z.object({ kind: z.enum(["tcp", "http"]).optional(), note: z.unknown(), limit: z.unknown() });
  const pod = z.object({ ready: check.optional(), live: z.array(check).default([]) });
  expect(
    keysTable({ Pod: pod }, new HarmlessKeys({ "it is a comment": "note" }, {}))
      .trim()
      .split("\n")
      .slice(2),
  ).toEqual(["| `Pod` | `ready`, `live` |  |  |", "| `Pod.ready`, `Pod.live` | `kind` (tcp, http) | `note` | `limit` |"]);
});
