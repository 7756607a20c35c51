/** Invalid files, each beside a valid one: the message, its line and its column. */

import { expect, test } from "vitest";
import { appCapabilities } from "../worlds/world.ts";
import { worldOf } from "./catalogue.ts";
import { loadScenario } from "./load.ts";
import { ScenarioError } from "./problems/problems.ts";
import { catalogue } from "./testing/catalogue.ts";

const minimal = `protocol: paxos
workload:
  key-value: { within: 8s }
`;

/** The minimal scenario with these lines after it. */
const and = (...lines: string[]): string => `${minimal}${lines.join("\n")}\n`;
/** The minimal scenario with this fault. */
const fault = (item: string): string => and("faults:", `  - ${item}`);
const load = (text: string) => loadScenario(text, "x.yaml", catalogue);

/** Everything that is said about each text: "line:column: sentence". */
function complaints(...texts: string[]): string {
  return `\n${texts.map(complaint).join("\n")}\n`;
}

function complaint(text: string): string {
  try {
    load(text);
  } catch (error) {
    if (error instanceof ScenarioError)
      return error.problems.map(({ line, column, message }) => `${line}:${column}: ${message}`).join("\n");
    throw error;
  }
  return `loaded:\n${text}`;
}

test("an unknown key gets a suggestion, and a misplaced key its correct location", () => {
  load(and("nodes: 5"));
  expect(
    complaints(
      and("nodse: 5"),
      and("colour: red"),
      and("latency: 5ms"),
      and("answered: 80%"),
      and("crash: any"),
      and("operations: 5"),
      and("window: 3"),
      and("heartbeat: 50ms"),
      and("<<: { nodes: 3 }"),
    ),
  ).toMatchInlineSnapshot(`
    "
    4:1: nodse: unknown key; did you mean "nodes"?
    4:1: colour: unknown key; expected one of description, claim, aliases, protocol, app, compose, kubernetes, images, connect, setup, login, write, read, headers, program, program-hash, supports, mutant, mutation, options, args, env, old, nodes, spare, clients, zones, workload, network, disk, start, date, observe, alerts, faults, longest-outage, settle, check, invariants, expect, require, allow, known-assertions, known-findings, reach, out-of-reach, limits, runs, strategy, format, edition, violated, found-in, seed, boot-seed, skip-starts, start-offsets, health-checks, ending, final-edits-after, watch, final-round, heal, plan, inputs, cases, matrix.
    4:1: latency: unknown key; it belongs to "network".
    4:1: answered: unknown key; it belongs to "require".
    4:1: crash: unknown key; it belongs to "faults", as an item of that list.
    4:1: operations: unknown key; it belongs to "workload", as a setting of key-value.
    4:1: window: unknown key; it belongs to "options".
    4:1: heartbeat: unknown key; it belongs to "options".
    4:1: <<: unknown key; expected one of description, claim, aliases, protocol, app, compose, kubernetes, images, connect, setup, login, write, read, headers, program, program-hash, supports, mutant, mutation, options, args, env, old, nodes, spare, clients, zones, workload, network, disk, start, date, observe, alerts, faults, longest-outage, settle, check, invariants, expect, require, allow, known-assertions, known-findings, reach, out-of-reach, limits, runs, strategy, format, edition, violated, found-in, seed, boot-seed, skip-starts, start-offsets, health-checks, ending, final-edits-after, watch, final-round, heal, plan, inputs, cases, matrix.
    "
  `);
});

test("a key inside of another", () => {
  load(and("clients: { count: 4, try: 100ms }"));
  expect(
    complaints(
      and("clients: { cuont: 4 }"),
      and("clients: { nodes: 4 }"),
      minimal.replace("within: 8s", "within: 8s, opertions: 4"),
      and("network: { latency: { constnat: 5ms } }"),
      and("require: { answred: 80% }"),
      and("expect: { violation: linearizable, withn: 10 runs }"),
    ),
  ).toMatchInlineSnapshot(`
    "
    4:12: clients.cuont: unknown key; did you mean "count"?
    4:12: clients.nodes: unknown key; it belongs to the top level of the scenario, without indentation.
    3:28: workload.key-value.opertions: unknown key; did you mean "operations"?
    4:23: network.latency.constnat: unknown key; did you mean "constant"?
    4:12: require.answred: unknown key; did you mean "answered"?
    4:36: expect.withn: unknown key; did you mean "within"?
    "
  `);
});

test("a missing key is reported where it belongs", () => {
  expect(
    complaints(
      "workload:\n  key-value: { within: 8s }\n",
      "protocol: paxos\n",
      "protocol: paxos\nworkload:\n  key-value:\n    keys: 2\n",
      "protocol: paxos\nworkload:\n  key-value:\n",
      and("network: { latency: { exponential: { min: 3ms } } }"),
    ),
  ).toMatchInlineSnapshot(`
    "
    1:1: protocol: missing; write "app" with the path of your app's file, or "protocol" with one of paxos, commit.
    1:1: workload: missing; expected a workload (one of key-value, log) with its settings.
    3:3: workload.key-value.within: missing; expected a duration such as 500ms or 2s.
    3:3: workload.key-value: expected a map, found nothing; write a value after the colon, or remove the key.
    4:23: network.latency.exponential.mean: missing; expected a duration such as 500ms or 2s.
    "
  `);
});

test("names are looked up", () => {
  load(and("mutant: R02"));
  const other = (from: string, to: string) => minimal.replace(from, to);
  expect(
    complaints(
      other("paxos", "paxso"),
      other("paxos", "raft"),
      other("key-value", "key-vlaue"),
      other("paxos", "commit"),
      and("mutant: R03"),
      and("mutant: vote-not-persistd"),
      and("mutant: 5"),
      and("check: linearizible"),
      and("check: [invariants, safety]"),
      and("network: wann"),
    ),
  ).toMatchInlineSnapshot(`
    "
    1:11: protocol: unknown value "paxso"; did you mean "paxos"?
    1:11: protocol: expected one of paxos, commit, found the text "raft".
    3:3: workload.key-vlaue: unknown key; did you mean "key-value"?
    3:3: workload.key-value: commit does not support the workload key-value; expected one of log.
    4:9: mutant: paxos has no mutant "R03"; did you mean "R02"?
    4:9: mutant: paxos has no mutant "vote-not-persistd"; did you mean "vote-not-persisted"?
    4:9: mutant: expected text, found the number 5.
    4:8: check: there is no check "linearizible"; did you mean "linearizable"?
    4:21: check[1]: there is no check "safety"; expected one of linearizable, invariants, election safety.
    4:10: network: unknown value "wann"; did you mean "wan"?
    "
  `);
});

test("there is exactly one workload, with its settings", () => {
  expect(
    complaints(
      "protocol: paxos\nworkload: key-value\n",
      "protocol: paxos\nworkload: {}\n",
      "protocol: paxos\nworkload:\n  key-value: { within: 8s }\n  log: { within: 8s }\n",
      minimal.replace("8s", "8"),
      minimal.replace("8s", "8s, operations: 0"),
      minimal.replace("8s", "8s, mix: { read: 0, write: 0 }"),
    ),
  ).toMatchInlineSnapshot(`
    "
    2:11: workload: the workload key-value has no settings; write { key-value: { operations: 60, within: 10s } }.
    2:11: workload: expected a workload with its settings (one of key-value, log), found an empty map.
    4:3: workload.log: a scenario has one workload, found key-value and log; remove one of them.
    3:24: workload.key-value.within: expected a duration such as 500ms or 2s, found the number 8; write 8s or 8ms.
    3:40: workload.key-value.operations: expected a whole number of at least 1, found the number 0.
    3:33: workload.key-value.mix: nothing is in the mix; give read or write a share.
    "
  `);
});

test("a value of the wrong kind", () => {
  load(and("runs: 5", "settle: 3s"));
  expect(
    complaints(
      and("runs: many"),
      and('runs: "5"'),
      and("runs: 1.5"),
      and("runs:"),
      and("runs: [5]"),
      and("settle: 3"),
      and("settle: 3 seconds"),
      and("settle: -3s"),
      and("require: { answered: 80 }"),
      and("require: { answered: 180% }"),
      and("description: [a, b]"),
      and("nodes: five"),
      and("nodes: -1"),
      and("clients: many"),
      and("clients: { retry: yes }"),
      and("clients: { target: leadr }"),
      and("network: 5"),
      and("network: { latency: 5 }"),
      and("network: { loss: 1 }"),
      and("expect: invalid"),
      and("faults: crash"),
    ),
  ).toMatchInlineSnapshot(`
    "
    4:7: runs: expected a whole number such as 500, found the text "many".
    4:7: runs: expected a whole number such as 500, found the text "5"; remove the quotes.
    4:7: runs: expected a whole number such as 500, found the number 1.5.
    4:1: runs: expected a whole number such as 500, found nothing; write a value after the colon, or remove the key.
    4:7: runs: expected a whole number such as 500, found a list.
    4:9: settle: expected a duration such as 500ms or 2s, found the number 3; write 3s or 3ms.
    4:9: settle: expected a duration such as 500ms or 2s, found the text "3 seconds"; write 3s.
    4:9: settle: expected a duration such as 500ms or 2s, found the text "-3s".
    4:22: require.answered: expected a percentage such as 20% (0% to 100%), found the number 80; write 80%.
    4:22: require.answered: expected a percentage such as 20% (0% to 100%), found the text "180%".
    4:14: description: expected text, found a list.
    4:8: nodes: expected a number of servers such as 5, a range such as 3..5, or one for each role such as { coordinator: 1, participant: 3 }, found the text "five".
    4:8: nodes: expected a whole number of at least 1, found the number -1.
    4:10: clients: expected a number of clients such as 4, or a map such as { count: 4, timeout: 1500ms }, found the text "many".
    4:19: clients.retry: expected true or false, found the text "yes".
    4:20: clients.target: unknown value "leadr"; did you mean "leader"?
    4:10: network: expected one of lan, wan, mobile, or a map such as { latency: 1ms..15ms, loss: 1% }, found the number 5.
    4:21: network.latency: expected a duration such as 5ms, a range such as 1ms..15ms, or a distribution such as { exponential: { min: 20ms, mean: 30ms } }, found the number 5; write 5s or 5ms.
    4:18: network.loss: expected a percentage such as 20% (0% to 100%), found the number 1; write 1%.
    4:9: expect: "invalid" does not say which check must fail; write { violation: any }, or name the check, as in { violation: linearizable }.
    4:9: faults: expected a list of faults, found the text "crash".
    "
  `);
});

test("an impossible value", () => {
  load(and("nodes: 9", "clients: 100", "network: { latency: 1ms..15ms }"));
  expect(
    complaints(
      and("runs: 0"),
      and("nodes: 2"),
      and("nodes: 10"),
      and("nodes: { server: 2 }"),
      and("nodes: { sever: 3 }"),
      and("nodes: 1000000000"),
      and("clients: 0"),
      and("clients: 101"),
      and("clients: { try: 2s, timeout: 1s }"),
      and("clients: { try: 0s }"),
      and("network: { latency: 15ms..1ms }"),
      and("network: { latency: { constant: 1ms, exponential: { min: 1ms, mean: 2ms } } }"),
      and("network: { latency: {} }"),
      and("network: { latency: { heavy-tail: { min: 3ms, median: 2ms, max: 1ms } } }"),
      and("settle: 0s"),
      and("check: []"),
      and("check: [invariants, invariants]"),
      and("check: [invariants, election safety]"),
    ),
  ).toMatchInlineSnapshot(`
    "
    4:7: runs: expected a whole number of at least 1 such as 500, found the number 0.
    4:8: nodes: paxos needs at least 3 nodes, found 2.
    4:8: nodes: paxos takes at most 9 nodes, found 10.
    4:18: nodes.server: paxos needs at least 3 nodes, found 2.
    4:10: nodes.sever: paxos has no such role; did you mean "server"?
    4:8: nodes: paxos takes at most 9 nodes, found 1000000000.
    4:10: clients: expected a whole number of at least 1, found the number 0.
    4:10: clients: expected at most 100 clients, found 101.
    4:17: clients.try: one attempt cannot take longer than the whole operation, 1s, found 2s; shorten "try", or lengthen "timeout".
    4:17: clients.try: expected a duration above 0, found 0s.
    4:21: network.latency: the range 15ms..1ms is reversed; did you mean 1ms..15ms?
    4:21: network.latency: expected exactly one of constant, exponential, heavy-tail, found constant and exponential.
    4:21: network.latency: expected exactly one of constant, exponential, heavy-tail, found none.
    4:55: network.latency.heavy-tail.median: 2ms is less than "min" (3ms); expected a value between "min" and "max".
    4:65: network.latency.heavy-tail.max: 1ms is less than "median" (2ms); expected a longer duration.
    4:9: settle: expected a duration above 0, found 0s.
    4:8: check: expected a list of at least 1 item, found an empty list.
    4:21: check[1]: "invariants" is listed twice; list it once.
    4:21: check[1]: "invariants" already includes "election safety"; remove one of the two.
    "
  `);
});

test("nodes of several roles, and checks that the protocol does not offer", () => {
  const commit = "protocol: commit\nworkload:\n  log: { within: 8s }\n";
  load(`${commit}nodes: { coordinator: 1, participant: 2 }\n`);
  expect(
    complaints(
      `${commit}nodes: 5\n`,
      `${commit}nodes: { coordinator: 2 }\n`,
      `${commit}nodes: { participant: 1 }\n`,
      `${commit}nodes: { particpant: 3 }\n`,
      `${commit}check: linearizable\n`,
      `${commit}check: [invariants]\n`,
      `${commit}options: { window: 3 }\n`,
    ),
  ).toMatchInlineSnapshot(`
    "
    4:8: nodes: commit has several roles: expected a number for each role, found the number 5; write { coordinator: 1, participant: 3 }.
    4:23: nodes.coordinator: commit takes at most 1 coordinator, found 2.
    4:23: nodes.participant: commit needs at least 2 participants, found 1.
    4:10: nodes.particpant: commit has no such role; did you mean "participant"?
    4:8: check: "linearizable" cannot judge this scenario, because the workload log has no model; remove it.
    4:9: check[0]: "invariants" cannot judge this scenario, because commit has no invariants; remove it.
    4:12: options.window: commit has no options; remove the key.
    "
  `);
});

test("options must match the protocol's declarations", () => {
  load(and("options: { window: 1, election: 1s..2s }"));
  expect(
    complaints(
      and("options: { windw: 3 }"),
      and("options: { window: 0 }"),
      and("options: { window: 3s }"),
      and("options: { batching: 1 }"),
      and("options: { heartbeat: 50 }"),
      and("options: { heartbeat: 50ms..60ms }"),
      and("options: { election: 600ms..300ms }"),
      and("options: { reads: leese }"),
      and("options: { reads: never }"),
      and("options: { window: [3] }"),
      and("options: 5"),
    ),
  ).toMatchInlineSnapshot(`
    "
    4:12: options.windw: paxos has no such option; did you mean "window"?
    4:20: options.window: expected a whole number of at least 1, found the number 0.
    4:20: options.window: expected a whole number of at least 1, found the text "3s".
    4:22: options.batching: expected true or false, found the number 1.
    4:23: options.heartbeat: expected a duration such as 100ms, found the number 50; write 50s or 50ms.
    4:23: options.heartbeat: expected a duration such as 100ms, found the text "50ms..60ms".
    4:22: options.election: the range 600ms..300ms is reversed; did you mean 300ms..600ms?
    4:19: options.reads: expected one of log, lease, found the text "leese"; did you mean "lease"?
    4:19: options.reads: expected one of log, lease, found the text "never".
    4:20: options.window: expected true or false or a number or text, found a list.
    4:10: options: expected a map, found the number 5.
    "
  `);
});

test("an expected violation must be among the checks", () => {
  for (const check of ["election safety", "invariants", "any", "contract"])
    load(and(`expect: { violation: ${check}, within: 1 run }`));
  load(and("check: election safety", "expect: { violation: invariants }"));
  expect(
    complaints(
      and("expect: { violation: linearizible }"),
      and("check: linearizable", "expect: { violation: invariants }"),
      and("check: invariants", "expect: { violation: linearizable }"),
      and("expect: { violation: linearizable, within: 100 }"),
      and("expect: { violation: linearizable, within: 0 runs }"),
      and("runs: 50", "expect: { violation: linearizable, within: 100 runs }"),
    ),
  ).toMatchInlineSnapshot(`
    "
    4:22: expect.violation: there is no check "linearizible"; did you mean "linearizable"?
    5:22: expect.violation: this scenario does not check "invariants"; add it to "check".
    5:22: expect.violation: this scenario does not check "linearizable"; add it to "check".
    4:44: expect.within: expected a number of runs such as 100 runs, found the number 100; write 100 runs.
    4:44: expect.within: expected a number of runs such as 100 runs, found the text "0 runs".
    5:44: expect.within: "within" allows 100 runs, but the scenario has only 50; increase "runs", or write "within: 50 runs".
    "
  `);
});

test("a fault item has exactly one fault word", () => {
  load(fault("crash: any"));
  load(fault("{ crash: any, loss: 5% }"));
  expect(
    complaints(
      fault("crsh: any"),
      fault("explode: any"),
      fault("{ name: nap, at: 1s }"),
      fault("{}"),
      fault("crash"),
      fault("7"),
      fault("{ clock-jump: n1, loss: 5%, by: 3s }"),
    ),
  ).toMatchInlineSnapshot(`
    "
    5:5: faults[0].crsh: there is no fault "crsh"; did you mean "crash"?
    5:5: faults[0].explode: there is no fault "explode"; expected one of crash, loss, clock-jump.
    5:5: faults[0]: expected one of crash, loss, clock-jump with its target, found only name and at.
    5:5: faults[0]: expected one of crash, loss, clock-jump with its target, found an empty map.
    5:5: faults[0]: expected a fault with its target, found the text "crash"; write "- crash: any", or another target.
    5:5: faults[0]: expected a fault with its target, found the number 7.
    5:23: faults[0].loss: expected one fault, found clock-jump and loss; write a separate item for each.
    "
  `);
});

test("a fault item's other keys", () => {
  load(fault("{ name: nap, crash: any, at: 1s, for: 2s }"));
  expect(
    complaints(
      fault("{ crash: any, att: 1s }"),
      fault("{ crash: any, settle: 1s }"),
      fault("{ crash: any, at: 1s, every: 2s }"),
      fault("{ crash: any, at: 1s, before: every effect }"),
      fault("{ crash: any, at: 3s..1s }"),
      fault("{ crash: any, at: 3 }"),
      fault("{ crash: any, at: 1s, for: 0s }"),
      fault("{ crash: any, for: 4s..2s }"),
      fault("{ clock-jump: n1, by: 3s, for: 1s }"),
      fault("{ clock-jump: n1 }"),
      fault("{ crash: any, name: 7 up }"),
      fault("{ crash: any, name: nap.1 }"),
      fault("{ crash: any, every: 1us }"),
      fault("{ crash: any, every: 0s..1s }"),
      fault("{ crash: any, at: 8s }"),
      fault("{ clock-jump: n1, by: 1s, at: 7s..9s }"),
    ),
  ).toMatchInlineSnapshot(`
    "
    5:19: faults[0].att: unknown key; did you mean "at"?
    5:19: faults[0].settle: unknown key; it belongs to the top level of the scenario, without indentation.
    5:27: faults[0].every: a fault has only one of the keys at, every, when, before, after, found at and every; remove one of them.
    5:27: faults[0].before: a fault has only one of the keys at, every, when, before, after, found at and before; remove one of them.
    5:23: faults[0].at: the range 3s..1s is reversed; did you mean 1s..3s?
    5:23: faults[0].at: expected a duration such as 500ms, or a range such as 1s..3s, found the number 3; write 3s or 3ms.
    5:32: faults[0].for: expected a duration above 0, found 0s.
    5:24: faults[0].for: the range 4s..2s is reversed; did you mean 2s..4s?
    5:31: faults[0].for: clock-jump happens at a single moment and has no duration; remove the key.
    5:5: faults[0].by: missing; expected a duration such as 500ms, or a range such as 1s..3s.
    5:25: faults[0].name: expected a name of letters, digits and dashes that begins with a letter, found the text "7 up".
    5:25: faults[0].name: expected a name without a dot, found "nap.1"; only explicit scenarios use dots, to number the occurrences of a fault.
    5:26: faults[0].every: gaps of 1us are too short for a run of 8s; write at least 8ms.
    5:26: faults[0].every: gaps of 0s are too short for a run of 8s; write at least 8ms.
    5:23: faults[0].at: 8s is too late: it must be before 8s, when the clients finish and all faults end; write an earlier time, or add "for" with its duration.
    5:35: faults[0].at: 7s..9s is too late: it must be before 8s, when the clients finish and all faults end; write an earlier time.
    "
  `);
});

test("a fault's target is checked against the cluster", () => {
  load(fault("crash: 3"));
  expect(
    complaints(fault("crash: 4"), fault("crash: n4"), fault("crash: 0"), fault("crash: { node: n1 }"), fault("crash:")),
  ).toMatchInlineSnapshot(`
    "
    5:12: faults[0].crash: 4 nodes cannot crash in a cluster of 3; write a smaller number.
    5:12: faults[0].crash: there is no node "n4".
    5:12: faults[0].crash: expected a whole number of at least 1, found the number 0.
    5:12: faults[0].crash: expected text or a whole number or a list, found a map.
    5:5: faults[0].crash: expected text or a whole number or a list, found nothing; write a value after the colon, or remove the key.
    "
  `);
});

test("two faults of one name", () => {
  expect(
    complaints(
      and("faults:", "  - { name: nap, crash: any }", "  - { name: nap, crash: n1 }"),
      and("faults:", "  - crash: any", "  - { name: crash-1, crash: n1 }"),
      and("faults:", "  - { name: crash-1, crash: n1 }", "  - crash: any"),
    ),
  ).toMatchInlineSnapshot(`
    "
    6:13: faults[1].name: the fault on line 5 is also named "nap"; give this one another name.
    6:13: faults[1].name: the fault on line 5 is also named "crash-1"; give this one another name.
    6:5: faults[1]: the fault on line 5 is also named "crash-1"; give this one another name.
    "
  `);
});

test("keys of another kind of file say so", () => {
  expect(complaints(and("suite: {}"))).toMatchInlineSnapshot(`
    "
    4:1: suite: this file is a suite, which lists scenarios but is not one; only \`seedquake run\` and \`seedquake list\` can read it.
    "
  `);
});

test("what only an explicit scenario has", () => {
  const explicit = (...lines: string[]) => and("format: 1", "seed: 4", "clients: 2", ...lines);
  const plan = (item: string) => explicit("plan:", `  - ${item}`);
  load(plan("{ id: o1, client: c1, at: 5ms, f: read, key: x }"));
  expect(
    complaints(
      and("seed: 4"),
      and("plan: []", "heal: 8s"),
      and("format: 13"),
      and("format: 1"),
      and("nodes: [n1, n2, n3]"),
      explicit("plan: []", "runs: 5"),
      explicit("plan: []", "faults: [{ crash: any, every: 3s }]"),
      explicit("plan: []", "faults: [{ crash: any, at: 1s..3s, for: 2s..4s }]"),
      plan("{ id: o1, client: c9, at: 5ms, f: read }"),
      plan("{ id: o1, client: c1, at: 5, f: read }"),
      plan("{ id: o1, client: c1, at: 5ms }"),
      plan("{ id: o1, client: c1, at: 5ms, f: read, op: { f: read } }"),
      explicit("plan:", "  - { id: o1, client: c1, at: 5ms, f: read }", "  - { id: o1, client: c1, at: 6ms, f: read }"),
      explicit("plan: []", "nodes: [n1, n2, c1]"),
      explicit("plan: []", "faults: [{ crash: 2, at: 1s }]"),
    ),
  ).toMatchInlineSnapshot(`
    "
    4:1: seed: only an explicit scenario has this key; remove it, and choose the first seed with the option --seed.
    4:1: plan: only an explicit scenario has this key; add "format: 12", or remove the key.
    5:1: heal: only an explicit scenario has this key; add "format: 12", or remove the key.
    4:9: format: a newer version of seedquake has written this file; upgrade seedquake to open it. Expected at most 12.
    4:1: format: an explicit scenario needs the key "seed"; add it, or remove "format".
    4:1: format: an explicit scenario needs the key "plan"; add it, or remove "format".
    4:8: nodes: expected a number, found a list of names, which only an explicit scenario can have.
    8:7: runs: an explicit scenario is a single run, found 5; remove the key.
    8:24: faults[0].every: an explicit scenario cannot have random values; write one item for each occurrence, with its own "at".
    8:28: faults[0].at: an explicit scenario cannot have random values; write one duration such as 1s.
    8:41: faults[0].for: an explicit scenario cannot have random values; write one duration such as 2s.
    8:23: plan[0].client: there is no client "c9"; expected one of c1, c2.
    8:31: plan[0].at: expected a duration such as 500ms or 2s, found the number 5; write 5s or 5ms.
    8:5: plan[0].f: expected the name of the operation, such as "f: write", found nothing.
    8:36: plan[0].f: expected all fields of the operation under "op", found "f" next to it.
    9:11: plan[1].id: another operation also has the id "o1"; give each operation its own id.
    6:10: clients: two nodes of this cluster are named "c1"; rename one of them.
    8:10: faults[0]: an explicit scenario cannot have random values, and this fault has several possible targets; write one of them, such as { crash: [n1, n2] }.
    "
  `);
});

test("a key from another tool gets seedquake's equivalent, and a decimal comma is recognised", () => {
  expect(complaint(fault("{ crash: any, every: 1s, duration: 2s }"))).toContain('faults[0].duration: unknown key; write "for".');
  expect(complaint(fault("{ crash: any, every: 1,5s }"))).toContain("unknown key; write decimals with a point, such as 1.5s.");
});

test("all mistakes of a kind are reported at once, in order", () => {
  expect(
    complaints(`colour: red\n${and("runs: 0", "faults:", "  - crsh: any", "  - { crash: any, at: 5 }")}`),
  ).toMatchInlineSnapshot(`
    "
    1:1: colour: unknown key; expected one of description, claim, aliases, protocol, app, compose, kubernetes, images, connect, setup, login, write, read, headers, program, program-hash, supports, mutant, mutation, options, args, env, old, nodes, spare, clients, zones, workload, network, disk, start, date, observe, alerts, faults, longest-outage, settle, check, invariants, expect, require, allow, known-assertions, known-findings, reach, out-of-reach, limits, runs, strategy, format, edition, violated, found-in, seed, boot-seed, skip-starts, start-offsets, health-checks, ending, final-edits-after, watch, final-round, heal, plan, inputs, cases, matrix.
    5:7: runs: expected a whole number of at least 1 such as 500, found the number 0.
    7:5: faults[0].crsh: there is no fault "crsh"; did you mean "crash"?
    8:23: faults[1].at: expected a duration such as 500ms, or a range such as 1s..3s, found the number 5; write 5s or 5ms.
    "
  `);
});

test("text that is not YAML", () => {
  expect(
    complaints(
      "protocol: paxos\n  workload: x\n",
      "a:\n\tb: 2\n",
      "protocol: paxos: raft\n",
      "faults:\n  - crash: any\n - crash: n1\n",
      "a: [1, 2\nb: 3\n",
      'a: "x\nb: 3\n',
      "require: { answered: >= 80% }\n",
      "a: @b\n",
      "- a\nb: 3\n",
      "nodes: 3\n---\nnodes: 5\n",
      "nodes: !many 3\n",
      "nodes: !!binary aGVsbG8=\n",
      "? [a]\n: 3\n",
      "a: b\nc\n",
      "%FOO\n---\na: b\n",
    ),
  ).toMatchInlineSnapshot(`
    "
    2:3: the indentation of this line is wrong; keys of one map start in the same column, and their contents are indented by two more spaces.
    2:1: this line is indented with a tab, and YAML allows only spaces; replace the tab with two spaces.
    1:11: this line has a second "key:" after the first; put it on its own line, or in quotes if it is text.
    3:1: the indentation of this line is wrong; keys of one map start in the same column, and their contents are indented by two more spaces.
    2:1: a bracket that was opened above is not closed before this line; add the missing ].
    3:1: a quoted string that starts above is not closed; add the missing ".
    1:22: this is not YAML: plain value cannot start with block scalar indicator >; put the text in quotes.
    1:4: this is not YAML: plain value cannot start with reserved character @; put the text in quotes.
    2:1: this is not YAML: unexpected scalar at node end; check the indentation, colons and quotes near this place.
    2:1: a second YAML document starts here, and a file holds one scenario; move it to a separate file, or remove the line "---".
    1:8: the tag !many is not allowed in a scenario; remove it.
    1:8: the tag !!binary is not allowed in a scenario; remove it.
    1:3: expected a word as the key, found a list or a map; put several lists in brackets of their own, as in [[n1, n2], [n3]].
    2:1: this line has no colon; write "key: value".
    1:1: this is not YAML: unknown directive %FOO; check the indentation, colons and quotes near this place.
    "
  `);
});

test("YAML that is not plain data", () => {
  load(and("faults: [{ crash: &who any, at: 1s }, { crash: *who, at: 2s }]"));
  const bomb = Array.from({ length: 9 }, (_, i) => `a${i + 1}: &a${i + 1} [${`*a${i}, `.repeat(9)}]`);
  expect(
    complaints(
      and("protocol: paxos"),
      and("nodes: 3", "runs: 5", "nodes: 5"),
      and("nodes: *many"),
      and("faults: &all [*all]"),
      ["a0: &a0 [x]", ...bomb].join("\n"),
      and("runs: &a 5", `faults: [${"*a, ".repeat(101)}]`),
      and("__proto__: 3"),
      and("faults: [{ crash: any, __proto__: { at: 1s } }]"),
      and("plan: [{ tags: &shared { __proto__: { at: 1s } } }]", "faults: [*shared]"),
      and("constructor: 3"),
      and("nodes: .inf"),
      and(`faults: ${"[".repeat(400)}${"]".repeat(400)}`),
    ),
  ).toMatchInlineSnapshot(`
    "
    4:1: protocol: this key is already on line 1; remove one of the two.
    6:1: nodes: this key is already on line 4; remove one of the two.
    4:8: the alias *many refers to nothing; write the anchor &many before it.
    4:15: the alias *all is inside the value that it refers to; write the value out.
    10:50: the aliases up to here expand to more data than a scenario may contain; write the values out.
    5:410: too many aliases: at most 100 are allowed; write the values out.
    4:1: __proto__: this name is not allowed as a key; remove it.
    4:24: __proto__: this name is not allowed as a key; remove it.
    4:26: __proto__: this name is not allowed as a key; remove it.
    4:1: constructor: unknown key; expected one of description, claim, aliases, protocol, app, compose, kubernetes, images, connect, setup, login, write, read, headers, program, program-hash, supports, mutant, mutation, options, args, env, old, nodes, spare, clients, zones, workload, network, disk, start, date, observe, alerts, faults, longest-outage, settle, check, invariants, expect, require, allow, known-assertions, known-findings, reach, out-of-reach, limits, runs, strategy, format, edition, violated, found-in, seed, boot-seed, skip-starts, start-offsets, health-checks, ending, final-edits-after, watch, final-round, heal, plan, inputs, cases, matrix.
    4:8: expected a finite number, found .inf.
    4:107: this is nested more than 50 levels deep; a scenario needs about five.
    "
  `);
});

test("nesting so deep that the parser itself gives up", () => {
  // At which column depends on the stack of the machine.
  expect(complaints("[".repeat(20_000))).toMatch(/^\n1:\d+: this is nested too deeply for a scenario\.\n$/);
});

test("a file that is not a scenario", () => {
  expect(
    complaints(
      "",
      "# nothing yet\n",
      "null\n",
      "- a\n- b\n",
      "hello\n",
      "42",
      "protocol: \0",
      "\x89PNG\r\n",
      "a\ufffdb",
      "x".repeat(1_000_001),
    ),
  ).toMatchInlineSnapshot(`
    "
    1:1: this file is empty; a scenario needs at least "protocol" and "workload".
    1:1: this file is empty; a scenario needs at least "protocol" and "workload".
    1:1: this file is empty; a scenario needs at least "protocol" and "workload".
    1:1: expected the keys of a scenario, such as "protocol" and "workload", found a list.
    1:1: expected the keys of a scenario, such as "protocol" and "workload", found the text "hello".
    1:1: expected the keys of a scenario, such as "protocol" and "workload", found the number 42.
    1:11: this is not plain text: expected YAML in UTF-8, found the character U+0000; save the file as UTF-8 text.
    1:1: this is not plain text: expected YAML in UTF-8, found the character U+0089; save the file as UTF-8 text.
    1:2: this is not plain text: expected YAML in UTF-8, found the character U+FFFD; save the file as UTF-8 text.
    1:1: this is not a scenario: it has 1000001 characters, and at most 1000000 are allowed.
    "
  `);
});

test("a protocol's plan is told that `via` has no effect", () => {
  const notesOf = (keys: string) =>
    load(and("format: 12", "seed: 4", "clients: 2", "plan:", `  - { id: o1, client: c1, at: 5ms, ${keys} }`)).notes;
  expect(notesOf("f: read, key: x")).toBeUndefined();
  expect(notesOf("via: n1, f: read, key: x")).toEqual([expect.stringContaining("`via` has no effect")]);
});

test("an app's plan is told that `via` has no effect for a server that takes no requests", () => {
  const app = {
    ...catalogue.protocols.find(({ name }) => name === "commit"),
    world: { ...worldOf(catalogue.protocols[0]), ...appCapabilities },
  };
  const text = (via: string) =>
    `app: commit\nworkload: { log: { within: 1s } }\nformat: 12\nseed: 4\nplan: [{ id: o1, client: c1, at: 5ms, via: ${via}, f: read }]`;
  const notesOf = (via: string) => loadScenario(text(via), "x.yaml", { ...catalogue, protocols: [app] }).notes;
  expect(notesOf("coordinator")).toBeUndefined();
  expect(notesOf("participant2")).toEqual([expect.stringContaining("only servers of the role coordinator")]);
});
