/** The keys of a scenario file, and which of them a case may change. Each must be here and in schema.ts: the compiler finds one that is missing. */

/**
 * In the order of a formatted file: subject, cluster, events, checks. "file": the same for every case, so that their runs can be compared.
 * "both": a case has its own beside that of the file.
 */
const keys = {
  format: "file",
  edition: "file",
  violated: "file",
  "found-in": "file",
  description: "case",
  aliases: "both",
  claim: "file",
  protocol: "file",
  app: "case",
  compose: "case",
  kubernetes: "case",
  images: "case",
  connect: "case",
  headers: "case",
  setup: "case",
  login: "case",
  write: "case",
  read: "case",
  program: "case",
  "program-hash": "file",
  supports: "case",
  mutant: "case",
  mutation: "file",
  options: "case",
  args: "case",
  env: "case",
  old: "case",
  nodes: "case",
  spare: "case",
  clients: "case",
  zones: "case",
  workload: "case",
  network: "case",
  disk: "case",
  start: "case",
  date: "case",
  observe: "case",
  alerts: "case",
  faults: "case",
  "longest-outage": "case",
  settle: "case",
  check: "case",
  invariants: "case",
  allow: "case",
  "known-assertions": "case",
  "known-findings": "case",
  expect: "case",
  reach: "case",
  "out-of-reach": "case",
  require: "case",
  limits: "case",
  runs: "case",
  strategy: "case",
  cases: "file",
  matrix: "file",
  seed: "file",
  "boot-seed": "file",
  "skip-starts": "file",
  "start-offsets": "file",
  "health-checks": "file",
  ending: "file",
  watch: "file",
  "final-round": "file",
  "final-edits-after": "file",
  heal: "file",
  plan: "file",
  inputs: "file",
} as const;

type Keys = typeof keys;
export type Key = keyof Keys;
type KeyOf<Place> = { [K in Key]: Keys[K] extends Place ? K : never }[Key];

const keysOf = <Place extends Keys[Key]>(place: Place): readonly KeyOf<Place>[] =>
  (Object.keys(keys) as Key[]).filter((key): key is KeyOf<Place> => keys[key] === place);

export const topLevelKeys: readonly string[] = Object.keys(keys);

/** The keys that a case may change. */
export const caseKeys = keysOf("case");

export const fileKeys: readonly string[] = keysOf("file");
