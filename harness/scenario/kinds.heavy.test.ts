/** Every element of a scenario: one valid file and three invalid ones each, with all their error messages. */

import { describe, expect, test } from "vitest";
import { faults } from "../faults/index.ts";
import { hostedWorld } from "../hosts/apps/world.ts";
import type { Protocol } from "../protocol.ts";
import { workloads } from "../web/workloads.ts";
import { requests as requestsWorkload } from "../workloads/requests.ts";
import type { Catalogue } from "./catalogue.ts";
import { caseKeys, topLevelKeys } from "./keys.ts";
import { loadScenarios } from "./load.ts";
import { ScenarioError } from "./problems/problems.ts";
import { scenarioSchema } from "./schema.ts";
import { platformKeysOf } from "./servers/platform.ts";
import { catalogue as small } from "./testing/catalogue.ts";
import { type OwnModules, withOwn } from "./user-modules.ts";
import { whenWords } from "./words.ts";

const composeKey = (connect?: string): string => JSON.stringify(platformKeysOf({ compose: "./c.yaml", connect }));
const requests = {
  setup: [{ post: "/owner" }],
  login: { post: "/in" },
  write: { post: "/$value" },
  read: "/",
  headers: { Accept: "a" },
};
const service = { compose: "./c.yaml", connect: "http://web/", ...requests };
const [paxos] = small.protocols;
const all: Protocol = { ...paxos!, name: "all", survivesWithout: () => ({ server: 1 }) };
/** As paxos, on streams. */
const piped: Protocol = { ...all, name: "piped", transport: "stream" };
const hosted = { ...all, name: "hosted", world: hostedWorld };
const local = { ...hosted, name: "local", hasLocalRequests: true };
const container = { names: ["db"], longestStopUs: 10_000_000, hasVolume: true, isReplacedAtStop: false };
const contained = {
  ...all,
  name: "contained",
  isHttpService: true,
  workloads: [...all.workloads, "requests"],
  world: { ...hostedWorld, containers: new Map([["server1", container]]), stubs: { server3: { charged: "POST /charges" } } },
};
const paged = {
  ...all,
  name: "paged",
  world: { ...hostedWorld, profileOf: ({ id }: { id: string }) => (id === "server3" ? undefined : "profile1") },
};
const talking = {
  ...all,
  name: "talking",
  world: { ...hostedWorld, runs: "program" as const, goRoles: ["server"], hasCompleteServers: true as const },
};
const catalogue: Catalogue = {
  protocols: [all, piped, small.protocols[1]!, hosted, talking, contained, local, paged],
  workloads: [...small.workloads, requestsWorkload],
  faults,
  own: {
    url: "",
    sha256: "",
    names: {
      "x.yaml": {
        [composeKey()]: "hosted",
        [composeKey("redis://cache")]: "hosted",
        [JSON.stringify(platformKeysOf(service))]: "hosted",
        [JSON.stringify(platformKeysOf({ kubernetes: "./k.yaml" }))]: "hosted",
      },
    },
  },
};

const work = "workload: { key-value: { operations: 9, within: 8s } }";
/** A scenario of the protocol with these lines. */
const of = (protocol: string, ...lines: string[]): string =>
  `protocol: ${protocol}\n${lines.some((line) => line.startsWith("workload")) ? "" : `${work}\n`}${lines.join("\n")}\n`;
const withOld = (fault: string): string => of("all", "old: { protocol: all }", `faults: [{ ${fault} }]`);
/** A scenario of an app. */
const ofGo = (fault: string): string => `program: talking\n${work}\nfaults: [{ ${fault} }]\n`;
const ofApp = (line: string): string => `app: hosted\n${work}\n${line}\n`;
const composed = (line = ""): string => `compose: ./c.yaml\n${work}\n${line}\n`;
/** A scenario of an HTTP service, in which these keys replace the valid ones. */
const ofService = (keys: object = {}): string =>
  [work, ...Object.entries({ ...service, ...keys }).flatMap(([key, one]) => (one ? `${key}: ${JSON.stringify(one)}` : []))].join(
    "\n",
  );
const requestKind = (key: string, a: unknown, b: unknown, c: unknown): Kind => [
  ofService(),
  ofService({ [key]: a }),
  ofService({ [key]: b }),
  ofService({ [key]: c }),
];
const ofProgram = (line: string): string => `program: talking\n${work}\n${line}\n`;

function complaints(text: string, given = catalogue): string {
  try {
    loadScenarios(text, "x.yaml", given);
  } catch (error) {
    if (error instanceof ScenarioError)
      return error.problems.map(({ line, column, message }) => `${line}:${column}: ${message}`).join("\n");
    throw error;
  }
  return `loaded: ${text}`;
}

/** A valid text, and invalid ones. */
type Kind = readonly [right: string, ...wrong: [string, string, string, ...string[]]];

/** Checks that each valid text loads, and returns the messages for the invalid ones. */
function messagesOf(kinds: Readonly<Record<string, Kind>>, given = catalogue): string {
  return `\n${Object.entries(kinds)
    .map(([kind, [right, ...wrong]]) => {
      expect([kind, complaints(right, given)]).toEqual([kind, `loaded: ${right}`]);
      return `${kind}\n${wrong.map((text) => complaints(text, given).replaceAll(/^/gm, "  ")).join("\n")}`;
    })
    .join("\n")}\n`;
}

const explicit = ["format: 1", "seed: 1", "plan: []"];
const lines = (...texts: string[]): string => of("all", ...texts);

const keys: Readonly<Record<string, Kind>> = {
  format: [lines(...explicit), lines("format: 13", "seed: 1", "plan: []"), lines("format: 1"), lines("format: yes")],
  description: [lines("description: of leaders"), lines("description: 5"), lines("description: [a]"), lines("descripton: a")],
  aliases: [
    lines("aliases: [old-name]"),
    lines("aliases: old-name"),
    lines("aliases: []"),
    lines("cases: { a: { aliases: 5 } }"),
  ],
  claim: [
    lines("claim: { says: it holds, source: folklore, because: it must }"),
    lines("claim: it holds"),
    lines("claim: { says: it holds, source: folklore }"),
    lines("claim: { says: it holds, source: folklore, because: it must, only-if: never }"),
  ],
  protocol: [lines(), of("alll"), `${work}\n`, of("[all]")],
  app: [`app: hosted\n${work}\n`, lines("app: hosted"), `app: all\n${work}\n`, of("hosted"), `app: ./none.ts\n${work}\n`],
  compose: [
    composed(),
    lines("compose: ./c.yaml"),
    `compose: 3\n${work}\n`,
    `compose: { file: ./c.yaml, profile: [a] }\n${work}\n`,
  ],
  kubernetes: [
    `kubernetes: ./k.yaml\n${work}\n`,
    composed("kubernetes: ./k.yaml"),
    composed("old: { kubernetes: ./k.yaml }"),
    `kubernetes: { chart: ./c, value: [a] }\n${work}\n`,
  ],
  images: [composed("images: []"), ofApp("images: [./i.tar]"), composed("images: ./i.tar"), composed("old: { images: [1] }")],
  connect: [
    composed("connect: redis://cache"),
    ofApp("connect: redis://cache"),
    composed("connect: [cache]"),
    composed("conect: redis://cache"),
  ],
  setup: requestKind("setup", { post: "/" }, [{ post: "/$id", save: { id: "id" } }], [{ get: "/", save: { id: {} } }]),
  login: requestKind("login", "/in", { form: { user: "a" } }, { post: "/$value" }),
  write: requestKind("write", undefined, { post: "/" }, { post: "/$value", json: {}, body: "a" }),
  read: requestKind("read", undefined, "items", { get: "/", contains: "sent" }),
  headers: requestKind("headers", ["a"], { "Content-Length": 1 }, { "A b": "c" }),
  program: [`program: talking\n${work}\n`, lines("program: talking"), `program: hosted\n${work}\n`, ofApp("program: talking")],
  "program-hash": [
    ofProgram("program-hash: sha256:0123"),
    ofProgram("program-hash: 7"),
    ofProgram("program-hash: [a]"),
    lines("program-hash: a"),
  ],
  supports: [
    ofProgram("supports: [persistence]"),
    ofProgram("supports: persistence"),
    ofProgram("supports: [persistance]"),
    ofApp("supports: [members]"),
  ],
  mutant: [lines("mutant: R02"), lines("mutant: R2"), lines("mutant: never-votes"), lines("mutant: 2")],
  mutation: [
    lines("mutation: no-sync@mine/queue.ts:88"),
    lines("mutation: no-sink@mine/queue.ts:88"),
    lines("mutation: 3"),
    lines("cases: { a: { mutation: no-sync@mine/queue.ts:88 } }"),
  ],
  options: [
    lines("options: { window: 2, heartbeat: 50ms }"),
    lines("options: { windw: 2 }"),
    lines("options: { window: 0 }"),
    lines("options: { heartbeat: 50 }"),
  ],
  args: [ofProgram("args: [--fast]"), ofProgram("args: --fast"), lines("args: [--fast]"), ofProgram("args: { fast: true }")],
  env: [ofApp("env: { FSYNC: off }"), lines("env: { FSYNC: off }"), ofApp('env: { "MY PORT": 3000 }'), ofApp("env: FSYNC=off")],
  old: [lines("old: { protocol: all }"), lines("old: main"), lines("old: { git: main }"), lines("old: { protocol: piped }")],
  nodes: [lines("nodes: 5"), lines("nodes: 2"), lines("nodes: many"), lines("nodes: { sever: 3 }")],
  spare: [
    lines("spare: 2"),
    lines("spare: 0"),
    lines("spare: { sever: 1 }"),
    of("commit", "spare: 1", "workload: { log: { within: 1s } }"),
  ],
  clients: [
    lines("clients: { count: 2, target: any, role: server, try: 50ms, timeout: 1s, retry: false }"),
    lines("clients: 0"),
    lines("clients: { try: 2s, timeout: 1s }"),
    lines("clients: { target: nobody }"),
    lines("clients: { role: sever }"),
  ],
  zones: [
    lines("zones: { a: [n1, n2], b: [n3, c1] }", "faults: [{ crash: zone }, { pause: b }, { partition: zones }]"),
    lines("zones: { a: [n1, n9] }"),
    lines("zones: { a: [n1, n2], b: [n2] }"),
    lines("zones: { leader: [n1] }"),
    lines("zones: { a: n1 }"),
    lines("faults: [{ crash: zone }]"),
    lines("zones: { a: [n1] }", "faults: [{ partition: zones }]"),
  ],
  workload: [lines(), lines("workload: key-value"), lines("workload: { key-valu: { within: 8s } }"), lines("workload: {}")],
  network: [
    lines("network: { latency: 1ms..5ms, loss: 1%, duplicate: 1%, links: { n1 -> n2: 50ms } }"),
    lines("network: lna"),
    lines("network: { loss: 1 }"),
    lines("network: { links: { n1 -> n9: 50ms } }"),
    lines("network: { stream-timeout: 1s }"),
  ],
  disk: [ofApp("disk: ext4"), ofApp("disk: ext3"), ofApp("disk: [ext4]"), lines("disk: ext4")],
  start: [`program: talking\n${work}\nstart: warm\n`, ofApp("start: cold"), ofApp("start: [warm]"), ofApp("start: warm")],
  date: [ofApp("date: 2027-03-01"), ofApp("date: 2027-02-30"), ofApp("date: 2027"), lines("date: 2027-03-01")],
  allow: [
    ofApp("allow: [crash, { code: hung-request, at: GET /poll }]"),
    ofApp("allow: [crahs]"),
    ofApp("allow: crash"),
    ofApp('allow: [{ code: crash, matching: "(" }]'),
  ],
  "known-assertions": [
    ofApp("known-assertions: [it holds]"),
    ofApp("known-assertions: []"),
    ofApp("known-assertions: it holds"),
    ofApp("known-assertions: [1]"),
  ],
  "known-findings": [
    ofApp("known-findings: [{ check: starts, service: db }]"),
    ofApp("known-findings: []"),
    ofApp("known-findings: [starts]"),
    ofApp("known-findings: [{ service: db }]"),
  ],
  faults: [
    lines("faults: [{ crash: any }]"),
    lines("faults: { crash: any }"),
    lines("faults: [crash]"),
    lines("faults: [{ crsh: any }]"),
  ],
  settle: [lines("settle: 4s"), lines("settle: 4"), lines("settle: 0s"), lines("settle: 1s..2s")],
  check: [
    lines("check: [linearizable, election safety]"),
    lines("check: linearisable"),
    lines("check: []"),
    lines("check: [liveness]"),
  ],
  expect: [
    lines("expect: { violation: linearizable, within: 10 runs }"),
    lines("expect: invalid"),
    lines("expect: { violation: linearisable }"),
    lines("expect: { violation: any, within: 10 }"),
  ],
  "longest-outage": [
    lines("longest-outage: 30s\nfaults: [{ crash: any, every: 1s }]"),
    lines("longest-outage: 30"),
    lines("longest-outage: 0s"),
    lines("longest-outage: 30s"),
  ],
  invariants: [
    lines("invariants: [{ never: data-corrupt }]"),
    lines("invariants: never"),
    lines("invariants: [{ nevr: data-corrupt }]"),
    lines("invariants: [{ never: data-corrupt, only-grows: term }]"),
  ],
  reach: [
    lines("reach: [second leader elected]"),
    lines("reach: [second leadr elected]"),
    lines("reach: second leader elected"),
    lines("reach: [second leader elected, second leader elected]"),
  ],
  "out-of-reach": [
    lines("out-of-reach: { second leader elected: no leader ever fails }"),
    lines("out-of-reach: { second leadr elected: no leader ever fails }"),
    lines("out-of-reach: [second leader elected]"),
    lines("reach: [second leader elected]", "out-of-reach: { second leader elected: no leader ever fails }"),
  ],
  require: [
    lines("require: { answered: 80% }"),
    lines("require: { answered: 80 }"),
    lines("require: 80%"),
    lines("require: { answered: 180% }"),
  ],
  observe: [
    lines("observe: { scrape: { every: 1s } }"),
    lines("observe: { scrape: { every: 1s, timeout: 2s } }"),
    lines("observe: { rule: ./alerts.yml }"),
    lines("observe: { detectors: { Busy: { watch: rate(requests), above: 5 } } }"),
  ],
  alerts: [
    lines("observe: { detectors: { Odd: { learn: 2 } } }", "alerts: { Odd: { when: errors above 5% for 2m }, others: silent }"),
    lines("alerts: { others: silent }"),
    lines("observe: { detectors: { Odd: { learn: 2 } } }", "alerts: { Od: silent }"),
    lines("observe: { detectors: { Odd: { learn: 2 } } }", "alerts: { Odd: { when: many errors } }"),
  ],
  limits: [
    lines("limits: { failover.p95: 2s, messages: 40 }"),
    lines("limits: { failover.p9: 2s }"),
    lines("limits: { messages: 2s }"),
    lines("limits: { latency: 2 }"),
  ],
  runs: [lines("runs: 5"), lines("runs: 0"), lines("runs: 5 runs"), lines("runs: 1.5")],
  strategy: [lines("strategy: places"), lines("strategy: plases"), lines("strategy: [pct]"), lines("strategy: { name: pct }")],
  cases: [
    lines("cases: { a: { runs: 2 }, b: { mutant: R02 } }"),
    lines("cases: [a, b]"),
    lines("cases: { a: { protocol: all } }"),
    lines("cases: { a: { faults: { nap: { at: 1s } } } }"),
  ],
  matrix: [
    lines("matrix: { nodes: [3, 5], network: [lan, wan] }"),
    lines("matrix: { nodes: 3 }"),
    lines("matrix: { seed: [1, 2] }"),
    lines("matrix: { network: [{ loss: 1% }] }"),
  ],
  seed: [
    lines(...explicit),
    lines("seed: 1"),
    lines("format: 1", "seed: 1.5", "plan: []"),
    lines("format: 1", "seed: one", "plan: []"),
  ],
  "boot-seed": [
    lines(...explicit, "boot-seed: 2"),
    lines("boot-seed: 2"),
    lines(...explicit, "boot-seed: 1.5"),
    lines(...explicit, "boot-seed: one"),
  ],
  edition: [
    lines(...explicit, "edition: 15"),
    lines("edition: 15"),
    lines(...explicit, "edition: 0"),
    lines(...explicit, "edition: new"),
  ],
  violated: [
    lines(...explicit, "violated: liveness"),
    lines("violated: liveness"),
    lines(...explicit, "violated: [a]"),
    lines(...explicit, "violated: 5"),
  ],
  "found-in": [
    lines(...explicit, "found-in: { file: a.yaml, case: b }"),
    lines("found-in: { file: a.yaml }"),
    lines(...explicit, "found-in: a.yaml"),
    lines(...explicit, "found-in: { case: b }"),
  ],
  "health-checks": [
    lines(...explicit, "health-checks: throughout"),
    lines("health-checks: throughout"),
    lines(...explicit, "health-checks: always"),
    lines(...explicit, "health-checks: true"),
  ],
  ending: [
    lines(...explicit, "ending: requests-first"),
    lines("ending: requests-first"),
    lines(...explicit, "ending: request-first"),
    lines(...explicit, "ending: 1"),
  ],
  "final-edits-after": [
    lines(...explicit, "final-edits-after: 3m"),
    lines("final-edits-after: 3m"),
    lines(...explicit, "final-edits-after: 3"),
    lines(...explicit, "final-edits-after: true"),
  ],
  watch: [
    lines(...explicit, "watch: long"),
    lines("watch: long"),
    lines(...explicit, "watch: 1m"),
    lines(...explicit, "watch: true"),
  ],
  "final-round": [
    lines(...explicit, "final-round: 2"),
    lines("final-round: 2"),
    lines(...explicit, "final-round: -1"),
    lines(...explicit, "final-round: last"),
  ],
  "skip-starts": [
    lines(...explicit, "skip-starts: true"),
    lines("skip-starts: true"),
    lines(...explicit, "skip-starts: false"),
    lines(...explicit, "skip-starts: 3"),
  ],
  "start-offsets": [
    lines(...explicit, "start-offsets: {}"),
    lines("start-offsets: {}"),
    lines(...explicit, "start-offsets: { n1: 2ms }"),
    lines(...explicit, "start-offsets: { n1: 2 }"),
  ],
  heal: [lines(...explicit, "heal: 3s"), lines("heal: 3s"), lines(...explicit, "heal: 3"), lines(...explicit, "heal: soon")],
  inputs: [
    lines(...explicit, "inputs: { processor: a, files: { /app/server: b } }"),
    lines(...explicit, "inputs: { processor: a, files: [/app/server] }"),
    lines(...explicit, "inputs: { files: {} }"),
    lines("inputs: { processor: a, files: {} }"),
  ],
  plan: [
    lines("format: 1", "seed: 1", "plan: [{ id: o1, client: c1, at: 1ms, f: read }]"),
    lines("plan: []"),
    lines("format: 1", "seed: 1", "plan: [{ id: o1, client: c9, at: 1ms, f: read }]"),
    lines("format: 1", "seed: 1", "plan: [{ id: o1, client: c1, at: 1ms }]"),
  ],
};

test("every key of a file", () => {
  expect(Object.keys(keys).sort()).toEqual([...topLevelKeys].sort());
  expect(Object.keys(scenarioSchema(catalogue).shape).sort()).toEqual([...topLevelKeys].sort());
  expect(caseKeys.every((key) => Object.hasOwn(keys, key))).toBe(true);
  expect(messagesOf(keys)).toMatchInlineSnapshot(`
    "
    format
      3:9: format: a newer version of seedquake has written this file; upgrade seedquake to open it. Expected at most 12.
      3:1: format: an explicit scenario needs the key "seed"; add it, or remove "format".
      3:1: format: an explicit scenario needs the key "plan"; add it, or remove "format".
      3:9: format: expected a number from 1 to 12, found the text "yes".
    description
      3:14: description: expected text, found the number 5.
      3:14: description: expected text, found a list.
      3:1: descripton: unknown key; did you mean "description"?
    aliases
      3:10: aliases: expected a list such as [old-name], found the text "old-name".
      3:10: aliases: expected a list of at least 1 item such as [old-name], found an empty list.
      3:24: cases.a.aliases: expected a list of old names such as [old-name], found the number 5.
    claim
      3:8: claim: expected a map such as { says: "Raft's local reads are linearizable", source: folklore, because: a leader that was cut off does not know its successor }, found the text "it holds".
      3:1: claim.because: missing; expected text such as a client that sleeps past its lease does not know it.
      3:62: claim.only-if: every case expects valid, so the claim has no condition; remove the key, or add a case for the other outcome.
    protocol
      1:11: protocol: unknown value "alll"; did you mean "all"?
      1:1: protocol: missing; write "app" with the path of your app's file, or "protocol" with one of all, piped, commit, hosted, talking, contained, local, paged.
      1:11: protocol: expected one of all, piped, commit, hosted, talking, contained, local, paged, found a list.
    app
      3:1: app: a scenario has either a protocol or an app, found both; remove one of the two.
      1:1: app: all is a protocol; write protocol: all.
      1:1: protocol: hosted is an app; write app: hosted.
      1:6: app: expected one of all, piped, commit, hosted, talking, contained, local, paged, found the text "./none.ts".
    compose
      3:1: compose: a scenario has either "compose" or "protocol", found both; an app has "compose" in its own file.
      1:10: compose: expected the path of a compose file, a list of them, or a map with file, variables, profiles, services, unharmed, rolling, readable, install, ignore, found the number 3.
      1:28: compose.profile: unknown key; did you mean "profiles"?
    kubernetes
      1:1: compose: a scenario has either "compose" or "kubernetes", found both; an app has "compose" in its own file.
      3:1: old: expected both versions to have "compose", found "kubernetes" in the old one.
      1:27: kubernetes.value: unknown key; did you mean "values"?
    images
      3:1: images: this needs "compose" or "kubernetes" in the scenario; an app names its images in its own file.
      3:9: images: expected a list of paths, such as [./images.tar], found the text "./i.tar".
      3:17: old.images[0]: expected text, found the number 1.
    connect
      3:1: connect: this needs "compose" or "kubernetes" in the scenario; an app has "connect" in its own file.
      3:10: connect: expected a connection string, such as redis://cache:6379, found a list.
      3:1: conect: unknown key; did you mean "connect"?
    setup
      4:8: setup: expected a list of requests, such as [{ post: /owner, json: { name: test } }], found a map; begin each item with a dash.
      4:9: setup[0]: $id is saved only by this step or a later one; move the step.
      4:28: setup[0].save.id: expected \`header\`, \`pattern\` or both.
    login
      5:8: login: expected a map such as { post: "/login", form: { user: test, password: "$PASSWORD" } }, found the text "/in".
      5:1: login: expected one of get, post, put, patch with a path, as in { post: /items }, found none.
      5:1: login: only "write" and "read" have $value; write "$$" for a dollar sign.
    write
      6:1: read: this needs "write", which sends the values to read.
      6:1: write: expected $value in the path or the body, as in json: { name: $value }, so that each write is unique.
      6:1: write: expected one body, found json and body; remove one of them.
    read
      6:1: write: this needs "read", a request that shows each value, such as /items?name=$value.
      7:7: read: expected a path that begins with "/", since all requests go to the host of \`connect\`, found the text "items".
      7:1: read: expected $value in the request or in \`contains\`, so that a response shows which write is done.
    headers
      8:10: headers: expected a map of headers, such as { Accept: application/json }, found a list.
      8:11: headers.Content-Length: the client decides this header itself; remove it.
      8:11: headers.A b: expected the name of a header, such as X-Api-Key.
    program
      3:1: program: a scenario has either a protocol or a program, found both; remove one of the two.
      1:1: program: hosted is an app; write app: hosted.
      3:1: program: a scenario has either an app or a program, found both; remove one of the two.
    program-hash
      3:15: program-hash: expected text such as "sha256:3f9a1c5e77b04d21", found the number 7.
      3:15: program-hash: expected text such as "sha256:3f9a1c5e77b04d21", found a list.
      3:1: program-hash: this key describes a Maelstrom node's program, and the scenario has none; remove it.
    supports
      3:11: supports: expected a list such as [persistence], found the text "persistence".
      3:12: supports[0]: unknown value "persistance"; did you mean "persistence"?
      3:12: supports[0]: unknown value "members"; did you mean "membership"?
    mutant
      3:9: mutant: all has no mutant "R2"; expected one of vote-not-persisted, local-reads.
      3:9: mutant: all has no mutant "never-votes"; expected one of vote-not-persisted, local-reads.
      3:9: mutant: expected text, found the number 2.
    mutation
      3:11: mutation: expected the id of a mutation, as \`seedquake mutate\` prints it, such as no-sync@mine/queue.ts:88 (no-sync, late-sync, no-write, late-write, no-send, no-reply, no-timer, no-cancel, older, twice).
      3:11: mutation: expected text such as "no-sync@mine/queue.ts:88", found the number 3.
      3:15: cases.a.mutation: a case cannot change "mutation"; write a separate scenario file for that.
    options
      3:12: options.windw: all has no such option; did you mean "window"?
      3:20: options.window: expected a whole number of at least 1, found the number 0.
      3:23: options.heartbeat: expected a duration such as 100ms, found the number 50; write 50s or 50ms.
    args
      3:7: args: expected a list of arguments, such as [-data, state], found the text "--fast".
      3:1: args: only a Maelstrom node takes arguments here; write \`options\` instead.
      3:7: args: expected a list of arguments, such as [-data, state], found a map; begin each item with a dash.
    env
      3:1: env: only apps have an environment, and all is a protocol; write options instead, which the protocol declares.
      3:8: env.MY PORT: expected the name of a variable, such as PORT, found "MY PORT".
      3:6: env: expected a map such as { FSYNC: "off" }, found the text "FSYNC=off".
    old
      3:6: old: expected a map such as { git: origin/main }, found the text "main".
      3:8: old.git: all is not a file of your repository; name one by its path, or write "options" instead.
      3:1: old: the old version uses the transport stream, and the new one datagram; both need the same.
    nodes
      3:8: nodes: all needs at least 3 nodes, found 2.
      3:8: nodes: expected a number of servers such as 5, a range such as 3..5, or one for each role such as { coordinator: 1, participant: 3 }, found the text "many".
      3:10: nodes.sever: all has no such role; did you mean "server"?
    spare
      3:8: spare: expected a whole number of at least 1, found the number 0.
      3:10: spare.sever: all has no such role; did you mean "server"?
      2:1: spare: commit has a fixed membership and takes no spares; remove the key.
    clients
      3:10: clients: expected a whole number of at least 1, found the number 0.
      3:17: clients.try: one attempt cannot take longer than the whole operation, 1s, found 2s; shorten "try", or lengthen "timeout".
      3:20: clients.target: expected one of any, sticky, leader, found the text "nobody".
      3:18: clients.role: all has no role "sever"; did you mean "server"?
    zones
      3:18: zones.a[1]: there is no node "n9" in this cluster; expected one of n1, n2, n3, c1, c2, c3.
      3:27: zones.b[0]: n2 is also in the zone a; remove it from one of them.
      3:10: zones.leader: "leader" is already a node, a role or a target of faults; give the zone another name.
      3:13: zones.a: expected a list, found the text "n1".
      3:19: faults[0].crash: this cluster has no zones; add them next to "nodes", as in "zones: { a: [n1, n2], b: [n3] }".
      4:23: faults[0].partition: this cluster has fewer than two zones; add them next to "nodes", as in "zones: { a: [n1, n2], b: [n3] }".
    workload
      2:11: workload: the workload key-value has no settings; write { key-value: { operations: 60, within: 10s } }.
      2:13: workload.key-valu: unknown key; did you mean "key-value"?
      2:11: workload: expected a workload with its settings (one of key-value, log, requests), found an empty map.
    network
      3:10: network: unknown value "lna"; did you mean "lan"?
      3:18: network.loss: expected a percentage such as 20% (0% to 100%), found the number 1; write 1%.
      3:21: network.links.n1 -> n9: there is no node "n9" in this cluster; expected one of n1, n2, n3, c1, c2, c3, server.
      3:12: network.stream-timeout: this protocol uses datagrams, which have no connections; remove the key.
    disk
      3:7: disk: unknown value "ext3"; did you mean "ext4"?
      3:7: disk: expected one of strict, ext4, found a list.
      3:1: disk: a protocol has records instead of files, and no file system; remove the key.
    start
      3:8: start: expected one of first, warm, forming, found the text "cold".
      3:8: start: expected one of first, warm, forming, found a list.
      3:1: start: only Linux servers can have a warm start; remove the key.
    date
      3:7: date: expected a date from 1980 to 2199, such as 2027-03-01 or 2027-03-01T12:00:00Z, found "2027-02-30".
      3:7: date: expected a date such as 2027-03-01, found the number 2027.
      3:1: date: the clock of a protocol has no date; remove the key.
    allow
      3:9: allow[0]: there is no observation "crahs"; did you mean "crash"?
      3:8: allow: expected a list of codes, as in [operation-never-succeeded], found the text "crash".
      3:34: allow[0].matching: expected a regular expression; put \\ before a special character (Invalid regular expression: /(/: Unterminated group).
    known-assertions
      3:19: known-assertions: expected a list of at least 1 item such as [the cache is warm], found an empty list.
      3:19: known-assertions: expected a list such as [the cache is warm], found the text "it holds".
      3:20: known-assertions[0]: expected text, found the number 1.
    known-findings
      3:17: known-findings: expected a list of at least 1 item such as [{ check: starts, service: db }], found an empty list.
      3:18: known-findings[0]: expected a map, found the text "starts".
      3:18: known-findings[0].check: missing; expected text.
    faults
      3:9: faults: expected a list of faults, found a map; begin each item with a dash.
      3:10: faults[0]: expected a fault with its target, found the text "crash"; write "- crash: any", or another target.
      3:12: faults[0].crsh: there is no fault "crsh"; did you mean "crash"?
    settle
      3:9: settle: expected a duration such as 500ms or 2s, found the number 4; write 4s or 4ms.
      3:9: settle: expected a duration above 0, found 0s.
      3:9: settle: expected a duration such as 500ms or 2s, found the text "1s..2s".
    check
      3:8: check: there is no check "linearisable"; did you mean "linearizable"?
      3:8: check: expected a list of at least 1 item, found an empty list.
      loaded: protocol: all
      workload: { key-value: { operations: 9, within: 8s } }
      check: [liveness]
      
    expect
      3:9: expect: "invalid" does not say which check must fail; write { violation: any }, or name the check, as in { violation: linearizable }.
      3:22: expect.violation: there is no check "linearisable"; did you mean "linearizable"?
      3:35: expect.within: expected a number of runs such as 100 runs, found the number 10; write 10 runs.
    longest-outage
      3:17: longest-outage: expected a duration such as 500ms or 2s, found the number 30; write 30s or 30ms.
      3:1: longest-outage: there is no outage to stretch; add a crash or a partition with "every".
      3:17: longest-outage: expected a duration above 0, found 0s.
      3:1: longest-outage: there is no outage to stretch; add a crash or a partition with "every".
    invariants
      3:13: invariants: expected a list of invariants such as [{ at-most-one: leader, per: term }], found the text "never".
      3:16: invariants[0].nevr: unknown key; did you mean "never"?
      3:23: invariants[0].never: expected one kind of invariant, found only-grows and never; write two separate entries.
    reach
      3:9: reach[0]: all has no goal "second leadr elected"; did you mean "second leader elected"?
      3:8: reach: expected a list such as [second leader elected], found the text "second leader elected".
      3:32: reach[1]: "second leader elected" is listed twice; list it once.
    out-of-reach
      3:17: out-of-reach.second leadr elected: all has no goal "second leadr elected"; did you mean "second leader elected"?
      3:15: out-of-reach: expected a map such as { snapshot installed: snapshots are turned off }, found a list.
      4:17: out-of-reach.second leader elected: "second leader elected" is also listed under "reach"; keep one of the two.
    require
      3:22: require.answered: expected a percentage such as 20% (0% to 100%), found the number 80; write 80%.
      3:10: require: expected a map such as { answered: 80% }, found the text "80%".
      3:22: require.answered: expected a percentage such as 20% (0% to 100%), found the text "180%".
    observe
      3:42: observe.scrape.timeout: expected at most the scrape interval, found 2s.
      3:12: observe.rule: unknown key; did you mean "rules"?
      3:40: observe.detectors.Busy.watch: expected a range vector in rate, found an instant vector; add a range, such as [5m].
    alerts
      3:1: alerts: nothing evaluates them; add "observe: { rules: ./alerts.yml }".
      4:11: alerts.Od: "observe" has no alert "Od"; expected Odd.
      4:24: alerts.Odd.when: expected "errors above 5% for 2m", "p99 latency above 500ms for 5m" or { fault: <name> }, found "many errors".
    limits
      3:11: limits.failover.p9: unknown key; did you mean "failover.p95"?
      3:21: limits.messages: expected a number such as 40, found the text "2s".
      3:20: limits.latency: expected a duration such as 500ms or 2s, found the number 2; write 2s or 2ms.
    runs
      3:7: runs: expected a whole number of at least 1 such as 500, found the number 0.
      3:7: runs: expected a whole number such as 500, found the text "5 runs"; write 5.
      3:7: runs: expected a whole number such as 500, found the number 1.5.
    strategy
      3:11: strategy: there is no strategy "plases"; did you mean "places"?
      3:11: strategy: expected one of mixture, random, swarm, places, fates, pct, pos, coverage, crash-points, exhaustive, found a list.
      3:11: strategy: expected one of mixture, random, swarm, places, fates, pct, pos, coverage, crash-points, exhaustive, found a map.
    cases
      3:8: cases: expected a map of cases such as { right: { expect: valid } }, found a list.
      3:15: cases.a.protocol: a case cannot change "protocol"; write a separate scenario file for that.
      3:25: cases.a.faults.nap: no fault in this file is named "nap"; add a "name" to the fault that you want to change.
    matrix
      3:18: matrix.nodes: expected a list of values such as [3, 5], or a map of named values, found the number 3.
      3:11: matrix.seed: a matrix cannot vary this key; expected one of description, app, compose, kubernetes, images, connect, headers, setup, login, write, read, program, supports, mutant, options, args, env, old, nodes, spare, clients, zones, workload, network, disk, start, date, observe, alerts, faults, longest-outage, settle, check, invariants, allow, known-assertions, known-findings, expect, reach, out-of-reach, require, limits, runs, strategy.
      3:21: matrix.network[0]: expected a word or a number, found a map; write a map that names each value, such as { small: ..., large: ... }.
    seed
      3:1: seed: only an explicit scenario has this key; remove it, and choose the first seed with the option --seed.
      4:7: seed: expected a whole number such as 408, found the number 1.5.
      4:7: seed: expected a whole number such as 408, found the text "one".
    boot-seed
      3:1: boot-seed: only an explicit scenario has this key; add "format: 12", or remove the key.
      6:12: boot-seed: expected a whole number such as 2, found the number 1.5.
      6:12: boot-seed: expected a whole number such as 2, found the text "one".
    edition
      3:1: edition: only an explicit scenario has this key; add "format: 12", or remove the key.
      6:10: edition: expected a whole number of at least 1 such as 15, found the number 0.
      6:10: edition: expected a whole number such as 15, found the text "new".
    violated
      3:1: violated: only an explicit scenario has this key; add "format: 12", or remove the key.
      6:11: violated: expected text such as linearizable, found a list.
      6:11: violated: expected text such as linearizable, found the number 5.
    found-in
      3:1: found-in: only an explicit scenario has this key; add "format: 12", or remove the key.
      6:11: found-in: expected a map such as { file: scenarios/raft.yaml }, found the text "a.yaml".
      6:1: found-in.file: missing; expected text.
    health-checks
      3:1: health-checks: only an explicit scenario has this key; add "format: 12", or remove the key.
      6:16: health-checks: expected one of at-start, throughout, found the text "always".
      6:16: health-checks: expected one of at-start, throughout, found true.
    ending
      3:1: ending: only an explicit scenario has this key; add "format: 12", or remove the key.
      6:9: ending: unknown value "request-first"; did you mean "requests-first"?
      6:9: ending: expected one of quiet-first, requests-first, found the number 1.
    final-edits-after
      3:1: final-edits-after: only an explicit scenario has this key; add "format: 12", or remove the key.
      6:20: final-edits-after: expected a duration such as 500ms or 2s, found the number 3; write 3s or 3ms.
      6:20: final-edits-after: expected a duration such as 500ms or 2s, found true.
    watch
      3:1: watch: only an explicit scenario has this key; add "format: 12", or remove the key.
      6:8: watch: expected one of short, long, days, found the text "1m".
      6:8: watch: expected one of short, long, days, found true.
    final-round
      3:1: final-round: only an explicit scenario has this key; add "format: 12", or remove the key.
      6:14: final-round: expected a whole number of at least 0 such as 18, found the number -1.
      6:14: final-round: expected a whole number such as 18, found the text "last".
    skip-starts
      3:1: skip-starts: only an explicit scenario has this key; add "format: 12", or remove the key.
      6:14: skip-starts: expected true, found false.
      6:14: skip-starts: expected true, found the number 3.
    start-offsets
      3:1: start-offsets: only an explicit scenario has this key; add "format: 12", or remove the key.
      6:18: start-offsets.n1: there is no Node.js server "n1"; remove the key.
      6:22: start-offsets.n1: expected a duration such as 500ms or 2s, found the number 2; write 2s or 2ms.
    heal
      3:1: heal: only an explicit scenario has this key; add "format: 12", or remove the key.
      6:7: heal: expected a duration such as 500ms or 2s, found the number 3; write 3s or 3ms.
      6:7: heal: expected a duration such as 500ms or 2s, found the text "soon".
    inputs
      6:32: inputs.files: expected a map, found a list.
      6:1: inputs.processor: missing; expected text.
      3:1: inputs: only an explicit scenario has this key; add "format: 12", or remove the key.
    plan
      3:1: plan: only an explicit scenario has this key; add "format: 12", or remove the key.
      5:26: plan[0].client: there is no client "c9"; expected one of c1, c2, c3.
      5:8: plan[0].f: expected the name of the operation, such as "f: write", found nothing.
    "
  `);
});

const item = (text: string, protocol = "all"): string => of(protocol, `faults: [{ ${text} }]`);
const changing = (text: string): string => ofProgram(`supports: [membership]\nfaults: [{ ${text} }]`);

const words: Readonly<Record<string, Kind>> = {
  "add-server": [
    changing("add-server: any, wait-for: election"),
    item("add-server: any"),
    changing("add-server: n1"),
    changing("add-server: leader"),
  ],
  "bad-response": [
    `app: contained\n${work}\nfaults: [{ bad-response: any, with: 500, effect: charged }]\n`,
    ofApp("faults: [{ bad-response: any }]"),
    `app: contained\n${work}\nfaults: [{ bad-response: server1 }]\n`,
    `app: contained\n${work}\nfaults: [{ bad-response: any, effect: charge }]\n`,
    `app: contained\n${work}\nfaults: [{ bad-response: any, with: 404 }]\n`,
  ],
  bandwidth: [
    item("bandwidth: any, rate: 20/s..200/s, queue: 5"),
    item("bandwidth: any, rate: 20"),
    item("bandwidth: any, rate: 0/s"),
    item("bandwidth: any, queue: 5", "piped"),
  ],
  bias: [
    item("bias: n1 -> n2, toward: early"),
    item("bias: n1 -> n1"),
    item("bias: any, toward: slow"),
    item("bias: [n1 -> n2], direction: in"),
  ],
  "bit-rot": [
    item("bit-rot: any, record: log, beyond: true"),
    item("bit-rot: any, record: log"),
    item("bit-rot: any, record: 5, beyond: true"),
    item("bit-rot: n1, for: 1s, beyond: true"),
  ],
  "clock-drift": [
    item("clock-drift: any, by: 5%"),
    item("clock-drift: nobody"),
    item("clock-drift: any, by: 5ms"),
    item("clock-drift: { n1: 5% }, by: 5%"),
  ],
  "clock-freeze": [
    item("clock-freeze: { n1: wall, n2: both }, for: 1s"),
    item("clock-freeze: { n1: wal }"),
    item("clock-freeze: { n1: wall }, clock: both"),
    item("clock-freeze: n1, clock: elapsed"),
  ],
  "clock-jump": [
    item("clock-jump: any, by: -200ms"),
    item("clock-jump: n1, for: 1s"),
    item("clock-jump: n1, by: 5%"),
    item("clock-jump: {}"),
  ],
  "clock-offset": [
    item("clock-offset: { n1: 1s, n2: -1s }, for: 1s"),
    item("clock-offset: n1, by: 2s..1s"),
    item("clock-offset: { n9: 1s }"),
    item("clock-offset: n1, to: 1s"),
  ],
  close: [
    `app: paged\n${work}\nfaults: [{ close: profile1 }]\n`,
    item("close: any"),
    `app: paged\n${work}\nfaults: [{ close: server3 }]\n`,
    `app: paged\n${work}\nfaults: [{ close: any, reopen: never }]\n`,
  ],
  corrupt: [
    item("corrupt: any, share: 5%, field: value, beyond: true"),
    item("corrupt: any, share: 5%"),
    item("corrupt: c1, beyond: true"),
    item("corrupt: any, share: 5, beyond: true"),
  ],
  crash: [
    item("crash: any, for: 1s, between: effects"),
    item("crash: any, for: 1s, back-after: 1s"),
    item("crash: any, between: lines"),
    item("crash: any, between: effects, cut: { handler: start, after: 1 }"),
  ],
  "crash-loop": [
    item("crash-loop: any, times: 2..5, up: 1ms..5ms, back-off: 50ms..2s"),
    item("crash-loop: any, times: 5..2"),
    item("crash-loop: any, times: 0"),
    item("crash-loop: any, back-off: 5"),
  ],
  "delay-thread": [
    ofGo("delay-thread: any, lines: [store.go:88], extra: 9ms, inside: kill"),
    item("delay-thread: any"),
    ofGo("delay-thread: any, threads: any"),
    ofGo("delay-thread: any, lines: [store.go:88], count: 2"),
  ],
  disconnect: [
    item("disconnect: n1 <-> n2, heard: one", "piped"),
    item("disconnect: n1 <-> n2"),
    item("disconnect: n1 <-> n1", "piped"),
    item("disconnect: any, heard: all", "piped"),
  ],
  downgrade: [
    withOld("downgrade: new"),
    item("downgrade: any"),
    withOld("downgrade: c1"),
    withOld("downgrade: all, rollback: true"),
  ],
  duplicate: [
    item("duplicate: any, share: 5%"),
    item("duplicate: any", "piped"),
    item("duplicate: any, share: 5"),
    item("duplicate: n1 -> n2, direction: in"),
  ],
  equivocate: [
    item("equivocate: n1, to: [n2], field: value, beyond: true"),
    item("equivocate: any"),
    item("equivocate: n1, to: c1, beyond: true"),
    item("equivocate: n1, to: n9, beyond: true"),
  ],
  "fail-over": [
    ofApp("faults: [{ fail-over: server1, at: 1s, for: 200ms }]"),
    item("fail-over: n1"),
    ofApp("faults: [{ fail-over: nobody }]"),
    ofApp("faults: [{ fail-over: server1, for: soon }]"),
  ],
  "full-disk": [
    item("full-disk: leader, for: 1s..2s"),
    item("full-disk: ledaer"),
    item("full-disk: n1, beyond: true"),
    item("full-disk: 4"),
  ],
  gone: [item("gone: minority, how: cut-off"), item("gone: majority"), item("gone: c1"), item("gone: any, for: 1s")],
  "half-open": [
    item("half-open: leader", "piped"),
    item("half-open: leader"),
    item("half-open: c1", "piped"),
    item("half-open: leader, for: 1s", "piped"),
  ],
  hide: [
    `app: paged\n${work}\nfaults: [{ hide: profile1 }]\n`,
    item("hide: any"),
    `app: paged\n${work}\nfaults: [{ hide: profile2 }]\n`,
    `app: paged\n${work}\nfaults: [{ hide: any, grace: 1s }]\n`,
  ],
  hold: [item("hold: server -> c1"), item("hold: n1 -> n1"), item("hold: [n1 -> n2, n3]"), item("hold: any, clients: split")],
  jam: [
    item("jam: n1 -> n2, keeps: 1..5, drops: any"),
    item("jam: any", "piped"),
    item("jam: any, keeps: none"),
    item("jam: any, drops: all"),
  ],
  kill: [
    ofApp("faults: [{ kill: any, for: 1s }]"),
    item("kill: any"),
    ofApp("faults: [{ kill: nobody }]"),
    ofApp("faults: [{ kill: any, for: soon }]"),
  ],
  "late-start": [
    `app: local\n${work}\nfaults: [{ late-start: server, for: 1s }]\n`,
    item("late-start: n1"),
    item("late-start: n9"),
    `app: local\n${work}\nfaults: [{ late-start: c1 }]\n`,
  ],
  loss: [
    item("loss: all, share: 5%..20%"),
    item("loss: all, share: 120%"),
    item("loss: n1 -> sever"),
    item("loss: all, shar: 5%"),
  ],
  "lost-sync": [
    item("lost-sync: any, beyond: true, for: 1s"),
    item("lost-sync: any, for: 1s"),
    item("lost-sync: any, beyond: yes"),
    item("lost-sync: n9, beyond: true"),
  ],
  offline: [
    `app: paged\n${work}\nfaults: [{ offline: profile1 }]\n`,
    item("offline: any"),
    `app: paged\n${work}\nfaults: [{ offline: c1 }]\n`,
    `app: paged\n${work}\nfaults: [{ offline: any, direction: in }]\n`,
  ],
  "old-disk": [
    item("old-disk: leader, age: 1s, for: 5ms..50ms, beyond: true"),
    item("old-disk: leader, age: 1s"),
    item("old-disk: leader, age: 2s..1s, beyond: true"),
    item("old-disk: leader, for: 1s, back-after: 1s, beyond: true"),
  ],
  operate: [
    item("operate: leader, order: add-server"),
    item("operate: leader"),
    item("operate: leader, order: add-sever"),
    item("operate: c1, order: hand-over"),
  ],
  partition: [
    item("partition: leader, with: one client, direction: out"),
    item("partition: [[n1, n2]]"),
    item("partition: all"),
    item("partition: leader, with: n2"),
  ],
  pause: [item("pause: one client"), item("pause: 4"), item("pause: [n1, n1]"), item("pause: any, for: 0s")],
  "power-cut": [
    ofApp("faults: [{ power-cut: any, for: 1s }]"),
    item("power-cut: any"),
    ofApp("faults: [{ power-cut: nobody }]"),
    ofApp("faults: [{ crash: any }]"),
  ],
  "read-error": [
    item("read-error: minority, for: 1s"),
    item("read-error: nobody"),
    item("read-error: [n1, n1]"),
    item("read-error: n1, record: log"),
  ],
  reboot: [
    "app: contained\nworkload: { requests: { operations: 9, within: 8s } }\nfaults: [{ reboot: all, for: 1s }]\n",
    item("reboot: all"),
    ofApp("faults: [{ reboot: nobody }]"),
    `app: contained\n${work}\nfaults: [{ reboot: all }]\n`,
  ],
  recreate: [
    `app: contained\n${work}\nfaults: [{ recreate: any, grace: 1s }]\n`,
    item("recreate: any"),
    ofApp("faults: [{ recreate: nobody }]"),
    ofApp("faults: [{ recreate: any, grace: soon }]"),
  ],
  "remove-others": [
    changing("remove-others: leader"),
    changing("remove-others: c1"),
    changing("remove-others: n9"),
    item("remove-others: any"),
  ],
  "remove-server": [
    changing("remove-server: leader, min: 2"),
    changing("remove-server: c1"),
    item("remove-server: any"),
    changing("remove-server: any, min: 0"),
  ],
  reorder: [
    item("reorder: all, burst: 2..6, within: 5ms..50ms"),
    item("reorder: all", "piped"),
    item("reorder: all, burst: 6..2"),
    item("reorder: n1 -> n1"),
  ],
  "replace-server": [
    changing("replace-server: any"),
    changing("replace-server: any, wait-for: crash"),
    changing("replace-server: n9"),
    ofProgram("supports: [membership]\nspare: 0\nfaults: [{ replace-server: any }]"),
  ],
  replay: [
    item("replay: leader, share: 5%, later: 1s, beyond: true"),
    item("replay: leader"),
    item("replay: leader, later: 2s..1s, beyond: true"),
    item("replay: leader, beyond: maybe"),
  ],
  resubmit: [
    item("resubmit: any, which: answered, every: 1s"),
    item("resubmit: n1"),
    item("resubmit: any, which: both"),
    item("resubmit: any, for: 1s"),
  ],
  "rolling-restart": [
    item("rolling-restart: all, down: 5ms..50ms, pace: 1s"),
    item("rolling-restart: [n1, n1]"),
    item("rolling-restart: all, down: 5"),
    item("rolling-restart: all, every: 1s, at: 1s"),
  ],
  slow: [item("slow: any, extra: 5ms"), item("slow: any, extra: 5"), item("slow: minoriti"), item("slow: any, extra: 9ms..5ms")],
  "slow-lane": [
    item("slow-lane: server -> server, share: 1%..5%, extra: 1s"),
    item("slow-lane: all, share: 120%"),
    item("slow-lane: all, extra: 2s..1s"),
    item("slow-lane: all, by: 1s"),
  ],
  "slow-link": [
    item("slow-link: server -> server, extra: 5ms..9ms"),
    item("slow-link: n1 - n2"),
    item("slow-link: any, extra: 5%"),
    item("slow-link: [n1 -> n2, n1 -> n2]"),
  ],
  "slow-sync": [
    item("slow-sync: any, extra: 5ms..50ms"),
    item("slow-sync: any, extra: 5"),
    item("slow-sync: any, extra: 9ms..5ms"),
    item("slow-sync: sever"),
  ],
  swizzle: [
    item("swizzle: [n1, n2], release: [n2, n1], for: 2s"),
    item("swizzle: [n1, n2], release: [n2, n3]"),
    item("swizzle: any, release: [n2]"),
    item("swizzle: minoriti"),
  ],
  "sync-error": [
    ofApp("faults: [{ sync-error: any, for: 1s }]"),
    item("sync-error: any"),
    ofApp("faults: [{ sync-error: nobody }]"),
    ofApp("faults: [{ sync-error: any, for: soon }]"),
  ],
  terminate: [
    ofApp("faults: [{ terminate: any, grace: 1s }]"),
    item("terminate: any"),
    ofApp("faults: [{ terminate: nobody }]"),
    ofApp("faults: [{ terminate: any, grace: soon }]"),
  ],
  "torn-write": [
    item("torn-write: any, for: 1s"),
    item("torn-write: nobody"),
    item("torn-write: any, beyond: 1"),
    item("torn-write: any, between: effects"),
  ],
  upgrade: [
    withOld("upgrade: all, batch: 2, rollback: true"),
    item("upgrade: all"),
    withOld("upgrade: all, for: 1s"),
    withOld("upgrade: all, grace: 1s"),
  ],
};

test("every fault", () => {
  expect(Object.keys(words)).toEqual(faults.map(({ word }) => word));
  expect(messagesOf(words)).toMatchInlineSnapshot(`
    "
    add-server
      3:24: faults[0].add-server: this system does not declare membership changes; a protocol needs \`membership: true\` in a role, and a Maelstrom node or an app needs \`supports: [membership]\` in its scenario.
      4:24: faults[0].add-server: "n1" is not a node, role or selector of this cluster; expected one of server1, server2, server3, server4, c1, c2, c3, leader, server, any, one, minority, majority, all, one client, zone.
      4:24: faults[0].add-server: expected any, one of the spares (server3), or the name of a server of the role server, found "leader".
    bad-response
      3:26: faults[0].bad-response: bad-response applies only to an httpStub with \`effects\`; add such a role, or remove the item.
      3:26: faults[0].bad-response: bad-response applies only to an httpStub with \`effects\`; write server3.
      3:39: faults[0].effect: no stub has the effect "charge"; did you mean "charged"?
      3:37: faults[0].with: expected late, none, 500, 429 or 503, found the number 404.
    bandwidth
      3:34: faults[0].rate: expected messages per second such as 50/s, or a range such as 20/s..200/s, found the number 20.
      3:34: faults[0].rate: at 0/s nothing would ever get through; expected 1/s or more, or the fault hold.
      3:35: faults[0].queue: this protocol uses streams, which lose nothing in a queue; remove "queue" to let messages wait without a limit.
    bias
      3:18: faults[0].bias: a link from "n1" to itself is never cut; name two nodes.
      3:31: faults[0].toward: expected late, early or either, found the text "slow".
      3:41: faults[0].direction: "direction" applies only to a target, not to a list of links; remove it.
    bit-rot
      3:21: faults[0].bit-rot: this protocol states that it tolerates no server whose disk is damaged, so this would never happen; add "beyond: true" to the fault, or remove it.
      3:34: faults[0].record: expected the name of a record or log, such as ballot, found the number 5.
      3:25: faults[0].for: bit-rot happens at a single moment and has no duration; remove the key.
    clock-drift
      3:25: faults[0].clock-drift: "nobody" is not a node, role or selector of this cluster; expected one of n1, n2, n3, c1, c2, c3, leader, server, any, one, minority, majority, all, one client, zone.
      3:34: faults[0].by: expected a percentage or parts per million such as 2% or -300ppm, or a range such as -5%..5%, found the text "5ms".
      3:41: faults[0].by: "by" applies only to a target, and here each node has its own amount; remove one of the two.
    clock-freeze
      3:32: faults[0].clock-freeze.n1: unknown value "wal"; did you mean "wall"?
      3:47: faults[0].clock: "clock" applies only to a target, and here each node has its own clock; remove one of the two.
      3:37: faults[0].clock: expected wall, stop-watch or both, found the text "elapsed".
    clock-jump
      3:28: faults[0].for: clock-jump happens at a single moment and has no duration; remove the key.
      3:32: faults[0].by: expected a duration such as -1.5s, or a range such as -200ms..200ms, found the text "5%".
      3:24: faults[0].clock-jump: no node is named; write one, as in { n1: ... }.
    clock-offset
      3:34: faults[0].by: the range 2s..1s is reversed; did you mean 1s..2s?
      3:26: faults[0].clock-offset: there is no node "n9" in this cluster; expected one of n1, n2, n3, c1, c2, c3.
      3:30: faults[0].to: unknown key; clock-offset has the option "by" instead.
    close
      3:19: faults[0].close: close applies only to the tabs of a role with \`page\`, and this system has none; write another fault, such as pause or partition.
      3:19: faults[0].close: close applies only to the tabs of a role with \`page\`, and server3 is none; write another fault, such as pause or partition.
      3:32: faults[0].reopen: expected true or false, found the text "never".
    corrupt
      3:21: faults[0].corrupt: this protocol does not claim to tolerate corrupt (it tolerates no Byzantine faults); remove the item, or write "beyond: true" to inject it anyway.
      3:21: faults[0].corrupt: c1 is a client, and the requests of clients are never forged; name a server.
      3:33: faults[0].share: expected a percentage such as 20% (0% to 100%), or a range such as 5%..40%, found the number 5; write 5%.
    crash
      3:33: faults[0].back-after: expected either "for" or its former name "back-after", found both; remove "back-after".
      3:33: faults[0].between: expected handlers, any, effects, persists or sends, found the text "lines".
      3:33: faults[0].between: "between" and "cut" both specify when the crash happens; remove one of them.
    crash-loop
      3:36: faults[0].times: the range 5..2 is reversed; did you mean 2..5?
      3:36: faults[0].times: expected a whole number of at least 1, found the number 0.
      3:39: faults[0].back-off: expected a duration such as 500ms, or a range such as 1s..3s, found the number 5; write 5s or 5ms.
    delay-thread
      3:10: faults[0]: only Linux servers and Go programs in the simulation have threads to delay; write slow or pause.
      3:40: faults[0].threads: only the threads of an executable have names; remove "threads".
      3:38: faults[0].lines: "count" and "pick" choose lines; remove them, or "lines".
    disconnect
      3:24: faults[0].disconnect: this protocol uses datagrams, which have no connections: disconnect does not apply; cut or hold links instead, with partition or hold.
      3:24: faults[0].disconnect: "n1" has no connection to itself; name two servers.
      3:36: faults[0].heard: expected both, one or none, found the text "all".
    downgrade
      3:23: faults[0].downgrade: downgrade needs two versions; add the key "old", as in old: { git: main }.
      4:23: faults[0].downgrade: c1 is a client, and only servers have a version; name a server.
      4:28: faults[0].rollback: unknown key; downgrade has the options down, pace, grace, batch.
    duplicate
      3:23: faults[0].duplicate: this protocol uses streams, on which every message arrives once: duplicate does not apply; remove it.
      3:35: faults[0].share: expected a percentage such as 20% (0% to 100%), or a range such as 5%..40%, found the number 5; write 5%.
      3:44: faults[0].direction: "direction" applies only to a target, not to a list of links; remove it.
    equivocate
      3:24: faults[0].equivocate: this protocol does not claim to tolerate equivocate (it tolerates no Byzantine faults); remove the item, or write "beyond: true" to inject it anyway.
      3:32: faults[0].to: c1 is a client, and only servers receive changed messages; name a server.
      3:32: faults[0].to: there is no node "n9" in this cluster; expected one of n1, n2, n3, c1, c2, c3.
    fail-over
      3:12: faults[0].fail-over: fail-over is for apps, whose processes run on machines; write crash.
      3:23: faults[0].fail-over: "nobody" is not a node, role or selector of this cluster; expected one of server1, server2, server3, c1, c2, c3, leader, server, any, one, minority, majority, all, one client, zone.
      3:37: faults[0].for: expected a duration such as 500ms, or a range such as 1s..3s, found the text "soon".
    full-disk
      3:23: faults[0].full-disk: "ledaer" is not a node, role or selector of this cluster; did you mean "leader"?
      3:27: faults[0].beyond: unknown key; full-disk has no such option; remove it.
      3:23: faults[0].full-disk: 4 servers cannot be chosen: this cluster has only 3; write 3 or less.
    gone
      3:18: faults[0].gone: up to 2 of these servers would be lost permanently, but this protocol claims to survive the loss of only 1; target fewer.
      3:18: faults[0].gone: c1 is a client, and this fault applies only to servers; name a server.
      3:23: faults[0].for: gone happens at a single moment and has no duration; remove the key.
    half-open
      3:23: faults[0].half-open: this protocol uses datagrams, which have no connections: half-open does not apply; cut or hold links instead, with partition or hold.
      3:23: faults[0].half-open: c1 is a client, and connections are between servers; name a server.
      3:31: faults[0].for: half-open happens at a single moment and has no duration; remove the key.
    hide
      3:18: faults[0].hide: hide applies only to the tabs of a role with \`page\`, and this system has none; write another fault, such as pause or partition.
      3:18: faults[0].hide: "profile2" is not a node, role or selector of this cluster; did you mean "profile1"?
      3:23: faults[0].grace: unknown key; hide has no such option; remove it.
    hold
      3:18: faults[0].hold: a link from "n1" to itself is never cut; name two nodes.
      3:18: faults[0].hold: "n3" is not a link; write all of them as n1 -> n2.
      3:32: faults[0].clients: expected keep or include, found the text "split".
    jam
      3:17: faults[0].jam: this protocol uses streams, which lose nothing in a queue: jam does not apply; write hold, or bandwidth.
      3:29: faults[0].keeps: expected a whole number of at least 1, or a range such as 2..5, found the text "none".
      3:29: faults[0].drops: expected oldest, newest or any, found the text "all".
    kill
      3:12: faults[0].kill: kill is for apps, whose processes run on machines; write crash.
      3:18: faults[0].kill: "nobody" is not a node, role or selector of this cluster; expected one of server1, server2, server3, c1, c2, c3, leader, server, any, one, minority, majority, all, one client, zone.
      3:28: faults[0].for: expected a duration such as 500ms, or a range such as 1s..3s, found the text "soon".
    late-start
      3:12: faults[0].late-start: late-start is for apps, whose processes run on machines; write crash, with at: 0s.
      3:12: faults[0].late-start: late-start is for apps, whose processes run on machines; write crash, with at: 0s.
      3:24: faults[0].late-start: only a device can start late; name their role, or one of server1, server2, server3.
    loss
      3:30: faults[0].share: expected a percentage such as 20% (0% to 100%), or a range such as 5%..40%, found the text "120%".
      3:18: faults[0].loss: there is no node "sever" in this cluster; did you mean "server"?
      3:23: faults[0].shar: unknown key; did you mean "share"?
    lost-sync
      3:23: faults[0].lost-sync: this protocol states that it tolerates no server that loses durable writes, so this would never happen; add "beyond: true" to the fault, or remove it.
      3:36: faults[0].beyond: expected true or false, found the text "yes".
      3:23: faults[0].lost-sync: "n9" is not a node, role or selector of this cluster; expected one of n1, n2, n3, c1, c2, c3, leader, server, any, one, minority, majority, all, one client, zone.
    offline
      3:21: faults[0].offline: offline applies only to the tabs of a role with \`page\`, and this system has none; write another fault, such as pause or partition.
      3:21: faults[0].offline: offline applies only to the tabs of a role with \`page\`, and c1 is none; write another fault, such as pause or partition.
      3:26: faults[0].direction: unknown key; offline has no such option; remove it.
    old-disk
      3:22: faults[0].old-disk: this protocol states that it tolerates no server that loses durable writes, so this would never happen; add "beyond: true" to the fault, or remove it.
      3:35: faults[0].age: the range 2s..1s is reversed; did you mean 1s..2s?
      3:39: faults[0].back-after: expected either "for" or its former name "back-after", found both; remove "back-after".
    operate
      3:21: faults[0].operate: there are several orders; choose one under "order": any, or one of add-server, hand-over.
      3:36: faults[0].order: this protocol has no order "add-sever"; did you mean "add-server"?
      3:21: faults[0].operate: c1 is a client, and orders are for servers; name a server.
    partition
      3:23: faults[0].partition: a single group is not a partition; write two or more, as in [[n1, n2], [n3]].
      3:23: faults[0].partition: this puts every server on one side, so no server would be cut off; choose fewer.
      3:37: faults[0].with: n2 is a server, and "with" places clients; write the sides as groups instead, as in [[n1, n2], [n3]].
    pause
      3:19: faults[0].pause: 4 servers cannot be chosen: this cluster has only 3; write 3 or less.
      3:19: faults[0].pause: the node "n1" is listed twice; list it once.
      3:29: faults[0].for: expected a duration above 0, found 0s.
    power-cut
      3:12: faults[0].power-cut: power-cut is for apps, whose processes run on machines; write crash.
      3:23: faults[0].power-cut: "nobody" is not a node, role or selector of this cluster; expected one of server1, server2, server3, c1, c2, c3, leader, server, any, one, minority, majority, all, one client, zone.
      3:12: faults[0].crash: an app crashes in one of two ways: its process is killed, or its machine loses power; write kill or power-cut.
    read-error
      3:24: faults[0].read-error: "nobody" is not a node, role or selector of this cluster; expected one of n1, n2, n3, c1, c2, c3, leader, server, any, one, minority, majority, all, one client, zone.
      3:24: faults[0].read-error: the node "n1" is listed twice; list it once.
      3:28: faults[0].record: unknown key; read-error has no such option; remove it.
    reboot
      3:20: faults[0].reboot: only the containers of a compose file can reboot, and n1 is none; to restart a node, write crash.
      3:20: faults[0].reboot: "nobody" is not a node, role or selector of this cluster; expected one of server1, server2, server3, c1, c2, c3, leader, server, any, one, minority, majority, all, one client, zone.
      3:20: faults[0].reboot: restart policies apply only in the test of an HTTP service; write terminate instead.
    recreate
      3:22: faults[0].recreate: only a simulated container or pod can be recreated, and n1 is none; name one, or write another fault, such as terminate or crash.
      3:22: faults[0].recreate: "nobody" is not a node, role or selector of this cluster; expected one of server1, server2, server3, c1, c2, c3, leader, server, any, one, minority, majority, all, one client, zone.
      3:34: faults[0].grace: expected a duration such as 500ms, or a range such as 1s..3s, found the text "soon".
    remove-others
      4:27: faults[0].remove-others: c1 is a client, and only servers can be members; name a server.
      4:27: faults[0].remove-others: "n9" is not a node, role or selector of this cluster; expected one of server1, server2, server3, server4, c1, c2, c3, leader, server, any, one, minority, majority, all, one client, zone.
      3:27: faults[0].remove-others: this system does not declare membership changes; a protocol needs \`membership: true\` in a role, and a Maelstrom node or an app needs \`supports: [membership]\` in its scenario.
    remove-server
      4:27: faults[0].remove-server: c1 is a client, and only servers can be members; name a server.
      3:27: faults[0].remove-server: this system does not declare membership changes; a protocol needs \`membership: true\` in a role, and a Maelstrom node or an app needs \`supports: [membership]\` in its scenario.
      4:37: faults[0].min: expected a number of members, found the number 0.
    reorder
      3:21: faults[0].reorder: this protocol uses streams, which keep their order: reorder does not apply; remove it.
      3:33: faults[0].burst: the range 6..2 is reversed; did you mean 2..6?
      3:21: faults[0].reorder: a link from "n1" to itself is never cut; name two nodes.
    replace-server
      4:43: faults[0].wait-for: expected election or change, found the text "crash".
      4:28: faults[0].replace-server: "n9" is not a node, role or selector of this cluster; expected one of server1, server2, server3, server4, c1, c2, c3, leader, server, any, one, minority, majority, all, one client, zone.
      4:8: spare: expected a whole number of at least 1, found the number 0.
    replay
      3:20: faults[0].replay: this protocol does not claim to tolerate replay (it tolerates no Byzantine faults); remove the item, or write "beyond: true" to inject it anyway.
      3:35: faults[0].later: the range 2s..1s is reversed; did you mean 1s..2s?
      3:36: faults[0].beyond: expected true or false, found the text "maybe".
    resubmit
      3:22: faults[0].resubmit: n1 is a server, and requests are sent by clients; name a client.
      3:34: faults[0].which: expected open, answered or any, found the text "both".
      3:27: faults[0].for: resubmit happens at a single moment and has no duration; remove the key.
    rolling-restart
      3:29: faults[0].rolling-restart: the node "n1" is listed twice; list it once.
      3:40: faults[0].down: expected a duration such as 500ms, or a range such as 1s..3s, found the number 5; write 5s or 5ms.
      3:45: faults[0].at: a fault has only one of the keys at, every, when, before, after, found every and at; remove one of them.
    slow
      3:30: faults[0].extra: expected a duration such as 500ms, or a range such as 1s..3s, found the number 5; write 5s or 5ms.
      3:18: faults[0].slow: "minoriti" is not a node, role or selector of this cluster; did you mean "minority"?
      3:30: faults[0].extra: the range 9ms..5ms is reversed; did you mean 5ms..9ms?
    slow-lane
      3:35: faults[0].share: expected a percentage such as 20% (0% to 100%), or a range such as 5%..40%, found the text "120%".
      3:35: faults[0].extra: the range 2s..1s is reversed; did you mean 1s..2s?
      3:28: faults[0].by: unknown key; slow-lane has the options share, extra, message, direction, clients.
    slow-link
      3:23: faults[0].slow-link: "n1 - n2" is not a node, role or selector of this cluster; expected one of n1, n2, n3, c1, c2, c3, leader, server, any, one, minority, majority, all, one client, zone.
      3:35: faults[0].extra: expected a duration such as 500ms, or a range such as 1s..3s, found the text "5%".
      3:23: faults[0].slow-link: the link "n1 -> n2" is listed twice; list it once.
    slow-sync
      3:35: faults[0].extra: expected a duration such as 500ms, or a range such as 1s..3s, found the number 5; write 5s or 5ms.
      3:35: faults[0].extra: the range 9ms..5ms is reversed; did you mean 5ms..9ms?
      3:23: faults[0].slow-sync: "sever" is not a node, role or selector of this cluster; did you mean "server"?
    swizzle
      3:40: faults[0].release: expected the same nodes as under swizzle in another order, found n2, n3; write all of n1, n2.
      3:35: faults[0].release: "release" applies only to a list of nodes, whose order it changes; write the nodes under swizzle, or remove it.
      3:21: faults[0].swizzle: "minoriti" is not a node, role or selector of this cluster; did you mean "minority"?
    sync-error
      3:12: faults[0].sync-error: sync-error is for apps, whose processes run on machines; write lost-sync.
      3:24: faults[0].sync-error: "nobody" is not a node, role or selector of this cluster; expected one of server1, server2, server3, c1, c2, c3, leader, server, any, one, minority, majority, all, one client, zone.
      3:34: faults[0].for: expected a duration such as 500ms, or a range such as 1s..3s, found the text "soon".
    terminate
      3:12: faults[0].terminate: terminate is for apps, whose processes run on machines; write crash.
      3:23: faults[0].terminate: "nobody" is not a node, role or selector of this cluster; expected one of server1, server2, server3, c1, c2, c3, leader, server, any, one, minority, majority, all, one client, zone.
      3:35: faults[0].grace: expected a duration such as 500ms, or a range such as 1s..3s, found the text "soon".
    torn-write
      3:24: faults[0].torn-write: "nobody" is not a node, role or selector of this cluster; expected one of n1, n2, n3, c1, c2, c3, leader, server, any, one, minority, majority, all, one client, zone.
      3:37: faults[0].beyond: expected true or false, found the number 1.
      3:29: faults[0].between: unknown key; torn-write has the option "beyond" instead.
    upgrade
      3:21: faults[0].upgrade: upgrade needs two versions; add the key "old", as in old: { git: main }.
      4:26: faults[0].for: upgrade happens at a single moment and has no duration; remove the key.
      4:33: faults[0].grace: "grace" is for apps, whose processes get SIGTERM; remove it.
    "
  `);
});

const moments: Readonly<Record<string, Kind>> = {
  at: [item("crash: any, at: 1s..2s"), item("crash: any, at: 2s..1s"), item("pause: any, at: 9s"), item("crash: any, at: noon")],
  every: [
    item("crash: any, every: 1s"),
    item("crash: any, every: 1us"),
    item("crash: any, every: 1s, at: 2s"),
    item("crash: any, every: [1s]"),
  ],
  when: [
    item("crash: any, when: { fact: leader, nth: 1..3 }"),
    item("crash: any, when: leader"),
    item("crash: any, when: { fcat: leader }"),
    item("crash: any, when: { fact: leader, nth: 0 }"),
  ],
  before: [
    item("crash: n1, before: every effect"),
    item("crash: n1, before: { send: commit, sync: any }"),
    item("crash: n1, before: { sync: log }"),
    item("crash: n1, before: { send: commit, by: nobody }"),
  ],
  after: [
    item("crash: n1, after: { receive: any }"),
    item("crash: n1, after: every efect"),
    item("crash: n1, after: { reply: ok, nth: 3..1 }"),
    item("crash: n1, after: { reply: ok }, before: { reply: ok }"),
  ],
  for: [
    item("pause: any, for: 1s..2s"),
    item("pause: any, for: 2s..1s"),
    item("pause: any, for: ever"),
    item("operate: any, order: hand-over, for: 1s"),
  ],
  name: [
    item("name: nap, pause: any"),
    item("name: 1st, pause: any"),
    item("name: nap.2, pause: any"),
    lines("faults: [{ name: nap, pause: any }, { name: nap, pause: any }]"),
  ],
};

test("every timing key, and the name", () => {
  expect(Object.keys(moments)).toEqual([...whenWords, "for", "name"]);
  expect(messagesOf(moments)).toMatchInlineSnapshot(`
    "
    at
      3:28: faults[0].at: the range 2s..1s is reversed; did you mean 1s..2s?
      3:28: faults[0].at: 9s is too late: it must be before 8s, when the clients finish and all faults end; write an earlier time, or add "for" with its duration.
      3:28: faults[0].at: expected a duration such as 500ms, or a range such as 1s..3s, found the text "noon".
    every
      3:31: faults[0].every: gaps of 1us are too short for a run of 8s; write at least 8ms.
      3:35: faults[0].at: a fault has only one of the keys at, every, when, before, after, found every and at; remove one of them.
      3:31: faults[0].every: expected a duration such as 500ms, or a range such as 1s..3s, found a list.
    when
      3:30: faults[0].when: expected a map such as { fact: acquired, nth: 2 }, found the text "leader".
      3:32: faults[0].when.fcat: unknown key; did you mean "fact"?
      3:51: faults[0].when.nth: expected a whole number of at least 1, found the number 0.
    before
      3:47: faults[0].before.sync: expected one moment, found send and sync; remove one of them.
      3:39: faults[0].before.sync: expected any, because a sync has no name; found the text "log".
      3:51: faults[0].before.by: there is no node, role or selector "nobody" in this cluster; expected one of n1, server, n2, n3, c1, c2, c3, leader, any.
    after
      3:30: faults[0].after: unknown value "every efect"; did you mean "every effect"?
      3:48: faults[0].after.nth: the range 3..1 is reversed; did you mean 1..3?
      3:45: faults[0].before: a fault has only one of the keys at, every, when, before, after, found after and before; remove one of them.
    for
      3:29: faults[0].for: the range 2s..1s is reversed; did you mean 1s..2s?
      3:29: faults[0].for: expected a duration such as 500ms, or a range such as 1s..3s, found the text "ever".
      3:44: faults[0].for: operate happens at a single moment and has no duration; remove the key.
    name
      3:18: faults[0].name: expected a name of letters, digits and dashes that begins with a letter, found the text "1st".
      3:18: faults[0].name: expected a name without a dot, found "nap.2"; only explicit scenarios use dots, to number the occurrences of a fault.
      3:45: faults[1].name: the fault on line 3 is also named "nap"; give this one another name.
    "
  `);
});

const module: OwnModules = {
  "./my/protocol.ts": { protocol: { ...all, workloads: ["mine", "key-value"], selectors: {} } },
  "./my/workload.ts": { workload: { ...small.workloads[0]!, name: "mine" } },
  "./my/fault.ts": { fault: faults.find(({ word }) => word === "slow")! },
  "./my/selector.ts": { selector: { states: "who writes", track: () => expect.fail() } },
  "./my/check.ts": { invariant: { name: "few", states: "few writes", monitor: () => expect.fail() } },
};
/** As written in the file; the module's name is relative to the working directory. */
const mine = (kind: string): string => `../my/${kind}.ts`;

const own: Readonly<Record<string, Kind>> = {
  protocol: [of(mine("protocol")), of(mine("protocl")), of(mine("workload")), of(mine("protocol"), "nodes: 2")],
  workload: [
    of(mine("protocol"), `workload: { ${mine("workload")}: { within: 8s } }`),
    of("all", `workload: { ${mine("workload")}: { within: 8s } }`),
    of(mine("protocol"), `workload: { ${mine("fault")}: { within: 8s } }`),
    of(mine("protocol"), `workload: { ${mine("workload")}: { wihtin: 8s } }`),
  ],
  fault: [
    item(`${mine("fault")}: any, extra: 5ms`),
    item(`${mine("selector")}: any`),
    item(`${mine("fault")}: n9`),
    item(`${mine("fault")}: any, exrta: 5ms`),
  ],
  selector: [
    item(`pause: ${mine("selector")}`),
    item(`pause: ${mine("check")}`),
    item(`pause: ${mine("selectr")}`),
    item(`hold: ${mine("selector")} -> n1`),
  ],
  check: [
    lines(`check: [${mine("check")}]`, `expect: { violation: ${mine("check")} }`),
    lines(`check: [${mine("selector")}]`),
    lines(`check: linearizable`, `expect: { violation: ${mine("check")} }`),
    lines(`check: [${mine("check")}, ${mine("check")}]`),
  ],
};

test("every kind of user module", () => {
  const names = Object.fromEntries(Object.keys(module).map((name) => [`.${name}`, name]));
  const files = { url: "", sha256: "", names: { "x.yaml": names } };
  expect(messagesOf(own, withOwn(catalogue, files, module))).toMatchInlineSnapshot(`
    "
    protocol
      1:11: protocol: unknown value "../my/protocl.ts"; did you mean "./my/protocol.ts"?
      1:11: protocol: expected one of all, piped, commit, hosted, talking, contained, local, paged, ./my/protocol.ts, found the text "./my/workload.ts".
      3:8: nodes: ./my/protocol.ts needs at least 3 nodes, found 2.
    workload
      2:13: workload[../my/workload.ts]: all does not support the workload ./my/workload.ts; expected one of key-value, log.
      2:13: workload[../my/fault.ts]: unknown key; it belongs to "faults", as an item of that list.
      2:34: workload[../my/workload.ts].wihtin: unknown key; did you mean "within"?
    fault
      3:12: faults[0][../my/selector.ts]: there is no fault "./my/selector.ts"; expected one of add-server, bandwidth, bias, bit-rot, clock-drift, clock-freeze, clock-jump, clock-offset, corrupt, crash, crash-loop, disconnect, downgrade, duplicate, equivocate, full-disk, gone, half-open, hold, jam, loss, lost-sync, old-disk, operate, partition, pause, read-error, reboot, remove-others, remove-server, reorder, replace-server, replay, resubmit, rolling-restart, slow, slow-lane, slow-link, slow-sync, swizzle, torn-write, upgrade, ./my/fault.ts.
      3:28: faults[0][../my/fault.ts]: "n9" is not a node, role or selector of this cluster; expected one of n1, n2, n3, c1, c2, c3, leader, ./my/selector.ts, server, any, one, minority, majority, all, one client, zone.
      3:33: faults[0].exrta: unknown key; did you mean "extra"?
    selector
      3:19: faults[0].pause: "./my/check.ts" is not a node, role or selector of this cluster; expected one of n1, n2, n3, c1, c2, c3, leader, ./my/selector.ts, server, any, one, minority, majority, all, one client, zone.
      3:19: faults[0].pause: "../my/selectr.ts" is not a node, role or selector of this cluster; did you mean "./my/selector.ts"?
      3:18: faults[0].hold: there is no node "../my/selector.ts" in this cluster; expected one of n1, n2, n3, c1, c2, c3, server.
    check
      3:9: check[0]: there is no check "./my/selector.ts"; expected one of linearizable, sessions-last, invariants, election safety, ./my/check.ts.
      4:22: expect.violation: this scenario does not check "./my/check.ts"; add it to "check".
      3:25: check[1]: "./my/check.ts" is listed twice; list it once.
    "
  `);
});

describe("every workload", () => {
  const wrong = ["{ within: 0s, operations: 5 }", "{ within: 5 }", "{ within: 5s, operatoins: 5 }", "many"];
  const given = { ...catalogue, workloads, protocols: [{ ...all, workloads: workloads.map(({ name }) => name) }] };
  // A program that ends has no operations, and needs an app.
  test.each(workloads.flatMap(({ name, runsToEnd, runsCommands }) => (runsToEnd || runsCommands ? [] : name)))("%s", (name) => {
    const count = { bank: "transfers", api: "groups" }[name] ?? "operations";
    expect(complaints(lines(`workload: { ${name}: { ${count}: 5, within: 5s } }`), given)).toContain("loaded: ");
    for (const settings of wrong) {
      const messages = complaints(lines(`workload: { ${name}: ${settings} }`), given);
      for (const line of messages.split("\n"))
        expect(line).toMatch(new RegExp(`^2:\\d+: workload\\.${name}.*\\.$|did you mean .*\\?$`));
    }
  });
});

test("only a counterexample may repeat connect under old", () => {
  const text = composed('connect: redis://cache\nold: { compose: ./c.yaml, connect: "redis://cache" }');
  expect(complaints(text)).toContain("old.connect");
  expect(complaints(`format: 8\n${text}`)).not.toContain("old.connect");
});
