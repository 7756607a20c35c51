/** Whatever a story says is absent is absent from its trace, in many generated failures. */

import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { prepareFile, writeFiles } from "../../hosts/nodejs/testing/project.ts";
import type { TracedRun } from "../../run/run.ts";
import { runTraced } from "../../run/simulate.ts";
import type { TraceRecord } from "../../sim/model/trace.ts";
import { inMacrotask } from "../../sim/tasks/drain.ts";
import { causeOf } from "./cause.ts";

const folder = mkdtempSync(join(tmpdir(), "seedquake-absences-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));
mkdirSync(join(folder, "node_modules"));
symlinkSync(join(import.meta.dirname, "../../.."), join(folder, "node_modules/seedquake"), "junction");

/** Each node passes an item on to one other, in a random form, and that one ignores it. So the replicas diverge. */
const protocol = `export const protocol = {
  name: "forgetful", description: "", transport: "datagram", roles: [{ name: "server", default: 3, min: 3 }], workloads: ["edits"],
  client: { target: "any", tryMs: 100, timeoutMs: 300, retry: false }, tolerates: () => ({ wiped: 0 }), invariants: [], mutants: [],
  create(ctx) {
    const items = new Set();
    const forms = [(item) => item, (item) => item, (item) => "\\x01" + [...item].reverse().join(""), () => "nothing"];
    return { onMessage() {}, onRequest(request) {
      const { f, item } = request.op;
      if (f === "add") items.add(item), ctx.send(ctx.random.pick(ctx.peers), { type: "put", item: ctx.random.pick(forms)(item) });
      ctx.reply(request, f === "read" ? [...items] : null);
    } };
  },
};`;

/** Its nodes talk to each other, and never respond to a client. */
const silentProtocol = `export const protocol = {
  name: "silent", description: "", transport: "datagram", roles: [{ name: "server", default: 3, min: 3 }], workloads: ["register"],
  client: { target: "any", tryMs: 100, timeoutMs: 300, retry: false }, tolerates: () => ({ wiped: 0 }), invariants: [], mutants: [],
  create: (ctx) => ({ onMessage() {}, onRequest: () => void ctx.send(ctx.random.pick(ctx.peers), { type: "ask" }) }),
};`;

/** The records between the nodes that have the item, as it is or in the packed form. */
function recordsWith({ trace, violation }: TracedRun, form: "plain" | "packed"): TraceRecord[] {
  const item = String(violation!.data!["item"]);
  const text = form === "plain" ? item : [...item].reverse().join("");
  return trace.filter((one) => "channel" in one && one.channel === "message" && JSON.stringify(one.message).includes(text));
}

const arrivalsAt = (records: readonly TraceRecord[], at: string, { violation }: TracedRun): TraceRecord[] =>
  records.filter(({ kind, node, atUs }) => kind === "deliver" && node === at && atUs <= violation!.atUs);

const healOf = ({ trace }: TracedRun): number => trace.find(({ kind }) => kind === "heal")!.atUs;

/** The faults that begin after this time, and the messages that are then not simply sent. */
const disturbances = ({ trace }: TracedRun, afterUs: number): TraceRecord[] =>
  trace
    .filter(({ atUs }) => atUs > afterUs)
    .filter((one) =>
      one.kind === "fault" ? one.fault !== "bias" && one.phase === "begin" : one.kind === "send" && one.fate !== "sent",
    );

/** A sentence, with the records that would contradict it. */
type Claim = readonly [RegExp, (run: TracedRun, match: RegExpMatchArray) => readonly TraceRecord[]];

const noFault: Claim = [/there was no fault/, (run) => disturbances(run, -1)];

const claimsOfItems: readonly Claim[] = [
  noFault,
  [/not found in any message or write/, (run) => [...recordsWith(run, "plain"), ...recordsWith(run, "packed")]],
  [/not found in any readable message or write/, (run) => recordsWith(run, "plain")],
  [/not found in any (?:readable )?message that reached (\w+)/, (run, [, at]) => arrivalsAt(recordsWith(run, "plain"), at!, run)],
  [/in a message that never arrives/, (run) => recordsWith(run, "plain").filter(({ kind }) => kind === "deliver")],
];

const faults = [
  "[]",
  "[{ pause: any, at: 1.9s, for: 1ms }]",
  "[{ loss: all, share: 50% }]",
  "[tolerated]",
  "[]\nnetwork: { loss: 30% }",
  "[]\nnetwork: { duplicate: 30% }",
];

/** Checks the claims in the failures of a protocol under each list of faults. Every claim must be made more than twice. */
async function checkClaims(source: string, workload: string, seeds: number, claims: readonly Claim[]): Promise<void> {
  const counts = claims.map(() => 0);
  for (const [i, list] of faults.entries()) {
    const name = `${workload}-${i}`;
    const settings = workload === "edits" ? "operations: 3, within: 2s, mix: { add: 1 }" : "operations: 3, within: 2s";
    const scenario = `protocol: ./${workload}.mjs\nworkload: { ${workload}: { ${settings} } }\nsettle: 2s\nfaults: ${list}`;
    writeFiles(folder, { [`${workload}.mjs`]: source, [`${name}.yaml`]: scenario });
    const prepared = await prepareFile(join(folder, `${name}.yaml`));
    for (let seed = 1; seed <= seeds; seed++) {
      const run = await inMacrotask(() => runTraced(prepared, seed));
      if (run.violation === undefined) continue;
      const { headline, nearest } = causeOf(run, prepared.workload)!;
      for (const [claim, [sentence, contradictions]] of claims.entries()) {
        const match = `${headline} ${nearest}`.match(sentence);
        if (match === null) continue;
        counts[claim]!++;
        expect(contradictions(run, match), `${list}, seed ${seed}: ${match[0]}`).toEqual([]);
      }
    }
  }
  expect(Math.min(...counts), `how often each sentence occurred: ${counts}`).toBeGreaterThan(2);
}

it("states no absence that the trace contradicts, if replicas diverge", () => checkClaims(protocol, "edits", 40, claimsOfItems));

it("states no absence that the trace contradicts, if clients get no response", () =>
  checkClaims(silentProtocol, "register", 4, [noFault, [/all faults had ended/, (run) => disturbances(run, healOf(run))]]));
