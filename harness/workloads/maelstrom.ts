/** Maelstrom's workloads under its names, where seedquake has none of the same name. Broadcast, g-counter and kafka are in eventual.ts. */

import { Anomalies, show } from "../check/anomaly.ts";
import { anomalyChecker } from "../check/checkers/consistency.ts";
import { replicaCheckers } from "../check/checkers/weak.ts";
import { fingerprint } from "../check/search/fingerprint.ts";
import { resultOf } from "../check/weak/shared.ts";
import { judgedBy, setFull } from "./eventual.ts";
import { keyValue } from "./key-value.ts";
import { listAppend, rwRegister } from "./transactions.ts";
import type { Workload } from "./workload.ts";

const echo = judgedBy(
  "echo",
  "Clients `echo` a `value`, and must get it back.",
  { echo: (n) => ({ f: "echo", value: `text-${n}` }) },
  (describe) =>
    anomalyChecker({ name: "echoes", demands: "Each response equals what was sent." }, describe, ({ history }) => {
      const found = new Anomalies();
      for (const [i, { input, output, outcome }] of history.entries()) {
        if (outcome === "ok" && output !== input["value"]) found.add("changed", [i], () => `T1 got ${show(output)} back.`);
      }
      return resultOf("echoes", found);
    }),
);

const uniqueIds = judgedBy(
  "unique-ids",
  "Clients `generate` ids, which may be any values but must all differ.",
  { generate: () => ({ f: "generate" }) },
  (describe) =>
    anomalyChecker({ name: "unique", demands: "No id is generated twice." }, describe, ({ history }) => {
      const found = new Anomalies();
      const first = new Map<unknown, number>();
      for (const [i, { output, outcome }] of history.entries()) {
        if (outcome !== "ok") continue;
        const before = first.get(fingerprint(output));
        if (before === undefined) first.set(fingerprint(output), i);
        else found.add("duplicate", [before, i], () => `T1 and T2 both got ${show(output)}.`);
      }
      return resultOf("unique", found);
    }),
);

const pnCounter = judgedBy(
  "pn-counter",
  "As `g-counter`, with values below 0 too.",
  { add: (n) => ({ f: "add", value: [3, -5, 1, -2, 4, -1, 2][n % 7]! }), read: () => ({ f: "read" }) },
  (describe) => replicaCheckers("counter", describe),
);

const gSet: Workload = { ...setFull, name: "g-set", doc: "Maelstrom's name for `set-full`." };
const txnListAppend: Workload = { ...listAppend, name: "txn-list-append", doc: "Maelstrom's name for `list-append`." };
const txnRwRegister: Workload = { ...rwRegister, name: "txn-rw-register", doc: "Maelstrom's name for `rw-register`." };

const linKv: typeof keyValue = {
  ...keyValue,
  name: "lin-kv",
  doc: "As `key-value`, but no compare-and-set expects null, since Maelstrom's does not create a key.",
  draw: (settings, clients) =>
    keyValue
      .draw(settings, clients)
      .map((all) => all.map((one) => (one.op["from"] === null ? { ...one, op: { ...one.op, from: 0 } } : one))),
};

export const maelstromWorkloads: readonly Workload[] = [echo, gSet, linKv, pnCounter, txnListAppend, txnRwRegister, uniqueIds];
