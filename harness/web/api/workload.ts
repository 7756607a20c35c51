/** api: clients send an app's own HTTP requests in small overlapping groups. This file adapts the race finder in races/ to a workload. */

import * as fc from "fast-check";
import type { Reruns } from "../../check/checkers/reruns.ts";
import type { NodeId } from "../../protocol.ts";
import { checkTimed } from "../../workloads/timed.ts";
import type { PlannedOperation, Workload } from "../../workloads/workload.ts";
import { type ApiResponse, type Call, describeCall, describeResponse, isRead, isRecord, referencesIn } from "../races/call.ts";
import { callSchema } from "../races/call-schema.ts";
import { asIfSerial } from "../races/checks/as-if-serial.ts";
import { matchesSchema } from "../races/checks/matches-schema.ts";
import { idempotent, noServerErrors } from "../races/checks/side-checks.ts";
import { notesOnKinds } from "../races/coverage/left-out.ts";
import { credentialsOf } from "../races/requests/credentials.ts";
import type { Recording } from "../races/requests/har.ts";
import { scriptOf } from "../races/runner/script.ts";
import { isScheduled } from "../races/runner/sequence.ts";
import { aimAtFaults, generateRequests } from "../races/search/random-timing.ts";
import { searchOf } from "../races/search/search.ts";
import { type Settings, settingsSchema, withinUs } from "../races/settings.ts";
import { isEnabled } from "../races/test-kinds.ts";
import { acrossVersions } from "../races/upgrades/checker.ts";
import { generateUpgradeRequests } from "../races/upgrades/plan.ts";
import { upgradeScript } from "../races/upgrades/script.ts";
import { readHar, readOpenApi } from "./documents.ts";

/** What the search for races and the test of an upgrade have in common. */
const common: Omit<Workload<Settings>, "draw"> = {
  name: "api",
  doc: "For apps: clients send the HTTP requests of an OpenAPI document, of the app's flows or of a HAR file, some of them at the same time. It needs no model and no `operate`: see docs/guides/api-races.md.",
  schema: settingsSchema,
  withinUs,
  check({ openapi, har, base, within = "3s" }) {
    const wrong = (field: string, text: string | undefined, form: RegExp, expected: string) =>
      text === undefined || form.test(text) ? [] : [{ path: [field], message: `expected ${expected}, found ${text}` }];
    return [
      ...checkTimed({ within }),
      ...wrong(
        "openapi",
        openapi,
        /^\.{0,2}\//,
        "a file by its path from this scenario, such as ./openapi.yaml, or a path that the app serves, such as /docs-json",
      ),
      ...wrong("har", har, /^\.{1,2}\//, "a file by its path from this scenario, such as ./session.har"),
      ...wrong("base", base, /^(?:\/|$)/, "a path such as /api"),
    ];
  },
  usesInstruments: true,
  controlsJobs: (settings) => isEnabled(settings, "background"),
  dataFlow: (op) => ({ uses: referencesIn(op as Call).map(([id]) => id), writes: !isRead(op) }),
  documents: { openapi: readOpenApi, har: readHar },
  secrets: ({ har }, documents) =>
    credentialsOf((har === undefined ? undefined : (documents[har] as Recording))?.exchanges ?? []),
  probes: () => [],
  simpler: () => [],
  history: (op, result) => ({ f: op.f, value: result ?? describeCall(op as Call), ok: true }),
  describe: (op, result) =>
    `${describeCall(op as Call)}${isRecord(result) ? ` -> ${describeResponse(result as unknown as ApiResponse)}` : ""}`,
};

/** In a scenario with `old`, the workload tests the upgrade instead of searching for races. */
const apiUpgrade: Workload<Settings> = {
  ...common,
  draw: (_settings, _clients, reruns) =>
    fc
      .infiniteStream(fc.nat())
      .map((numbers) => (reruns === undefined ? [] : generateUpgradeRequests(reruns, (max) => numbers.next().value % (max + 1)))),
  script: (settings, operations) => upgradeScript(settings, operations),
  checkers: [acrossVersions],
};

export const api: Workload<Settings> = {
  ...common,
  forUpgrades: apiUpgrade,
  draw: (settings, clients, reruns) => new Requests(settings, clients, reruns),
  aim: aimAtFaults,
  findings: (reruns) => searchOf(reruns).findings.map(({ plan }) => plan),
  search: searchOf,
  searchGaps: notesOnKinds,
  operationSchema: callSchema,
  isMinimal: isScheduled,
  script: scriptOf,
  checkers: [asIfSerial, noServerErrors, matchesSchema, idempotent],
};

/** The search is made when the first plan is generated, since only then may it run. Without an app there are no requests. */
class Requests extends fc.Arbitrary<readonly PlannedOperation[]> {
  readonly #draw: (random: fc.Random) => readonly PlannedOperation[];

  constructor(settings: Settings, clients: readonly NodeId[], reruns: Reruns | undefined) {
    super();
    this.#draw = (random) => (reruns === undefined ? [] : generateRequests(searchOf(reruns), settings, clients, random));
  }

  override generate(random: fc.Random): fc.Value<readonly PlannedOperation[]> {
    return new fc.Value(this.#draw(random), undefined);
  }

  override canShrinkWithoutContext(_value: unknown): _value is readonly PlannedOperation[] {
    return false;
  }

  override shrink(): fc.Stream<fc.Value<readonly PlannedOperation[]>> {
    return fc.Stream.nil();
  }
}
